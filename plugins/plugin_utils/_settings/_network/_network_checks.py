# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the choice of the pod network, the settings of dual stack, and the virtual address."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Mapping

from ....module_utils._names import (
    check_host_address,
    parse_ipv4_address,
    parse_ipv4_network,
    parse_ipv6_address,
    parse_ipv6_network,
)
from ....module_utils._problem import Effect, Problem, show, show_name
from ..._common._formats._unit_arguments import format_scalar
from .._model import NONE, Inventory, ProblemTexts
from ._network import PODS_IPV6, SERVICES_IPV6, get_plugin, list_network_addons

EXAMPLE_NETWORKS = {PODS_IPV6: "fd00:10:244::/52", SERVICES_IPV6: "fd00:10:96::/112"}
UNICAST = (ipaddress.IPv6Network("2000::/3"), ipaddress.IPv6Network("fc00::/7"))
SERVICE_PREFIXES = range(64, 125)
# The default and the limit of the controller manager.
NODE_PREFIX = 64
MAX_NODE_BITS = 16
CONTROLLERS = "masters_controller_manager_flags"
VIRTUAL_ADDRESS = "cluster_api_virtual_address"
DUAL_STACK_REMEDY = f"For dual stack, give a new cluster {PODS_IPV6} and {SERVICES_IPV6}, and no flags for it"

FLAGS_WITH_BOTH_FAMILIES = {
    "masters_api_server_flags": ("service-cluster-ip-range",),
    CONTROLLERS: ("cluster-cidr", "service-cluster-ip-range"),
    "workers_kubelet_flags": ("node-ip",),
}


def find_problems(inventory: Inventory) -> Iterator[Problem]:
    """Yield all errors in these settings."""
    ipv6_settings = {name: inventory.get_setting(name) for name in (PODS_IPV6, SERVICES_IPV6)}
    problems = list(_check_plugin_choice(inventory))
    problems += get_plugin(inventory).check_cluster(inventory)
    problems += _check_virtual_address(inventory)
    if any(ipv6_settings.values()):
        problems += _check_dual_stack(inventory, ipv6_settings)
    for what, remedy in problems:
        yield Problem(place="all hosts", what=what, remedy=remedy)
    yield from _check_dual_stack_nodes(inventory, ipv6_settings)
    if inventory.is_new:
        for node, what in _find_unmanaged_ipv6(inventory):
            yield Problem(hosts=(node,), what=what, remedy=DUAL_STACK_REMEDY)


def _check_dual_stack_nodes(inventory: Inventory, ipv6_settings: Mapping[str, str]) -> Iterator[Problem]:
    parsed = {name: parse_ipv6_network(text) for name, text in ipv6_settings.items()}
    networks = {name: cidr for name, cidr in parsed.items() if cidr}
    if not networks:
        return
    plugin = get_plugin(inventory)
    owners: dict[ipaddress.IPv6Address, str] = {}
    for node in inventory.nodes:
        problems = list(_check_node_address(inventory, node, networks=networks, owners=owners))
        problems += _check_node_flags(inventory, node, services=networks.get(SERVICES_IPV6))
        problems += plugin.check_dual_stack(inventory, node)
        for what, remedy in problems:
            yield Problem(hosts=(node,), what=what, remedy=remedy)


def find_warnings(inventory: Inventory) -> list[str]:
    """Warn of dual stack by flags alone. A running cluster may have it, and cannot change that."""
    if inventory.is_new:
        return []
    return sorted({f"{what}. The collection does not manage it." for _node, what in _find_unmanaged_ipv6(inventory)})


def find_ineffective(inventory: Inventory) -> Iterator[Problem]:
    """Report settings that have no effect without another one."""
    nodes = tuple(node for node in inventory.nodes if inventory.get_variable(node, "node_address_ipv6", ""))
    if nodes and not inventory.get_setting(PODS_IPV6):
        what = "node_address_ipv6 has no effect, because the cluster has only IPv4"
        yield Problem(what, f"Remove it. {DUAL_STACK_REMEDY}", hosts=nodes, effect=Effect.INEFFECTIVE)
    if inventory.get_setting("cluster_api_virtual_router_id") and not inventory.get_setting(VIRTUAL_ADDRESS):
        what = f"cluster_api_virtual_router_id has no effect, because {VIRTUAL_ADDRESS} is not set"
        yield Problem(what, "Set both, or none of them", place="all hosts", effect=Effect.INEFFECTIVE)


