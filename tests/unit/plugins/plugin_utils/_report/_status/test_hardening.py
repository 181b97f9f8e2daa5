"""What the report says about hardening that the inventory turns off."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._command import Commands
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import (
    _hardening,
    _page,
    _report,
    _text,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status._model import MachineSettings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions

from .examples import facts

API, KUBELET, FLAGS = "masters_api_server_flags", "workers_kubelet_config", "workers_kubelet_flags"
AUTHENTICATION = "masters_authentication_config"
OFF = [
    ({"masters_encryption": False}, "not encrypted"),
    ({"masters_encrypted_resources": ["sealedsecrets", "secrets.example.com"]}, "not encrypted"),
    ({"masters_pod_security_level": "privileged"}, "privileged pods"),
    ({"masters_admission_config": {"PodSecurity": None}}, "privileged pods"),
    ({API: {"disable-admission-plugins": "Priority,PodSecurity"}}, "privileged pods"),
    ({API: {"enable-admission-plugins": ["NodeRestriction", "EventRateLimit"]}}, "DenyServiceExternalIPs"),
    ({API: {"enable-admission-plugins": "NodeRestriction,DenyServiceExternalIPs"}}, "EventRateLimit"),
    ({API: {"enable-admission-plugins": "EventRateLimit,DenyServiceExternalIPs"}}, "NodeRestriction"),
    ({AUTHENTICATION: {"anonymous": None}}, "health endpoints"),
    ({AUTHENTICATION: {"anonymous": {"enabled": True, "conditions": []}}}, "health endpoints"),
    ({API: {"authorization-config": None}}, "authorize every"),
    ({API: {"service-account-extend-token-expiration": "True"}}, "a year"),
    ({API: {"service-account-extend-token-expiration": None}}, "a year"),
    ({API: {"service-account-lookup": False}}, "stay valid"),
    ({API: {"kubelet-certificate-authority": ""}}, "verify kubelets"),
    ({"masters_audit_policy": {"rules": [{"level": "None"}]}}, "audit log"),
    ({"masters_scheduler_config": {"enableProfiling": True}}, "profiling"),
    ({"masters_scheduler_flags": {"bind-address": "::"}}, "listens"),
    ({"masters_controller_manager_flags": {"use-service-account-credentials": None}}, "one user"),
    ({"etcd_flags": {"peer-cert-allowed-cn": None}}, "as peers"),
    ({KUBELET: {"seccompDefault": False}}, "seccomp"),
    ({FLAGS: {"seccomp-default": False}}, "seccomp"),
    ({FLAGS: {"seccomp-default": 0}}, "seccomp"),
    ({FLAGS: {"anonymous_auth": "T"}}, "kubelet accepts anonymous"),
    ({KUBELET: {"podPidsLimit": -1}}, "process limit"),
    ({KUBELET: {"podPidsLimit": None}}, "process limit"),
    ({KUBELET: {"authentication": {"anonymous": {"enabled": True}}}}, "accepts anonymous"),
    ({FLAGS: {"authorization-mode": "AlwaysAllow"}}, "kubelet authorizes"),
    ({KUBELET: {"readOnlyPort": 10255}}, "without authentication"),
    ({"cluster_network_policy": "none"}, "not enforced"),
    ({"node_ignores_network_policy": True}, "not enforced"),
    ({"cluster_network_policy_failure": "open"}, "fail open"),
]


def notes(values):
    return [one["what"] for one in _hardening.build_notes({"m1": MachineSettings(("etcd", "master", "node"), values)})]


@pytest.mark.parametrize(("values", "words"), OFF)
def test_off(values, words):
    [note], [variable] = notes(values), values
    assert words in note
    assert f"because of {variable}" in note


@pytest.mark.parametrize(
    "values",
    [
        {},
        {"masters_encrypted_resources": ["configmaps", "secrets"], "masters_pod_security_level": "restricted"},
        {"masters_encrypted_resources": ["*.*"]},
        {AUTHENTICATION: {"anonymous": {"enabled": False, "conditions": None}}},
        {AUTHENTICATION: {"anonymous": None}, API: {"anonymous-auth": False}},
        {API: {"authorization-config": None, "authorization-mode": "Node,RBAC"}},
        {KUBELET: {"podPidsLimit": None, "readOnlyPort": None}, FLAGS: {"pod-max-pids": 100, "seccomp-default": None}},
        {"cluster_network_policy": "none", "cluster_network": "none"},
    ],
)
def test_on(values):
    assert notes(values) == []


def test_defaults_of_the_roles_are_on():
    assert notes({name: _expressions.load_role_defaults()[name] for name in _hardening.VARIABLES}) == []
    assert notes({KUBELET: _expressions.load_role_variables("workers")[f"__{KUBELET}"]}) == []


def test_note_names_its_hosts_and_leaves_the_cluster_healthy():
    lax = {KUBELET: {"seccompDefault": False}, "masters_encryption": False}
    report = _report.build_report(
        facts(machines={"m1": MachineSettings(("master", "node"), {}), "w1": MachineSettings(("node",), lax)})
    )
    what = f"hardening is off on w1: containers get no default seccomp profile, because of {KUBELET}.seccompDefault"
    assert (report["state"], report["findings"]) == ("healthy", [])
    assert report["notes"] == [{"category": "hardening", "what": what, "setting": f"{KUBELET}.seccompDefault"}]
    assert what in _page.render_page(report)
    assert ("", f"  Note: {what}.") in _text.format_lines(report, commands=Commands())
