"""What the preflight says about a program on a port that an add-on takes."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._addons import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._manifests_plan import ObjectIdentity
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import ERROR, WARNING
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _addon_ports
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight._model import PreflightFacts
from tests.unit.plugins.plugin_utils._settings.test_topology import fact

ADDRESSES = {"addons_load_balancer_addresses": ["192.0.2.240-192.0.2.249"]}


def record(kind):
    return _model.serialize_record(_model.AddonRecord((ObjectIdentity("apps/v1", kind, "kube-system", "any"),)))


def findings(*, port=443, protocol="tcp", records=(), applies=True, **settings):
    """A program listens on each host. The worker `new` has no kubelet yet."""
    topology = fact({"masters": ["m1"], "workers": ["new", "old"]}, **{"addons_ingress": True, **settings})
    running = {
        "components": {"kubelet": {}},
        "system": {"listeners": [{"protocol": protocol, "address": "192.0.2.1", "port": port}]},
    }
    answer = {} if records is None else {"addons": {"records": dict(records)}}
    seen = {"m1": running | answer, "old": running | {"addons": {"records": {}}}, "new": running | {"components": {}}}
    return {
        one.hosts[0]: one.severity
        for one in _addon_ports.check(PreflightFacts(topology, seen, applies_inventory=applies))
    }


@pytest.mark.parametrize(
    ("arguments", "refused"),
    [
        pytest.param({}, ["new", "old"], id="turned on"),
        pytest.param({"records": {"ingress": record("Deployment")}}, ["new", "old"], id="it had an address"),
        pytest.param({"records": {"ingress": record("DaemonSet")}}, ["new"], id="it has the ports"),
        pytest.param({"records": {"ingress": "{"}}, ["new"], id="damaged record"),
        pytest.param({"records": None}, ["new"], id="only a worker tells"),
        pytest.param({"hosts": {"old": {"node_taints": ["gpu:NoSchedule"]}}}, ["new"], id="tainted worker"),
        pytest.param({"node_taints": ["gpu:NoSchedule"]}, ["m1"], id="all nodes are tainted"),
        pytest.param({"addons_ingress_host_ports": True}, [], id="asked for"),
        pytest.param({"addons_ingress": False}, [], id="off"),
        pytest.param(ADDRESSES, [], id="address"),
        pytest.param({"cluster_cloud_provider": "external"}, [], id="cloud"),
        pytest.param({"protocol": "udp"}, [], id="UDP"),
        pytest.param({"applies": False}, [], id="restore"),
    ],
)
def test_traefik_takes_no_port_by_surprise(arguments, refused):
    assert findings(**arguments) == dict.fromkeys(refused, ERROR)


@pytest.mark.parametrize(
    ("records", "warned"), [({}, ["m1", "new", "old"]), ({"load-balancer": record("DaemonSet")}, ["new"])]
)
def test_port_of_the_speaker_is_named_until_it_runs(records, warned):
    assert findings(port=7946, records=records, **ADDRESSES) == dict.fromkeys(warned, WARNING)
