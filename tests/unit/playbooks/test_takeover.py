"""This checkout takes over the played cluster and the remote of a release. The scenario takeover has real hosts, and all releases.

It needs the history of the repository. Each test continues from the state that the previous one left.
"""

from __future__ import annotations

import re

import pytest

from tests.bench.played.cluster import ROOT, Cluster
from tests.cluster import releases

pytestmark = pytest.mark.long


def files(folder):
    return {path.relative_to(folder): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


@pytest.fixture(scope="module", params=["04619ce2"])
def cluster(request, tmp_path_factory):
    """The release has made a backup, and then replaced the key of its Secrets."""
    found = Cluster(tmp_path_factory.mktemp("played"), masters=1)
    found.groups["workers"]["m1"] = {}
    found.collection = releases.check_out(request.param, found.folder / "release")
    (remote := found.folder / "remote").mkdir()
    del found.variables["etcd_snapshot_destination"]
    found.variables |= {"cluster_remote": str(remote), "pki_passphrase": "passphrase of the team"}
    found.playbook("site").ok()
    found.playbook("backup").ok()
    found.playbook("rotate_keys", "--extra-vars=rotate_only=encryption").ok()
    found.collection = ROOT
    return found


def test_run_keeps_the_keys_the_remote_and_the_history(cluster):
    keys, sent = files(cluster.inventory / "pki"), files(cluster.folder / "remote")
    assert {path.parent.name for path in sent} == {"snapshots", "state"}
    cluster.playbook("site").ok()
    assert files(cluster.inventory / "pki").items() >= keys.items()
    assert files(cluster.folder / "remote").items() >= sent.items()
    assert re.findall(r"(\w+), by ", cluster.playbook("history").ok().output).count("rotate_keys") == 1


def test_new_control_node_restores_the_backup_on_an_empty_master(cluster, tmp_path):
    cluster.host("m1").empty()
    cluster.inventory = tmp_path
    cluster.playbook("restore", "--extra-vars=restore_snapshot=latest restore_confirmed=kubernetes").ok()
    assert cluster.host("m1").api_problem() == ""
    assert cluster.playbook("site").ok().changed == []
