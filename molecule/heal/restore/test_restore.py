"""Restore a cluster from a snapshot after etcd has lost its quorum. Each test continues from the state that the previous one left."""

from __future__ import annotations

import shutil
import time
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster.api import Api
from tests.cluster.etcd import all_voters, cluster_id, member_roles
from tests.cluster.history_probe import HistoryProbe
from tests.cluster.hosts import run_command, run_parallel, service_properties, start_times
from tests.cluster.lab_command import run_lab_command
from tests.cluster.objects import CONFIG_MAPS, assert_watch_expired, create_config_map
from tests.cluster.playbook import assert_ok, run_playbook
from tests.manual.reader import Reader

pytestmark = pytest.mark.usefixtures("healthy_cluster")

HOSTS = ["e1", "e2", "e3"]
OF_A_FORMER_CLUSTER = "20260101T000000Z.db"


def read_start_times(hosts: Mapping[str, Host]) -> list[str]:
    """The start times of the member that survives, and of an API server."""
    return [start_times(hosts["e1"])["etcd"], start_times(hosts["m1"])["kube-apiserver"]]


@pytest.fixture(scope="module")
def snapshot(inventory: Path, api: Api, history: HistoryProbe) -> Path:
    """A snapshot that contains the ConfigMap `before`. Its backup finds two older snapshots in the directory."""
    directory = inventory / "snapshots"
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir(mode=0o700)
    (directory / time.strftime("%Y%m%dT%H%M%SZ.db", time.gmtime(time.time() - 5))).write_bytes(b"old")
    (directory / OF_A_FORMER_CLUSTER).write_bytes(b"of a former cluster")
    for name in ("before", "after"):
        api.request(f"{CONFIG_MAPS}/{name}", method="DELETE")
    create_config_map(api, "before")
    history.start()
    assert_ok(run_playbook("backup", inventory=inventory))
    return max(directory.glob("*.db"))


@pytest.fixture(scope="module")
def revision_after_snapshot(snapshot: Path, api: Api) -> str:
    """The resource version of the ConfigMap `after`, which was created after the snapshot."""
    assert snapshot.exists()
    return create_config_map(api, "after")


@pytest.fixture(scope="module")
def old_cluster_id(etcdctl: Callable[..., str]) -> int:
    """The cluster ID before the restore."""
    return cluster_id(etcdctl, "e1")


def test_backup_expires_only_the_snapshots_of_its_cluster(snapshot: Path) -> None:
    former = snapshot.with_name(OF_A_FORMER_CLUSTER)
    assert sorted(snapshot.parent.glob("*.db")) == [former, snapshot]
    former.unlink()
    found = list(snapshot.parent.glob("[!.]*"))
    assert sorted(path.suffix for path in found) == [".db", ".vault"]
    assert {path.stat().st_mode & 0o777 for path in found} == {0o600}


def test_backup_contains_encrypted_ca_keys(snapshot: Path, inventory: Path, reader: Reader) -> None:
    keys = sorted((inventory / "pki").rglob("*.key"))
    assert len(keys) > 2
    assert [path for path in keys if not path.read_text(encoding="ascii").startswith("-----BEGIN ENCRYPTED")] == []
    archive = max(snapshot.parent.glob("*.pki.vault"))
    unpacked = reader.directory / "inventory"
    unpacked.mkdir()
    reader = reader.replacing({"inventory/snapshots/20261121T120000Z.pki.vault": str(archive)})
    reader.answering("only a test of archives").follow("unpack-keys")
    copies = {path: unpacked / path.relative_to(inventory) for path in (*keys, inventory / "pki/encryption/keys.json")}
    assert [path for path, copy in copies.items() if copy.read_bytes() != path.read_bytes()] == []
    assert {copy.stat().st_mode & 0o077 for copy in copies.values()} == {0}


def test_restore_requires_confirmation_and_reports_the_data_loss(
    snapshot: Path, revision_after_snapshot: str, inventory: Path, hosts: Mapping[str, Host]
) -> None:
    before = read_start_times(hosts)
    run = run_playbook("restore", f"--extra-vars=restore_snapshot={snapshot}", inventory=inventory)
    assert run.code != 0
    messages = ("What was written to the API since then is lost", "has its quorum", "-e restore_confirmed=kubernetes")
    assert [message for message in messages if message not in run.flat_output] == [], run.last_lines
    assert revision_after_snapshot
    assert read_start_times(hosts) == before


