# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks and repairs the bridge of a node and the interfaces of its running pods.

They should have the settings that the CNI plugins would give to a new pod.
"""

from __future__ import annotations

import contextlib
import functools
import ipaddress
from collections.abc import Callable, Collection, Iterator, Sequence
from typing import NamedTuple

from .. import _effects
from .._host import _host, _netlink, _network
from . import _model, _pods, _reservations
from ._tunnel_plan import KernelNetwork, describe_mtu_difference

LINK_LOCAL = ipaddress.IPv6Interface("fe80::1/64")
"""Without such an address the kernel cannot ask for the neighbours to which it forwards packets."""


class Repair(NamedTuple):
    """A difference, and the function that repairs it while pods run.

    C(item) tells apart differences with the same text.
    """

    text: str
    apply: Callable[[], None]
    item: str = ""
    effect: str = _effects.CUT_OFF


class PodInterface(NamedTuple):
    """The end of a veth pair that is inside a pod.

    Its MTU cannot be changed if something in the pod has copied it, such as gVisor, a virtual machine or Docker.
    """

    namespace: str
    link: _netlink.Link
    can_change_mtu: bool


def list_ports(cni: _model.CniConfig, kernel: KernelNetwork) -> list[_netlink.Link]:
    """Return the host's end of the veth pair of each pod on the bridge."""
    bridge = kernel.links.get(cni.bridge)
    if bridge is None:
        return []
    return [link for link in kernel.links.values() if link.kind == "veth" and link.master == bridge.number]


def plan_repairs(
    cni: _model.CniConfig,
    subnets: _model.NodeSubnets,
    kernel: KernelNetwork,
    reserved: Collection[_reservations.Address],
) -> Iterator[Repair]:
    """Yield the repairs that the bridge and its pods need. C(reserved) has the addresses that pods were given."""
    bridge = kernel.links.get(cni.bridge)
    ports = list_ports(cni, kernel)
    pod_count = sum(address.version == 4 for address in reserved)
    if (bridge or cni.is_bridged) and len(ports) < pod_count:
        yield from _plan_attachments(cni, subnets, kernel)
    # A bridge without pods needs no repair, because the plugin sets it up for each new pod.
    if bridge is None or not ports:
        return
    if not bridge.up:
        yield Repair(f"the bridge {bridge.name} is down", functools.partial(_netlink.set_up, bridge))
    for port in ports:
        if not port.up:
            set_up = functools.partial(_netlink.set_up, port)
            yield Repair(f"ports of the bridge {bridge.name} are down", set_up, port.name)
    if cni.is_gateway and bridge.up:
        for gateway in subnets.gateways:
            yield from _plan_gateway_repair(bridge, gateway, kernel, reserved)
    yield from _plan_mtu_repairs(bridge, ports, subnets, cni.mtu or subnets.mtu)


def describe_outdated_pods(cni: _model.CniConfig, subnets: _model.NodeSubnets, kernel: KernelNetwork) -> str:
    """Describe the pods whose MTU is too large and cannot be changed from outside. Empty if there are none."""
    wanted = cni.mtu or subnets.mtu
    too_large = [port for port in list_ports(cni, kernel) if port.mtu > wanted]
    pods = _find_pod_interfaces(too_large, subnets)
    for port in too_large:
        if port not in pods or not pods[port].can_change_mtu:
            return f"have the MTU {port.mtu} instead of {wanted}"
    return ""


def _plan_attachments(cni: _model.CniConfig, subnets: _model.NodeSubnets, kernel: KernelNetwork) -> Iterator[Repair]:
    """Yield a repair for each running pod that is not on any bridge."""
    text = f"running pods are not attached to the bridge {cni.bridge}"
    if cni.bridge not in kernel.links:
        text = f"the bridge {cni.bridge} is missing"
    veths = [link for link in kernel.links.values() if link.kind == "veth" and link.name.startswith("veth")]
    detached = [link for link in veths if not link.master]
    for link, pod in _find_pod_interfaces(detached, subnets).items():
        yield Repair(text, functools.partial(_attach, cni, link, pod, subnets.gateways[0]), link.name)


