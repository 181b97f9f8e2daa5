# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the settings of the whole cluster: its name, versions, networks and API."""

from __future__ import annotations

import ipaddress
import json
import re
from collections.abc import Iterator

from ...module_utils._etcd._model import DATA_DIRECTORY, EVENTS_DIRECTORY
from ...module_utils._names import is_domain, is_label, is_port, parse_endpoint, parse_ipv4_address, parse_ipv4_network
from ...module_utils._problem import Problem, show, show_hosts
from . import _application_checks
from ._hosts import _pool_checks
from ._model import KUBERNETES, Inventory
from ._network import _network
from ._network._network_plugin import NodeSubnets
from ._versions import _version_checks

MIN_SERVICE_ADDRESSES = 16
MAX_SERVICE_ADDRESSES = 1 << 20  # API servers refuse a larger one
NODE_PREFIX = 24  # default prefix of each node's subnet in the controller manager


def find_problems(inventory: Inventory) -> Iterator[Problem]:
    """Yield all errors in these settings."""
    yield from _check_name_and_domain(inventory)
    yield from _version_checks.find_problems(inventory)
    yield from _check_networks(inventory)
    yield from _check_firewall(inventory)
    yield from _check_api(inventory)
    yield from _check_log_shipping(inventory)
    yield from _check_uploads(inventory)
    yield from _check_events_store(inventory)
    yield from _application_checks.find_problems(inventory)


def _make_problem(name: str, *, reason: str, remedy: str = "") -> Problem:
    return Problem(
        place="all hosts", what=f"{name} {reason}", remedy=remedy or f"Correct {name}, in group_vars/all.yml"
    )


def find_masters_with_etcd_overrides(inventory: Inventory) -> list[str]:
    """Return the masters whose flags decide in which etcd a resource is stored."""
    return [
        host
        for host in inventory.masters
        if "etcd-servers-overrides" in inventory.get_variable(host, "masters_api_server_flags", {})
    ]


def _check_events_store(inventory: Inventory) -> Iterator[Problem]:
    store = inventory.get_setting("cluster_events_store")
    if store == "separate" and (masters := find_masters_with_etcd_overrides(inventory)):
        yield Problem(
            hosts=tuple(masters),
            what="masters_api_server_flags has etcd-servers-overrides, so the API servers would not use the etcd of cluster_events_store",
            remedy="Remove this flag, or set cluster_events_store to shared",
        )
    for host in inventory.etcd:
        events = inventory.get_variable(host, "etcd_events_directory", EVENTS_DIRECTORY).rstrip("/")
        data = inventory.get_variable(host, "etcd_data_directory", DATA_DIRECTORY).rstrip("/")
        log = inventory.get_variable(host, "etcd_log_directory", "").rstrip("/")
        if events in (data, log) or events.startswith(f"{data}/member"):
            yield Problem(
                hosts=(host,),
                what=f"etcd_events_directory is {show(events)}, where the other etcd has its data",
                remedy="Give etcd_events_directory a directory of its own",
            )


def _check_log_shipping(inventory: Inventory) -> Iterator[Problem]:
    for host in inventory.hosts:
        if inventory.get_variable(host, "node_logs", False) and not inventory.get_variable(
            host, "log_shipper_endpoint", ""
        ):
            yield Problem(
                hosts=(host,),
                what="node_logs is true, but log_shipper_endpoint is empty",
                remedy="Set log_shipper_endpoint, such as https://logs.example.com:4318",
            )


def _check_uploads(inventory: Inventory) -> Iterator[Problem]:
    if not inventory.get_setting("cluster_remote_member_settings"):
        return
    if not any(inventory.get_option(host, "etcd_snapshot_schedule") for host in inventory.etcd):
        yield _make_problem(
            "cluster_remote_member_settings",
            reason="is set, but no member saves snapshots that it could upload",
            remedy="Set etcd_snapshot_schedule, for example to daily",
        )


def _check_name_and_domain(inventory: Inventory) -> Iterator[Problem]:
    name = inventory.get_setting("cluster_name")
    if not is_label(name):
        # Kubespray has this name for the domain.
        remedy = "Correct cluster_name. The DNS domain of Services is cluster_domain" if is_domain(name) else ""
        yield _make_problem(
            "cluster_name",
            reason=f"{show(name)} is not a valid name: up to 63 lower-case letters, digits and dashes",
            remedy=remedy,
        )
    domain = inventory.get_setting("cluster_domain")
    if not is_domain(domain):
        yield _make_problem(
            "cluster_domain", reason=f"{show(domain)} is not a DNS name in lower case, such as cluster.local"
        )