def test_damaged_snapshot_is_refused(
    snapshot: Path, inventory: Path, hosts: Mapping[str, Host], tmp_path: Path
) -> None:
    before = read_start_times(hosts)
    damaged = tmp_path / "damaged.db"
    shutil.copy(snapshot, damaged)
    with damaged.open("r+b") as file:
        file.seek(damaged.stat().st_size // 2)
        file.write(b"damage")
    run = run_playbook(
        "restore", f"--extra-vars=restore_snapshot={damaged} restore_confirmed=kubernetes", inventory=inventory
    )
    assert run.code != 0
    assert "does not match the checksum at its end" in run.flat_output, run.last_lines
    assert read_start_times(hosts) == before


def test_restore_is_refused_while_members_are_unreachable(
    snapshot: Path, old_cluster_id: int, inventory: Path, hosts: Mapping[str, Host]
) -> None:
    assert old_cluster_id
    run_lab_command("kill", "e2", "e3")
    run = run_playbook(
        "restore", f"--extra-vars=restore_snapshot={snapshot} restore_confirmed=kubernetes", inventory=inventory
    )
    assert run.code != 0
    assert "e2, e3 cannot be reached" in run.flat_output, run.last_lines
    assert service_properties(hosts["m1"])["kube-apiserver.service"]["ActiveState"] != "inactive"


def test_check_mode_works_without_quorum_and_on_empty_hosts(
    snapshot: Path, inventory: Path, hosts: Mapping[str, Host]
) -> None:
    run_lab_command("replace", "e2", "e3")
    before = read_start_times(hosts)
    run = assert_ok(
        run_playbook(
            "restore",
            "--check",
            f"--extra-vars=restore_snapshot={snapshot} restore_confirmed=kubernetes",
            inventory=inventory,
        )
    )
    assert "a real run has restored the snapshot" in run.flat_output
    assert read_start_times(hosts) == before
    assert run_command(hosts["e1"], "ls /var/lib/etcd").split() == ["member"]
    assert run_command(hosts["e2"], "ls -d /var/lib/etcd /var/lib/quorate 2>/dev/null || true") == ""


@pytest.fixture
def etcd_that_does_not_end(hosts: Mapping[str, Host]) -> Iterator[None]:
    """etcd on e1 gets a signal that it ignores, and systemd waits for ever."""
    folder = "/run/systemd/system/etcd.service.d"
    settings = "[Service]\nKillSignal=SIGWINCH\nTimeoutStopSec=infinity"
    run_command(hosts["e1"], f"mkdir -p {folder} && echo %s >{folder}/test.conf && systemctl daemon-reload", settings)
    yield
    run_command(hosts["e1"], f"rm -r {folder} && systemctl daemon-reload")


@pytest.mark.usefixtures("etcd_that_does_not_end")
def test_restore_recovers_a_cluster_with_two_empty_hosts(
    snapshot: Path,
    revision_after_snapshot: str,
    old_cluster_id: int,
    inventory: Path,
    api: Api,
    hosts: Mapping[str, Host],
    etcdctl: Callable[..., str],
    history: HistoryProbe,
) -> None:
    before = {name: start_times(hosts[name]) for name in ("e1", "m1")}

    def list_restarted(name: str) -> list[str]:
        return sorted(unit for unit, time in start_times(hosts[name]).items() if time != before[name].get(unit))

    with history.expect_restore():
        assert_ok(
            run_playbook(
                "restore",
                f"--extra-vars=restore_snapshot=snapshots/{snapshot.name} restore_confirmed=kubernetes",
                inventory=inventory,
            )
        )
    # Only components that cache cluster data were restarted.
    assert list_restarted("e1") == ["etcd"]
    assert list_restarted("m1") == [
        "flanneld",
        "kube-apiserver",
        "kube-controller-manager",
        "kube-proxy",
        "kube-scheduler",
        "kubelet",
    ]
    assert member_roles(etcdctl, "e1") == all_voters(HOSTS)
    assert cluster_id(etcdctl, "e2") != old_cluster_id
    assert api.request(f"{CONFIG_MAPS}/before").status == 200
    assert api.request(f"{CONFIG_MAPS}/after").status == 404
    assert_watch_expired(api, revision_after_snapshot)


def test_restore_begins_a_new_history(history: HistoryProbe) -> None:
    assert history.finish() == []


def test_old_data_is_backed_up_and_the_snapshot_is_deleted(hosts: Mapping[str, Host]) -> None:
    assert run_command(hosts["e1"], "ls -d /var/lib/etcd/member.backup-*/wal").strip()
    remaining = run_parallel(lambda name: hosts[name].file("/var/lib/quorate/restore.db").exists, HOSTS)
    assert remaining == dict.fromkeys(HOSTS, False)
