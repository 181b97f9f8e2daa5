"""Tests of the replacement of dead etcd members, and of the script that saves snapshots by a timer."""

from __future__ import annotations

import importlib.util
import shutil
import signal
import subprocess
import sys
from pathlib import Path
from types import ModuleType
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _disk_space
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _snapshot_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._heal import _healing_plan

from .harness import NEWER, OLDER, Cluster, Host, binaries, wait_until

SCRIPT = Path(__file__).resolve().parents[3] / "roles/etcd/files/save_snapshot.py"


def views(cluster: Cluster, *hosts: Host) -> dict[str, _healing_plan.MemberView]:
    """The result of etcd_info on each host, which queries only the local member. A host without a process counts as unreachable."""
    return {
        host.name: _healing_plan.parse_view(
            cluster.module("etcd_info", via=host, endpoints=[], required=False) if host.process else None
        )
        for host in hosts
    }


def add_spare(cluster: Cluster, host: Host, *, replaces: list[str], **options: Any) -> dict[str, Any]:
    fixed = {
        "name": host.name,
        "peer_urls": [host.peer_url],
        "data_directory": str(host.data),
        "unit": "",
        "state": "learner",
    }
    return cluster.module("etcd_member", via=host, replaces=replaces, **{**fixed, **options})


@pytest.mark.parametrize("version", [OLDER, NEWER])
def test_spare_replaces_a_dead_member(cluster: Cluster, version: str) -> None:
    hosts = cluster.bootstrap("e1", "e2", "e3", version=version)
    assert _healing_plan.merge_views(views(cluster, *hosts)).dead == ()
    cluster.etcdctl("put", "a", "b", host=hosts[0])
    hosts[1].stop(signal.SIGKILL)
    wait_until(
        lambda: _healing_plan.merge_views(views(cluster, *hosts)).dead == ("e2",), "the other members report e2 as dead"
    )

    spare = cluster.host("s1", version=version)
    predicted = add_spare(cluster, spare, replaces=["e2"], check=True)
    assert [line.split()[0] for line in predicted["plan"]] == ["Remove", "Add"]
    assert set(cluster.members(hosts[0])) == {"e1", "e2", "e3"}
    joined = add_spare(cluster, spare, replaces=["e2"])
    spare.start(cluster=joined["initial_cluster"])
    cluster.module("etcd_member", via=spare, name="s1")
    assert cluster.members(hosts[0]) == {"e1": "voter", "e3": "voter", "s1": "voter"}
    assert cluster.etcdctl("get", "a", "--print-value-only", host=spare).strip() == "b"
    assert not add_spare(cluster, spare, replaces=["e2"])["changed"]
    assert _healing_plan.merge_views(views(cluster, hosts[0], hosts[2], spare)).dead == ()

    # The dead host boots again with its data. It is no longer a member, so etcd exits.
    old_member = hosts[1]
    old_member.start()
    assert old_member.process
    wait_until(
        lambda: old_member.process is not None and old_member.process.poll() is not None, "the former member exits"
    )
    assert "removed" in old_member.log


