# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: carries over flannel. Any other pod network stays as it is."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _flags,
    _values,
    _workloads,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Carry,
    Cluster,
    Differ,
    Finding,
    Host,
    Refuse,
)

CNI_FILE = "/etc/cni/net.d/10-flannel.conflist"
KNOWN = ("POD_NAME", "POD_NAMESPACE", "EVENT_QUEUE_DEPTH", "CONT_WHEN_CACHE_NOT_READY", "install-cni", "install-cni-plugin")
_POLICY_ENGINE = re.compile(r"calico-node|canal|cilium|antrea-agent|kube-router|kube-network-policies|kube-ovn-cni|weave-net")


def is_replaced(cluster: Cluster) -> bool:
    """Not if flannel is a part of another network, as with Canal or Multus."""
    return bool(cluster.api["flannel"]) and any(_values.at(host.answer, "system", "cni", "path") == CNI_FILE for host in cluster.masters)


def network(cluster: Cluster) -> Iterator[Finding]:
    yield Carry("cluster_network", "flannel" if is_replaced(cluster) else "none")
    yield Carry("cluster_network_policy", "external" if any(map(_POLICY_ENGINE.fullmatch, cluster.api["daemon_sets"])) else "none")
    if not is_replaced(cluster):
        return
    pod = cluster.api["flannel"][0]
    yield from _workloads.replaceable(cluster, cluster.api["flannel"])
    yield from _workloads.extras("flannel", pod, copied=["/etc/kube-flannel/net-conf.json"], known=KNOWN)
    yield from _flags.carried(
        "flannel",
        {"ip-masq": ["false"], **pod["flags"]},
        variable="flannel_flags",
        required={"kube-subnet-mgr": "true", "kube-annotation-prefix": "", "public-ip": ""},
        usual={"ip-masq": "true"},
        handled=r"healthz-(ip|port)|iface(-regex|-can-reach)?|kube-api-url",
    )
    config = dict(pod["files"]["net-conf.json"])
    ipv4, ipv6 = config.pop("Network", ""), config.pop("IPv6Network", "")
    if ([ipv4, ipv6] if config.pop("EnableIPv6", False) else [ipv4]) != cluster.pods:
        yield Refuse("The networks of flannel are not those in --cluster-cidr of the controller manager", "Give both the same networks")
    yield Carry("flannel_mode", "nftables" if config.pop("EnableNFTables", False) else "iptables")
    yield Carry("flannel_backend", config.pop("Backend"))
    yield Carry("flannel_cni_config", pod["files"]["cni-conf.json"])
    if config:
        yield Carry("flannel_network", config)
    yield Differ(
        f"flannel has the image {show(pod['image'])}. Its unit gets the version of the collection, unless cluster_versions names one."
    )


def interface(cluster: Cluster, host: Host) -> Iterator[Finding]:
    """The tunnels keep their addresses, however flannel has chosen them."""
    if not is_replaced(cluster):
        return
    address = host.node["flannel_address"]
    if _values.at(host.answer, "system", "cni", "path") != CNI_FILE:
        yield Refuse(f"The first CNI configuration is not {CNI_FILE}, as it is on a master", "Give all nodes the same pod network")
    if address not in host.answer["system"]["addresses"]:
        yield Refuse(f"The public address {show(address)} of flannel is no address of the host", "Let flannel use an address of the host")
    elif address != host.address:
        yield Carry("flannel_flags", {"iface": address})
