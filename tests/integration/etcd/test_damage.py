"""Each version of etcd words its failures on damaged data so that they are recognized."""

from __future__ import annotations

import os
import shutil
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _failure_cause
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _damage

from . import harness

FIRST_SEGMENT = "wal/0000000000000000-0000000000000000.wal"


def overwrite(path: Path, position: int, content: bytes) -> None:
    with path.open("r+b") as file:
        file.seek(position)
        file.write(content)


def lose_snapshots_and_old_segments(member: Path) -> None:
    """etcd needs no snapshot file as long as it has its whole log. The name of a segment says where it begins."""
    for path in member.glob("snap/*.snap"):
        path.unlink()
    (member / FIRST_SEGMENT).rename(member / "wal/0000000000000001-00000000000000ff.wal")


DAMAGES = {
    "zeroed database": lambda member: overwrite(member / "snap/db", 0, bytes(8192)),
    "truncated database": lambda member: os.truncate(member / "snap/db", 8192),
    "missing database": lambda member: (member / "snap/db").unlink(),
    "changed record of the log": lambda member: overwrite(member / FIRST_SEGMENT, 2000, b"garbage"),
    "empty log": lambda member: os.truncate(member / FIRST_SEGMENT, 0),
    "missing snapshots and segments": lose_snapshots_and_old_segments,
}


@pytest.mark.parametrize("version", [harness.NEWER, pytest.param(harness.OLDER, marks=pytest.mark.long)])
def test_damage_is_recognized(cluster: harness.Cluster, version: str) -> None:
    (host,) = cluster.bootstrap("m1", version=version, flags={"snapshot-count": "5"})
    for number in range(8):
        cluster.etcdctl("put", f"key{number}", "x" * 5000)
    host.stop()
    intact, unrecognized = host.data.rename(host.folder / "intact"), {}
    for name, damage in DAMAGES.items():
        shutil.copytree(intact, host.data)
        damage(host.data / "member")
        (host.folder / "log").unlink()
        host.start()
        host.process.wait(120)
        host.wipe()
        if not _damage.find_evidence(_failure_cause.find_causes(host.log.splitlines())):
            unrecognized[name] = _failure_cause.build_excerpt(host.log.splitlines())
    assert unrecognized == {}
