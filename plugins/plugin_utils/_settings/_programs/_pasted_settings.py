# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds paths and addresses of another cluster in settings that the collection owns.

They come from a guide, or from the files of a cluster that another installer has built.
"""

from __future__ import annotations

import re
from typing import Any

from ....module_utils._names import parse_ipv4_address, parse_ipv4_network, to_node_name
from ....module_utils._problem import show
from .._model import ProblemTexts
from ._host_settings import API_SERVER, CONTROLLERS, KUBELET, SCHEDULER, HostSettings

KUBELET_CONFIG = "workers_kubelet_config"
PROXY_CONFIG = "workers_kube_proxy_config"

FOREIGN_PATH = re.compile(
    # kubeadm
    r"/etc/kubernetes/(admin|controller-manager|kubelet|scheduler)\.conf"
    r"|/etc/kubernetes/pki/(apiserver[\w-]*\.|etcd/|front-proxy-client\.|sa\.)"
    r"|/var/lib/kube-proxy/|/var/lib/kubelet/(config\.yaml|kubeconfig|pki/)"
    # Kubespray, kubeasz, Kubernetes the Hard Way, k3s and RKE2
    r"|/etc/kubernetes/ssl/(aggregator|apiserver|ca|etcd|front-proxy|kubelet|kubernetes|sa)\b"
    r"|/etc/ssl/etcd/ssl/|/var/lib/kubernetes/|/var/lib/rancher/|/run/k3s/"
    # Kubernetes before 1.24
    r"|/run/dockershim\.sock"
)
FOREIGN_DNS = ("10.32.0.10", "10.43.0.10", "10.68.0.2", "10.96.0.10", "10.233.0.3")
"""The default address of DNS with Kubernetes the Hard Way, k3s, kubeasz, kubeadm and Kubespray."""

KUBELET_PATHS = ("authentication.x509.clientCAFile", "containerRuntimeEndpoint", "tlsCertFile", "tlsPrivateKeyFile")
ETCD_BOOTSTRAP_FLAGS = ("initial-cluster", "initial-cluster-state", "initial-cluster-token")


def check_master(host: HostSettings) -> ProblemTexts:
    for variable in (API_SERVER, CONTROLLERS, SCHEDULER):
        yield from _check_flag_paths(host, variable)
    yield from _check_kubeconfig(host, "masters_scheduler_config", component="kube-scheduler")
    members = {"127.0.0.1", *map(host.inventory.get_address, host.inventory.etcd)}
    for address in _find_addresses(host.get_flags(API_SERVER).get("etcd-servers", "")):
        if address not in members:
            yield _report(f"etcd-servers in {API_SERVER} has {address}, which is not a member of etcd")


def check_member(host: HostSettings) -> ProblemTexts:
    yield from _check_flag_paths(host, "etcd_flags")
    flags = host.get_flags("etcd_flags")
    for name in ETCD_BOOTSTRAP_FLAGS:
        if name in flags:
            yield _report(f"etcd_flags has {name}, which differs between a new cluster and a member that joins")
    if flags.get("name", host.name) != host.name:
        yield _report(f"name in etcd_flags is {show(flags['name'])}, but a member is named after its host")


def check_node(host: HostSettings) -> ProblemTexts:
    yield from _check_flag_paths(host, KUBELET)
    for key in KUBELET_PATHS:
        yield from _check_path(f"{KUBELET_CONFIG}.{key}", host.get_config(KUBELET_CONFIG, *key.split(".")))
    yield from _check_kubeconfig(host, PROXY_CONFIG, component="kube-proxy")
    name = host.get_config(PROXY_CONFIG, "hostnameOverride")
    if name is not None and name != to_node_name(host.name):
        yield _report(f"{PROXY_CONFIG}.hostnameOverride is {show(name)}, which is not the name of the node")


def check_networks(host: HostSettings) -> ProblemTexts:
    """Report networks of another cluster. The components start with them, but Services do not work."""
    services = parse_ipv4_network(host.get_value("cluster_service_network"))
    servers = host.get_flags(KUBELET).get("cluster-dns") or host.get_config(KUBELET_CONFIG, "clusterDNS")
    for server in _find_addresses(str(servers)):
        if server in FOREIGN_DNS and services and parse_ipv4_address(server) not in services:
            yield _report(f"{KUBELET_CONFIG} or {KUBELET} has the DNS server {server}, outside cluster_service_network")
    pods = parse_ipv4_network(host.get_value("cluster_pod_network"))
    for text in str(host.get_config(PROXY_CONFIG, "clusterCIDR")).split(","):
        network = parse_ipv4_network(text)
        if network and pods and not network.overlaps(pods):
            yield _report(f"{PROXY_CONFIG}.clusterCIDR has {network}, but cluster_pod_network is {pods}")


def _report(what: str) -> tuple[str, str]:
    return what, "Remove it. The collection sets it"


def _find_addresses(text: str) -> list[str]:
    return re.findall(r"\b\d{1,3}(?:\.\d{1,3}){3}\b", text)


def _check_flag_paths(host: HostSettings, variable: str) -> ProblemTexts:
    given = host.get_flags(variable)
    for name in sorted(given.keys() & host.inventory.role_flags.get(variable, frozenset())):
        # An API server may trust the keys of a former cluster beside its own.
        if name != "service-account-key-file":
            yield from _check_path(f"{name} in {variable}", given[name])


def _check_path(place: str, value: Any) -> ProblemTexts:
    if isinstance(value, str) and FOREIGN_PATH.search(value):
        yield _report(f"{place} is {show(value)}, a path of another installer that no run writes")


def _check_kubeconfig(host: HostSettings, variable: str, *, component: str) -> ProblemTexts:
    path = host.get_config(variable, "clientConnection", "kubeconfig")
    if path is not None and path != f"/etc/kubernetes/{component}/kubeconfig":
        yield _report(f"{variable}.clientConnection.kubeconfig is {show(path)}, but no run writes or renews that file")
