"""An adopted cluster gets each setting of the roles that kubeadm does not write, unless the survey prevents it.

So whoever adds a setting to a role has to decide here what the adoption does with it.
"""

from __future__ import annotations

import re

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._adoption._survey import (
    _control_plane,
    _etcd,
    _kubelet,
    _proxy,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions

CONTROLLERS = (*_control_plane.CONTROLLER_DEFAULTS, *_control_plane.KUBECONFIG_FLAGS)

SURVEYED = {
    "__workers_kubelet_config": (
        *_kubelet.REPLACED_KEYS,
        *_kubelet.SECTION_DEFAULTS,
        *_kubelet.UPSTREAM_DEFAULTS,
        *("clusterDNS", "clusterDomain"),
    ),
    "__workers_kubelet_flags": (_kubelet.REPLACED_FLAGS, "node-labels"),
    "__workers_kube_proxy_config": (
        *_proxy.UPSTREAM_DEFAULTS,
        *("apiVersion", "kind", "clientConnection", "hostnameOverride", "mode"),
    ),
    "__masters_api_server_flags": (
        *_control_plane.API_SERVER_PKI_FILES,
        *_control_plane.API_SERVER_DEFAULTS,
        *_control_plane.API_SERVER_HANDLED_FLAGS,
        *("advertise-address", "api-audiences", "etcd-servers-overrides"),
        *("service-account-extend-token-expiration", "service-account-issuer"),
    ),
    "__masters_controller_manager_flags": (
        *_control_plane.CONTROLLER_MANAGER_PKI_FILES,
        *CONTROLLERS,
        *("cloud-provider", "cluster-cidr", "cluster-name", "controllers", "service-cluster-ip-range"),
    ),
    "__masters_scheduler_flags": (*CONTROLLERS, "config"),
    "__masters_scheduler_config": ("apiVersion", "kind", "clientConnection"),
    "__masters_tls_flags": (),
    "__etcd_flags": (*_etcd.REQUIRED_FLAGS, *_etcd.DEFAULT_FLAGS, "name", "(data|wal)-dir", ".*-urls", "feature-gates"),
}
"""Patterns of the settings whose value the survey carries over, requires or replaces."""

AS_IN_UPSTREAM = {
    "__workers_kubelet_config": ("makeIPTablesUtilChains", "readOnlyPort"),
    "__workers_kube_proxy_config": ("metricsBindAddress",),
    "__masters_api_server_flags": ("bind-address", "service-account-lookup"),
    "__etcd_flags": ("strict-reconfig-check",),
}
"""The roles only repeat the default of the program."""

CHANGED_ON_PURPOSE = {
    "__workers_kubelet_config": ("tlsCipherSuites", "tlsMinVersion"),
    "__masters_api_server_flags": ("audit-log-max.*", "encryption-provider-config-automatic-reload", "shutdown-.*"),
    "__masters_controller_manager_flags": ("leader-elect-.*", "tls-(cert|private-key)-file"),
    "__masters_scheduler_flags": ("(requestheader-)?client-ca-file", "tls-(cert|private-key)-file"),
    "__masters_scheduler_config": ("enableProfiling", "leaderElection"),
    "__masters_tls_flags": ("profiling", "tls-cipher-suites", "tls-min-version"),
    "__etcd_flags": ("cipher-suites", "quota-backend-bytes", "tls-min-version"),
}
"""An adopted cluster gets the value of the role, unless it has its own. No workload depends on them."""


@pytest.mark.parametrize("variable", SURVEYED)
def test_adoption_has_a_decision_for_each_setting_of_the_roles(variable):
    role = variable.removeprefix("__").partition("_")[0]
    patterns = (*SURVEYED[variable], *AS_IN_UPSTREAM.get(variable, ()), *CHANGED_ON_PURPOSE.get(variable, ()))
    names = _expressions.load_role_variables(role)[variable]
    undecided = [name for name in names if not re.fullmatch("|".join(patterns), name)]
    assert undecided == [], "If this would change running pods, let the survey import the default of upstream."
