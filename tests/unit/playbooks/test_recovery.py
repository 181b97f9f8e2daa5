"""The recovery from the members that survive, with played hosts. tests/integration has real etcd, and the scenario recovery real hosts."""

from __future__ import annotations

import pytest

from tests.bench.played.cluster import Cluster

pytestmark = pytest.mark.long

CONFIRMED = "--extra-vars=restore_from=members restore_confirmed=kubernetes"


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    found = Cluster(tmp_path_factory.mktemp("played"))
    del found.variables["etcd_snapshot_destination"]
    found.variables.update(pki_archive_passphrase="passphrase of the archives", cluster_events_store="separate")
    found.add_workers(1)
    found.playbook("site").ok()
    return found


@pytest.fixture
def cluster(built, tmp_path):
    return built.copy(tmp_path)


def test_members_with_a_quorum_are_read_again_once_they_have_stopped(cluster):
    run = cluster.playbook("restore", CONFIRMED).ok()
    reads = [given for host, module, given in run.calls if (host, module) == ("m1", "etcd_data")]
    assert [given["has_quorum"] for given in reads if given.get("snapshot")] == [True, False]


def test_check_mode_saves_and_changes_nothing(cluster):
    before = cluster.host("m1").state["data"]
    cluster.playbook("restore", CONFIRMED, "--check").ok()
    assert cluster.host("m1").state["data"] == before
    assert list(cluster.inventory.glob("snapshots/*.db")) == []


def test_backup_saves_the_data_of_the_survivor(cluster):
    for name in ("m1", "m2"):
        cluster.change(name, dead=True)
    run = cluster.playbook("backup")
    assert (run.code, "has the data of m3" in run.output) == (4, True), run.output
    assert "restore_from=members" in run.output.splitlines()[-1]
    assert "playbook drill" not in run.output
    assert len(list(cluster.inventory.glob("snapshots/*.db"))) == 1
