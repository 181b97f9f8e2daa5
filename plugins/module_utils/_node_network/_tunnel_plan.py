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

from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network._model import (
    Announcements,
    Config,
    End,
    Subnets,
)

if TYPE_CHECKING:
    from ansible_collections.quorate.kubernetes.plugins.module_utils._host._netlink import (
        Address,
        Interface,
        Link,
        Neighbour,
        Route,
    )

OVERHEAD = {"host-gw": 0, "vxlan": 50, "wireguard": 80}
"""By how many bytes flanneld makes the MTU of pods smaller than that of the uplink. Other backends are not compared."""

VXLAN_OVERHEAD = {4: 50, 6: 70}
"""The kernel refuses a tunnel whose packets would not fit its parent."""


class Loss(NamedTuple):
    """A difference. C(tunnel) is the interface to delete before the start, and C(item) tells apart differences with the same text."""

    text: str
    tunnel: str = ""
    item: str = ""


@dataclasses.dataclass(frozen=True)
class Kernel:
    """The network of the host at one moment. C(vxlan_port) is the port of a tunnel that names none."""

    links: Mapping[str, Link]
    addresses: Sequence[Address] = ()
    routes: Sequence[Route] = ()
    neighbours: Sequence[Neighbour] = ()
    forwarding: Sequence[Neighbour] = ()
    vxlan_port: int = 8472

    def addresses_of(self, link: Link) -> list[Interface]:
        return [one.address for one in self.addresses if one.link == link.number]

    def uplink(self, iface: str) -> Link | None:
        """The interface that the flag iface names, by its name or by an address."""
        numbers = {one.link for one in self.addresses if str(one.address.ip) == iface}
        return next(
            (link for link in sorted(self.links.values()) if link.name == iface or link.number in numbers), None
        )


def tunnel_name(config: Config, version: int) -> str:
    """Empty if the backend has no tunnel that is compared."""
    suffix = "-v6" if version == 6 else ""
    if config.backend == "wireguard":
        return "flannel-wg" + (suffix if config.options.get("mode", "separate") == "separate" else "")
    return f"flannel{suffix}.{config.number('vni', 1)}" if config.backend == "vxlan" else ""


def pod_mtu(config: Config, uplink: Link) -> int:
    return (uplink.mtu if config.backend == "host-gw" else config.number("mtu", uplink.mtu)) - OVERHEAD[config.backend]


def tunnel_mtus(config: Config, subnets: Subnets, kernel: Kernel) -> dict[str, int]:
    """The MTU that each existing tunnel should have."""
    by_number = {link.number: link for link in kernel.links.values()}
    wanted = {}
    for version in subnets.networks:
        if link := kernel.links.get(tunnel_name(config, version)):
            parent = by_number.get(link.vxlan.parent) if link.vxlan else None
            wanted[link.name] = min(subnets.mtu, parent.mtu - VXLAN_OVERHEAD[version]) if parent else subnets.mtu
    return wanted


def mtu_difference(what: str, found: int, wanted: int) -> str:
    return f"the MTU of {what} is {found}, {'more' if found > wanted else 'less'} than {wanted}"


def losses(
    config: Config, subnets: Subnets, kernel: Kernel, *, flags: Mapping[str, str], announced: Announcements | None
) -> Iterator[Loss]:
    """What needs a start of flanneld. C(announced) is None if the store has not answered."""
    uplink = kernel.uplink(flags.get("iface", ""))
    if uplink and subnets.mtu != pod_mtu(config, uplink):
        yield Loss(mtu_difference("new pods", subnets.mtu, pod_mtu(config, uplink)))
    # Versions of flannel differ in the local address of a tunnel behind NAT.
    is_translated = bool(flags.get("public-ip"))
    if announced and not announced.own:
        yield Loss("flanneld no longer announces the node to the others")
    for gateway in subnets.gateways:
        name = tunnel_name(config, gateway.version)
        others = _reachable(announced, gateway) if announced else []
        link, own = kernel.links.get(name), _own(announced, gateway, is_translated=is_translated)
        if not name:
            yield from _direct_routes(kernel, uplink, others)
        elif link is None:
            yield Loss(f"the interface {name} is missing")
        elif fault := _fault(link, config, kernel, gateway) or _vxlan_fault(link, config, kernel, uplink, own):
            yield Loss(f"the interface {name} {fault}", name)
        elif config.backend == "vxlan":
            yield from _entries(link, kernel, others)
        elif not any(
            route.network == subnets.networks[gateway.version] and route.link == link.number for route in kernel.routes
        ):
            yield Loss(f"routes of the interface {name} are missing")


