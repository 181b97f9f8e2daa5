"""Runs on played hosts that restart kubelet: they drain only the nodes whose pods cannot stay."""

from __future__ import annotations

import json
import shutil

import pytest

from tests.bench.played.cluster import Cluster

from .test_canary import add_pool_node, list_releases

pytestmark = pytest.mark.long

UNFIT = {"metadata": {"namespace": "shop", "name": "web"}, "spec": {"nodeSelector": {"disk": "ssd"}}}
EXPLAINED = "w0002: drain the node (a restarted kubelet would kill the pod shop/web, which no longer matches"
NODES = ("m1", "w0001", "w0002")


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    found = Cluster(tmp_path_factory.mktemp("played") / "cluster", masters=1)
    found.build(2)
    found.change("w0002", pods=[UNFIT])
    return found


@pytest.fixture
def cluster(built, tmp_path):
    return built.copy(tmp_path / "cluster")


def set_next_patch(cluster):
    running = cluster.variables["cluster_version"]
    minor, _, patch = running.rpartition(".")
    version = cluster.variables["cluster_version"] = f"{minor}.{int(patch) + 1}"
    programs = cluster.folder / "programs/kubernetes"
    shutil.copytree(programs / running, programs / version)
    return version


def list_drains(run):
    calls = [given for _host, module, given in run.calls if module == "node" and given.get("state") == "drained"]
    return [node["name"] for given in calls for node in given.get("nodes") or [given]]


def test_patch_drains_only_the_node_whose_pod_would_be_killed(cluster, tmp_path):
    version = set_next_patch(cluster)
    # It would refuse a drain of its node, and so must not stop this upgrade.
    bare = {"node": "w0001", "pod": "shop/debug", "cause": "it has no controller", "may_finish": False}
    cluster.host("m1").path("/upgrade_info.json").write_text(json.dumps({"refused_pods": [bare]}))

    plan = tmp_path / "plan.json"
    check = cluster.playbook("upgrade", "--check", "-e", f"cluster_plan_json={plan}").ok()
    assert EXPLAINED in check.output
    assert [one["hosts"] for one in json.loads(plan.read_text())["changes"] if one["action"] == "drain"] == [["w0002"]]

    run = cluster.playbook("upgrade", "-e", f"cluster_plan_approved={plan}").ok()
    assert list_drains(run) == ["w0002"]
    assert {cluster.host(name).version("kubelet") for name in NODES} == {version}
    assert not any(cluster.host(name).state["node"]["spec"]["unschedulable"] for name in NODES)


def test_site_drains_it_too_before_it_restarts_kubelet(cluster):
    cluster.variables["workers_kubelet_flags"] = {"v": 3}
    cluster.variables["cluster_pools"] = {"web": {"network": "10.0.1.0/24", "maximum": 5}}
    cluster.variables["artifacts_mirror"] = "https://mirror.example.com"
    for number in (1, 2):
        add_pool_node(cluster, f"web-{number}", address=f"10.0.1.{number}")
    cluster.change("web-2", pods=[UNFIT])
    run = cluster.playbook("site").ok()
    assert (list_drains(run), list_releases(run)) == (["w0002", "web-2"], ["web-1", "web-2"])
    assert "Drain web-2; a restarted kubelet would kill the pod shop/web" in run.output
    assert EXPLAINED in run.output
