"""Tests of the module etcd_snapshot with real members: save, verify, and restore after a permanent loss of quorum."""

from __future__ import annotations

import base64
import json
import stat
import subprocess
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.modules import etcd_snapshot
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _snapshot
from tests import snapshots

from .harness import NEWER, OLDER, Cluster, Host, binaries, wait_until


def snapshot(
    cluster: Cluster, path: Path, *, via: Host | None = None, check: bool = False, **options: Any
) -> dict[str, Any]:
    version = (via or next(iter(cluster.hosts.values()))).version
    fixed = {
        "path": str(path),
        "etcdutl": str(binaries(version) / "etcdutl"),
        "unit": "",
        "owner": "root",
        "group": "root",
    }
    return cluster.module("etcd_snapshot", check=check, via=via, **{**fixed, **options})


def restore(cluster: Cluster, path: Path, host: Host, hosts: list[Host], **options: Any) -> dict[str, Any]:
    return snapshot(
        cluster,
        path,
        via=host,
        state="restored",
        name=host.name,
        peer_urls=[host.peer_url],
        initial_cluster=",".join(f"{member.name}={member.peer_url}" for member in hosts),
        data_directory=str(host.data),
        **{"token": "restored-1", **options},
    )


@pytest.mark.parametrize("version", [OLDER, NEWER])
def test_save_and_verify(cluster: Cluster, tmp_path: Path, version: str) -> None:
    cluster.bootstrap("m1", version=version)
    cluster.etcdctl("put", "a", "b")
    path = tmp_path / "snapshots" / "one.db"
    assert snapshot(cluster, path, check=True)["changed"]
    assert not path.exists()
    saved = snapshot(cluster, path)
    assert saved["changed"]
    assert saved["snapshot"]["keys"] == 1
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    assert [entry.name for entry in path.parent.iterdir()] == ["one.db"]
    # Compare the result with etcdutl.
    program = str(binaries(version) / "etcdutl")
    status = json.loads(
        subprocess.run([program, "snapshot", "status", str(path), "-w", "json"], capture_output=True, check=True).stdout
    )
    assert status["hash"] == saved["snapshot"]["hash"]
    assert not snapshot(cluster, path)["changed"]
    assert snapshot(cluster, path, state="verified")["snapshot"] == saved["snapshot"]


def test_old_snapshots_are_deleted_after_a_new_one(cluster: Cluster, tmp_path: Path) -> None:
    cluster.bootstrap("m1")
    folder = tmp_path / "snapshots"
    names = [f"2026112{day}T120000Z.db" for day in range(3)]
    for name in names[:2]:
        snapshot(cluster, folder / name)
    (folder / "mine.db").write_text("not ours")
    assert snapshot(cluster, folder / names[2], keep=2)["removed"] == names[:1]
    assert sorted(entry.name for entry in folder.iterdir()) == [*names[1:], "mine.db"]


