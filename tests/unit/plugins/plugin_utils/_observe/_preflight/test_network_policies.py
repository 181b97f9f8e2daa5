"""A NetworkPolicy is enforced, or the inventory says that it is not."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import ERROR, WARNING
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _network_policies
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight._model import PreflightFacts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _topology
from tests.unit.plugins.plugin_utils._settings.test_topology import fact, inventory

ENGINE = "kube-network-policies"
SITE = {"applies_inventory": True}
POOL = {"network": "10.0.1.0/24", "maximum": 5}
POLICY = {"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": "deny"}}


def running_cluster(dns_port=53, **settings):
    return _topology.build_topology(dataclasses.replace(inventory(**settings), dns_port=dns_port))


def node(*components, lacks="", policies=()):
    network = {"abilities": {"policies": lacks}, "policies": None if policies is None else list(policies)}
    return {"components": {name: {} for name in ("kubelet", *components)}, "network": network}


DENIES = node(policies=["shop/deny"])
ENFORCES = node(ENGINE, policies=["shop/deny"])


@pytest.mark.parametrize(
    ("settings", "usual", "others", "is_site", "expected"),
    [
        pytest.param({}, node(), {}, True, True, id="harmless"),
        pytest.param({}, node(), {}, False, False, id="another playbook"),
        pytest.param({}, DENIES, {}, True, False, id="a policy exists"),
        pytest.param({}, node(), {"m2": node(policies=None)}, True, False, id="an API server is down"),
        pytest.param({}, node(), {"w1": node(lacks="it lacks X")}, True, False, id="a kernel cannot"),
        pytest.param({}, node(), {"w1": node(lacks=None)}, True, False, id="a kernel does not tell"),
        pytest.param({}, node(), {"w1": None}, True, False, id="limit"),
        pytest.param(
            {"hosts": {"w1": {"node_ignores_network_policy": True}}},
            node(),
            {"w1": node(lacks="it lacks X")},
            True,
            True,
            id="that kernel is exempt",
        ),
        pytest.param({"dns_port": 1053}, node(), {}, True, False, id="DNS on another port"),
        pytest.param({"cluster_network": "none"}, node(), {}, True, False, id="own CNI"),
        pytest.param({"cluster_network_policy": "none"}, node(), {}, True, False, id="none"),
        pytest.param({"cluster_network_policy": "external"}, node(), {}, True, False, id="external"),
        pytest.param({"cluster_pools": {"web": POOL}}, node(), {}, True, False, id="pools"),
        pytest.param({}, ENFORCES, {}, False, True, id="another checkout has turned it on"),
        pytest.param({}, DENIES, {"w1": ENFORCES}, True, False, id="one worker claims that"),
    ],
)
def test_enforcement_begins_only_where_it_changes_no_connection(settings, usual, others, is_site, expected):
    topology = running_cluster(**settings)
    answers = {**dict.fromkeys(topology["nodes"], usual), **others}
    observations = {name: answer for name, answer in answers.items() if answer}
    assert _network_policies.should_turn_on(topology, observations, is_site=is_site) == expected


@pytest.mark.parametrize(
    ("settings", "observations", "run", "expected"),
    [
        pytest.param({}, {"m1": DENIES}, SITE, [ERROR], id="site"),
        pytest.param({}, {"m1": node()}, SITE, [], id="no policy"),
        pytest.param({}, {"m1": DENIES, "m2": node(policies=None)}, SITE, [WARNING], id="repair of an API server"),
        pytest.param({}, {"m1": DENIES}, {**SITE, "upgrades": True}, [WARNING], id="upgrade"),
        pytest.param({}, {"m1": DENIES}, {"restores": True}, [WARNING], id="restore"),
        pytest.param({}, {"w1": DENIES}, SITE, [], id="a worker is not believed"),
        pytest.param({"cluster_network_policy": "none"}, {"m1": DENIES}, SITE, [WARNING], id="none"),
        pytest.param({"cluster_network_policy": "external"}, {"m1": DENIES}, SITE, [], id="external"),
        pytest.param({"cluster_network": "none"}, {"m1": DENIES}, SITE, [], id="own CNI"),
        pytest.param({"cluster_network_policy": "enforce"}, {"m1": ENFORCES}, SITE, [], id="enforce"),
        pytest.param(
            {"cluster_network_policy": "enforce", "hosts": {"w1": {"node_ignores_network_policy": True}}},
            {"m1": ENFORCES},
            SITE,
            [WARNING],
            id="one node is exempt",
        ),
    ],
)
def test_policies_without_effect_are_named(settings, observations, run, expected):
    findings = list(_network_policies.check_policies(PreflightFacts(fact(**settings), observations, **run)))
    assert [finding.severity for finding in findings] == expected
    assert all("shop/deny" in finding.what for finding in findings)


@pytest.mark.parametrize(
    ("settings", "manifest", "playbook", "is_refused"),
    [
        ({}, POLICY, "site", True),
        ({}, POLICY, "upgrade", False),
        ({}, {**POLICY, "apiVersion": "projectcalico.org/v3"}, "site", False),
        ({"cluster_network_policy": "none"}, POLICY, "site", False),
        ({"cluster_network_policy": "enforce"}, POLICY, "site", False),
        ({"cluster_network": "none"}, POLICY, "site", False),
    ],
)
def test_site_applies_no_policy_without_effect(settings, manifest, playbook, is_refused):
    refusal = _network_policies.explain_refusal(fact(**settings), [manifest], playbook=playbook)
    assert ("NetworkPolicies deny." in refusal, bool(refusal)) == (is_refused, is_refused)


@pytest.mark.parametrize(("mode", "refused"), [("auto", [("m1", "w1")]), ("enforce", []), ("none", [])])
def test_enforcement_ends_only_if_the_inventory_says_so(mode, refused):
    observations = {"w1": node(ENGINE), "w2": node()}
    facts = PreflightFacts(fact(cluster_network_policy=mode), observations, witness_components={"m1": [ENGINE]})
    assert [finding.hosts for finding in _network_policies.check_engine(facts)] == refused
