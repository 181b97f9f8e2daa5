# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: which files of a host a rotation changes, and which components read them.

It repeats a part of the roles on purpose. A rotation checks the hosts against this table, so a role or play that was
left out cannot hide a file.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TypeVar

from ....module_utils import _component_table
from ..._common._facts._cluster_topology import Topology

Value = TypeVar("Value")

_STANDALONE_CLIENTS = [component for component, _identity in _component_table.list_standalone_identities()]
"""The standalone components that have a client certificate."""

ETCD = "etcd"
API_SERVER = "kube-apiserver"
LOAD_BALANCER = "api-load-balancer"

MEMBER_CA = "/etc/etcd/pki/ca.crt"
ETCD_CA = "/etc/kubernetes/pki/etcd-ca.crt"
FRONT_PROXY_CA = "/etc/kubernetes/pki/front-proxy-ca.crt"
KUBERNETES_CA = "/etc/kubernetes/pki/ca.crt"
KUBERNETES_CHAIN = "/etc/kubernetes/pki/ca-chain.crt"

SIGNING_KEY = "/etc/kubernetes/kube-apiserver/service-account.key"
CONTROLLER_SIGNING_KEY = "/etc/kubernetes/kube-controller-manager/service-account.key"
PUBLIC_KEYS = "/etc/kubernetes/kube-apiserver/service-account.pub"
ENCRYPTION_CONFIG = "/etc/kubernetes/kube-apiserver/encryption.yaml"
KUBELET_CA = "/etc/kubernetes/kube-apiserver/kubelet-ca.crt"
POOL_SIGNER = "/etc/kubernetes/kube-controller-manager/pool-ca.crt"
LOAD_BALANCER_CONFIG = "/etc/kubernetes/load-balancer/haproxy.cfg"

BUNDLES: Mapping[str, Mapping[str, str]] = {
    "etcd": {MEMBER_CA: "etcd"},
    "master": {ETCD_CA: "etcd", FRONT_PROXY_CA: "front_proxy"},
    "node": {KUBERNETES_CA: "kubernetes", KUBERNETES_CHAIN: "kubernetes"},
    "node_metrics": {KUBERNETES_CHAIN: "kubernetes"},
    "flannel_etcd": {ETCD_CA: "etcd"},
}
"""The CA of each CA bundle, by the kind of host."""

KEYS: Mapping[str, Mapping[str, str]] = {
    "master": {
        SIGNING_KEY: "service_account",
        CONTROLLER_SIGNING_KEY: "service_account",
        PUBLIC_KEYS: "service_account",
        ENCRYPTION_CONFIG: "encryption",
    },
    "pool_approver": {KUBELET_CA: "pools", POOL_SIGNER: "pools"},
}
"""The key in each file, by the kind of host."""

CERTIFICATES: Mapping[str, Mapping[str, str]] = {
    "etcd": {
        "/etc/etcd/pki/server.crt": "etcd",
        "/etc/etcd/pki/peer.crt": "etcd",
        "/etc/etcd/pki/operator.crt": "etcd",
    },
    "master": {
        "/etc/kubernetes/kube-apiserver/serving.crt": "kubernetes",
        "/etc/kubernetes/kube-apiserver/etcd-client.crt": "etcd",
        "/etc/kubernetes/kube-apiserver/kubelet-client.crt": "kubernetes",
        "/etc/kubernetes/kube-apiserver/front-proxy-client.crt": "front_proxy",
        "/etc/kubernetes/kube-controller-manager/client.crt": "kubernetes",
        "/etc/kubernetes/kube-controller-manager/serving.crt": "kubernetes",
        "/etc/kubernetes/kube-scheduler/client.crt": "kubernetes",
        "/etc/kubernetes/kube-scheduler/serving.crt": "kubernetes",
    },
    "node": {
        "/etc/kubernetes/kubelet/client.crt": "kubernetes",
        "/etc/kubernetes/kubelet/serving.crt": "kubernetes",
    },
    "kube_proxy": {"/etc/kubernetes/kube-proxy/pki/client.crt": "kubernetes"},
    **{component.name: {component.certificate: "kubernetes"} for component in _STANDALONE_CLIENTS},
    "node_metrics": {"/etc/kubernetes/metrics-proxy/serving.crt": "kubernetes"},
    "pool_approver": {"/etc/kubernetes/pool-approver/client.crt": "kubernetes"},
    "metrics_server": {"/etc/kubernetes/metrics-server/serving.crt": "kubernetes"},
    "flannel_kubernetes": {"/etc/kubernetes/flanneld/client.crt": "kubernetes"},
    "flannel_etcd": {"/etc/kubernetes/flanneld/pki/etcd-client.crt": "etcd"},
}
"""The CA of each certificate, by the kind of host."""

READERS: Mapping[str, Mapping[str, tuple[str, ...]]] = {
    "etcd": {ETCD: (MEMBER_CA,)},
    "etcd_events": {"etcd-events": (MEMBER_CA,)},
    "master": {
        API_SERVER: (ETCD_CA, KUBERNETES_CA, SIGNING_KEY, PUBLIC_KEYS, ENCRYPTION_CONFIG),
        "kube-controller-manager": (KUBERNETES_CA, CONTROLLER_SIGNING_KEY),
        "kube-scheduler": (KUBERNETES_CA,),
    },
    # These come after the kind master, and replace its entries.
    "pool_approver": {
        API_SERVER: (ETCD_CA, KUBERNETES_CA, SIGNING_KEY, PUBLIC_KEYS, ENCRYPTION_CONFIG, KUBELET_CA),
        "kube-controller-manager": (KUBERNETES_CA, CONTROLLER_SIGNING_KEY, POOL_SIGNER),
        "pool-approver": (KUBERNETES_CA,),
    },
    "node": {"kubelet": (KUBERNETES_CA,)},
    "kube_proxy": {"kube-proxy": (KUBERNETES_CA,)},
    **{component.name: {component.name: (KUBERNETES_CA,)} for component in _STANDALONE_CLIENTS},
    "node_metrics": {"metrics-proxy": (KUBERNETES_CHAIN,)},
    "flannel_kubernetes": {"flanneld": (KUBERNETES_CA,)},
    "flannel_etcd": {"flanneld": (ETCD_CA,)},
}
"""The bundles and keys among the inputs of each component, by the kind of host.

The front-proxy CA is reloaded, so it is no input.
"""


def select_for_host(table: Mapping[str, Mapping[str, Value]], topology: Topology, host: str) -> dict[str, Value]:
    """Return the entries of a table for one host.

    Its kinds come from the topology, because a compromised host could hide one.
    """
    kinds = list(topology["hosts"][host]["kinds"])
    if "node" in kinds:
        kinds += topology["network"]["pki_kinds"]
    # Several standalone components may have one kind, so their entries are under their names.
    installed = _component_table.list_host_components(kinds)
    kinds += [
        component.name
        for component, _identity in _component_table.list_standalone_identities()
        if component.name in installed
    ]
    entries: dict[str, Value] = {}
    for kind in kinds:
        entries.update(table.get(kind, {}))
    return entries
