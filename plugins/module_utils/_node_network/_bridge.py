# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: compares the bridge of a node and the interfaces of its running pods with what a new pod would get, and repairs them."""

from __future__ import annotations

import contextlib
import functools
import ipaddress
from collections.abc import Callable, Collection, Iterator, Sequence
from typing import NamedTuple

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host, _netlink, _network
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network import _model, _pods, _reservations
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network._tunnel_plan import (
    Kernel,
    mtu_difference,
)

LINK_LOCAL = ipaddress.IPv6Interface("fe80::1/64")
"""Without such an address the kernel cannot ask for the neighbours to which it forwards packets."""


class Repair(NamedTuple):
    """A difference that is repaired while pods run. C(item) tells apart differences with the same text."""

    text: str
    apply: Callable[[], None]
    item: str = ""


class Pod(NamedTuple):
    """The other end of a port. C(is_plain) is false if something in the pod has copied the MTU, such as gVisor, a virtual machine or Docker."""

    namespace: str
    link: _netlink.Link
    is_plain: bool


def ports(cni: _model.Cni, kernel: Kernel) -> list[_netlink.Link]:
    """The host's end of each pod on the bridge."""
    bridge = kernel.links.get(cni.bridge)
    return [link for link in kernel.links.values() if bridge and link.kind == "veth" and link.master == bridge.number]


def repairs(
    cni: _model.Cni, subnets: _model.Subnets, kernel: Kernel, reserved: Collection[_reservations.Address]
) -> Iterator[Repair]:
    """Without pods there is little to repair, because the plugin sets up the bridge for each new one."""
    bridge, attached = kernel.links.get(cni.bridge), ports(cni, kernel)
    if (bridge or cni.is_bridged) and len(attached) < sum(address.version == 4 for address in reserved):
        loose = [
            link
            for link in kernel.links.values()
            if link.kind == "veth" and not link.master and link.name.startswith("veth")
        ]
        for link, pod in _pods_of(loose, subnets).items():
            text = (
                f"running pods are not attached to the bridge {cni.bridge}"
                if bridge
                else f"the bridge {cni.bridge} is missing"
            )
            yield Repair(text, functools.partial(_attach, cni, link, pod, subnets.gateways[0]), link.name)
    if bridge is None:
        return
    if attached and not bridge.up:
        yield Repair(f"the bridge {bridge.name} is down", functools.partial(_netlink.set_up, bridge))
    for link in attached:
        if not link.up:
            yield Repair(
                f"ports of the bridge {bridge.name} are down", functools.partial(_netlink.set_up, link), link.name
            )
    for gateway in subnets.gateways if cni.is_gateway and attached and bridge.up else ():
        yield from _address(bridge, gateway, kernel, reserved)
    if attached:
        yield from _mtus(bridge, attached, subnets, cni.mtu or subnets.mtu)


def outdated(cni: _model.Cni, subnets: _model.Subnets, kernel: Kernel) -> str:
    """What pods still have whose MTU is too large, and cannot be changed from outside; empty if there are none."""
    wanted = cni.mtu or subnets.mtu
    larger = [link for link in ports(cni, kernel) if link.mtu > wanted]
    plain = [link for link, pod in _pods_of(larger, subnets).items() if pod.is_plain]
    return next((f"have the MTU {link.mtu} instead of {wanted}" for link in larger if link not in plain), "")


