"""What shows that a cluster has run, and when a permit outweighs that."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _files, _revision
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness import _former_cluster

PAST, FUTURE = "20260101T000000Z.db", "29990101T000000Z.db"


def find(directory, *, has_cas=False, **remote):
    topology = {"directory": str(directory), "remote": remote and {"path": "b/c", **remote}}
    record = _files.find_trace(str(directory), has_cas=has_cas)
    return _former_cluster.find_traces(topology, snapshot_directories=[str(directory / "snapshots")], record=record)


@pytest.mark.parametrize(
    ("remote", "snapshot"),
    [
        ({}, ""),
        ({"snapshot": ""}, ""),
        ({"snapshot": PAST}, f"b/c/snapshots/{PAST}"),
        ({"snapshot": "", "uploads": {"m1": PAST}}, f"b/c/members/m1/{PAST}"),
    ],
)
def test_backup_storage_shows_a_cluster(tmp_path, remote, snapshot):
    assert find(tmp_path, **remote) == _former_cluster.Traces(snapshot=snapshot)


def test_permit_counts_until_the_build_ends_or_a_later_snapshot_appears(tmp_path):
    (tmp_path / "cluster_versions.txt").touch()
    _former_cluster.permit_build(str(tmp_path))
    assert find(tmp_path, snapshot=PAST) == _former_cluster.Traces()
    assert find(tmp_path, snapshot=FUTURE).snapshot
    _former_cluster.end_build(str(tmp_path))
    assert find(tmp_path).record


def test_checksum_file_of_a_cluster_counts_only_beside_its_cas(tmp_path):
    pinned = f"{'0' * 64}  etcd/3.7.0/amd64/etcd\n"
    (path := tmp_path / _revision.PINS).write_text(pinned)
    assert not find(tmp_path, has_cas=True).record
    path.write_text(_revision.advance(pinned))
    assert (find(tmp_path).record, find(tmp_path, has_cas=True).record) == ("", str(path))
