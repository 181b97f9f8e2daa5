"""Runs on played hosts: the kernels decide the defaults of the network."""

from __future__ import annotations

import json

import pytest

from tests.bench.played.cluster import Cluster

ENGINE = "kube-network-policies"
LACKS = {"policies": "it lacks CONFIG_NFT_QUEUE"}
POLICY = {
    "apiVersion": "networking.k8s.io/v1",
    "kind": "NetworkPolicy",
    "metadata": {"name": "deny", "namespace": "shop"},
}


@pytest.mark.long
def test_policies_are_enforced_or_refused(tmp_path):
    cluster = Cluster(tmp_path, masters=1)
    [worker] = cluster.add_workers(1)
    cluster.change(worker, lacks=LACKS)
    first = cluster.playbook("site").ok()
    assert f"because of the kernel of {worker}: it lacks CONFIG_NFT_QUEUE" in first.output
    assert "mode: nftables" in str(first.calls)
    assert "EnableNFTables" in str(first.calls)

    refused = cluster.playbook("site", "-ecluster_network_policy=enforce")
    assert (refused.code != 0, refused.changed) == (True, [])
    refused = cluster.playbook("site", "-e", json.dumps({"addons_objects": [POLICY]}))
    assert (refused.code != 0, refused.changed) == (True, [])
    assert "Nothing would enforce the NetworkPolicies deny" in refused.output

    cluster.change(worker, lacks={})
    cluster.change("m1", policies=["shop/deny"])
    refused = cluster.playbook("site")
    assert (refused.code != 0, refused.changed) == (True, [])
    assert "Nothing enforces the NetworkPolicies shop/deny" in refused.output
    assert cluster.playbook("site", "-ecluster_network_policy=none").ok().changed == []
    preview = cluster.playbook("site", "-ecluster_network_policy=enforce", "--check").ok()
    assert f"enforced on m1, {worker}:\n  shop/deny" in preview.output

    cluster.change("m1", policies=[])
    scale = cluster.inventory / "pki/scale.json"
    former_scale = scale.read_bytes()
    assert "The cluster has none" in cluster.playbook("site", "--check").ok().output
    assert scale.read_bytes() == former_scale
    cluster.playbook("site").ok()
    assert all(ENGINE in cluster.host(name).state["components"] for name in ("m1", worker))

    # The checkout of a colleague.
    current_scale = scale.read_bytes()
    scale.write_bytes(former_scale)
    cluster.change("m1", policies=["shop/deny"])
    cluster.playbook("site").ok()
    assert former_scale != scale.read_bytes() == current_scale
    assert ENGINE in cluster.host(worker).state["components"]


@pytest.mark.long
def test_new_cluster_with_public_addresses_needs_a_choice_and_a_running_one_does_not(tmp_path):
    cluster = Cluster(tmp_path, masters=1)
    # Played hosts open no connection.
    cluster.add("workers", "w1", "5.9.0.2")
    refused = cluster.playbook("site")
    assert (refused.code, refused.changed, "flannel_trusted_network" in refused.output) == (2, [], True)
    cluster.playbook("site", "-e", "flannel_trusted_network=true").ok()
    assert cluster.playbook("site").ok().changed == []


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
