# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: imports the networks of pods and Services."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Sequence

from .....module_utils._problem import Problem
from ...._settings._programs import _host_settings
from ...._settings._variables import _expressions
from . import _flannel
from ._model import Difference, ImportedSetting, KubeadmCluster, SurveyResult

PODS = "cluster_pod_network"
LARGE_PREFIX = 16


def survey_networks(cluster: KubeadmCluster) -> Iterator[SurveyResult]:
    pod_networks = cluster.pod_networks
    if not pod_networks:
        chosen = cluster.user_choices.get(PODS)
        pod_networks = [chosen or _expressions.load_declared_variables().get_default(PODS)]
        if not chosen:
            yield Difference(
                f"kubeadm knows no pod network, so {PODS} is not from the cluster. "
                f"Run adopt_survey again with the network of your CNI, such as -e {PODS}=10.0.0.0/8 for Cilium."
            )
    yield from _import_networks(PODS, pod_networks)
    yield from _import_networks("cluster_service_network", cluster.service_networks)
    is_ipv4 = ":" not in pod_networks[0] + cluster.service_networks[0]
    if is_ipv4 and not _flannel.is_replaced(cluster):
        yield from _avoid_overlaps(cluster, ipaddress.IPv4Network(pod_networks[0], strict=False))


def _import_networks(variable: str, networks: Sequence[str]) -> Iterator[SurveyResult]:
    """Import an IPv4 network, and the IPv6 network that follows it in a dual-stack cluster."""
    if ":" in networks[0]:
        yield Problem(
            "IPv6 is the first family of the cluster", "Only clusters with IPv4 as their first family can be adopted"
        )
    for name, network in zip((variable, f"{variable}_ipv6"), networks):
        yield ImportedSetting(name, str(ipaddress.ip_network(network, strict=False)))


def _avoid_overlaps(cluster: KubeadmCluster, pods: ipaddress.IPv4Network) -> Iterator[SurveyResult]:
    """Describe a network that contains hosts or Services, as the defaults of Calico and Cilium may, by a free part.

    The CNI assigns the addresses, and the components keep the whole network. So nothing changes for pods.
    """
    taken = [cluster.service_networks[0], *(host.address for host in cluster.hosts)]
    parts = list(_split_around(pods, [ipaddress.IPv4Network(text, strict=False) for text in taken]))
    if parts in ([], [pods]):
        return
    # Subnets are usually assigned from the start, so the first large part is better than the largest.
    part = min(parts, key=lambda network: max(network.prefixlen, LARGE_PREFIX))
    yield ImportedSetting(PODS, str(part))
    yield Difference(
        f"The pod network {pods} contains hosts or Services, so {PODS} is its free part {part}. "
        "Pods still get addresses from the whole network. If you set node_firewall_networks, add it there."
    )
    if cluster.pod_networks:
        whole = ",".join(cluster.pod_networks)
        yield ImportedSetting(_host_settings.CONTROLLERS, {"cluster-cidr": whole})
        if cluster.api["proxy"]:
            yield ImportedSetting("workers_kube_proxy_config", {"clusterCIDR": whole})


def _split_around(
    network: ipaddress.IPv4Network, taken: Sequence[ipaddress.IPv4Network]
) -> Iterator[ipaddress.IPv4Network]:
    """Yield the largest subnets that overlap nothing that is taken, in ascending order."""
    overlapping = [other for other in taken if other.overlaps(network)]
    if not overlapping:
        yield network
    elif not any(network.subnet_of(other) for other in overlapping):
        for half in network.subnets():
            yield from _split_around(half, overlapping)
