"""Settings with which components start, but that do not do what they say."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Effect
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._programs import _ineffective_settings

from .test_flag_checks import inventory

API = "masters_api_server_flags"
CONFIG = "workers_kubelet_config"
DNS = "addons_coredns_resources"
ENCRYPTED = "masters_encrypted_resources"
PLUGINS = {"masters_admission_plugins": ["AlwaysPullImages"]}
WIDE_SUBNETS = {"masters_controller_manager_flags": {"node-cidr-mask-size": 23}}


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({ENCRYPTED: ["secret"]}, "Write secrets"),
        ({ENCRYPTED: ["secrets", "cm"]}, "Write configmaps"),
        ({ENCRYPTED: ["secrets.v1"]}, "Write secrets"),
        ({ENCRYPTED: ["deployments"]}, "Write deployments.apps"),
        ({ENCRYPTED: ["ingress.networking.k8s.io"]}, "Write ingresses.networking.k8s.io"),
        ({ENCRYPTED: ["events.events.k8s.io"]}, "Write events"),
        ({CONFIG: {"maxPods": 254}}, "addresses for 253 pods"),
        ({"workers_kubelet_flags": {"max-pods": 510}, **WIDE_SUBNETS}, "addresses for 509 pods"),
        ({CONFIG: {"clusterDNS": ["10.233.0.3"]}}, "outside cluster_service_network"),
        ({"workers_kube_proxy_config": {"clusterCIDR": "10.42.0.0/16"}}, "but cluster_pod_network is"),
        ({"workers_kube_proxy_flags": {"proxy-mode": "ipvs", "v": 2}}, "Use workers_kube_proxy_config"),
        ({"masters_scheduler_flags": {"profiling": True}}, "Use masters_scheduler_config"),
        ({**PLUGINS, API: {"enable-admission-plugins": "NodeRestriction"}}, "AlwaysPullImages"),
        ({API: {"service-account-key-file": "/former.pub"}}, "service-account.pub"),
        ({DNS: {"limits": {"memory": "500m"}}}, "thousandths"),
        ({"node_journald_config": {"SystemMaxUse": "500Mi"}}, "SystemMaxUse"),
    ],
    ids=str,
)
def test_refused(variables, expected):
    [problem] = _ineffective_settings.find_problems(inventory(variables))
    assert problem.effect is Effect.INEFFECTIVE
    assert expected in f"{problem.what}. {problem.remedy}"


@pytest.mark.parametrize(
    "variables",
    [
        {ENCRYPTED: ["secrets", "configmaps", "endpoints", "networkpolicies.networking.k8s.io", "jobs.batch"]},
        {ENCRYPTED: ["*.", "*.apps", "certificates.cert-manager.io", "gateways.gateway.networking.k8s.io"]},
        {CONFIG: {"maxPods": 253}},
        {CONFIG: {"maxPods": 500}, **WIDE_SUBNETS},
        {CONFIG: {"maxPods": 500}, "cluster_network": "none"},
        {CONFIG: {"clusterDNS": ["169.254.20.10", "10.96.0.10", "192.0.2.53"]}},
        {"workers_kube_proxy_flags": {"proxy-mode": "ipvs", "config": None}},
        {**PLUGINS, API: {"enable-admission-plugins": ["AlwaysPullImages"]}},
        {API: {"service-account-key-file": [_ineffective_settings.TOKEN_KEYS, "/former.pub"]}},
        {DNS: {"limits": {"memory": "1Gi", "cpu": "500m"}}},
        {"node_journald_config": {"SystemMaxUse": "2G", "MaxRetentionSec": "5m"}},
    ],
    ids=str,
)
def test_accepted(variables):
    assert list(_ineffective_settings.find_problems(inventory(variables))) == []
