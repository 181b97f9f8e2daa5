"""A proxy that systemd gives to all units."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _system
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import ERROR, WARNING
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _proxy_findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight._model import PreflightFacts

PROXY = "LANG=C.UTF-8\nHTTPS_PROXY=http://anna:hunter2@proxy:3128\n"
TOPOLOGY = {
    "hosts": {
        "m1": {"kinds": ["master", "node"], "address": "192.0.2.1"},
        "e1": {"kinds": ["etcd"], "address": "192.0.2.2"},
        "w1": {"kinds": ["worker", "node"], "address": "192.0.2.3"},
    },
    "etcd": ["e1"],
    "pools": {"web": {"network": "10.1.0.0/24"}},
    "networks": {"pods": "10.244.0.0/16", "services": "10.96.0.0/16"},
}


def check(name, environment, *, applies_inventory=True):
    exceptions = _system.parse_proxy_exceptions(environment)
    assert "hunter2" not in str(exceptions)
    system = {} if exceptions is None else {"proxy_exceptions": exceptions}
    facts = PreflightFacts(TOPOLOGY, {}, applies_inventory=applies_inventory)
    return list(_proxy_findings.check(facts, TOPOLOGY["hosts"][name], {"system": system}))


@pytest.mark.parametrize(
    ("name", "environment", "lacking"),
    [
        ("m1", PROXY + "NO_PROXY=localhost,127.0.0.1,10.0.0.0/8", "192.0.2.1, 192.0.2.2, 192.0.2.3."),
        ("m1", PROXY + "no_proxy=$'192.0.2.0/24, 10.*'", "10.96.0.0/16, 10.244.0.0/16, 10.1.0.0/24."),
        ("e1", PROXY.lower(), "192.0.2.2."),
    ],
)
def test_traffic_of_the_cluster_through_the_proxy_stops_site(name, environment, lacking):
    [finding] = check(name, environment)
    assert (finding.severity, f"lacks {lacking}" in finding.what) == (ERROR, True)
    assert [one.severity for one in check(name, environment, applies_inventory=False)] == [WARNING]


@pytest.mark.parametrize(
    ("name", "environment"),
    [
        ("m1", "HTTP_PROXY=http://proxy:3128\nHTTPS_PROXY=\n"),
        ("m1", PROXY + "NO_PROXY=$'*'"),
        ("m1", PROXY + "NO_PROXY=.example.com,10.0.0.0/8,192.0.2.0/24,fd00::/8"),
        ("e1", PROXY + "NO_PROXY=192.0.2.2"),
        ("w1", PROXY),
    ],
)
def test_direct_traffic(name, environment):
    assert check(name, environment) == []
