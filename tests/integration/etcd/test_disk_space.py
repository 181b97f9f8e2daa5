"""Snapshots and joins on a small file system that kubelet watches, with real members."""

from __future__ import annotations

import importlib.util
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _disk_space

from .harness import NEWER, binaries
from .test_healing import SCRIPT
from .test_snapshot import snapshot

MIB = 1 << 20
DISK_BYTES = 400 * MIB
OLD = [f"2026010{day}T000000Z.db" for day in (1, 2, 3)]


@pytest.fixture
def disk(tmp_path):
    (mount_point := tmp_path / "disk").mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={DISK_BYTES}", "tmpfs", mount_point], check=True)
    yield mount_point
    subprocess.run(["umount", "--lazy", mount_point], check=True)


@pytest.fixture
def member(cluster, disk):
    """A member with three snapshots on the disk."""
    (host,) = cluster.bootstrap("m1")
    for number in range(20):
        cluster.etcdctl("put", f"key{number}", "x" * 100_000)
    for name in OLD:
        snapshot(cluster, disk / name)
    return host


@pytest.fixture
def run_timer(cluster, member, disk, tmp_path, monkeypatch):
    (tmp_path / "kubelet.yaml").write_text("kind: KubeletConfiguration")
    monkeypatch.setattr(_disk_space, "KUBELET_FILES", [str(tmp_path / "kubelet.yaml")])
    monkeypatch.setattr(_disk_space, "POD_DIRECTORIES", [str(disk)])
    monkeypatch.setitem(sys.modules, "_disk_space", _disk_space)
    spec = importlib.util.spec_from_file_location("save_snapshot", SCRIPT)
    script = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(script)
    script.PKI, script.ENDPOINT = str(cluster.authority.folder), member.client_url
    return lambda keep=7: Path(script.save(str(disk), keep=keep, binaries=str(binaries(NEWER)), data=str(member.data)))


def fill(disk, *, leave):
    with (disk / "other").open("wb") as file:
        os.posix_fallocate(file.fileno(), 0, shutil.disk_usage(disk).free - leave)


def list_files(disk):
    return sorted(set(os.listdir(disk)) - {"other"})


def test_oldest_snapshots_give_way_to_pods(run_timer, disk):
    reserve = DISK_BYTES * 15 // 100 + 256 * MIB
    fill(disk, leave=reserve + MIB)
    new = run_timer()
    assert list_files(disk) in ([*OLD[1:], new.name], [OLD[2], new.name])
    assert shutil.disk_usage(disk).free >= reserve


def test_newest_intact_snapshot_stays_on_a_full_disk(run_timer, disk):
    with (disk / OLD[2]).open("r+b") as file:
        file.write(b"damage")
    fill(disk, leave=300 * MIB)
    with pytest.raises(_disk_space.SpaceError, match="no room"):
        run_timer(keep=0)
    assert list_files(disk) == OLD
    with pytest.raises(_disk_space.SpaceError, match="no room"):
        run_timer()
    assert list_files(disk) == [OLD[1]]


def test_new_snapshot_stays_if_the_clock_is_behind(run_timer, disk):
    (disk / OLD[0]).rename(disk / "29990101T000000Z.db")
    new = run_timer(keep=1)
    assert list_files(disk) == [new.name]


def test_playbooks_make_room_too_and_delete_what_a_killed_run_has_left(cluster, member, disk):
    fill(disk, leave=256 * MIB + MIB)
    (leftover := disk / "20250101T000000Z.db.new.part").touch()
    os.utime(leftover, (0, 0))
    saved = snapshot(cluster, disk / "20260201T000000Z.db", keep=7, data_directory=str(member.data))
    assert (saved["removed"], list_files(disk)) == (OLD[:1], [*OLD[1:], "20260201T000000Z.db"])
    fill(disk, leave=200 * MIB)
    refused = snapshot(cluster, disk / "20260202T000000Z.db", keep=7, data_directory=str(member.data))
    assert ("no room" in refused["msg"], list_files(disk)) == (True, ["20260201T000000Z.db"])


def test_join_without_room_beside_the_former_data_changes_nothing(cluster, member, disk):
    joining = cluster.host("m2")
    shutil.copytree(member.data / "member/snap", disk / "data/member/snap")
    fill(disk, leave=200 * MIB)
    arguments = {"name": "m2", "peer_urls": [joining.peer_url], "unit": "", "data_directory": str(disk / "data")}
    refused = cluster.module("etcd_member", state="learner", **arguments)
    assert "200 MiB left" in refused["msg"]
    assert (os.listdir(disk / "data"), len(cluster.etcdctl("member", "list").splitlines())) == (["member"], 1)
    (disk / "other").unlink()
    assert "member.backup-" in cluster.module("etcd_member", state="learner", **arguments)["data_moved_to"]