@pytest.mark.parametrize("damage", ["flipped bit", "truncated", "no checksum", "not a database"])
def test_damaged_snapshot_is_refused(cluster: Cluster, tmp_path: Path, damage: str) -> None:
    cluster.bootstrap("m1")
    cluster.etcdctl("put", "a", "needle" * 100)
    path = tmp_path / "one.db"
    snapshot(cluster, path)
    content = path.read_bytes()
    if damage == "truncated":
        path.write_bytes(content[: len(content) // 2])
    elif damage == "no checksum":
        path.write_bytes(content[:-32])
    elif damage == "not a database":
        path.write_bytes(b"no database" * 1000)
    else:
        path.write_bytes(content.replace(b"needleneedle", b"needlfneedle", 1))
    assert snapshot(cluster, path, state="verified").get("failed"), "the damage was not detected"
    host = cluster.host("m1")
    host.stop()
    failed = restore(cluster, path, host, [host])
    assert failed["failed"]
    assert (host.data / "member" / "wal").is_dir(), "the data was changed before the snapshot was verified"


@pytest.mark.parametrize("version", [OLDER, NEWER])
def test_restore_after_the_permanent_loss_of_two_members(cluster: Cluster, tmp_path: Path, version: str) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3", version=version)
    old_id = cluster.cluster_id()
    cluster.etcdctl("put", "kept", "value")
    path = tmp_path / "one.db"
    before = snapshot(cluster, path)["snapshot"]["revision"]
    cluster.etcdctl("put", "later", "lost")
    for host in hosts:
        host.stop()
    hosts[1].wipe()
    hosts[2].wipe()

    # Restore on a host that still has its data, a host that lost its data, and a new host.
    new = [hosts[0], hosts[1], cluster.host("m4", version=version)]
    for host in new:
        restored = restore(cluster, path, host, new)
        assert restored["changed"], restored
        assert not restore(cluster, path, host, new)["changed"]
    assert list(hosts[0].data.glob("member.backup-*/wal/*.wal")), "the old data has no backup copy"
    for host in new:
        host.start()
    wait_until(lambda: all(cluster.is_ready(host) for host in new), "the restored cluster is ready")
    assert cluster.members() == {"m1": "voter", "m2": "voter", "m4": "voter"}
    assert cluster.cluster_id() != old_id
    assert "value" in cluster.etcdctl("get", "kept")
    assert "lost" not in cluster.etcdctl("get", "later")
    revision = json.loads(cluster.etcdctl("get", "kept", "-w", "json"))["header"]["revision"]
    assert revision >= before + 1_000_000_000
    assert "compacted" in cluster.etcdctl("get", "kept", f"--rev={before}", check=False), (
        "watchers do not detect the restore"
    )
    assert not restore(cluster, path, new[0], new)["changed"], "the running member was restored again"


def test_restore_on_fewer_members_and_again_with_a_new_token(cluster: Cluster, tmp_path: Path) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    cluster.etcdctl("put", "kept", "value")
    path = tmp_path / "one.db"
    snapshot(cluster, path)
    for host in hosts:
        host.stop()
    one = hosts[:1]
    assert restore(cluster, path, one[0], one)["changed"]
    # An interrupted restore has left temporary files.
    (one[0].data / ".restoring" / "member").mkdir(parents=True)
    assert restore(cluster, path, one[0], one, token="restored-2")["changed"]
    assert not (one[0].data / ".restoring").exists()
    one[0].start()
    wait_until(lambda: cluster.is_ready(one[0]), "the restored member is ready")
    assert cluster.members() == {"m1": "voter"}


def test_interrupted_restore_is_completed(cluster: Cluster, tmp_path: Path) -> None:
    (host,) = cluster.bootstrap("m1")
    cluster.etcdctl("put", "kept", "value")
    path = tmp_path / "one.db"
    snapshot(cluster, path)
    host.stop()
    assert restore(cluster, path, host, [host])["changed"]
    # The old data is backed up, but the restored data is not yet in place.
    (host.data / ".restoring").mkdir()
    (host.data / "member").rename(host.data / ".restoring" / "member")
    again = restore(cluster, path, host, [host])
    assert again["changed"], again
    assert "data_moved_to" not in again, "the module reported a second backup copy"
    assert list(host.data.glob("member.backup-*/wal/*.wal")), "the old data has no backup copy"
    assert not (host.data / ".restoring").exists()
    host.start()
    wait_until(lambda: cluster.is_ready(host), "the restored member is ready")
    assert "value" in cluster.etcdctl("get", "kept")


def test_snapshot_of_a_later_minor_version_is_refused(cluster: Cluster, tmp_path: Path) -> None:
    (host,) = cluster.bootstrap("m1", version=NEWER)
    # etcd writes its version into the database a moment after it is ready.
    wait_until(lambda: cluster.module("etcd_info")["members"][0]["storage_version"], "the data has a version")
    assert snapshot(cluster, tmp_path / "one.db")["changed"]
    host.stop()
    older = str(binaries(OLDER) / "etcdutl")
    for refused in (
        snapshot(cluster, tmp_path / "one.db", state="verified", etcdutl=older),
        restore(cluster, tmp_path / "one.db", host, [host], etcdutl=older),
    ):
        assert refused["failed"]
        assert "was saved by etcd 3.7, and the binaries here are of 3.6" in refused["msg"]
    assert (host.data / "member/snap/db").exists()


def test_host_that_is_not_in_initial_cluster_is_refused(cluster: Cluster, tmp_path: Path) -> None:
    hosts = cluster.bootstrap("m1")
    path = tmp_path / "one.db"
    snapshot(cluster, path)
    other = cluster.host("m2")
    assert "lacks m2=" in restore(cluster, path, other, hosts)["msg"]
    assert not other.data.exists()


@pytest.mark.parametrize("version", [OLDER, NEWER])
def test_control_node_reads_what_etcd_writes_and_etcd_restores_its_copy(
    cluster: Cluster, tmp_path: Path, version: str
) -> None:
    def bring_back(path: Path, **options: Any) -> None:
        restored = restore(cluster, path, host, [host], token=path.name, **options)
        assert restored.get("changed"), restored
        host.start()
        wait_until(lambda: cluster.is_ready(host), "the restored member is ready")

    (host,) = cluster.bootstrap("m1", version=version)
    host.stop()
    # Enough for branches below branches.
    expected = {f"/v/{index:03}": bytes([65 + index % 26]) * 3900 for index in range(400)}
    bring_back(snapshots.write(tmp_path / "written.db", expected))
    cluster.etcdctl("del", "/v/1", "--prefix")
    cluster.etcdctl("put", "/v/200", "second")
    cluster.etcdctl("role", "add", "reader")
    expected = {
        **{path: content for path, content in expected.items() if not path.startswith("/v/1")},
        "/v/200": b"second",
    }
    snapshot(cluster, tmp_path / "saved.db")
    host.stop()
    assert {value.path: value.content for value in _snapshot.read_values(tmp_path / "saved.db")} == expected

    _snapshot.copy(tmp_path / "saved.db", tmp_path / "copy.db", change=lambda value: value.content.lower())
    bring_back(tmp_path / "copy.db", minimum_revision=10**14)
    served = json.loads(cluster.etcdctl("get", "/v/", "--prefix", "-w", "json"))
    assert {base64.b64decode(one["key"]).decode(): base64.b64decode(one["value"]) for one in served["kvs"]} == {
        path: content.lower() for path, content in expected.items()
    }
    assert served["header"]["revision"] >= 10**14
    assert "reader" in cluster.etcdctl("role", "list")


def test_snapshots_of_a_former_cluster_are_set_aside(tmp_path: Path) -> None:
    for name in ("20260101T000000Z.db", "mine.db"):
        (tmp_path / name).write_text(name)
    assert etcd_snapshot.set_aside(str(tmp_path), apply=False)[0]
    assert (tmp_path / "20260101T000000Z.db").exists()
    assert etcd_snapshot.set_aside(str(tmp_path), apply=True)[0]
    assert [path.name for path in tmp_path.glob("*.db")] == ["mine.db"]
    assert [path.read_text() for path in tmp_path.glob("former-*/*")] == ["20260101T000000Z.db"]
    assert not etcd_snapshot.set_aside(str(tmp_path), apply=True)[0]
