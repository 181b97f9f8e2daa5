"""Take over the cluster and the backup of each release. For one release, each test continues from the state that the previous one left."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import yaml
from testinfra.host import Host

from lab.versions import DEFAULT
from tests import stored_snapshots
from tests.cluster import releases
from tests.cluster.api import Api, connect
from tests.cluster.availability import assert_available
from tests.cluster.dns import dns_ports
from tests.cluster.etcd import all_voters, cluster_id, member_roles
from tests.cluster.hosts import run_command, service_properties
from tests.cluster.lab_command import ROOT
from tests.cluster.playbook import Run, assert_ok, assert_unchanged, run_playbook
from tests.cluster.wait import wait_until

SECRETS = "/api/v1/namespaces/default/secrets"
MEMBERS = ["m1", "e2", "e3"]
DELAY = 77
# In the first release, all nodes shared the users of these keys.
SHARED_KEYS = ["/etc/kubernetes/kube-proxy/client.key", "/etc/kubernetes/flanneld/etcd-client.key"]

# The variables with which each release builds its cluster.
RELEASES: Mapping[str, Mapping[str, Any]] = {
    "94307ed6": {"etcd_snapshot_spread": DELAY},
    # The takeover turns node_metrics off, which leaves the certificate of the metrics proxy unused.
    "679dc41d": {"etcd_snapshot_randomized_delay": DELAY, "node_metrics": True},
    "04619ce2": {"etcd_snapshot_randomized_delay": DELAY},
    "4416c80f": {"etcd_snapshot_randomized_delay": DELAY},
    "2195d259": {"etcd_snapshot_randomized_delay": DELAY},
    "ec3db900": {"etcd_snapshot_randomized_delay": DELAY},
    "4b74339d": {"etcd_snapshot_randomized_delay": DELAY},
    "341e413b": {"etcd_snapshot_randomized_delay": DELAY},
}
# Later releases have the lock of the cluster, its history, and the remote.
WITHOUT_REMOTE = ("94307ed6", "679dc41d")
# Its lab has pinned an older runc. The takeover removes the pin.
WITH_OLDER_RUNC = ("679dc41d",)
WITH_FORMER_DNS_PORT = ("94307ed6", "679dc41d", "04619ce2")
# With the same sandbox, their units differ from those of today only in what needs no restart.
WITHOUT_RESTART = ("2195d259", "ec3db900", "4b74339d", "341e413b")
WITH_STRICT_SANDBOX = ("4b74339d", "341e413b")
# Their new clusters reserve resources, so status does not advise that.
WITH_RESERVED_RESOURCES = ("2195d259", "ec3db900", "4b74339d", "341e413b")
# Their rotations end with a backup, so their latest snapshot has the Secret `after`.
WITH_BACKUP_AFTER_ROTATION = ("4416c80f", "2195d259", "ec3db900", "4b74339d", "341e413b")


@dataclass(frozen=True)
class Built:
    """A cluster that a release has built. Its backup has the Secret `before`, but not the Secret `after`.

    Attributes:
        commit: that of the release.
        release: the release, with its own copy of the inventory.
        variables: the option with which the release runs its playbooks.
        api: a client with the kubeconfig that the release wrote.
        snapshot: the name of the snapshot of the backup.
        remote: the folder of the remote, or an empty text.
        sent: the files that the release has sent there, with their content.
    """

    commit: str
    release: releases.Release
    variables: str
    api: Api
    snapshot: str
    remote: str
    sent: Mapping[Path, bytes]

    @property
    def dns_port(self) -> int:
        return 1053 if self.commit in WITH_FORMER_DNS_PORT else 53

    def run(self, playbook: str, *arguments: str, inventory: Path) -> Run:
        """Run a playbook of this checkout."""
        variables = json.dumps({"etcd_snapshot_randomized_delay": DELAY, "cluster_remote": self.remote or "none"})
        return run_playbook(playbook, f"--extra-vars={variables}", *arguments, inventory=inventory)


def create_secret(api: Api, name: str) -> None:
    response = api.request(SECRETS, method="POST", body={"metadata": {"name": name}, "data": {"key": "dmFsdWU="}})
    assert response.status == 201, response.text


def versions_in_use(hosts: Mapping[str, Host]) -> dict[str, set[str]]:
    """The versions of each package that a process runs, or that a unit or containerd names."""
    command = "readlink /proc/[0-9]*/exe; cat /etc/systemd/system/*.service /etc/containerd/config.toml; true"
    found: dict[str, set[str]] = {}
    for host in hosts.values():
        for package, version in re.findall(r"/opt/quorate/(\w+)/(\d[\w.-]*)", run_command(host, command)):
            found.setdefault(package, set()).add(version)
    return found


def status(built: Built, inventory: Path) -> tuple[Run, dict[str, Any]]:
    run = assert_ok(built.run("status", "--extra-vars=status_wait=120", inventory=inventory))
    return run, json.loads((inventory / "status/status.json").read_text(encoding="utf-8"))


def assert_healthy(built: Built, inventory: Path) -> dict[str, Any]:
    """Return the report. The cluster keeps the versions of its release, and upgrade has fixes for these. Nothing else may be found."""
    run, report = status(built, inventory)
    found = {(finding["check"], finding["state"]) for finding in report["findings"]}
    assert found == {("vulnerabilities", "warning")}, run.last_lines
    return report


def assert_restored(built: Built, snapshot: Path | str, *, inventory: Path, etcdctl: Callable[..., str]) -> None:
    create_secret(built.api, "last")
    assert_ok(
        built.run(
            "restore", f"--extra-vars=restore_snapshot={snapshot} restore_confirmed=kubernetes", inventory=inventory
        )
    )
    assert member_roles(etcdctl, "m1") == all_voters(MEMBERS)
    assert built.api.get(f"{SECRETS}/before")["data"] == {"key": "dmFsdWU="}
    has_later_secret = snapshot == "latest" and built.commit in WITH_BACKUP_AFTER_ROTATION
    assert built.api.request(f"{SECRETS}/after").status == (200 if has_later_secret else 404)
    assert built.api.request(f"{SECRETS}/last").status == 404
    assert dns_ports(built.api) == {built.dns_port}


@pytest.fixture(scope="module", params=RELEASES)
def built(request: pytest.FixtureRequest, inventory: Path, tmp_path_factory: pytest.TempPathFactory) -> Built:
    """The release builds the cluster on empty hosts. With a remote, it also replaces the encryption key that its backup needs."""
    subprocess.run(["lab/clean.sh", inventory], cwd=ROOT, check=True)
    subprocess.run([sys.executable, "-m", "lab", "hosts", f"--inventory={inventory}", "--fresh"], cwd=ROOT, check=True)
    release = releases.extract(request.param, folder=tmp_path_factory.mktemp(request.param), inventory=inventory)
    release.build_programs()
    remote = "" if request.param in WITHOUT_REMOTE else str(tmp_path_factory.mktemp("remote"))
    settings = {**RELEASES[request.param], "addons_coredns_template": str(release.coredns_template())}
    variables = "--extra-vars=" + json.dumps({**settings, "cluster_remote": remote} if remote else settings)
    assert_ok(release.run_playbook("site", variables))
    api = connect(release.inventory / "admin.kubeconfig")
    create_secret(api, "before")
    assert_ok(release.run_playbook("backup", variables))
    [snapshot] = (release.inventory / "snapshots").glob("*.db")
    create_secret(api, "after")
    if remote:
        assert_ok(release.run_playbook("rotate_keys", variables, "--extra-vars=rotate_only=encryption"))
    release.hand_over(inventory)
    sent = {path: path.read_bytes() for path in Path(remote).glob("*/*")} if remote else {}
    return Built(request.param, release, variables, api, snapshot.name, remote, sent)


@pytest.fixture
def with_remote(built: Built) -> Built:
    if not built.remote:
        pytest.skip("this release has no lock, history or remote")
    return built


def test_run_is_refused_while_the_release_holds_the_lock(with_remote: Built, inventory: Path, tmp_path: Path) -> None:
    wait = f"touch {tmp_path}/paused; until [ -e {tmp_path}/go ]; do sleep 0.2; done"
    pause = {"name": "Pause", "ansible.builtin.debug": {"msg": f"{{{{ lookup('pipe', '{wait}') }}}}"}}
    (tmp_path / "pause.yml").write_text(json.dumps([pause]), encoding="utf-8")
    hook = "--extra-vars=" + json.dumps({"cluster_hooks": {"before_run": str(tmp_path / "pause.yml")}})
    with ThreadPoolExecutor(1) as threads:
        former = threads.submit(with_remote.release.run_playbook, "site", with_remote.variables, hook)
        try:
            wait_until("the hook of the release", lambda: (tmp_path / "paused").exists() or former.done(), within=600)
            assert not former.done(), former.result().last_lines
            refused = with_remote.run("site", inventory=inventory)
        finally:
            (tmp_path / "go").touch()
    assert_ok(former.result())
    assert (refused.code != 0, "Another run is at work on this cluster" in refused.flat_output) == (True, True), (
        refused.last_lines
    )


def read_main_pids(hosts):
    return {
        name: {unit: shown["MainPID"] for unit, shown in service_properties(host).items()}
        for name, host in hosts.items()
    }


def test_one_run_protects_the_units_and_no_request_fails(built, inventory, hosts, addresses):
    if built.commit not in WITHOUT_RESTART:
        pytest.skip("the only API server restarts")
    processes = read_main_pids(hosts)
    allocatable = built.api.get("/api/v1/nodes/m1")["status"]["allocatable"]
    # The lab of today has other eviction thresholds, which would restart kubelet.
    of_release = yaml.safe_load((built.release.inventory / "group_vars/all/lab.yml").read_text(encoding="utf-8"))
    sandbox = "strict" if built.commit in WITH_STRICT_SANDBOX else "basic"
    same_settings = json.dumps(
        {"workers_kubelet_config": of_release["workers_kubelet_config"], "cluster_unit_sandbox": sandbox}
    )
    with assert_available(built.api, addresses, through="m1", servers=["m1"]):
        assert_ok(built.run("site", f"--extra-vars={same_settings}", inventory=inventory))
    after = read_main_pids(hosts)
    restarted = {
        (name, unit) for name, units in processes.items() for unit in units if after[name][unit] != units[unit]
    }
    # The taint of a master moves from a flag into the file.
    assert restarted <= {("m1", "kubelet.service")}
    assert after["m1"].keys() == processes["m1"].keys() | {"pod-firewall.service", "pod-source-check.service"}
    for name, units in processes.items():
        limits = run_command(hosts[name], f"systemctl show --value --property=StartLimitIntervalUSec {' '.join(units)}")
        assert set(limits.split()) == {"0"}, name
    assert built.api.get("/api/v1/nodes/m1")["status"]["allocatable"] == allocatable


def test_site_keeps_the_cluster_and_its_data(
    built: Built, inventory: Path, etcdctl: Callable[..., str], hosts: Mapping[str, Host]
) -> None:
    before, versions = cluster_id(etcdctl, "m1"), versions_in_use(hosts)
    assert_ok(built.run("site", inventory=inventory))
    assert {"kubernetes", "etcd", "containerd", "runc", "flannel"} <= versions.keys()
    assert {package: now for package, now in versions_in_use(hosts).items() if now != versions.get(package, now)} == {}
    assert (cluster_id(etcdctl, "m1"), member_roles(etcdctl, "m1")) == (before, all_voters(MEMBERS))
    assert [built.api.get(f"{SECRETS}/{name}")["data"] for name in ("before", "after")] == [{"key": "dmFsdWU="}] * 2
    assert dns_ports(built.api) == {built.dns_port}, "the policies of its users may name this port"
    assert "SystemCallFilter=" in hosts["m1"].file("/etc/systemd/system/kube-proxy.service").content_string
    assert (
        run_command(hosts["e2"], "systemctl show --value --property=RandomizedDelayUSec etcd-snapshot.timer").strip()
        == "1min 17s"
    )


def test_newer_runc_is_named_and_comes_only_on_request(
    built: Built, inventory: Path, hosts: Mapping[str, Host]
) -> None:
    if built.commit not in WITH_OLDER_RUNC:
        pytest.skip("one release is enough")
    before, (run, report) = versions_in_use(hosts), status(built, inventory)
    assert any(f"runc {min(before['runc'])} -> {DEFAULT['runc']}" in one["what"] for one in report["notes"]), (
        run.last_lines
    )
    assert_ok(built.run("upgrade", "--extra-vars=upgrade_only=runc", inventory=inventory))
    assert versions_in_use(hosts) == {**before, "runc": {DEFAULT["runc"]}}


def test_status_is_healthy_after_one_run(built: Built, inventory: Path, hosts: Mapping[str, Host]) -> None:
    advised = [note.get("setting") for note in assert_healthy(built, inventory)["notes"]]
    if built.commit in WITH_RESERVED_RESOURCES:
        assert "workers_reserve_resources" not in advised
    # An unused certificate that is still reported is healthy today, and broken when it has expired.
    reported = json.loads(hosts["m1"].file("/var/lib/quorate/certificates.json").content_string)["certificates"]
    assert [path for path in reported if "metrics-proxy" in path or not hosts["m1"].file(path).exists] == []
    assert [path for path in SHARED_KEYS if hosts["m1"].file(path).exists] == []


def test_second_run_changes_nothing(built: Built, inventory: Path) -> None:
    assert_unchanged(assert_ok(built.run("site", inventory=inventory)))


def test_history_has_the_runs_of_the_release(with_remote: Built, inventory: Path) -> None:
    run = assert_ok(with_remote.run("history", inventory=inventory))
    assert {"site", "rotate_keys"} <= set(re.findall(r"(\w+)(?:\.yml)?, by ", run.output)), run.last_lines


def test_new_control_node_restores_from_the_remote_of_the_release(
    with_remote: Built, inventory: Path, etcdctl: Callable[..., str], tmp_path: Path
) -> None:
    """It has only the inventory with the passphrase. The key of the snapshot is in archives that the release wrote."""
    checkout = releases.new_checkout(inventory, tmp_path / "inventory")
    assert_ok(with_remote.run("drill", inventory=checkout))
    assert_restored(with_remote, "latest", inventory=checkout, etcdctl=etcdctl)
    assert {path.parent.name for path in with_remote.sent} == {"snapshots", "state"}
    assert [
        path for path, content in with_remote.sent.items() if not path.exists() or path.read_bytes() != content
    ] == []


def test_backup_of_the_release_is_restored(built: Built, inventory: Path, etcdctl: Callable[..., str]) -> None:
    assert_restored(built, inventory / "snapshots" / built.snapshot, inventory=inventory, etcdctl=etcdctl)
    assert_healthy(built, inventory)


def test_next_backup_is_encrypted_beside_the_plain_ones(with_remote: Built, inventory: Path) -> None:
    assert_ok(with_remote.run("backup", inventory=inventory))
    storage = Path(with_remote.remote)
    [name] = stored_snapshots.list_names(storage)
    assert [path for path in with_remote.sent if not path.exists()] == []
    drill = assert_ok(with_remote.run("drill", inventory=inventory))
    assert f"{Path(name).name} from {storage}" in drill.flat_output, drill.last_lines
