"""A cluster whose workers all come from pools, with played hosts. No machine has joined yet."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from tests.bench.played.cluster import MINORS, Cluster

WAITS = "Your pods stay Pending until a pool has a node"


def with_pool(folder):
    cluster = Cluster(folder, masters=1)
    cluster.variables |= {"cluster_pools": {"web": {"network": "10.0.1.0/24", "maximum": 5}}, "addons_headlamp": True}
    cluster.variables["artifacts_mirror"] = "https://mirror.example.com"
    return cluster


@pytest.mark.long
def test_site_says_what_waits_and_waits_only_for_pods_that_run_on_masters(tmp_path):
    cluster = with_pool(tmp_path)
    del cluster.groups["workers"]
    run = cluster.playbook("site").ok()
    assert WAITS in run.output
    applied = [
        one for _host, module, given in run.calls if module == "manifests" for one in json.loads(given["documents"])
    ]
    pods = {one["metadata"]["name"]: one["spec"]["template"]["spec"] for one in applied if one["kind"] == "Deployment"}
    tolerant = {
        name for name, pod in pods.items() if "node-role.kubernetes.io/control-plane" in str(pod.get("tolerations"))
    }
    assert tolerant == set(pods) >= {"coredns", "headlamp"}


@pytest.mark.long
def test_last_worker_leaves_and_the_cluster_is_upgraded(tmp_path):
    cluster = with_pool(tmp_path)
    (worker,) = cluster.add_workers(1)
    assert WAITS not in cluster.playbook("site").ok().output
    assert WAITS in cluster.playbook("remove", f"--extra-vars=remove_hosts={worker}").ok().output
    cluster.groups["workers"].clear()
    cluster.variables["cluster_version"] = _component_table.versions(MINORS[1])["kubernetes"]
    assert cluster.playbook("upgrade").ok().changed