def _check_networks(inventory: Inventory) -> Iterator[Problem]:
    networks: dict[str, ipaddress.IPv4Network] = {}
    for name in ("cluster_pod_network", "cluster_service_network"):
        text = inventory.get_setting(name)
        parsed = parse_ipv4_network(text)
        if parsed is None:
            remedy = f"Give it the IPv4 network only. For dual stack, set {name}_ipv6 too" if ":" in text else ""
            yield _make_problem(
                name,
                reason=f"{show(text)} is not an IPv4 network such as 10.244.0.0/16 (the host bits must be zero)",
                remedy=remedy,
            )
        else:
            networks[name] = parsed
    services = networks.get("cluster_service_network")
    if services and services.num_addresses < MIN_SERVICE_ADDRESSES:
        yield _make_problem(
            "cluster_service_network", reason=f"{services} is too small: the DNS Service has its tenth address"
        )
    if services and services.num_addresses > MAX_SERVICE_ADDRESSES:
        yield _make_problem(
            "cluster_service_network", reason=f"{services} is too large: API servers take a /12 at most"
        )
    pods = networks.get("cluster_pod_network")
    yield from _check_node_capacity(inventory, pods)
    if pods and services and pods.overlaps(services):
        yield _make_problem(
            "cluster_pod_network",
            reason=f"{pods} overlaps cluster_service_network {services}",
            remedy="Choose two networks that do not overlap, in group_vars/all.yml",
        )
    host_addresses = _parse_host_addresses(inventory)
    for name, parsed in networks.items():
        inside = [host for host, host_address in host_addresses.items() if host_address in parsed]
        if inside:
            yield Problem(
                hosts=tuple(inside),
                what=f"the address lies in {name} {parsed}, so it could also be the address of a pod or Service",
                remedy=f"Choose another {name}, in group_vars/all.yml, or another node_address",
            )


def _check_node_capacity(inventory: Inventory, pods: ipaddress.IPv4Network | None) -> Iterator[Problem]:
    """Check that the pod network has a subnet for each node."""
    subnets = compute_subnets(inventory)
    if subnets is None:
        return
    pool_nodes = _pool_checks.count_max_nodes(inventory)
    nodes = len(inventory.nodes) + pool_nodes
    if nodes <= subnets.room:
        return
    reason = (
        f"{pods} has room for {subnets.room} nodes, each of which gets a /{subnets.prefix} of it, but there are {nodes}"
    )
    if pool_nodes:
        reason += " with the maximum of all pools"
    remedy = f"Choose a larger network, or smaller node subnets with {subnets.setting}"
    yield _make_problem("cluster_pod_network", reason=reason, remedy=remedy)


def _parse_host_addresses(inventory: Inventory) -> dict[str, ipaddress.IPv4Address]:
    """Return the address of each host that has a valid one."""
    addresses = {host: parse_ipv4_address(inventory.get_address(host)) for host in inventory.hosts}
    return {host: parsed for host, parsed in addresses.items() if parsed}


def _check_firewall(inventory: Inventory) -> Iterator[Problem]:
    for value, firewall_hosts in inventory.values("node_firewall_networks").items():
        parsed_networks = [parse_ipv4_network(text) for text in json.loads(value) or ()]
        allowed_networks = [parsed for parsed in parsed_networks if parsed]
        if not allowed_networks:
            continue
        refused = []
        for host, host_address in _parse_host_addresses(inventory).items():
            if not any(host_address in allowed for allowed in allowed_networks):
                refused.append(host)
        if refused:
            yield Problem(
                hosts=tuple(refused),
                what=f"the address is in none of node_firewall_networks of {show_hosts(firewall_hosts)}, where firewalld would refuse it",
                remedy="Add its network to node_firewall_networks, in group_vars/all.yml",
            )


def compute_subnets(inventory: Inventory) -> NodeSubnets | None:
    """Return how the pod network is divided among the nodes, or None if the settings do not tell."""
    pods = parse_ipv4_network(inventory.get_setting("cluster_pod_network"))
    plugin = _network.get_plugin(inventory)
    if pods is None or not inventory.masters:
        return None
    if plugin.get_store(inventory) != KUBERNETES:
        return plugin.compute_subnets(inventory, pods)
    flags = inventory.get_flags(inventory.masters[0], "masters_controller_manager_flags")
    prefix = flags.get("node-cidr-mask-size-ipv4") or flags.get("node-cidr-mask-size") or NODE_PREFIX
    if not re.fullmatch(r"[12]?[0-9]|30", str(prefix)):
        return None
    return NodeSubnets(
        room=2 ** max(0, int(prefix) - pods.prefixlen),
        prefix=int(prefix),
        setting="node-cidr-mask-size in masters_controller_manager_flags",
    )


def count_node_subnets(inventory: Inventory) -> int:
    """Return for how many nodes the pod network has a subnet. 0 if the settings do not tell."""
    subnets = compute_subnets(inventory)
    return subnets.room if subnets else 0


def _check_api(inventory: Inventory) -> Iterator[Problem]:
    ports = {name: inventory.get_setting(name) for name in ("cluster_api_port", "cluster_api_local_port")}
    for name, port in ports.items():
        if not is_port(port):
            yield _make_problem(name, reason=f"{port} is not a port (1 to 65535)")
    balanced = inventory.get_setting("cluster_api_balanced")
    if balanced and len(set(ports.values())) == 1:
        yield _make_problem(
            "cluster_api_local_port",
            reason=f"{ports['cluster_api_port']} is also cluster_api_port, but a master listens on both",
            remedy="Choose two different ports",
        )
    text = inventory.get_setting("cluster_api_endpoint")
    if text and parse_endpoint(text) is None:
        yield _make_problem(
            "cluster_api_endpoint", reason=f"{show(text)} is not HOST:PORT, such as kubernetes.example.com:6443"
        )
    if not text and not balanced:
        yield _make_problem(
            "cluster_api_balanced",
            reason="is false, but there is no cluster_api_endpoint that the nodes could use instead",
            remedy="Set cluster_api_endpoint to your load balancer, or leave cluster_api_balanced true",
        )
    for name in inventory.get_setting("cluster_api_names"):
        if not is_domain(name) and not parse_ipv4_address(name):
            yield _make_problem(
                "cluster_api_names",
                reason=f"contains {show(name)}, which is neither a DNS name in lower case nor an IPv4 address",
            )
