"""What shows that a cluster has run, and when a permit outweighs that."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness import _former_cluster

PAST, FUTURE = "20260101T000000Z.db", "29990101T000000Z.db"


def find(directory, **remote):
    topology = {"directory": str(directory), "remote": remote and {"path": "b/c", **remote}}
    return _former_cluster.find_traces(topology, snapshot_directories=[str(directory / "snapshots")])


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
