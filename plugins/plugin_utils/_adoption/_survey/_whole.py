# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the settings of the whole cluster: name, versions, networks and endpoint."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._survey_model import (
    API_SERVER,
    CONTROLLERS,
    SCHEDULER,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _containerd,
    _keys,
    _workloads,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Carry,
    Cluster,
    Differ,
    Finding,
    Refuse,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions

CONSENT = "adopt_accept_downtime"
AGREED = {
    API_SERVER: ("service-cluster-ip-range", "secure-port", "service-account-issuer", "etcd-prefix"),
    CONTROLLERS: ("cluster-cidr", "cluster-name"),
}


def identity(cluster: Cluster) -> Iterator[Finding]:
    if not cluster.api["has_kubeadm_config"]:
        yield Refuse(
            "The ConfigMap kubeadm-config is missing, so the endpoint is unknown", "Restore it with kubeadm init phase upload-config"
        )
    for pod, flags in AGREED.items():
        for flag in flags:
            if len({host.flag(pod, flag) for host in cluster.masters}) > 1:
                yield Refuse(f"The masters differ in --{flag} of {pod}", "Give all of them the same value")
    yield Carry("cluster_name", cluster.masters[0].flag(CONTROLLERS, "cluster-name", "kubernetes"))
    yield Carry("cluster_domain", cluster.domain)


def versions(cluster: Cluster) -> Iterator[Finding]:
    pods = [*(host.answer["pods"][name] for host in cluster.masters for name in (CONTROLLERS, SCHEDULER)), *cluster.api["proxy"]]
    reported = [*(host.answer["api"]["version"] for host in cluster.masters), *(host.node["version"] for host in cluster.hosts)]
    found = {
        "kubernetes": {text.removeprefix("v") for text in reported} | {tag for pod in pods if (tag := _workloads.tag(pod["image"]))},
        "etcd": {host.answer["etcd"]["version"] for host in cluster.masters},
        "containerd": {version for host in cluster.hosts if (version := _containerd.version(host))},
    }
    for package, running in found.items():
        if len(running) > 1:
            yield Refuse(f"The cluster has several versions of {package}: {show_hosts(sorted(running))}", "Finish its upgrade first")
        if running:
            yield Carry("cluster_version", max(running)) if package == "kubernetes" else Carry("cluster_versions", {package: max(running)})


def networks(cluster: Cluster) -> Iterator[Finding]:
    pods = cluster.pods or [cluster.given.get("cluster_pod_network") or _expressions.known().default("cluster_pod_network")]
    if not cluster.pods:
        yield Differ("kubeadm knows no pod network, so cluster_pod_network is not from the cluster. Set it to the network of your CNI.")
    for variable, families in (("cluster_pod_network", pods), ("cluster_service_network", cluster.services)):
        if ":" in families[0]:
            yield Refuse("IPv6 is the first family of the cluster", "Only clusters with IPv4 as their first family can be adopted")
        for name, network in zip((variable, f"{variable}_ipv6"), families):
            yield Carry(name, str(ipaddress.ip_network(network, strict=False)))
    clouds = {host.answer["kubelet"]["flags"].get("cloud-provider") == ["external"] for host in cluster.hosts}
    if len(clouds) > 1:
        yield Refuse("Only some kubelets have --cloud-provider=external", "Give the flag to all of them, or to none")
    elif True in clouds:
        yield Carry("cluster_cloud_provider", "external")


def endpoint(cluster: Cluster) -> Iterator[Finding]:
    port = int(cluster.masters[0].flag(API_SERVER, "secure-port", "6443"))
    name, _colon, own_port = cluster.api["endpoint"].lower().partition(":")
    yield Carry("cluster_api_port", port)
    if name:
        yield Carry("cluster_api_endpoint", f"{name}:{own_port or port}")
    usual = {name, "localhost", "127.0.0.1", str(ipaddress.ip_network(cluster.services[0], strict=False)[1])}
    usual |= {"kubernetes", "kubernetes.default", "kubernetes.default.svc", f"kubernetes.default.svc.{cluster.domain}"}
    further = {one for host in cluster.masters for one in _keys.names(host.answer["public"]["apiserver.crt"]) - {host.name, host.address}}
    if further - usual:
        yield Carry("cluster_api_names", sorted(further - usual))
    # On another port, a master has a load balancer.
    is_one = not name or (
        int(own_port or port) == port and any(cluster.api["endpoint_addresses"] == [host.address] for host in cluster.masters)
    )
    if len(cluster.masters) < 3 or is_one:
        cause = "The cluster has fewer than three masters" if len(cluster.masters) < 3 else "The endpoint of the cluster is one master"
        outage = f"{cause}, so the API is down while a master is converted"
        yield Differ(f"{outage}.") if cluster.given.get(CONSENT) else Refuse(outage, f"Set {CONSENT} to true if you accept that")


def requests(cluster: Cluster) -> Iterator[Finding]:
    for signer, user in cluster.api["requests"]:
        if signer.startswith("kubernetes.io/") and not user.startswith(("system:node:", "system:bootstrap:")):
            yield Differ(f"{show(user)} has a CertificateSigningRequest for {show(signer)}. Nothing will sign its next one.")