def _list_network_flags(inventory: Inventory, node: str) -> Iterator[tuple[str, str, list[str]]]:
    """Yield the variable, the name and the values of each flag of a node that has one value for each family."""
    for variable, names in FLAGS_WITH_BOTH_FAMILIES.items():
        flags = inventory.get_flags(node, variable)
        for name in names:
            if name in flags:
                yield variable, name, [value.strip() for value in format_scalar(flags[name]).split(",")]


def _find_unmanaged_ipv6(inventory: Inventory) -> Iterator[tuple[str, str]]:
    """Yield the nodes whose flags have IPv6 in a cluster without IPv6 networks, each with a message."""
    if inventory.get_setting(PODS_IPV6) or inventory.get_setting(SERVICES_IPV6):
        return
    for node in inventory.nodes:
        for variable, name, values in _list_network_flags(inventory, node):
            if any(":" in value for value in values):
                yield node, f"{name} in {variable} has IPv6, but {PODS_IPV6} is not set"


def _check_plugin_choice(inventory: Inventory) -> ProblemTexts:
    plugin = inventory.get_setting("cluster_network")
    if plugin == NONE:
        return
    remedy = "For a CNI of your own, set cluster_network: none. Otherwise remove"
    if not inventory.get_setting("cluster_kube_proxy"):
        yield (
            f"cluster_kube_proxy is false, but {plugin} does not replace kube-proxy, so no Service would work",
            f"{remedy} cluster_kube_proxy",
        )
    for name in ("addons_network_files", "addons_network_objects", "addons_network_text"):
        if any(inventory.get_variable(master, name, None) for master in inventory.masters):
            yield f"{name} would have no effect, because cluster_network is {plugin}", f"{remedy} {name}"
    # A known chart alone is not a mistake, because Cilium and Calico can be chained to flannel.
    for name in list_network_addons(inventory, by_chart=False):
        yield f"addons_extra.{show_name(name)}.network is true, but cluster_network is {plugin}", f"{remedy} this key"


def _check_virtual_address(inventory: Inventory) -> ProblemTexts:
    text = inventory.get_setting(VIRTUAL_ADDRESS)
    if not text:
        return
    remedy = "Choose a free address in the subnet of the masters, without a prefix or port"
    if reason := check_host_address(text):
        yield f"{VIRTUAL_ADDRESS} {show(text)} {reason}", remedy
        return
    for host in inventory.hosts:
        if text in (inventory.get_address(host), inventory.get_connection(host)):
            yield f"{VIRTUAL_ADDRESS} {text} is the address of {host}", remedy
    for name in ("cluster_pod_network", "cluster_service_network"):
        cidr = parse_ipv4_network(inventory.get_setting(name))
        if cidr and parse_ipv4_address(text) in cidr:
            yield f"{VIRTUAL_ADDRESS} {text} lies in {name}", remedy


def _check_dual_stack(inventory: Inventory, given: Mapping[str, str]) -> ProblemTexts:
    for name, text in given.items():
        parsed = parse_ipv6_network(text)
        remedy = f"Set {name} to a network such as {EXAMPLE_NETWORKS[name]}"
        if not text:
            yield f"{name} is empty, but dual stack needs IPv6 networks for both pods and Services", remedy
        elif parse_ipv4_network(text):
            yield f"{name} {text} is an IPv4 network, which belongs in {name.removesuffix('_ipv6')}", remedy
        elif parsed is None or not any(parsed.subnet_of(cidr) for cidr in UNICAST):
            yield (
                f"{name} {show(text)} is not a global or unique local IPv6 network (the host bits must be zero)",
                remedy,
            )
    pods = parse_ipv6_network(given[PODS_IPV6])
    services = parse_ipv6_network(given[SERVICES_IPV6])
    if services and services.prefixlen not in SERVICE_PREFIXES:
        yield (
            f"{SERVICES_IPV6} {services} needs a prefix from /{SERVICE_PREFIXES[0]} to /{SERVICE_PREFIXES[-1]}",
            "Use a /112",
        )
    if pods and services and pods.overlaps(services):
        yield f"{PODS_IPV6} {pods} overlaps {SERVICES_IPV6} {services}", "Choose two networks that do not overlap"
    if pods and inventory.masters:
        yield from _check_ipv6_capacity(inventory, pods)
    if inventory.get_setting("cluster_pools"):
        yield (
            "cluster_pools is set, but the nodes of pools get no IPv6 address",
            "List the workers of a dual-stack cluster in the inventory",
        )