def _own(announced: Announcements | None, gateway: Interface, *, is_translated: bool) -> End | None:
    if announced is None:
        return None
    end = next((end for end in announced.own if end.version == gateway.version), None)
    return dataclasses.replace(end, host="") if end and (announced.overwritten or is_translated) else end


def _reachable(announced: Announcements, gateway: Interface) -> list[End]:
    """The other nodes for which flanneld can have entries. No start helps if two nodes share a subnet, an address or a MAC address."""
    own = [end for end in announced.own if end.version == gateway.version] or [End(str(gateway.network), "")]
    others = [end for end in announced.others if end.version == gateway.version]
    uses = collections.Counter(value for end in (*own, *others) for value in (end.subnet, end.host, end.mac) if value)
    return [end for end in others if max(uses[end.subnet], uses[end.host], uses[end.mac]) == 1]


def _fault(link: Link, config: Config, kernel: Kernel, gateway: Interface) -> str:
    if link.kind != config.backend:
        return f"is no tunnel of {config.backend}"
    if not link.up:
        return "is down"
    wanted = gateway.network.network_address
    return "" if wanted in (one.ip for one in kernel.addresses_of(link)) else f"lacks its address {wanted}"


def _vxlan_fault(link: Link, config: Config, kernel: Kernel, uplink: Link | None, own: End | None) -> str:
    if link.vxlan is None:
        return ""
    compared = {
        "VNI": (link.vxlan.vni, config.number("vni", 1)),
        "UDP port": (link.vxlan.port, config.number("port", kernel.vxlan_port)),
        "local address": (link.vxlan.local, own and own.host),
    }
    for what, (found, wanted) in compared.items():
        if wanted and found != wanted:
            return f"has the {what} {found or 'none'} instead of {wanted}"
    if uplink and link.vxlan.parent != uplink.number:
        return f"does not use {uplink.name}"
    return (
        f"has the MAC address {link.mac}, but the other nodes send to {own.mac}"
        if own and own.mac not in ("", link.mac)
        else ""
    )


def _entries(link: Link, kernel: Kernel, others: Sequence[End]) -> Iterator[Loss]:
    """A packet for another node needs a route, the MAC address of its gateway, and the host that has this MAC address."""
    routed = {route.network.partition("/")[0] for route in kernel.routes}
    gateways = {route.gateway for route in kernel.routes if route.link == link.number and route.gateway}
    macs = {one.address: one.mac for one in kernel.neighbours if one.link == link.number}
    hosts = {one.mac: one.address for one in kernel.forwarding if one.link == link.number}
    lacking = {
        "routes": macs.keys() - routed,
        "neighbour entries": gateways - macs.keys(),
        "FDB entries": {gateway for gateway in gateways & macs.keys() if macs[gateway] not in hosts},
    }
    for end in others:
        gateway = end.subnet.partition("/")[0]
        ways = {(route.gateway, route.link) for route in kernel.routes if route.network == end.subnet}
        # With DirectRouting, the route to a node of the same network bypasses the tunnel.
        if any(way == end.host for way, _link in ways):
            continue
        if (gateway, link.number) not in ways:
            lacking["routes"].add(gateway)
        elif macs.get(gateway) != end.mac:
            lacking["neighbour entries"].add(gateway)
        elif hosts.get(end.mac) != end.host:
            lacking["FDB entries"].add(gateway)
    for what, items in lacking.items():
        yield from (Loss(f"{what} of the interface {link.name} are missing", link.name, item) for item in items)


def _direct_routes(kernel: Kernel, uplink: Link | None, others: Sequence[End]) -> Iterator[Loss]:
    """The routes of the backend host-gw. The kernel takes only a gateway in a network of the uplink."""
    near = [one.network for one in kernel.addresses_of(uplink)] if uplink else []
    routes = {(route.network, route.gateway) for route in kernel.routes}
    for end in others:
        if (end.subnet, end.host) not in routes and any(ipaddress.ip_address(end.host) in network for network in near):
            yield Loss("routes to the pods of other nodes are missing", item=end.subnet)
