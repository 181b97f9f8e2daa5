"""Two control nodes and one cluster. Each test continues from the state that the previous one left.

This is the last file of the scenario, because the keys of the cluster end up in a bucket that does not outlive it.
"""

from __future__ import annotations

import base64
import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

import pytest

from lab import paths
from tests.cluster import control_node
from tests.cluster.availability import assert_available
from tests.cluster.environments import install_collection
from tests.cluster.hosts import run_command, start_times
from tests.cluster.inventory import link_inventory
from tests.cluster.lab_command import run_lab_command
from tests.cluster.playbook import Run, assert_ok, assert_unchanged, environment, kill_process_tree, playbook_command
from tests.cluster.wait import wait_until
from tests.runner import prepare_job
from tests.s3_server import s3_server

pytestmark = pytest.mark.usefixtures("healthy_cluster")

MASTERS = ["m1", "m2", "m3"]
SECRETS = "/api/v1/namespaces/default/secrets"
CLAIMS = "/run/quorate-lock"
FLAGS = {"masters_api_server_flags": {"event-ttl": "2h0m7s"}}
# It fails for the addresses in the file cut.
SSH = '#!/bin/sh\nfor word; do grep -qFx -e "$word" "${0%/*}/cut" && { echo "No route to host" >&2; exit 255; }; done\nexec ssh "$@"\n'


class ControlNode:
    """A copy of the inventory, from which one person runs playbooks."""

    def __init__(self, folder: Path, inventory: Path) -> None:
        self.folder, self.process = folder, None
        shutil.copytree(inventory, folder / "inventory", ignore=shutil.ignore_patterns("snapshots", "status"))
        (folder / "ssh").write_text(SSH)
        (folder / "ssh").chmod(0o700)
        self.cut_off()
        wait = f"touch {folder}/paused; until [ -e {folder}/go ]; do sleep 0.2; done"
        (folder / "pause.yml").write_text(
            json.dumps([{"name": "Pause", "ansible.builtin.debug": {"msg": f"{{{{ lookup('pipe', '{wait}') }}}}"}}])
        )

    def cut_off(self, *addresses):
        (self.folder / "cut").write_text("\n".join(addresses))

    def start(self, name, *arguments, **variables):
        variables = {"ansible_ssh_executable": str(self.folder / "ssh"), **variables}
        command = playbook_command(
            name, inventory=self.folder / "inventory", arguments=(*arguments, f"--extra-vars={json.dumps(variables)}")
        )
        with (self.folder / "log").open("w") as log:
            settings = {**environment(), "GITLAB_USER_LOGIN": self.folder.name}
            self.process = subprocess.Popen(command, stdout=log, stderr=log, stdin=subprocess.DEVNULL, env=settings)
        return self

    def pause_at(self, hook, **variables):
        self.start("site", cluster_hooks={hook: str(self.folder / "pause.yml")}, **variables)
        wait_until(
            f"the hook {hook}", lambda: (self.folder / "paused").exists() or self.process.poll() is not None, within=240
        )
        assert self.process.poll() is None, self.result().last_lines

    def result(self) -> Run:
        (self.folder / "go").touch()
        return Run(self.process.wait(600), (self.folder / "log").read_text())

    def run(self, name, *arguments, **variables) -> Run:
        return self.start(name, *arguments, **variables).result()

    def job(self, name, *options, **variables) -> Run:
        """Run a playbook with ansible-runner in a new folder, which has only the inventory and no ansible.cfg."""
        folder = Path(tempfile.mkdtemp(dir=self.folder))
        shutil.copytree(self.folder / "inventory/group_vars", folder / "inventory/group_vars")
        shutil.copy(self.folder / "inventory/hosts.yml", folder / "inventory")
        playbook, inventory = f"- import_playbook: quorate.kubernetes.{name}", folder / "inventory/hosts.yml"
        command, settings = prepare_job(
            folder, playbook, inventory=inventory, options=" ".join(options), variables=variables
        )
        settings["ANSIBLE_COLLECTIONS_PATH"] = str(install_collection(folder).parent)
        settings.update(
            ANSIBLE_NOCOLOR="1", CI_PROJECT_DIR=str(folder), HOME=os.environ["HOME"], PATH=os.environ["PATH"]
        )
        done = subprocess.run(
            command, env=settings, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
        )
        return Run(done.returncode, done.stdout + done.stderr)

    def use(self, remote):
        (self.folder / "inventory/group_vars/all/remote.json").write_text(json.dumps(remote))
        return self

    def crash(self):
        """End the run with its renewers, which have its command line."""
        if not self.process:
            return
        kill_process_tree(self.process.pid)
        for path in Path("/proc").glob("[0-9]*/cmdline"):
            with contextlib.suppress(OSError):
                if str(self.folder / "inventory").encode() in path.read_bytes():
                    os.kill(int(path.parent.name), signal.SIGKILL)
        self.process.wait()


@pytest.fixture
def anna(tmp_path, inventory):
    yield (one := ControlNode(tmp_path / "anna", inventory))
    one.crash()


@pytest.fixture
def bert(tmp_path, inventory):
    yield (one := ControlNode(tmp_path / "bert", inventory))
    one.crash()


