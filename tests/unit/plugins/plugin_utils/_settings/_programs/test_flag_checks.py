"""Flags, settings and folders that contradict those of the collection."""

from __future__ import annotations

from typing import Any

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._programs import _flag_checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._programs._host_settings import (
    API_SERVER,
    CONTROLLERS,
    KUBELET,
    SCHEDULER,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions
from tests.defaults import DEFAULTS


def inventory(variables: dict[str, Any]) -> Inventory:
    """Three masters, of which the first has these variables."""
    known = _expressions.load_declared_variables()
    defaults = {name: known.get_default(name) for name in known.specs}
    return Inventory(
        groups={"masters": ["a", "b", "c"]},
        variables={"a": variables},
        connections={},
        defaults=DEFAULTS,
        host_defaults=defaults,
        role_flags=_expressions.map_role_flags(),
    )


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({API_SERVER: {"oidc-issuer-url": "https://a", "oidc-client-id": "b"}}, "masters_authentication_config"),
        ({API_SERVER: {"anonymous-auth": False}}, "authentication-config"),
        ({API_SERVER: {"authorization-mode": "Node,RBAC"}}, "authorization-config"),
        ({API_SERVER: {"disable-admission-plugins": ["DenyServiceExternalIPs"]}}, "enabled too"),
        ({API_SERVER: {"secure-port": 8443}}, "set cluster_api_port"),
        ({API_SERVER: {"bind-address": "192.0.2.1"}}, "127.0.0.1"),
        ({"masters_authentication_config": {"anonymous": {"enabled": False}}}, "conditions"),
        ({API_SERVER: {"audit-webhook-config-file": "/root/hook.yaml"}}, "hides /root"),
        ({API_SERVER: {"audit-log-path": "/var/log/api-audit.json"}}, "masters_audit_directory"),
        ({API_SERVER: {"audit-log-path": "/srv/audit-2/log"}, "masters_audit_directory": "/srv/audit"}, "read-only"),
        ({"etcd_flags": {"log-outputs": ["stderr", "/var/log/etcd.log"]}}, "etcd_data_directory"),
        ({CONTROLLERS: {"cluster-cidr": "10.1.0.0/16"}}, "set cluster_pod_network"),
        ({CONTROLLERS: {"allocate-node-cidrs": False}}, "flannel"),
        ({API_SERVER: {"service-cluster-ip-range": "10.32.0.0/16"}}, "set cluster_service_network"),
        ({CONTROLLERS: {"leader-elect-lease-duration": None}}, "renew deadline"),
        ({CONTROLLERS: {"leader-elect-lease-duration": "15s"}}, "renew deadline"),
        ({SCHEDULER: {"secure-port": 0}}, "10259"),
        ({"masters_scheduler_config": {"leaderElection": {"renewDeadline": "1m"}}}, "renew deadline"),
        ({KUBELET: {"hostname-override": "other"}}, "named after its host"),
        ({KUBELET: {"node-labels": {"node-role.kubernetes.io/edge": ""}}}, "Move the label to node_labels"),
        ({"workers_kubelet_config": {"healthzPort": 0}}, "10248"),
        ({"workers_kubelet_config": {"clusterDomain": "k8s.local"}}, "set cluster_domain"),
        ({"workers_kube_proxy_config": {"healthzBindAddress": "0.0.0.0:9000"}}, "10256"),
        ({"etcd_data_directory": "/home/etcd"}, "hides /home"),
        ({"etcd_log_directory": "/var/tmp/wal"}, "hides /var/tmp"),
        ({"masters_audit_directory": "/tmp"}, "hides /tmp"),
        ({"cluster_binaries_directory": "/root/bin"}, "hides /root"),
        ({"etcd_snapshot_directory": "/home/a", "etcd_snapshot_schedule": "daily"}, "hides /home"),
    ],
)
def test_contradiction(variables: dict[str, Any], expected: str) -> None:
    [problem] = _flag_checks.find_problems(inventory(variables))
    assert expected in f"{problem.what} {problem.remedy}"


