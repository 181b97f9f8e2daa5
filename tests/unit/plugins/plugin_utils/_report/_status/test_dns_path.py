"""What the lookups of a node say about DNS."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._status._model import (
    DNS,
    EXTERNAL_DNS,
    OTHER_ADDRESS,
    SILENT,
    ProbeResult,
    Symptom,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import _findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status._model import StatusSettings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status._terms import get_state

from .examples import NETWORK, facts

GOOD = {"udp": "", "tcp": ""}
LOST = {"udp": "no answer", "tcp": ""}
NO_TCP = {"udp": "", "tcp": "no answer"}
HEALTHY = {
    "servers": ["10.96.0.10"],
    "name_servers": ["192.0.2.53"],
    "wildcards": [],
    "name": "kubernetes.default.svc.cluster.local",
    "host": GOOD,
    "pods": GOOD,
}
DOWN = {"host": LOST, "pods": LOST}
CACHE = {"servers": ["169.254.20.10"]}
MOVED = {"symptoms": {DNS: ProbeResult((Symptom("the Service", OTHER_ADDRESS, is_serious=True),))}}
ONE_SILENT = {"symptoms": {DNS: ProbeResult((Symptom("dns-1", SILENT, kind="pod", node="w2"),))}}


def judge(dns, *, policies=(), **changes):
    dns = {**HEALTHY, **dns}
    found = _findings.run_checks(facts(hosts={"w1": {"dns": dns}, "m1": {"policies": policies}}, **changes))
    return [f"{finding.name} {get_state(finding)}" for finding in found if finding.category == "dns"]


@pytest.mark.parametrize(
    ("dns", "cluster"),
    [
        pytest.param({}, {}, id="all answer"),
        pytest.param({"host": LOST}, {}, id="only the host is kept out"),
        pytest.param({"host": None, "pods": None}, {}, id="no route and no pods"),
        pytest.param({"pods": LOST}, {"policies": ["shop/deny"]}, id="policy for the pods"),
        pytest.param(DOWN, {"policies": ["kube-system/dns"]}, id="policy for CoreDNS"),
        pytest.param(DOWN, {"wanted": {"network": {**NETWORK, "is_own": True}}}, id="own CNI"),
        pytest.param(DOWN, {"settings": StatusSettings(coredns=False)}, id="CoreDNS is off"),
        pytest.param(DOWN, {"nodes": {"w1": {"ready": False}}}, id="the node is the cause"),
        pytest.param(CACHE, {"api": MOVED}, id="nobody asks the usual address"),
        pytest.param(
            {**CACHE, "host": LOST, "pods": None}, {"nodes": {"w1": {"taints": ("gpu",)}}}, id="no cache without pods"
        ),
    ],
)
def test_no_false_alarm(dns, cluster):
    assert judge(dns, **cluster) == []


@pytest.mark.parametrize(
    ("dns", "cluster", "expected"),
    [
        (DOWN, {"policies": ["shop/deny"]}, "dns_path broken"),
        ({**CACHE, "host": LOST, "pods": None}, {}, "dns_path broken"),
        ({"servers": []}, {}, "dns_path broken"),
        ({"pods": {"udp": "NXDOMAIN", "tcp": ""}}, {"policies": ["kube-system/dns"]}, "dns_path broken"),
        ({"pods": LOST}, {}, "dns_path warning"),
        ({"host": NO_TCP, "pods": NO_TCP}, {}, "dns_path warning"),
        (DOWN, {"api": MOVED}, "dns broken"),
        (DOWN, {"api": ONE_SILENT}, "dns warning"),
    ],
)
def test_problem_is_reported_once(dns, cluster, expected):
    assert judge(dns, **cluster) == [expected]


@pytest.mark.parametrize(
    ("node", "cluster", "expected"),
    [
        pytest.param(HEALTHY, {}, [("broken", "rollout restart")], id="same name servers"),
        pytest.param(None, {}, [("broken", "rollout restart")], id="node that is not observed"),
        pytest.param({**HEALTHY, "name_servers": ["192.0.2.54"]}, {}, [("warning", "logs")], id="other name servers"),
        pytest.param(
            HEALTHY, {"wanted": {"network": {**NETWORK, "is_own": True}}}, [("warning", "logs")], id="own CNI"
        ),
        pytest.param(HEALTHY, {"nodes": {"w1": {"ready": False}}}, [], id="the node is the cause"),
    ],
)
def test_coredns_without_external_names(node, cluster, expected):
    symptom = Symptom("dns-1", "SERVFAIL", is_serious=True, kind="pod", name="dns-1", node="w1")
    api = {"symptoms": {EXTERNAL_DNS: ProbeResult((symptom,))}}
    found = _findings.run_checks(facts(hosts={"m1": {"dns": HEALTHY}, "w1": {"dns": node}}, api=api, **cluster))
    found = [finding for finding in found if finding.name == "external_names"]
    assert len(found) == len(expected)
    for finding, (state, verb) in zip(found, expected):
        assert finding.what.startswith("CoreDNS on w1 resolves no external name (SERVFAIL), although m1 does")
        assert (get_state(finding), verb in finding.remedy) == (state, True)


def test_wildcard_search_domain_breaks_dns_and_names_the_setting():
    [finding] = _findings.run_checks(facts(hosts={"w1": {"dns": {**HEALTHY, "wildcards": ["home.test"]}}}))
    assert (get_state(finding), finding.hosts) == ("broken", ("w1",))
    assert "workers_drop_wildcard_search" in finding.what
