"""All hosts are reinstalled, and the control node still has the records and backups. The hosts are simulated."""

from __future__ import annotations

import shutil
import time

import pytest

from tests import snapshots
from tests.bench.played.cluster import Cluster

pytestmark = pytest.mark.long

RESTORE = "--extra-vars=restore_snapshot=latest restore_confirmed=kubernetes"


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    found = Cluster(tmp_path_factory.mktemp("played"), masters=1)
    found.groups["workers"]["m1"] = {}
    found.allow_backups()
    found.playbook("site").ok()
    found.playbook("backup").ok()
    return found


@pytest.fixture
def cluster(built, tmp_path):
    return built.copy(tmp_path)


def assert_site_is_refused(cluster):
    run = cluster.playbook("site")
    assert (run.code, {module for _host, module, _arguments in run.calls}) == (2, {"witness"}), run.output[-3000:]
    assert "restore with -e restore_snapshot=latest" in " ".join(run.output.split())


def test_status_and_site_name_the_restore_until_it_is_done(cluster):
    cluster.host("m1").empty()
    status = cluster.playbook("status")
    assert (status.code, "restore -e restore_snapshot=latest" in " ".join(status.output.split())) == (2, True)
    assert_site_is_refused(cluster)
    cluster.playbook("restore", RESTORE, kill_after=("m1", 2))
    assert cluster.host("m1").state["certificates"]
    assert_site_is_refused(cluster)
    cluster.playbook("restore", RESTORE).ok()


def test_reset_permits_one_build(cluster):
    cluster.playbook("reset", "--extra-vars=reset_confirmed=true").ok()
    cluster.playbook("site").ok()
    cluster.host("m1").empty()
    shutil.rmtree(cluster.inventory / "snapshots")
    assert_site_is_refused(cluster)


def test_interrupted_first_build_is_resumed(tmp_path):
    cluster = Cluster(tmp_path, masters=1)
    cluster.groups["workers"]["m1"] = {}
    cluster.change("m1", fails=["certificates"])
    assert cluster.playbook("site").code == 2
    assert (cluster.inventory / "cluster_versions.txt").exists()
    cluster.change("m1", fails=[])
    cluster.playbook("site").ok()


def test_new_cluster_expires_only_its_own_backups(cluster):
    former = set((cluster.inventory / "snapshots").glob("2*"))
    cluster.host("m1").empty()
    cluster.variables.update(etcd_snapshot_destination_keep=1, pki_archive_keep=1)
    cluster.playbook("site", "--extra-vars=cluster_start_empty=true").ok()
    store = cluster.host("m1").store()
    store.values["/registry/namespaces/kube-system"] = snapshots.created(int(time.time()))
    store.save()
    cluster.playbook("backup").ok()
    cluster.playbook("backup").ok()
    saved = set((cluster.inventory / "snapshots").glob("2*"))
    assert former < saved
    assert sorted(path.suffix for path in saved - former) == [".db", ".vault"]
