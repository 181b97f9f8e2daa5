"""Nodes that are Ready, and cannot do their job."""

from __future__ import annotations

from ansible_collections.quorate.kubernetes.plugins.module_utils._status import _kubelets
from ansible_collections.quorate.kubernetes.plugins.module_utils._status._model import ProbeResult, Symptom
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import _findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status._terms import get_state

from .examples import MASTERS, facts


def check_kubelets(pairs, **changes):
    symptoms = tuple(Symptom(master, "connection refused", True, node=node) for master, node in pairs)
    return _findings.run_checks(facts(api={"symptoms": {"kubelets": ProbeResult(symptoms)}}, **changes))


def test_nodes_that_miss_the_same_masters_share_a_finding():
    found = check_kubelets([("m2", "w1"), ("m2", "w2"), *((master, "w3") for master in MASTERS)])
    assert sorted((get_state(finding), finding.hosts) for finding in found) == [
        ("broken", ("w1", "w2")),
        ("broken", ("w3",)),
    ]


def test_kubelet_is_not_blamed_for_a_known_cause():
    found = check_kubelets([("m2", "w1"), ("m1", "w2")], servers={"m2": "refused"}, nodes={"w2": {"ready": False}})
    assert [finding.name for finding in found] == ["api_servers", "nodes_ready"]


def test_large_cluster_has_each_node_asked_with_few_more_requests():
    nodes = [f"w{number}" for number in range(2000)]
    pairs = _kubelets.choose_pairs(MASTERS, nodes)
    assert [node for _server, node in pairs[:2000]] == nodes
    assert len(set(pairs)) == len(pairs) == 2200


def test_directories_with_the_same_error_share_a_finding():
    full = {"unwritable_directories": dict.fromkeys(["/run/containerd", "/run/netns"], "No space left on device")}
    [finding] = _findings.run_checks(facts(hosts={"w1": full, "w2": full}))
    assert (get_state(finding), finding.hosts) == ("broken", ("w1", "w2"))
    assert finding.what.endswith("/run/containerd, /run/netns: No space left on device")


def test_full_conntrack_table_breaks_the_network():
    [finding] = _findings.run_checks(facts(hosts={"w1": {"has_full_conntrack_table": True}}))
    assert (get_state(finding), finding.category, finding.hosts) == ("broken", "network", ("w1",))