def claimed(hosts):
    return [name for name in MASTERS if hosts[name].file(CLAIMS).exists]


def test_preview_names_the_flag_but_not_its_value(anna):
    assert (
        "m3: restart kube-apiserver (changed: flag --event-ttl)"
        in assert_ok(anna.run("site", "--check", **FLAGS)).output
    )


def test_one_of_two_racing_runs_changes_the_cluster(anna, bert, api, addresses, hosts):
    with assert_available(api, addresses, through="m1", servers=MASTERS):
        runs = {one.folder.name: one.result() for one in [anna.start("site", **FLAGS), bert.start("site", **FLAGS)]}
    winner, loser = sorted(runs, key=lambda name: runs[name].code)
    assert_ok(runs[winner])
    assert f"Another run is at work on this cluster: site.yml of {winner} on " in runs[loser].flat_output, runs[
        loser
    ].last_lines
    assert claimed(hosts) == []
    report = assert_ok(bert.run("history", cluster_history_length=1)).output
    assert re.findall(r"site.yml, by (\w+)", report) == [winner]
    assert "restarted kube-apiserver on m1, m2, m3 (changed: flag --event-ttl)" in report
    assert "finished at" in report
    assert "(changed: flag --event-ttl)" in run_command(
        hosts["m2"], "journalctl --unit kube-apiserver --no-pager | grep quorate"
    )
    assert "2h0m7s" not in run_command(hosts["m2"], "cat /var/lib/quorate/history/*")


def test_lock_works_without_etcd_and_the_api_and_ends_with_a_killed_run(anna, bert, hosts):
    anna.pause_at("before_run", **FLAGS)
    for name in MASTERS:
        run_command(hosts[name], "systemctl kill --signal=STOP etcd kube-apiserver")
    try:
        assert "site.yml of anna" in bert.run("renew_certificates", cluster_lock_timeout=0).flat_output
        kill_process_tree(anna.process.pid)
        # A claim that nobody releases would stay for at least 50 s.
        wait_until("the release", lambda: claimed(hosts) == [], within=40)
    finally:
        for name in MASTERS:
            run_command(hosts[name], "systemctl kill --signal=CONT etcd kube-apiserver")
    assert_ok(bert.run("status", status_wait=120))


def test_lock_of_a_lost_control_node_ends_by_itself(anna, bert, hosts):
    anna.pause_at("before_run", **FLAGS)
    anna.crash()
    assert claimed(hosts) == MASTERS
    assert "m1 has a lock of site.yml of anna" in assert_unchanged(assert_ok(bert.run("site", **FLAGS))).output


def test_run_that_is_cut_off_from_the_majority_restarts_nothing(anna, bert, hosts, addresses):
    before = {name: start_times(hosts[name]) for name in MASTERS}
    anna.pause_at("before_host")
    anna.cut_off(addresses["m2"], addresses["m3"])
    bert.cut_off(addresses["m1"])
    bert.pause_at("before_run", **FLAGS)
    run = anna.result()
    assert "holds the run lock on only 1 of 3" in run.flat_output, run.last_lines
    assert {name: start_times(hosts[name]) for name in MASTERS} == before
    kill_process_tree(bert.process.pid)


def backup_findings(node):
    assert_ok(node.run("status", status_wait=120))
    report = json.loads(next((node.folder / "inventory").glob("*status/status.json")).read_text())
    return [one["what"].partition(",")[0] for one in report["findings"] if one["category"] == "backups"]


def test_timer_makes_backups_and_every_control_node_learns_of_them(anna, inventory, hosts, tmp_path):
    assert "etcd-snapshot.timer" in run_command(hosts["m2"], "systemctl list-timers")
    control_node.create(tmp_path, inventory=link_inventory(inventory, tmp_path / "inventory"), programs=[])
    schedule = f"{control_node.VIRTUAL_ENVIRONMENT}/bin/ansible-playbook -i {control_node.INVENTORY} quorate.kubernetes.schedule_backup"
    assert "Set pki_archive_passphrase" in " ".join(control_node.run_command(f"! {schedule} --become 2>&1").split())
    variables = f"{control_node.INVENTORY}/group_vars/all/keys.yml"
    set_passphrase = f"echo 'pki_archive_passphrase: passphrase of the team' > {variables}"
    control_node.run_command(f"{set_passphrase} && {schedule} --become && systemctl is-active quorate-backup.timer")
    # A timer without a passphrase fails, and still saves its snapshot.
    control_node.run_command(f"rm {variables} && ! systemctl start quorate-backup.service")
    assert backup_findings(anna) == ["the last backup has no CAs and keys"]
    control_node.run_command(f"{set_passphrase} && systemctl start quorate-backup.service")
    assert backup_findings(anna) == []
    assert "quorate-backup" not in control_node.run_command(
        f"{schedule} -e pki_backup_timer=false >&2 && ls /etc/systemd/system"
    )
    control_node.remove(tmp_path)