def _plan_gateway_repair(
    bridge: _netlink.Link,
    gateway: _netlink.Interface,
    kernel: KernelNetwork,
    reserved: Collection[_reservations.Address],
) -> Iterator[Repair]:
    """Check the address and the route of the bridge for one IP version."""
    if not any(address in gateway.network for address in reserved):
        return
    present = [address for address in kernel.get_addresses(bridge) if address.version == gateway.version]
    outside_subnet = [address for address in reserved if address not in gateway.network]
    for bridge_address in present:
        if any(address in bridge_address.network for address in outside_subnet):
            return  # Pods with addresses of a former subnet have to start again.

    # The plugin refuses new pods if any of these is not the gateway.
    competing = [address for address in present if address.version == 4 or address.ip in gateway.network]
    foreign = [address for address in competing if address != gateway]
    replace = functools.partial(_replace_addresses, bridge, competing, gateway)
    if foreign:
        text = f"the bridge {bridge.name} has the address {foreign[0]}, but should have only {gateway}"
        yield Repair(text, replace, effect=_effects.NO_NEW_PODS)
    elif gateway not in present:
        yield Repair(f"the bridge {bridge.name} lacks its address {gateway}", replace)
    elif not kernel.has_route(str(gateway.network), bridge):
        yield Repair(f"the route to {gateway.network} through the bridge {bridge.name} is missing", replace)
    elif gateway.version == 6 and not any(address.is_link_local for address in present):
        add_link_local = functools.partial(_netlink.add_address, bridge, LINK_LOCAL)
        yield Repair(f"the bridge {bridge.name} lacks a link-local address", add_link_local)


def _replace_addresses(bridge: _netlink.Link, old: Sequence[_netlink.Interface], new: _netlink.Interface) -> None:
    # Start with the last one, because the kernel deletes the later addresses of a network with its first.
    for address in reversed(old):
        _netlink.delete_address(bridge, address)
    _netlink.add_address(bridge, new)


def _plan_mtu_repairs(
    bridge: _netlink.Link, ports: Sequence[_netlink.Link], subnets: _model.NodeSubnets, wanted: int
) -> Iterator[Repair]:
    if len(subnets.gateways) > 1 and wanted < _model.MIN_IPV6_MTU:
        return  # The kernel would remove the IPv6 addresses of the pods.
    differing = [port for port in ports if port.mtu != wanted]
    pods = _find_pod_interfaces(differing, subnets)
    repairable = {port: pod for port, pod in pods.items() if pod.can_change_mtu}
    for port, pod in repairable.items():
        text, effect = describe_mtu_difference("running pods", port.mtu, wanted)
        yield Repair(text, functools.partial(_set_mtu, port, pod, wanted), port.name, effect=effect)
    # A bridge follows its smallest port, until somebody sets its MTU.
    smallest = min(port.mtu for port in ports)
    bridge_mtu = min(smallest, wanted)
    if not repairable and bridge.mtu != bridge_mtu:
        text, effect = describe_mtu_difference(f"the bridge {bridge.name}", bridge.mtu, bridge_mtu)
        yield Repair(text, functools.partial(_netlink.set_mtu, bridge, bridge_mtu), effect=effect)


def _find_pod_interfaces(
    links: Sequence[_netlink.Link], subnets: _model.NodeSubnets
) -> dict[_netlink.Link, PodInterface]:
    """Return the other end of each veth interface of the host, if that end has an address of the node's subnet."""
    if not links:
        return {}
    subnet = subnets.gateways[0].network
    host_links = {(link.number, link.peer): link for link in links}
    interfaces = {}
    for namespace in _pods.read_namespaces() or ():
        links_in_subnet = {entry.link for entry in namespace.addresses if entry.address.ip in subnet}
        # Each namespace has the interface lo, and one that is down for some modules of the kernel.
        has_only_veths = all(link.kind == "veth" or link.name == "lo" or not link.up for link in namespace.links)
        for pod_link in namespace.links:
            host_link = host_links.get((pod_link.peer, pod_link.number))
            if host_link and pod_link.kind == "veth" and pod_link.number in links_in_subnet:
                interfaces[host_link] = PodInterface(namespace.path, pod_link, can_change_mtu=has_only_veths)
    return interfaces


def _set_mtu(link: _netlink.Link, pod: PodInterface, mtu: int) -> None:
    """Set the MTU of both ends of a veth pair. A pod that has lowered its own MTU keeps that.

    The pod's end comes first, so that the next run finds an interrupted change.
    """
    if pod.link.mtu > mtu or pod.link.mtu == link.mtu:
        # The pod may have ended.
        with contextlib.suppress(FileNotFoundError):
            _network.call_in_namespace(pod.namespace, functools.partial(_netlink.set_mtu, pod.link, mtu))
    _netlink.set_mtu(link, mtu)


def _attach(cni: _model.CniConfig, link: _netlink.Link, pod: PodInterface, gateway: _netlink.Interface) -> None:
    """Attach a pod to the bridge. Create the bridge if it is missing."""
    if _find_link(cni.bridge) is None:
        # With another MAC address, pods would not reach their gateway for up to a minute.
        former_mac = _network.call_in_namespace(
            pod.namespace, functools.partial(_netlink.find_neighbour_mac, str(gateway.ip))
        )
        _netlink.add_bridge(cni.bridge, mac=former_mac)
    bridge = _find_link(cni.bridge)
    if bridge is None:
        raise _host.HostError(f"Something has deleted the bridge {cni.bridge} again.")
    _netlink.attach(link, bridge, hairpin=cni.hairpin)


def _find_link(name: str) -> _netlink.Link | None:
    return next((link for link in _netlink.list_links() if link.name == name), None)
