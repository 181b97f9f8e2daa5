# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: compares the tunnels and routes of a node with those that a start of flanneld sets up.

While it runs, flanneld only creates a deleted tunnel of vxlan again, without its routes. At its start it takes over an existing one as it is,
unless its VNI, parent or local address differ, or a port that the configuration names.
"""

from __future__ import annotations

import collections
import dataclasses
import ipaddress
from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from .. import _effects
from .._effects import Difference
from ._model import Announcements, Endpoint, FlannelConfig, NodeSubnets

if TYPE_CHECKING:
    from .._host._netlink import Address, Interface, Link, Neighbour, Route

OVERHEAD = {"host-gw": 0, "vxlan": 50, "wireguard": 80}
"""By how many bytes flanneld makes the MTU of pods smaller than that of the uplink. Other backends are not compared."""

VXLAN_OVERHEAD = {4: 50, 6: 70}
"""The kernel refuses a tunnel whose packets would not fit its parent."""


class Drift(NamedTuple):
    """A difference that needs a restart of flanneld.

    C(tunnel) is the interface to delete before the start. C(item) tells apart differences with the same text.
    """

    text: str
    effect: str = _effects.CUT_OFF
    tunnel: str = ""
    item: str = ""


@dataclasses.dataclass(frozen=True)
class KernelNetwork:
    """The network of the host at one moment. C(vxlan_port) is the port of a tunnel that names none."""

    links: Mapping[str, Link]
    addresses: Sequence[Address] = ()
    routes: Sequence[Route] = ()
    neighbours: Sequence[Neighbour] = ()
    forwarding: Sequence[Neighbour] = ()
    vxlan_port: int = 8472

    def get_addresses(self, link: Link) -> list[Interface]:
        return [entry.address for entry in self.addresses if entry.link == link.number]

    def find_uplink(self, iface: str) -> Link | None:
        """Return the interface that the flag iface of flanneld names, by its name or by an address."""
        links_with_address = {entry.link for entry in self.addresses if str(entry.address.ip) == iface}
        for link in sorted(self.links.values()):
            if link.name == iface or link.number in links_with_address:
                return link
        return None

    def has_route(self, network: str, link: Link) -> bool:
        return any(route.network == network and route.link == link.number for route in self.routes)


def get_tunnel_name(config: FlannelConfig, version: int) -> str:
    """Return the name of the tunnel for an IP version. Empty if the backend has no tunnel that is compared."""
    suffix = "-v6" if version == 6 else ""
    if config.backend == "wireguard":
        is_separate = config.options.get("mode", "separate") == "separate"
        return f"flannel-wg{suffix}" if is_separate else "flannel-wg"
    if config.backend == "vxlan":
        return f"flannel{suffix}.{config.get_number('vni', 1)}"
    return ""


def compute_pod_mtu(config: FlannelConfig, uplink: Link) -> int:
    outer_mtu = uplink.mtu if config.backend == "host-gw" else config.get_number("mtu", uplink.mtu)
    return outer_mtu - OVERHEAD[config.backend]


def compute_tunnel_mtus(config: FlannelConfig, subnets: NodeSubnets, kernel: KernelNetwork) -> dict[str, int]:
    """Return the MTU that each existing tunnel should have."""
    links_by_number = {link.number: link for link in kernel.links.values()}
    mtus = {}
    for version in subnets.networks:
        tunnel = kernel.links.get(get_tunnel_name(config, version))
        if tunnel is None:
            continue
        mtu = subnets.mtu
        if tunnel.vxlan and tunnel.vxlan.parent in links_by_number:
            parent = links_by_number[tunnel.vxlan.parent]
            mtu = min(mtu, parent.mtu - VXLAN_OVERHEAD[version])
        mtus[tunnel.name] = mtu
    return mtus


def describe_mtu_difference(subject: str, actual: int, wanted: int) -> Difference:
    if actual > wanted:
        return Difference(f"the MTU of {subject} is {actual}, more than {wanted}", _effects.LOST_PACKETS)
    return Difference(f"the MTU of {subject} is {actual}, less than {wanted}", _effects.HARMLESS)


def find_drift(
    config: FlannelConfig,
    subnets: NodeSubnets,
    kernel: KernelNetwork,
    *,
    flags: Mapping[str, str],
    announced: Announcements | None,
) -> Iterator[Drift]:
    """Yield the differences that need a restart of flanneld. C(announced) is None if the store has not answered."""
    uplink = kernel.find_uplink(flags.get("iface", ""))
    if uplink and subnets.mtu != compute_pod_mtu(config, uplink):
        text, effect = describe_mtu_difference("new pods", subnets.mtu, compute_pod_mtu(config, uplink))
        yield Drift(text, effect)
    if announced and not announced.own:
        yield Drift("flanneld no longer announces the node to the others")
    for gateway in subnets.gateways:
        name = get_tunnel_name(config, gateway.version)
        peers = _list_peers(announced, gateway) if announced else []
        if not name:
            yield from _check_direct_routes(kernel, uplink, peers)
            continue
        tunnel = kernel.links.get(name)
        if tunnel is None:
            yield Drift(f"the interface {name} is missing")
            continue
        fault = _find_tunnel_fault(tunnel, config, kernel, gateway)
        if not fault:
            own = _find_own_endpoint(announced, gateway, is_behind_nat=bool(flags.get("public-ip")))
            fault = _find_vxlan_fault(tunnel, config, kernel, uplink, own)
        if fault:
            yield Drift(f"the interface {name} {fault}", tunnel=name)
        elif config.backend == "vxlan":
            yield from _check_vxlan_entries(tunnel, kernel, peers)
        elif not kernel.has_route(subnets.networks[gateway.version], tunnel):
            yield Drift(f"routes of the interface {name} are missing")


def _find_own_endpoint(announced: Announcements | None, gateway: Interface, *, is_behind_nat: bool) -> Endpoint | None:
    """Return the endpoint of this node. Its host is empty if the tunnel may have another local address."""
    if announced is None:
        return None
    for endpoint in announced.own:
        if endpoint.version != gateway.version:
            continue
        # Versions of flannel differ in the local address of a tunnel behind NAT.
        if announced.overwritten or is_behind_nat:
            return dataclasses.replace(endpoint, host="")
        return endpoint
    return None


def _list_peers(announced: Announcements, gateway: Interface) -> list[Endpoint]:
    """Return the other nodes for which flanneld can have entries.

    Nodes that share a subnet, an address or a MAC address are left out, because no restart helps them.
    """
    own = [endpoint for endpoint in announced.own if endpoint.version == gateway.version]
    if not own:
        own = [Endpoint(subnet=str(gateway.network), host="")]
    others = [endpoint for endpoint in announced.others if endpoint.version == gateway.version]
    uses: collections.Counter[str] = collections.Counter()
    for endpoint in own + others:
        uses.update(value for value in (endpoint.subnet, endpoint.host, endpoint.mac) if value)
    return [peer for peer in others if max(uses[peer.subnet], uses[peer.host], uses[peer.mac]) == 1]


def _find_tunnel_fault(link: Link, config: FlannelConfig, kernel: KernelNetwork, gateway: Interface) -> str:
    if link.kind != config.backend:
        return f"is not a tunnel of {config.backend}"
    if not link.up:
        return "is down"
    wanted = gateway.network.network_address
    if not any(address.ip == wanted for address in kernel.get_addresses(link)):
        return f"lacks its address {wanted}"
    return ""


def _find_vxlan_fault(
    link: Link, config: FlannelConfig, kernel: KernelNetwork, uplink: Link | None, own: Endpoint | None
) -> str:
    if link.vxlan is None:
        return ""
    settings = (
        ("VNI", link.vxlan.vni, config.get_number("vni", 1)),
        ("UDP port", link.vxlan.port, config.get_number("port", kernel.vxlan_port)),
        ("local address", link.vxlan.local, own.host if own else ""),
    )
    for setting, actual, wanted in settings:
        if wanted and actual != wanted:
            return f"has the {setting} {actual or 'none'} instead of {wanted}"
    if uplink and link.vxlan.parent != uplink.number:
        return f"does not use {uplink.name}"
    if own and own.mac not in ("", link.mac):
        return f"has the MAC address {link.mac}, but the other nodes send to {own.mac}"
    return ""


def _check_vxlan_entries(link: Link, kernel: KernelNetwork, peers: Sequence[Endpoint]) -> Iterator[Drift]:
    """Check the three entries that a packet for another node needs.

    A route names the gateway, a neighbour entry has its MAC address, and an FDB entry has the host with that address.
    """
    destinations = {route.network.partition("/")[0] for route in kernel.routes}
    gateways = {route.gateway for route in kernel.routes if route.link == link.number and route.gateway}
    mac_by_gateway = {entry.address: entry.mac for entry in kernel.neighbours if entry.link == link.number}
    host_by_mac = {entry.mac: entry.address for entry in kernel.forwarding if entry.link == link.number}

    # The tables have to agree with each other, also for nodes that were not read from the store.
    without_route = mac_by_gateway.keys() - destinations
    without_neighbour = gateways - mac_by_gateway.keys()
    without_fdb = {gateway for gateway in gateways - without_neighbour if mac_by_gateway[gateway] not in host_by_mac}
    for peer in peers:
        gateway = peer.subnet.partition("/")[0]
        routes = [route for route in kernel.routes if route.network == peer.subnet]
        # With DirectRouting, the route to a node of the same network bypasses the tunnel.
        if any(route.gateway == peer.host for route in routes):
            continue
        if not any(route.gateway == gateway and route.link == link.number for route in routes):
            without_route.add(gateway)
        elif mac_by_gateway.get(gateway) != peer.mac:
            without_neighbour.add(gateway)
        elif host_by_mac.get(peer.mac) != peer.host:
            without_fdb.add(gateway)

    missing = {"routes": without_route, "neighbour entries": without_neighbour, "FDB entries": without_fdb}
    for table, affected_gateways in missing.items():
        for gateway in affected_gateways:
            yield Drift(f"{table} of the interface {link.name} are missing", tunnel=link.name, item=gateway)


def _check_direct_routes(kernel: KernelNetwork, uplink: Link | None, peers: Sequence[Endpoint]) -> Iterator[Drift]:
    """Check the routes of the backend host-gw. The kernel accepts only a gateway in a network of the uplink."""
    if uplink is None:
        return
    local_networks = [address.network for address in kernel.get_addresses(uplink)]
    routes = {(route.network, route.gateway) for route in kernel.routes}
    for peer in peers:
        if (peer.subnet, peer.host) in routes:
            continue
        if any(ipaddress.ip_address(peer.host) in network for network in local_networks):
            yield Drift("routes to the pods of other nodes are missing", item=peer.subnet)