def test_sftp_server_gets_keys_and_snapshot(anna, hosts, addresses, tmp_path):
    known_hosts = tmp_path / "known_hosts"
    known_hosts.touch()
    run_command(hosts["m3"], "mkdir /srv/backups")
    settings = {
        "type": "sftp",
        "host": addresses["m3"],
        "user": "root",
        "key_file": str(paths.cache().key),
        "known_hosts_file": str(known_hosts),
    }
    anna.use(
        {
            "cluster_remote": "/srv/backups",
            "cluster_remote_settings": settings,
            "pki_archive_passphrase": "passphrase of the team",
        }
    )
    refused = anna.run("backup")
    assert (refused.code, "key is unknown" in refused.flat_output) == (2, True), refused.last_lines
    host_keys = run_command(hosts["m3"], "cat /etc/ssh/ssh_host_*_key.pub").splitlines()
    known_hosts.write_text("".join(f"{addresses['m3']} {key}\n" for key in host_keys))
    assert_ok(anna.run("backup"))
    assert re.fullmatch(
        r"snapshots/\w+\.db\.\w+\.bin\s+state/000001-\S+\.vault\s*",
        run_command(hosts["m3"], "cd /srv/backups && ls */*"),
    )
    run_command(hosts["m3"], "rm -r /srv/backups")


@pytest.fixture(scope="module")
def bucket(tmp_path_factory):
    """The variables for a bucket of a real S3 server."""
    with s3_server(tmp_path_factory.mktemp("bucket")) as settings:
        yield {
            "cluster_remote": "backups/lab",
            "cluster_remote_settings": settings,
            "pki_archive_passphrase": "passphrase of the team",
        }


def test_jobs_in_empty_folders_plan_and_apply(anna, bucket, hosts, tmp_path):
    assert "key-of-the-bucket" not in assert_ok(anna.use(bucket).run("backup", "-vvv")).output
    assert_ok(anna.job("site", **FLAGS))
    plan, flags = str(tmp_path / "plan.json"), {**FLAGS, "masters_scheduler_flags": {"v": 3}}
    run = anna.job("site", "--check", cluster_plan_json=plan, cluster_plan_fail_on_drift=True, **flags)
    assert (run.code, "Drift: a run would change m1, m2, m3" in run.output) == (2, True), run.last_lines
    assert [(one["name"], one["hosts"]) for one in json.loads(Path(plan).read_text())["changes"]] == [
        ("kube-scheduler", MASTERS)
    ]
    assert "no longer the approved one" in anna.job("site", cluster_plan_approved=plan).output
    assert_ok(anna.job("site", cluster_plan_approved=plan, awx_user_name="carla", **flags))
    assert claimed(hosts) == []
    assert_ok(anna.job("site", "--check", cluster_plan_fail_on_drift=True, **flags))
    assert "job.yml, by carla" in assert_ok(anna.job("history")).output


def test_stale_keys_do_not_undo_a_stage_of_a_rotation(anna, bert, bucket):
    assert_ok(anna.use(bucket).job("rotate_keys", rotate_only="encryption", rotate_until="add"))
    run = bert.run("site")
    assert "the rotation of encryption is at the stage add" in run.flat_output, run.last_lines
    assert_ok(bert.job("rotate_keys", rotate_only="encryption", **bucket))


def test_cluster_comes_back_from_the_bucket(anna, bert, api, bucket):
    secret = {"metadata": {"name": "survivor"}, "stringData": {"word": "kept"}}
    assert api.request(SECRETS, method="POST", body=secret).status == 201
    assert_ok(anna.use(bucket).job("backup"))
    for name in MASTERS:
        run_lab_command("replace", name)
    # The kubeconfig that the job writes stays in its folder, so the former one has to keep working.
    options = {"restore_snapshot": "latest", "restore_confirmed": "kubernetes", "restore_keep_kubeconfigs": True}
    assert_ok(bert.use(bucket).job("restore", **options))
    assert base64.b64decode(api.request(f"{SECRETS}/survivor").data["data"]["word"]) == b"kept"
    assert "no backup" not in assert_ok(bert.job("status", status_wait=120)).output


def test_backups_go_on_in_new_storage_without_the_old_files(anna, bucket):
    assert_ok(anna.use(bucket).run("backup"))
    anna.use({**bucket, "cluster_remote": "backups/new"})
    assert_ok(anna.run("backup"))
    assert "The drill has passed." in assert_ok(anna.job("drill")).output


def test_backups_move_to_another_bucket_with_their_files(reader, anna, bucket):
    settings = bucket["cluster_remote_settings"]
    remotes = {f"RCLONE_CONFIG_{name}_{key}".upper(): settings[key] for name in ("old", "new") for key in settings}
    # Debian's rclone cannot start if the machine has set this variable.
    reader.environment.update(remotes, AWS_CA_BUNDLE="")
    assert_ok(anna.use({**bucket, "cluster_remote": "backups/new"}).run("backup"))
    real = {"example-backups/production": "backups/new", "other-backups/production": "other-backups/lab"}
    reader.replacing(real).follow("copy-bucket")
    anna.use({**bucket, "cluster_remote": "other-backups/lab"})
    assert "The drill has passed." in assert_ok(anna.job("drill")).output
