# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: observes the network of pods on a node: its subnet, its routes, and whether other
nodes answer.
"""

from __future__ import annotations

import contextlib
import functools
import ipaddress
import os
from collections.abc import Collection
from typing import TYPE_CHECKING

from .._host import _network
from .._node_network import _flanneld, _model, _pods, _reservations, _rules
from .._node_network._tunnel_plan import KernelNetwork

if TYPE_CHECKING:
    from .._host_observation import Node, PodNetwork, Tunnel

DELETED = "its Node was deleted"
BRIDGE = "cni0"

MAX_PROBED_PEERS = 16
MAX_PROBING_PODS = 3
PROBE_PORTS = (9, 10250)
"""First a port on which nothing listens, which no program logs. If a firewall drops that, the port of kubelet."""
PROBE_SECONDS = 1.5


def observe(
    node: Node | None, *, deleted: bool, probe: bool, components: Collection[str] = (_flanneld.COMPONENT,)
) -> PodNetwork | None:
    """Return the section C(pod_network) of an observation. None if the host has no subnet.

    Args:
        node: the Node of the host; None if it could not be read.
        deleted: whether the API has said that there is no such Node.
        probe: whether to connect to other nodes through the tunnel.
        components: those that the host has. Nothing is known about a CNI of the user, but a new Node gets a new subnet.
    """
    if _flanneld.COMPONENT not in components:
        if deleted and "kubelet" in components:
            return {"subnet": "", "stale": DELETED, "silent": [], "confined": False}
        return None
    subnets = _flanneld.read_subnets()
    cni = _flanneld.read_cni()
    if subnets is None:
        return None
    kernel = _flanneld.read_kernel_network(with_entries=probe)
    networks = [str(gateway.network) for gateway in subnets.gateways]
    own_subnet = networks[0]
    own_ipv6 = networks[1:]
    assigned = node.get("spec", {}).get("podCIDR") if node and os.path.exists(_model.NODE_SETTINGS) else None
    peers = _choose_peers(subnets, kernel) if probe else {}
    silent = _find_silent_peers(peers)
    bridges = _list_bridge_networks(subnets, cni, kernel, version=4)
    stale = explain_stale_subnet(own_subnet, assigned=assigned, bridges=bridges, deleted=deleted)
    for subnet in own_ipv6:
        if not stale:
            bridges = _list_bridge_networks(subnets, cni, kernel, version=6)
            stale = explain_stale_subnet(subnet, assigned=None, bridges=bridges, deleted=False)
    section: PodNetwork = {
        "subnet": own_subnet,
        "stale": stale,
        "silent": sorted(peers[peer] for peer in silent),
        "confined": _are_pods_confined(own_subnet, peers.keys() - silent),
    }
    if section["confined"] and (program := _rules.find_hidden_drop_policy(4)):
        section["drop_policy"] = program
    if own_ipv6:
        section["subnet_ipv6"] = own_ipv6[0]
    if probe:
        tunnel = _describe_tunnel(subnets, kernel, silent={peer: peers[peer] for peer in silent})
        if tunnel:
            section["tunnel"] = tunnel
    return section


def explain_stale_subnet(own_subnet: str, *, assigned: str | None, bridges: list[str], deleted: bool) -> str:
    """Return why the pods of a node need new addresses; empty if they do not."""
    if deleted:
        return DELETED
    wanted = assigned or own_subnet
    former = next((subnet for subnet in (own_subnet, *bridges) if subnet != wanted), "")
    return f"its subnet has changed from {former} to {wanted}" if former else ""


def _list_bridge_networks(
    subnets: _model.NodeSubnets, cni: _model.CniConfig | None, kernel: KernelNetwork, *, version: int
) -> list[str]:
    """Return the networks of the bridge.

    Those that something has only added beside pods of the right subnet are left to a repair in place.
    """
    bridge = kernel.links.get(cni.bridge if cni else BRIDGE)
    bridge_addresses = kernel.get_addresses(bridge) if bridge else ()
    networks = [address.network for address in bridge_addresses if address.version == version]
    reservations = _reservations.read(cni) if cni else ()
    reserved = [address for address in reservations if address.version == version]
    foreign = [address for address in reserved if not any(address in gateway.network for gateway in subnets.gateways)]
    # The plugin refuses new pods only beside another address of IPv4.
    blocks_pods = version == 4 and len(foreign) == len(reserved)
    return [str(network) for network in networks if blocks_pods or any(address in network for address in foreign)]


def _choose_peers(subnets: _model.NodeSubnets, kernel: KernelNetwork) -> dict[str, str]:
    """Return the address and subnet of the next nodes.

    So each node is probed by some others, however large the cluster is.
    """
    tunnels = {link.number for link in kernel.links.values() if link.vxlan}
    peers = {
        route.gateway: route.network
        for route in _flanneld.find_routes_to_nodes(subnets, kernel)
        if route.link in tunnels
    }
    start = ipaddress.IPv4Address(subnets.gateways[0].ip)
    order = sorted(peers, key=lambda peer: (ipaddress.IPv4Address(peer) < start, ipaddress.IPv4Address(peer)))
    return {peer: peers[peer] for peer in order[:MAX_PROBED_PEERS]}


def _describe_tunnel(subnets: _model.NodeSubnets, kernel: KernelNetwork, *, silent: dict[str, str]) -> Tunnel | None:
    """Return the tunnel of vxlan for IPv4.

    C(silent) has the address and the subnet of each node that does not answer.
    """
    numbers = {
        entry.link for entry in kernel.addresses if entry.address.ip == subnets.gateways[0].network.network_address
    }
    link = max((link for link in kernel.links.values() if link.number in numbers and link.vxlan), default=None)
    if link is None or link.vxlan is None:
        return None
    macs = {entry.address: entry.mac for entry in kernel.neighbours if entry.link == link.number}
    hosts = {entry.mac: entry.address for entry in kernel.forwarding if entry.link == link.number}
    return {
        "vni": link.vxlan.vni,
        "port": link.vxlan.port,
        "mac": link.mac,
        "local": link.vxlan.local,
        "routes": sum(1 for _route in _flanneld.find_routes_to_nodes(subnets, kernel)),
        "sends_to": {
            subnet: {"mac": macs.get(peer, ""), "host": hosts.get(macs.get(peer, ""), "")}
            for peer, subnet in silent.items()
        },
    }


def _find_silent_peers(peers: Collection[str]) -> set[str]:
    unanswered = set(peers)
    for port in PROBE_PORTS:
        unanswered = _network.find_unresponsive(unanswered, port=port, timeout=PROBE_SECONDS)
    return unanswered


def _are_pods_confined(own_subnet: str, peers: Collection[str]) -> bool:
    """Return whether nodes that answer the host answer none of its pods.

    Only the packets of pods are forwarded, so other rules filter them.
    """
    if not peers:
        return False
    tried = 0
    for namespace in _pods.list_namespace_paths():
        # A pod may end at any time.
        with contextlib.suppress(OSError, ImportError):
            if tried < MAX_PROBING_PODS and _is_pod_namespace(namespace, own_subnet):
                silent = _network.call_in_namespace(namespace, functools.partial(_find_silent_peers, peers))
                if len(silent) < len(peers):
                    return False
                tried += 1
    return tried > 0


def _is_pod_namespace(namespace: str, own_subnet: str) -> bool:
    addresses = dict(_network.call_in_namespace(namespace, _network.list_ipv4_addresses))
    return BRIDGE not in addresses and any(
        address.ip in ipaddress.IPv4Network(own_subnet) for address in addresses.values()
    )
