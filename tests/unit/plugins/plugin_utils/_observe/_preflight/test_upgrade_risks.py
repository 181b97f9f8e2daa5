"""Which findings about an upgrade are errors, and their report."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import ERROR
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _upgrade_risks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._programs import _schema_checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._upstream import _apis
from tests.defaults import DEFAULTS

BETA = {"api_version": "networking.k8s.io/v1beta1", "kind": "ServiceCIDR"}
RISKS = ("unstable_apis", "removed_apis", "releases", "refused_pods", "drained_nodes", "unread")
POD = {"node": "w1", "pod": "a/b", "cause": "it is bare; set force", "may_finish": False}
SERVED = ("api:networking.k8s.io/v1beta1", False)


def facts(version="1.37.3", **given):
    risks = {name: given.pop(name, []) for name in RISKS}
    return _upgrade_risks.UpgradeFacts(_version.parse(version), risks, **given)


def release(kube_version="", *types):
    return {"releases": [{"name": "a/b", "kube_version": kube_version, "types": types}]}


def changing(kube_version):
    return {"addons": {"kube_versions": {"a/b": kube_version}}}


WITH_BETA = {"removed_apis": [BETA], **release("", list(BETA.values()))}
CASES = {
    "ordinary": (release(">=1.25.0-0", ["gateway.networking.k8s.io/v1beta1", "Gateway"]), []),
    "constraint that is not understood": (release("before 1.30"), []),
    "deployed chart": (release("<1.37"), [("release:a/b", False)]),
    "chart that the run replaces": (release("<1.37") | changing(""), []),
    "chart that the run installs": (changing("<1.37"), [("release:a/b", True)]),
    "removed API in a release": (WITH_BETA, [SERVED, ("release:a/b", False)]),
    "and the run changes it": (WITH_BETA | changing(""), [("release:a/b", True), SERVED]),
    "API that is long gone": (release("", ["extensions/v1beta1", "Ingress"]), [("release:a/b", False)]),
    "version without a table": ({"version": "1.99.0", "unstable_apis": [BETA]}, [SERVED]),
    "bare pod": ({"refused_pods": [POD], "strict_nodes": ["w1"]}, [("pod:a/b", True)]),
    "that may finish": ({"refused_pods": [POD | {"may_finish": True}], "strict_nodes": ["w1"]}, [("pod:a/b", False)]),
    "budget": ({"blocked_pods": [POD], "drained_nodes": ["w1"], "strict_nodes": ["w1"]}, [("pod:a/b", False)]),
    "budget without a drain": ({"blocked_pods": [POD]}, []),
    "unread": ({"unread": ["the pods"]}, [("", False)]),
}


@pytest.mark.parametrize(("given", "expected"), CASES.values(), ids=CASES)
def test_only_what_fails_the_upgrade_is_an_error(given, expected):
    assert [(one.name, one.severity is ERROR) for one in _upgrade_risks.run_checks(facts(**given))] == expected


@pytest.mark.parametrize(
    ("variable", "value", "fatal"),
    [
        ("workers_kubelet_flags", {"containerd": "/run/a"}, [True]),
        ("workers_kubelet_flags", {"containerd": None, "of-own-build": 1}, []),
        ("workers_kubelet_config", {"featureGates": {"SidecarContainers": True}}, [True]),
        ("workers_kubelet_config", {"featureGates": {"HostnameOverride": True}}, []),
        ("masters_api_server_flags", {"feature-gates": "HostnameOverride=false"}, [True]),
        ("masters_api_server_flags", {"feature-gates": "HostnameOverride=false", "emulated-version": "1.36"}, [False]),
        ("workers_kube_proxy_flags", {"feature-gates": {"SidecarContainers": True}}, [False]),
    ],
)
def test_dropped_settings(variable, value, fatal):
    variables = {"m1": {"cluster_version": "1.37.3", variable: value}}
    inventory = Inventory(groups={"masters": ["m1"]}, variables=variables, connections={}, defaults=DEFAULTS)
    assert [one["is_error"] for one in _schema_checks.find_dropped_settings(inventory, pools={})] == fatal


@pytest.mark.parametrize(("shows_all", "count"), [(False, _upgrade_risks.MAX_SHOWN), (True, 99)])
def test_report_is_short_and_printable_and_accepts_only_what_is_named(shows_all, count):
    pods = [POD | {"pod": f"a/{number}", "cause": "\x1b[2J\n"} for number in range(100)]
    given = facts(refused_pods=pods, strict_nodes=["w1"])
    lines, findings = _upgrade_risks.build_report(given, accepted=["pod:a/1"], shows_all=shows_all)
    assert (len(findings), sum("[pod:" in line for line in lines)) == (99, count)
    assert all(line.isprintable() for line in lines)


@pytest.mark.parametrize("minor", sorted(_component_table.KUBERNETES)[1:])
def test_each_supported_upgrade_has_a_table_of_apis(minor):
    assert _apis.load(f"{minor}.0").find_successor("batch/v1beta1", "CronJob") == "batch/v1"
