"""Colleagues and the jobs of a pipeline share a backup storage. Each test continues from the state that the previous one left.

This is the last file of the scenario, because the keys of the cluster end up in a bucket that does not outlive it.
"""

from __future__ import annotations

import base64
import json
import re
from pathlib import Path

import pytest

from lab import paths
from tests.cluster.hosts import run_command
from tests.cluster.lab_command import run_lab_command
from tests.cluster.playbook import assert_ok
from tests.s3_server import s3_server

pytestmark = pytest.mark.usefixtures("healthy_cluster")

SECRETS = "/api/v1/namespaces/default/secrets"
CLAIMS = "/run/quorate-lock"


def test_sftp_server_gets_keys_and_snapshot(anna, hosts, addresses, tmp_path):
    known_hosts = tmp_path / "known_hosts"
    known_hosts.touch()
    run_command(hosts["m1"], "mkdir /srv/backups")
    settings = {
        "type": "sftp",
        "host": addresses["m1"],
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
    host_keys = run_command(hosts["m1"], "cat /etc/ssh/ssh_host_*_key.pub").splitlines()
    known_hosts.write_text("".join(f"{addresses['m1']} {key}\n" for key in host_keys))
    assert_ok(anna.run("backup"))
    assert re.fullmatch(
        r"snapshots/\w+\.db\.\w+\.bin\s+state/000001-\S+\.vault\s*",
        run_command(hosts["m1"], "cd /srv/backups && ls */*"),
    )
    run_command(hosts["m1"], "rm -r /srv/backups")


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
    assert_ok(anna.job("site"))
    plan, flags = str(tmp_path / "plan.json"), {"masters_scheduler_flags": {"v": 3}}
    run = anna.job("site", "--check", cluster_plan_json=plan, cluster_plan_fail_on_drift=True, **flags)
    assert (run.code, "Drift: a run would change m1" in run.output) == (2, True), run.last_lines
    assert [(one["name"], one["hosts"]) for one in json.loads(Path(plan).read_text())["changes"]] == [
        ("kube-scheduler", ["m1"])
    ]
    assert_ok(anna.job("site", cluster_plan_approved=plan, awx_user_name="carla", **flags))
    assert not hosts["m1"].file(CLAIMS).exists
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
    run_lab_command("replace", "m1")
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
