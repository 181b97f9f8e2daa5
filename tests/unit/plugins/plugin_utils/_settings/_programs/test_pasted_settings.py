"""Paths and addresses of another cluster in settings that the collection owns."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._programs import (
    _flag_checks,
    _pasted_settings,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions

from .test_flag_checks import inventory

API = "masters_api_server_flags"
KUBELET = "workers_kubelet_config"
PROXY = "workers_kube_proxy_config"
SCHEDULER = "masters_scheduler_config"


@pytest.mark.parametrize(
    ("variables", "key"),
    [
        ({SCHEDULER: {"clientConnection": {"kubeconfig": "/etc/kubernetes/scheduler.conf"}}}, "clientConnection"),
        ({PROXY: {"clientConnection": {"kubeconfig": "/var/lib/kube-proxy/kubeconfig.conf"}}}, "clientConnection"),
        ({PROXY: {"hostnameOverride": ""}}, "hostnameOverride"),
        ({KUBELET: {"tlsCertFile": "/var/lib/kubelet/pki/kubelet.crt"}}, "tlsCertFile"),
        ({KUBELET: {"containerRuntimeEndpoint": "unix:///run/k3s/containerd/containerd.sock"}}, "RuntimeEndpoint"),
        ({"workers_kubelet_flags": {"kubeconfig": "/etc/kubernetes/kubelet.conf"}}, "kubeconfig"),
        ({API: {"etcd-cafile": "/etc/kubernetes/pki/etcd/ca.crt"}}, "etcd-cafile"),
        ({API: {"tls-cert-file": "/etc/kubernetes/ssl/apiserver.crt"}}, "tls-cert-file"),
        ({API: {"etcd-servers": "https://10.0.0.7:2379"}}, "etcd-servers"),
        ({"etcd_flags": {"cert-file": "/etc/ssl/etcd/ssl/member-a.pem"}}, "cert-file"),
        ({"etcd_flags": {"initial-cluster-state": "new"}}, "initial-cluster-state"),
        ({"etcd_flags": {"name": "etcd1"}}, "name in etcd_flags"),
    ],
    ids=str,
)
def test_refused_with_its_key(variables, key):
    [problem] = _flag_checks.find_problems(inventory(variables))
    assert key in problem.what


@pytest.mark.parametrize(
    "variables",
    [
        {API: {"tls-cert-file": "/etc/kubernetes/ssl/company.crt", "etcd-servers": "https://127.0.0.1:2379"}},
        {API: {"tls-sni-cert-key": "/etc/kubernetes/pki/apiserver.crt,/etc/kubernetes/pki/apiserver.key"}},
        {KUBELET: {"authentication": {"x509": {"clientCAFile": "/etc/kubernetes/pki/ca.crt"}}}},
        {PROXY: {"hostnameOverride": "a"}, "etcd_flags": {"name": "a"}},
    ],
    ids=str,
)
def test_accepted(variables):
    assert list(_flag_checks.find_problems(inventory(variables))) == []


def test_settings_of_the_roles_are_their_own():
    roles = _expressions.load_all_role_variables()
    assert not _pasted_settings.FOREIGN_PATH.search(str([roles[f"__{name}"] for name in (API, KUBELET, "etcd_flags")]))
    connections = {name: {"clientConnection": roles[f"__{name}"]["clientConnection"]} for name in (PROXY, SCHEDULER)}
    assert list(_flag_checks.find_problems(inventory(connections))) == []