@pytest.mark.parametrize(
    "variables",
    [
        {},
        {
            CONTROLLERS: {"leader-elect-lease-duration": 60, "leader-elect-renew-deadline": 40}
        },  # another check asks for a unit
        {API_SERVER: {"secure-port": 6443.0}},
        {API_SERVER: {"oidc-issuer-url": "https://a", "authentication-config": None}},
        {
            API_SERVER: {
                "oidc-issuer-url": None,
                "secure-port": 6443,
                "disable-admission-plugins": "DefaultStorageClass",
            }
        },
        {API_SERVER: {"anonymous-auth": True}, "masters_authentication_config": {"anonymous": None}},
        {API_SERVER: {"disable-admission-plugins": "EventRateLimit", "enable-admission-plugins": "NodeRestriction"}},
        {
            CONTROLLERS: {
                "leader-elect-lease-duration": "1m30s",
                "leader-elect-renew-deadline": "80s",
                "bind-address": "::",
            }
        },
        {
            API_SERVER: {"service-cluster-ip-range": "10.96.0.0/12"},
            CONTROLLERS: {"service-cluster-ip-range": "10.96.0.0/12"},
        },
        {
            API_SERVER: {"audit-log-path": "/tmp/audit.log"},
            CONTROLLERS: {"flex-volume-plugin-dir": "/home/kubernetes/flexvolume"},
        },
        {CONTROLLERS: {"cluster-cidr": "10.244.0.0/17", "leader-elect": False}},
        {"masters_scheduler_config": {"leaderElection": {"leaseDuration": "12s", "renewDeadline": None}}},
        {"workers_kubelet_config": {"clusterDomain": "k8s.local"}, "addons_coredns": False},
        {KUBELET: {"node-labels": "disk=ssd,node.kubernetes.io/rack=1"}},
        {"workers_kube_proxy_config": {"healthzBindAddress": "0.0.0.0:10256"}},
        {"etcd_data_directory": "/homes/etcd", "etcd_snapshot_directory": "/home/a", "etcd_snapshot_schedule": ""},
        {"etcd_data_directory": "/home/etcd", "etcd_unit_template": "/srv/mine.j2"},
    ],
)
def test_no_contradiction(variables: dict[str, Any]) -> None:
    assert list(_flag_checks.find_problems(inventory(variables))) == []


def test_masters_without_leader_election_are_a_warning() -> None:
    [warning] = _flag_checks.find_warnings(inventory({CONTROLLERS: {"leader-elect": False}}))
    assert warning.startswith(f"{CONTROLLERS} turns leader election off")


@pytest.mark.parametrize("separator", ["-", "_"])
@pytest.mark.parametrize("off", [False, 0, 0.0, "0", "f", "F", "false", "False", "FALSE"])
def test_guards_read_each_spelling_of_go(off: Any, separator: str) -> None:
    flags = {name.replace("-", separator): off for name in ("leader-elect", "allocate-node-cidrs")}
    [problem] = _flag_checks.find_problems(inventory({CONTROLLERS: flags}))
    [warning] = _flag_checks.find_warnings(inventory({CONTROLLERS: flags}))
    assert "allocate-node-cidrs" in problem.what
    assert "leader election" in warning


def test_null_with_an_underscore_removes_no_flag() -> None:
    [problem] = _flag_checks.find_problems(
        inventory({API_SERVER: {"oidc_client_id": "a", "authentication_config": None}})
    )
    assert "oidc-client-id" in problem.what


def test_checks_know_what_the_roles_set() -> None:
    texts = [
        path.read_text(encoding="utf-8")
        for role in ("masters", "workers")
        for path in _expressions.ROLES.glob(f"{role}/vars/**/*.yml")
    ]
    variables = {name: value for text in texts for name, value in yaml.safe_load(text).items()}
    assert tuple(variables["__masters_admission_plugins"]) == _flag_checks.ADMISSION_PLUGINS
    assert variables["__masters_lease"] == {
        "duration": _flag_checks.LEASE_DURATION,
        "renewal": _flag_checks.RENEW_DEADLINE,
    }
    assert [
        port for port in _flag_checks.HEALTH_PORTS.values() if f"127.0.0.1:{port}/healthz" not in "".join(texts)
    ] == []


@pytest.mark.parametrize("path", ["-", "/dev/stdout", "/srv/audit/api.json"])
def test_writable_path_is_accepted(path: str) -> None:
    variables = {API_SERVER: {"audit-log-path": path}, "masters_audit_directory": "/srv/audit"}
    assert list(_flag_checks.find_problems(inventory(variables))) == []
