# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides what an isolated cluster may reach, and refuses what it cannot isolate."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Mapping

from ....module_utils._problem import Problem, show
from ..._common._facts._cluster_topology import Api, Destination, Host, Isolation
from .._model import Inventory, ProblemTexts
from . import _flannel_plugin, _ports

VARIABLE = "cluster_isolation"
ALLOWS = "cluster_isolation_allows"
ENFORCE = "enforce"
KIND = "isolation"
"""The kind of the nodes of an isolated cluster."""

_WITHOUT_ISOLATION = f"Or set {VARIABLE}: none, and put the hosts behind a firewall that lets nothing out"
_DNS_PORT = 53
_PORTS = range(1, 2**16)
_WITH_PORT = re.compile(r"(?:\[(?P<ipv6>.+)\]|(?P<ipv4>[^:]+)):(?P<port>[0-9]{1,5})")
_TUNNELS = ("vxlan", "wireguard")
_PROXY_MODES = ("auto", "iptables", "nftables")


def _choose_mode(inventory: Inventory) -> str:
    """A copy has the passwords of its original, so it is isolated unless its inventory says none."""
    mode: str = inventory.get_setting(VARIABLE)
    return ENFORCE if mode == "auto" and inventory.scale.is_copy else mode


def is_enforced(inventory: Inventory) -> bool:
    return _choose_mode(inventory) == ENFORCE


def parse_destination(text: str) -> Destination | None:
    """Parse an address or network with an optional port. Return None for anything else."""
    match = _WITH_PORT.fullmatch(text)
    address = (match["ipv6"] or match["ipv4"]) if match else text
    port = int(match["port"]) if match else 0
    if "%" in address or (match and port not in _PORTS):
        return None
    try:
        return _build_destination(address, port)
    except ValueError:
        return None


def _build_destination(address: str, port: int) -> Destination:
    return Destination(network=str(ipaddress.ip_network(address)), port=port)


def build_isolation(inventory: Inventory, *, hosts: Mapping[str, Host], api: Api) -> Isolation:
    """Build this part of the topology from an inventory that has no errors."""
    isolation = Isolation(mode=_choose_mode(inventory), allowed=[], name_servers=[], kubernetes=[], etcd=[])
    if not is_enforced(inventory):
        return isolation

    for destination in filter(None, map(parse_destination, inventory.get_setting(ALLOWS))):
        isolation["allowed"].append(destination)
        network = ipaddress.ip_network(destination["network"])
        if destination["port"] == _DNS_PORT and network.num_addresses == 1:
            isolation["name_servers"].append(str(network.network_address))

    if api["virtual_address"]:
        isolation["kubernetes"].append(_build_destination(api["virtual_address"], api["port"]))
    for host in hosts.values():
        for address in filter(None, (host["address"], host["address_ipv6"])):
            if "master" in host["kinds"]:
                isolation["kubernetes"].append(_build_destination(address, api["port"]))
            if "node" in host["kinds"]:
                isolation["kubernetes"].append(_build_destination(address, _ports.get_kubelet_port(host)))
            # A spare may become a member in a run that does not change the masters.
            if "etcd" in host["kinds"] or "etcd_spare" in host["kinds"]:
                isolation["etcd"].append(_build_destination(address, _ports.ETCD_CLIENT))
                isolation["etcd"].append(_build_destination(address, _ports.EVENTS_CLIENT))
    return isolation


def find_problems(inventory: Inventory) -> Iterator[Problem]:
    """Yield the wrong destinations, and each setting with which the rules of the nodes would not see all traffic."""
    for text in inventory.get_setting(ALLOWS):
        if parse_destination(text) is None:
            yield Problem(
                place=ALLOWS,
                what=f"{show(text)} is not an address or a network, with or without a port",
                remedy="Write it like 192.0.2.5:5432, 198.51.100.0/24 or [2001:db8::5]:443. Names are not possible",
            )
    if inventory.get_setting(ALLOWS) and _choose_mode(inventory) == "auto":
        yield Problem(
            place=ALLOWS,
            what=f"pods would reach everything, because {VARIABLE} is not set",
            remedy=f"Set {VARIABLE} to {ENFORCE}, or to none",
        )
    if not is_enforced(inventory):
        return
    for what, remedy in _check_cluster(inventory):
        yield Problem(place=VARIABLE, what=what, remedy=f"{remedy}. {_WITHOUT_ISOLATION}")
    for node in inventory.nodes:
        for what, remedy in _check_node(inventory, node):
            yield Problem(hosts=(node,), what=f"{VARIABLE} {what}", remedy=f"{remedy}. {_WITHOUT_ISOLATION}")


def _check_cluster(inventory: Inventory) -> ProblemTexts:
    if inventory.get_setting("cluster_network") != "flannel":
        yield (
            "it needs flannel, because another CNI may send packets past the rules of the nodes",
            "Use flannel",
        )
    if inventory.get_setting("cluster_pools"):
        yield (
            "it needs the address of each node, and the machines of cluster_pools come and go",
            "List the workers in the inventory, and remove cluster_pools",
        )


def _check_node(inventory: Inventory, node: str) -> ProblemTexts:
    options = _flannel_plugin.read_backend(inventory, node)
    if options.get("type", "vxlan") not in _TUNNELS or options.get("directrouting"):
        yield (
            "needs a tunnel between the nodes, to tell their pods from those of other clusters",
            f"Give flannel_backend the Type {' or '.join(_TUNNELS)}, without DirectRouting",
        )
    if inventory.get_variable(node, "flannel_cni_config", None):
        yield "knows only the default interfaces of pods", "Remove flannel_cni_config"
    mode = inventory.get_variable(node, "workers_kube_proxy_config", {}).get("mode", "auto")
    if mode not in _PROXY_MODES:
        yield (
            f"does not see where kube-proxy sends a connection in the mode {show(mode)}",
            "Remove mode from workers_kube_proxy_config",
        )