def _check_ipv6_capacity(inventory: Inventory, pods: ipaddress.IPv6Network) -> ProblemTexts:
    prefix = str(inventory.get_flags(inventory.masters[0], CONTROLLERS).get("node-cidr-mask-size-ipv6") or NODE_PREFIX)
    if not re.fullmatch(r"[0-9]{1,3}", prefix):
        return
    bits = int(prefix) - pods.prefixlen
    room = int(2**bits)
    remedy = f"Use a /{int(prefix) - 12}, or set node-cidr-mask-size-ipv6 in {CONTROLLERS}"
    if bits > MAX_NODE_BITS:
        yield (
            f"{PODS_IPV6} {pods} is too large: the controller manager divides at most a /{int(prefix) - MAX_NODE_BITS} into subnets /{prefix}",
            remedy,
        )
    elif room < len(inventory.nodes):
        yield (
            f"{PODS_IPV6} {pods} has room for {room} nodes, each of which gets a /{prefix} of it, but there are {len(inventory.nodes)}",
            remedy,
        )


def _check_node_address(
    inventory: Inventory,
    node: str,
    *,
    networks: Mapping[str, ipaddress.IPv6Network],
    owners: dict[ipaddress.IPv6Address, str],
) -> ProblemTexts:
    """Check the IPv6 address of a node, and add it to C(owners), which has those of the nodes before it."""
    text = inventory.get_variable(node, "node_address_ipv6", "")
    remedy = "Set node_address_ipv6 to the address by which the other nodes reach this one, without a prefix"
    if not text:
        yield "node_address_ipv6 is not set, but the cluster is dual-stack", remedy
        return
    node_address = parse_ipv6_address(text)
    if node_address is None or not any(node_address in cidr for cidr in UNICAST):
        yield f"node_address_ipv6 {show(text)} is not a global or unique local IPv6 address", remedy
        return
    if owners.setdefault(node_address, node) != node:
        yield f"node_address_ipv6 {node_address} is also that of {owners[node_address]}", remedy
    for name, cidr in networks.items():
        if node_address in cidr:
            yield f"node_address_ipv6 lies in {name} {cidr}", f"Choose another {name}"
    allowed_networks = [
        parse_ipv6_network(entry) for entry in inventory.get_variable(node, "node_firewall_networks", [])
    ]
    if allowed_networks and not any(allowed and node_address in allowed for allowed in allowed_networks):
        yield "node_address_ipv6 is in none of node_firewall_networks", "Add the IPv6 network of the nodes there"


def _check_node_flags(inventory: Inventory, node: str, *, services: ipaddress.IPv6Network | None) -> ProblemTexts:
    for variable, name, values in _list_network_flags(inventory, node):
        given = parse_ipv6_network(values[-1]) if name == "service-cluster-ip-range" else None
        if not any(":" in value for value in values):
            yield f"{name} in {variable} lacks IPv6, but the cluster is dual-stack", "Remove the flag"
        elif ":" in values[0]:
            yield (
                f"{name} in {variable} begins with IPv6, but the certificates and the other components have IPv4 first",
                "Remove the flag",
            )
        elif given and services and given.network_address != services.network_address:
            yield (
                f"{name} in {variable} has {given}, but DNS has its address in {services}",
                f"Remove the flag, and set {SERVICES_IPV6}",
            )
    if inventory.get_flags(node, CONTROLLERS).get("node-cidr-mask-size"):
        yield (
            f"{CONTROLLERS} has node-cidr-mask-size, which Kubernetes refuses with dual stack",
            "Rename it to node-cidr-mask-size-ipv4",
        )