def _address(
    bridge: _netlink.Link, gateway: _netlink.Interface, kernel: Kernel, reserved: Collection[_reservations.Address]
) -> Iterator[Repair]:
    present = [one for one in kernel.addresses_of(bridge) if one.version == gateway.version]
    # The plugin refuses new pods beside these.
    foreign = [one for one in present if one != gateway and (one.version == 4 or one.ip in gateway.network)]
    is_used = any(address in gateway.network for address in reserved)
    if not is_used or any(
        address in one.network and address not in gateway.network for one in present for address in reserved
    ):
        return  # If pods have addresses of a former subnet, they have to start again.

    def replace() -> None:
        # From the last one, because the kernel deletes the later addresses of a network with its first.
        for one in reversed([one for one in present if one == gateway or one in foreign]):
            _netlink.delete_address(bridge, one)
        _netlink.add_address(bridge, gateway)

    if foreign:
        yield Repair(f"the bridge {bridge.name} has the address {foreign[0]}, but should have only {gateway}", replace)
    elif gateway not in present:
        yield Repair(f"the bridge {bridge.name} lacks its address {gateway}", replace)
    elif not any(route.network == str(gateway.network) and route.link == bridge.number for route in kernel.routes):
        yield Repair(f"the route to {gateway.network} through the bridge {bridge.name} is missing", replace)
    elif gateway.version == 6 and not any(one.is_link_local for one in present):
        yield Repair(
            f"the bridge {bridge.name} lacks a link-local address",
            functools.partial(_netlink.add_address, bridge, LINK_LOCAL),
        )


def _mtus(
    bridge: _netlink.Link, attached: Sequence[_netlink.Link], subnets: _model.Subnets, wanted: int
) -> Iterator[Repair]:
    if len(subnets.gateways) > 1 and wanted < _model.SMALLEST_IPV6_MTU:
        return  # The kernel would remove the IPv6 addresses of the pods.
    plain = {
        link: pod
        for link, pod in _pods_of([link for link in attached if link.mtu != wanted], subnets).items()
        if pod.is_plain
    }
    for link, pod in plain.items():
        yield Repair(
            mtu_difference("running pods", link.mtu, wanted), functools.partial(_set_mtu, link, pod, wanted), link.name
        )
    # A bridge follows its smallest port, until somebody sets its MTU.
    smallest = min(link.mtu for link in attached)
    if not plain and bridge.mtu != min(smallest, wanted):
        text = mtu_difference(f"the bridge {bridge.name}", bridge.mtu, min(smallest, wanted))
        yield Repair(text, functools.partial(_netlink.set_mtu, bridge, min(smallest, wanted)))


def _pods_of(links: Sequence[_netlink.Link], subnets: _model.Subnets) -> dict[_netlink.Link, Pod]:
    """Those of the veth interfaces whose other end has an address of the node's subnet."""
    by_numbers = {(link.number, link.peer): link for link in links}
    found = {}
    for namespace in (_pods.namespaces() or ()) if links else ():
        own = {one.link for one in namespace.addresses if one.address.ip in subnets.gateways[0].network}
        # Each namespace has the interface lo, and one that is down for some modules of the kernel.
        is_plain = all(inner.kind == "veth" or inner.name == "lo" or not inner.up for inner in namespace.links)
        for inner in namespace.links:
            if inner.kind == "veth" and inner.number in own and (link := by_numbers.get((inner.peer, inner.number))):
                found[link] = Pod(namespace.path, inner, is_plain)
    return found


def _set_mtu(link: _netlink.Link, pod: Pod, mtu: int) -> None:
    """The pod's end first, so that the next run finds an interrupted change. A pod that has lowered its own MTU keeps that."""
    if pod.link.mtu > mtu or pod.link.mtu == link.mtu:
        # The pod may have ended.
        with contextlib.suppress(FileNotFoundError):
            _network.inside(pod.namespace, functools.partial(_netlink.set_mtu, pod.link, mtu))
    _netlink.set_mtu(link, mtu)


def _attach(cni: _model.Cni, link: _netlink.Link, pod: Pod, gateway: _netlink.Interface) -> None:
    if not any(one.name == cni.bridge for one in _netlink.links()):
        # With another MAC address, pods would not reach their gateway for up to a minute.
        _netlink.add_bridge(
            cni.bridge, mac=_network.inside(pod.namespace, functools.partial(_netlink.known_mac, str(gateway.ip)))
        )
    bridge = next((one for one in _netlink.links() if one.name == cni.bridge), None)
    if bridge is None:
        raise _host.HostError(f"Something has deleted the bridge {cni.bridge} again.")
    _netlink.attach(link, bridge, hairpin=cni.hairpin)
