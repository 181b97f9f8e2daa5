"""Warnings for clusters that an earlier release has adopted."""

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._observation_options import KUBEADM_TRACES
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _adopted
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight._model import PreflightFacts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._adoption._survey import _inventory_check
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _topology
from tests.kubeadm_answers import survey


def build_topology(**settings):
    proposal = survey()
    variables = {name: {**values, **settings} for name, values in proposal.variables.items()}
    return _topology.build_topology(_inventory_check.build_inventory(proposal.cluster, variables)[0])


@pytest.mark.parametrize(
    ("trace", "named", "count"),
    [("filled", ["containerd", "etcd"], 1), ("filled", [], 0), ("absent", ["containerd"], 0)],
)
def test_upgrade_names_an_old_pin(trace, named, count):
    topology = {**build_topology(cluster_versions={"containerd": "2.1.4"}), "named_versions": named}
    observations = {"m1": {"probes": {KUBEADM_TRACES[0]: trace}, "components": {"kubelet": {}}}}
    assert len(list(_adopted.check_pinned_versions(PreflightFacts(topology, observations, upgrades=True)))) == count


@pytest.mark.parametrize(("labels", "count"), [({_adopted.EXCLUDE_FROM_LOAD_BALANCERS: ""}, 1), (None, 0)])
def test_metallb_needs_a_node_without_the_label(labels, count):
    topology = build_topology(addons_load_balancer_addresses=["192.168.77.200/30"])
    observations = {name: {"node": {"metadata": {"labels": labels}}} for name in topology["nodes"]}
    assert len(list(_adopted.check_announcing_nodes(PreflightFacts(topology, observations)))) == count
