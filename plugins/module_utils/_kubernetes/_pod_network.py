# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: observes the network of pods on a node: its subnet, its routes, and whether other nodes answer."""

from __future__ import annotations

import contextlib
import functools
import ipaddress
import os
from collections.abc import Collection
from typing import TYPE_CHECKING

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _network
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network import (
    _flanneld,
    _model,
    _pods,
    _reservations,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network._tunnel_plan import Kernel

if TYPE_CHECKING:
    from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Node, PodNetwork, Tunnel

DELETED = "its Node was deleted"
BRIDGE = "cni0"

PROBED_PEERS, PROBING_PODS = 16, 3
PROBE_PORTS = (9, 10250)
"""First a port on which nothing listens, which no program logs. If a firewall drops that, the port of kubelet."""
PROBE_SECONDS = 1.5


def observe(
    node: Node | None, *, deleted: bool, probe: bool, components: Collection[str] = (_flanneld.COMPONENT,)
) -> PodNetwork | None:
    """The section C(pod_network) of an observation. None if the host has no subnet.

    Args:
        node: the Node of the host; None if it could not be read.
        deleted: whether the API has said that there is no such Node.
        probe: whether to connect to other nodes through the tunnel.
        components: those that the host has. Nothing is known about a CNI of the user, but a new Node gets a new subnet.
    """
    if _flanneld.COMPONENT not in components:
        return (
            {"subnet": "", "stale": DELETED, "silent": [], "confined": False}
            if deleted and "kubelet" in components
            else None
        )
    subnets, cni = _flanneld.read_subnets(), _flanneld.read_cni()
    if subnets is None:
        return None
    kernel = _flanneld.kernel(with_entries=probe)
    own, *own_ipv6 = (str(one.network) for one in subnets.gateways)
    assigned = node.get("spec", {}).get("podCIDR") if node and os.path.exists(_model.NODE_SETTINGS) else None
    peers = _next_peers(subnets, kernel) if probe else {}
    silent = _silent(peers)
    stale = why_stale(
        own, assigned=assigned, bridges=_subnets_of_pods(subnets, cni, kernel, version=4), deleted=deleted
    )
    for one in own_ipv6:
        stale = stale or why_stale(
            one, assigned=None, bridges=_subnets_of_pods(subnets, cni, kernel, version=6), deleted=False
        )
    found: PodNetwork = {
        "subnet": own,
        "stale": stale,
        "silent": sorted(peers[peer] for peer in silent),
        "confined": _are_pods_confined(own, peers.keys() - silent),
    }
    if own_ipv6:
        found["subnet_ipv6"] = own_ipv6[0]
    if probe and (tunnel := _tunnel(subnets, kernel, silent={peer: peers[peer] for peer in silent})):
        found["tunnel"] = tunnel
    return found


def why_stale(own: str, *, assigned: str | None, bridges: list[str], deleted: bool) -> str:
    """Why the pods of a node need new addresses; empty if they do not."""
    if deleted:
        return DELETED
    wanted = assigned or own
    former = next((one for one in (own, *bridges) if one != wanted), "")
    return f"its subnet has changed from {former} to {wanted}" if former else ""


def _subnets_of_pods(subnets: _model.Subnets, cni: _model.Cni | None, kernel: Kernel, *, version: int) -> list[str]:
    """The networks of the bridge. Those that something has only added beside pods of the right subnet are left to a repair in place."""
    bridge = kernel.links.get(cni.bridge if cni else BRIDGE)
    networks = [one.network for one in (kernel.addresses_of(bridge) if bridge else ()) if one.version == version]
    reserved = [address for address in (_reservations.read(cni) if cni else ()) if address.version == version]
    others = [address for address in reserved if not any(address in one.network for one in subnets.gateways)]
    # The plugin refuses new pods only beside another address of IPv4.
    blocks_pods = version == 4 and len(others) == len(reserved)
    return [str(network) for network in networks if blocks_pods or any(address in network for address in others)]


def _next_peers(subnets: _model.Subnets, kernel: Kernel) -> dict[str, str]:
    """Address and subnet of the next nodes. So each node is probed by some others, however large the cluster is."""
    tunnels = {link.number for link in kernel.links.values() if link.vxlan}
    peers = {
        route.gateway: route.network for route in _flanneld.routes_to_nodes(subnets, kernel) if route.link in tunnels
    }
    start = ipaddress.IPv4Address(subnets.gateways[0].ip)
    order = sorted(peers, key=lambda peer: (ipaddress.IPv4Address(peer) < start, ipaddress.IPv4Address(peer)))
    return {peer: peers[peer] for peer in order[:PROBED_PEERS]}


def _tunnel(subnets: _model.Subnets, kernel: Kernel, *, silent: dict[str, str]) -> Tunnel | None:
    """The tunnel of vxlan for IPv4. C(silent) has the address and the subnet of each node that does not answer."""
    numbers = {one.link for one in kernel.addresses if one.address.ip == subnets.gateways[0].network.network_address}
    link = max((link for link in kernel.links.values() if link.number in numbers and link.vxlan), default=None)
    if link is None or link.vxlan is None:
        return None
    macs = {one.address: one.mac for one in kernel.neighbours if one.link == link.number}
    hosts = {one.mac: one.address for one in kernel.forwarding if one.link == link.number}
    return {
        "vni": link.vxlan.vni,
        "port": link.vxlan.port,
        "mac": link.mac,
        "local": link.vxlan.local,
        "routes": sum(1 for _route in _flanneld.routes_to_nodes(subnets, kernel)),
        "sends_to": {
            subnet: {"mac": macs.get(peer, ""), "host": hosts.get(macs.get(peer, ""), "")}
            for peer, subnet in silent.items()
        },
    }


def _silent(peers: Collection[str]) -> set[str]:
    left = set(peers)
    for port in PROBE_PORTS:
        left = _network.silent(left, port=port, timeout=PROBE_SECONDS)
    return left


def _are_pods_confined(own: str, peers: Collection[str]) -> bool:
    """Whether nodes that answer the host answer none of its pods. Only the packets of pods are forwarded, so other rules filter them."""
    tried = 0
    for namespace in _pods.namespace_paths() if peers else ():
        # A pod may end at any time.
        with contextlib.suppress(OSError, ImportError):
            if tried < PROBING_PODS and _is_of_pod(namespace, own):
                if len(_network.inside(namespace, functools.partial(_silent, peers))) < len(peers):
                    return False
                tried += 1
    return tried > 0


def _is_of_pod(namespace: str, own: str) -> bool:
    addresses = dict(_network.inside(namespace, _network.addresses))
    return BRIDGE not in addresses and any(one.ip in ipaddress.IPv4Network(own) for one in addresses.values())