def test_member_that_does_not_respond_is_dead(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("e1", "e2", "e3")
    hosts[2].freeze()
    wait_until(lambda: _healing_plan.merge_views(views(cluster, *hosts[:2])).dead == ("e3",), "e3 is reported as dead")
    hosts[2].unfreeze()
    wait_until(lambda: _healing_plan.merge_views(views(cluster, *hosts)).dead == (), "e3 is healthy again")


def test_no_member_is_replaced_without_quorum(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("e1", "e2", "e3")
    for host in hosts[1:]:
        host.stop(signal.SIGKILL)
    wait_until(lambda: bool(_healing_plan.merge_views(views(cluster, *hosts)).problem), "e1 has lost its quorum")
    assert "Without quorum no member is replaced" in _healing_plan.merge_views(views(cluster, *hosts)).problem
    refused = add_spare(cluster, cluster.host("s1"), replaces=["e2", "e3"], wait=1)
    assert refused["failed"]


def test_member_that_is_running_again_is_not_removed(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("e1", "e2", "e3")
    refused = add_spare(cluster, cluster.host("s1"), replaces=["e2"], wait=1)
    assert refused["failed"]
    assert "e2 was to be replaced, but it answers again" in refused["msg"]
    assert set(cluster.members(hosts[0])) == {"e1", "e2", "e3"}


def test_two_of_five_members_are_replaced(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("e1", "e2", "e3", "e4", "e5")
    for host in hosts[3:]:
        host.stop(signal.SIGKILL)
    wait_until(lambda: _healing_plan.merge_views(views(cluster, *hosts)).dead == ("e4", "e5"), "two are dead")
    for name in ("s1", "s2"):
        spare = cluster.host(name)
        joined = add_spare(cluster, spare, replaces=["e4", "e5"])
        spare.start(cluster=joined["initial_cluster"])
        cluster.module("etcd_member", via=spare, name=name)
    assert cluster.members(hosts[0]) == dict.fromkeys(["e1", "e2", "e3", "s1", "s2"], "voter")


# --- snapshots by a timer -------------------------------------------------------------------------------------------------


@pytest.fixture
def script(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    """The script that the timer runs, as a module."""
    monkeypatch.setitem(sys.modules, "_disk_space", _disk_space)
    spec = importlib.util.spec_from_file_location("save_snapshot", SCRIPT)
    assert spec
    assert spec.loader
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    monkeypatch.setattr(module, "PKI", str(cluster.authority.folder))
    return module


@pytest.mark.parametrize("version", [OLDER, NEWER])
def test_script_saves_a_valid_snapshot_and_deletes_the_oldest(
    cluster: Cluster, script: ModuleType, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, version: str
) -> None:
    (host,) = cluster.bootstrap("m1", version=version)
    monkeypatch.setattr(script, "ENDPOINT", host.client_url)
    cluster.etcdctl("put", "a", "b")
    folder = tmp_path / "snapshots"
    folder.mkdir()
    for name in ("20260101T000000Z.db", "20260102T000000Z.db", "mine.db"):
        (folder / name).write_bytes(b"old")
    path = Path(script.save(str(folder), keep=2, binaries=str(binaries(version)), data=str(host.data)))
    assert sorted(entry.name for entry in folder.iterdir()) == sorted(["20260102T000000Z.db", path.name, "mine.db"])
    verified = cluster.module(
        "etcd_snapshot", path=str(path), state="verified", etcdutl=str(binaries(version) / "etcdutl"), unit=""
    )
    assert verified["snapshot"]["keys"] == 1
    assert _snapshot_plan.list_expired([path.name, "99991231T000000Z.db"], 1) == [path.name], (
        "the playbook backup does not recognize the file name"
    )


def test_script_saves_a_snapshot_of_a_full_database(
    cluster: Cluster, script: ModuleType, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (host,) = cluster.bootstrap("m1", flags={"quota-backend-bytes": str(2 << 20)})
    monkeypatch.setattr(script, "ENDPOINT", host.client_url)
    wait_until(
        lambda: "database space exceeded" in cluster.etcdctl("put", "k", "x" * 100_000, check=False),
        "the database is full",
    )
    assert "NOSPACE" in cluster.etcdctl("alarm", "list")
    assert Path(
        script.save(str(tmp_path / "snapshots"), keep=2, binaries=str(binaries(NEWER)), data=str(host.data))
    ).exists()


def test_script_deletes_no_snapshot_if_etcd_is_down(
    cluster: Cluster, script: ModuleType, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (host,) = cluster.bootstrap("m1")
    host.stop()
    monkeypatch.setattr(script, "ENDPOINT", host.client_url)
    old = tmp_path / "20260101T000000Z.db"
    old.write_bytes(b"old")
    with pytest.raises(script.SnapshotFailure, match="quorate --count-only"):
        script.save(str(tmp_path), keep=1, binaries=str(binaries(NEWER)), data=str(host.data))
    assert old.exists()


@pytest.mark.parametrize("kept_part", [slice(0, -1), slice(512, None)], ids=["truncated", "start is missing"])
def test_script_keeps_no_damaged_snapshot(
    cluster: Cluster, script: ModuleType, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, kept_part: slice
) -> None:
    (host,) = cluster.bootstrap("m1")
    monkeypatch.setattr(script, "ENDPOINT", host.client_url)
    run = script.run

    def run_and_damage(*command: str) -> str:
        output = run(*command)
        if "save" in command:
            Path(command[-1]).write_bytes(Path(command[-1]).read_bytes()[kept_part])
        return output

    monkeypatch.setattr(script, "run", run_and_damage)
    with pytest.raises(script.SnapshotFailure, match="is damaged"):
        script.save(str(tmp_path / "s"), keep=0, binaries=str(binaries(NEWER)), data=str(host.data))
    assert list((tmp_path / "s").iterdir()) == []


def test_script_reports_its_failure(tmp_path: Path) -> None:
    installed = shutil.copy(SCRIPT, tmp_path)
    shutil.copy(_disk_space.__file__, tmp_path)
    done = subprocess.run(
        [sys.executable, installed, tmp_path / "s", "3", tmp_path, tmp_path],
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 1
    assert done.stderr.startswith("No snapshot was saved: ")
