"""Runs on played hosts: the kernels decide the defaults of a new cluster, once."""

from __future__ import annotations

import pytest

from tests.bench.played.cluster import Cluster

ENGINE = "kube-network-policies"
LACKS = {"policies": "it lacks CONFIG_NFT_QUEUE"}


@pytest.mark.long
def test_policies_begin_only_when_the_inventory_asks(tmp_path):
    cluster = Cluster(tmp_path, masters=1)
    [worker] = cluster.add_workers(1)
    cluster.change(worker, lacks=LACKS)
    first = cluster.playbook("site").ok()
    assert f"because of the kernel of {worker}: it lacks CONFIG_NFT_QUEUE" in first.output
    assert "mode: nftables" in str(first.calls)
    assert "EnableNFTables" in str(first.calls)

    refused = cluster.playbook("site", "-ecluster_network_policy=enforce")
    assert (refused.code != 0, refused.changed) == (True, [])

    cluster.change(worker, lacks={})
    cluster.change("m1", policies=["shop/deny"])
    unchanged = cluster.playbook("site").ok()
    assert unchanged.changed == []
    assert "Nothing enforces the NetworkPolicies shop/deny" in unchanged.output
    assert ENGINE not in cluster.host("m1").state["components"]

    assert (
        f"enforced on m1, {worker}:\n  shop/deny"
        in cluster.playbook("site", "-ecluster_network_policy=enforce").ok().output
    )
    assert ENGINE in cluster.host(worker).state["components"]


@pytest.mark.long
def test_settings_of_kubespray_and_ceph_keep_their_meaning(tmp_path):
    cluster = Cluster(tmp_path, masters=1)
    cluster.add_workers(1)
    cluster.variables |= {
        "kube_proxy_mode": "iptables",
        "cluster_network": "192.0.2.0/24",
        "cluster_foreign_variables": ["cluster_network"],
    }
    assert "mode: iptables" in str(cluster.playbook("site").ok().calls)
    assert "flanneld" in cluster.host("m1").state["components"]
