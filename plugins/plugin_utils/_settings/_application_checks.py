# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the settings of the add-ons for volumes, addresses, ingress and the dashboard."""

from __future__ import annotations

import dataclasses
import ipaddress
import json
from collections.abc import Iterator, Mapping
from pathlib import PurePosixPath
from typing import Any

from ...module_utils._problem import Problem, show
from . import _addon_table
from ._hosts import _pool_checks
from ._model import Inventory, ProblemTexts
from ._network._network import PODS_IPV6, SERVICES_IPV6
from ._values._variable_rules import HOST_PATHS

ADDRESSES = "addons_load_balancer_addresses"
DIRECTORY = "addons_storage_directory"
ANNOTATIONS = "addons_ingress_service_annotations"
DASHBOARD_HOST = "addons_headlamp_host"
OIDC_CLIENT = "addons_headlamp_oidc_client_id"
AUTHENTICATION = "masters_authentication_config"
FIXED_ADDRESS_KEYS = ("metallb.io/loadBalancerIPs", "metallb.universe.tf/loadBalancerIPs")
# "This network", loopback, link-local, multicast and broadcast.
RESERVED_NETWORKS = ("0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3", "::/3", "fe00::/7")
# Directories of the system, the components and the runtimes that no variable of HOST_PATHS names.
TAKEN_DIRECTORIES = (
    "/dev",
    "/etc",
    "/proc",
    "/run",
    "/sys",
    "/tmp",  # noqa: S108 - nothing is written
    "/var/run",
    "/opt/cni",
    "/opt/containerd",
    "/var/log",
    "/var/lib/cni",
    "/var/lib/containerd",
    "/var/lib/containers",
    "/var/lib/cri-dockerd",
    "/var/lib/crio",
    "/var/lib/docker",
    "/var/lib/kubelet",
    "/var/lib/quorate",
)
MOVED_DIRECTORIES = (("container_runtime_config", "root"), ("container_runtime_config", "state"))


@dataclasses.dataclass(frozen=True)
class AddressRange:
    family: int
    first: int
    last: int

    def overlaps(self, other: AddressRange | None) -> bool:
        if other is None or self.family != other.family:
            return False
        return self.first <= other.last and other.first <= self.last


def find_problems(inventory: Inventory) -> Iterator[Problem]:
    """Yield all errors in the settings of the built-in add-ons."""
    if not inventory.masters:
        return
    master = inventory.masters[0]
    problems = list(_check_hosts_agree(inventory, master))
    if not problems:
        problems = [
            *_check_load_balancer(inventory, master),
            *_check_host_ports(inventory, master),
            *_check_dashboard(inventory, master),
        ]
    for what, remedy in problems:
        yield Problem(place="all hosts", what=what, remedy=remedy)
    for addon in _addon_table.BUILT_IN.values():
        if addon.directories and inventory.get_variable(master, addon.switch, False):
            for variable in addon.directories:
                yield from _check_directory(inventory, variable, master=master)


def find_warnings(inventory: Inventory) -> Iterator[str]:
    """Warn of fixed addresses of Traefik outside the ranges of MetalLB.

    They are not errors, because an IPAddressPool of the user may have them.
    """
    if not inventory.masters or not inventory.get_variable(inventory.masters[0], "addons_ingress", False):
        return
    master = inventory.masters[0]
    ranges = [parse_range(text) for text in inventory.get_variable(master, ADDRESSES, [])]
    annotations = inventory.get_variable(master, ANNOTATIONS, {})
    for key in FIXED_ADDRESS_KEYS:
        for text in str(annotations.get(key, "")).split(","):
            fixed = parse_range(text)
            if ranges and fixed and not any(map(fixed.overlaps, ranges)):
                yield (
                    f"{ANNOTATIONS} asks for {text.strip()}, but MetalLB assigns only {ADDRESSES}. "
                    "Add the address there."
                )


def _check_hosts_agree(inventory: Inventory, master: str) -> ProblemTexts:
    """Check that all hosts agree on the add-ons.

    Any master may apply the add-ons, and would delete those that it lacks. The value of a worker would have no effect.
    """
    for name in _list_cluster_wide_variables():
        workers = [host for host in inventory.workers if inventory.get_variable(host, name, None) is not None]
        value = inventory.get_option(master, name)
        for other in (*inventory.masters, *workers):
            other_value = inventory.get_option(other, name)
            if other_value != value:
                yield (
                    f"{name} must be the same everywhere, but is {show(value)} on {master}; "
                    f"{show(other_value)} on {other}",
                    f"Set {name} once, in group_vars/all.yml, and nowhere else",
                )
                break


def _list_cluster_wide_variables() -> Iterator[str]:
    for addon in _addon_table.BUILT_IN.values():
        # Existing inventories may turn the oldest add-ons on for only some hosts.
        if addon.is_recorded and not addon.predates_records:
            yield addon.switch
            yield from addon.directories


def parse_range(text: str) -> AddressRange | None:
    """Parse FIRST-LAST, a network or one address; None if it is invalid."""
    try:
        if "-" in text:
            first, last = (ipaddress.ip_address(part.strip()) for part in text.split("-"))
        else:
            network = ipaddress.ip_network(text.strip())
            first = network[0]
            last = network[-1]
    except ValueError:
        return None
    # Python also reads the name of an interface and a netmask, but MetalLB does not.
    if "%" in text or "." in text.partition("/")[2]:
        return None
    if first.version != last.version or int(first) > int(last):
        return None
    return AddressRange(first.version, int(first), int(last))


def _list_taken_addresses(inventory: Inventory) -> Iterator[tuple[str, str]]:
    """Yield a description and the text of each address or network that has another use."""
    for text in RESERVED_NETWORKS:
        yield "the reserved network", text
    for name in (
        "cluster_pod_network",
        "cluster_service_network",
        PODS_IPV6,
        SERVICES_IPV6,
        "cluster_api_virtual_address",
    ):
        yield name, inventory.get_setting(name)
    yield "cluster_api_endpoint", inventory.get_setting("cluster_api_endpoint").rpartition(":")[0]
    for host in (*inventory.hosts, *inventory.leaving):
        for text in (
            inventory.get_address(host),
            inventory.get_connection(host),
            inventory.get_variable(host, "node_address_ipv6", ""),
        ):
            yield f"the address of {host}", text
    for name, text in _pool_checks.get_networks(inventory).items():
        yield f"the network of the pool {name}", text


def _check_load_balancer(inventory: Inventory, master: str) -> ProblemTexts:
    items = inventory.get_variable(master, ADDRESSES, [])
    if not items:
        return
    if inventory.get_setting("cluster_cloud_provider") == "external":
        yield (
            f"{ADDRESSES} is set beside cluster_cloud_provider, "
            "so MetalLB and the cloud would both claim each Service of type LoadBalancer",
            f"Remove {ADDRESSES}",
        )
    for value in inventory.values("workers_kube_proxy_config", inventory.nodes):
        config = json.loads(value) or {}
        has_strict_arp = isinstance(config.get("ipvs"), dict) and config["ipvs"].get("strictARP")
        if config.get("mode") == "ipvs" and not has_strict_arp:
            yield (
                f"kube-proxy uses ipvs without strictARP, so every node would answer for {ADDRESSES}",
                "Add ipvs: {strictARP: true} to workers_kube_proxy_config",
            )
    yield from _check_address_ranges(inventory, items)


def _check_address_ranges(inventory: Inventory, items: list[object]) -> ProblemTexts:
    taken = [(f"{description} ({text})", parse_range(text)) for description, text in _list_taken_addresses(inventory)]
    remedy = "Choose addresses in the subnet of the nodes that nothing else uses, such as 192.0.2.240-192.0.2.249"
    for text in items:
        address_range = parse_range(str(text))
        subject = f"{ADDRESSES} has {show(text)}"
        overlapping = [description for description, other in taken if address_range and address_range.overlaps(other)]
        if address_range is None:
            yield (
                f"{subject}, which is not an address, a range FIRST-LAST or a network (the host bits must be zero)",
                remedy,
            )
        elif overlapping:
            yield f"{subject}, which overlaps {overlapping[0]}", remedy
        elif address_range.family == 6 and not inventory.get_setting(SERVICES_IPV6):
            yield f"{subject}, but the cluster has only IPv4", remedy
        elif address_range.family == 4 and all(
            number % 256 in (0, 255) for number in range(address_range.first, address_range.last + 1)
        ):
            yield f"{subject}, but addresses that end in .0 or .255 are not used", remedy
        taken.append((f"its item {show(text)}", address_range))


def _check_host_ports(inventory: Inventory, master: str) -> ProblemTexts:
    """Check that Traefik does not take a port of the API on the nodes that it runs on."""
    if not inventory.get_variable(master, "addons_ingress", False):
        return
    if not inventory.get_variable(master, "addons_ingress_host_ports", _addon_table.implies_host_ports(inventory)):
        return
    untainted = {host for host in inventory.workers if not inventory.get_variable(host, "node_taints", [])}
    on_masters = not untainted or not untainted.isdisjoint(inventory.masters)
    variables = ["cluster_api_local_port"]
    if on_masters:
        variables.append("cluster_api_port")
    for name in variables:
        port = inventory.get_setting(name)
        if port in _addon_table.BUILT_IN["ingress"].host_ports:
            yield (
                f"{name} is {port}, so the host port of Traefik would take the connections to the API",
                f"Give Traefik an address with {ADDRESSES}, and leave addons_ingress_host_ports out",
            )


def _check_dashboard(inventory: Inventory, master: str) -> ProblemTexts:
    """Check that Headlamp can be served at its host name: by HTTPS, and only after a login."""
    if not inventory.get_variable(master, "addons_headlamp", False):
        return
    client = inventory.get_variable(master, OIDC_CLIENT, "")
    if not inventory.get_variable(master, DASHBOARD_HOST, ""):
        if client:
            yield (
                f"{OIDC_CLIENT} is set, but the provider has no address to return to after a login",
                f"Set {DASHBOARD_HOST}. See docs/addons.md#serve-it-by-https",
            )
        return
    missing = [
        name
        for name in ("addons_ingress", "addons_ingress_certificate")
        if not inventory.get_variable(master, name, "")
    ]
    if missing:
        yield (
            f"{DASHBOARD_HOST} is set, but Headlamp is served only by HTTPS, through Traefik",
            f"Also set {' and '.join(missing)}. See docs/addons.md#serve-it-by-https",
        )
    if any(_accepts_anonymous_requests(inventory, host) for host in inventory.masters):
        yield (
            f"{DASHBOARD_HOST} is set, but the API servers accept anonymous requests for all paths, "
            "so Headlamp would pass them on without a login",
            f"Remove anonymous from {AUTHENTICATION}, and do not remove the flag authentication-config",
        )
    if client and client not in _list_audiences(inventory.get_variable(master, AUTHENTICATION, {})):
        yield (
            f"{OIDC_CLIENT} is {show(client)}, but the API servers accept no tokens of this client",
            f"Add it to the audiences of an issuer in {AUTHENTICATION}. See docs/access.md#log-in-with-oidc",
        )


def _accepts_anonymous_requests(inventory: Inventory, master: str) -> bool:
    """Return whether the inventory removes the list of paths to which the collection limits anonymous requests."""
    flags = inventory.get_flags(master, "masters_api_server_flags")
    anonymous = inventory.get_variable(master, AUTHENTICATION, {}).get("anonymous", {})
    if anonymous is None or flags.get("authentication-config", "") is None:
        return str(flags.get("anonymous-auth")).lower() != "false"
    if not isinstance(anonymous, Mapping):
        return False
    return bool(anonymous.get("enabled", True)) and not anonymous.get("conditions", True)


def _list_audiences(authentication: Mapping[str, Any]) -> list[str]:
    """Return the audiences of all issuers. Values of the wrong type are left to the schema."""
    try:
        return [audience for entry in authentication["jwt"] for audience in entry["issuer"]["audiences"]]
    except (KeyError, TypeError):
        return []


def _list_taken_directories(inventory: Inventory, node: str) -> Iterator[tuple[str, object]]:
    """Yield the variable or a description, and the path, of each directory that is in use on a node."""
    for name in HOST_PATHS:
        value = inventory.get_option(node, name) or inventory.defaults.get(name)
        paths = value if isinstance(value, list) else [value]
        for path in paths:
            yield name, path
    yield "root-dir in workers_kubelet_flags", inventory.get_flags(node, "workers_kubelet_flags").get("root-dir")
    for name, key in MOVED_DIRECTORIES:
        yield f"{key} in {name}", inventory.get_variable(node, name, {}).get(key)
    for path in TAKEN_DIRECTORIES:
        yield "a directory of the system or the cluster", path


def _check_directory(inventory: Inventory, variable: str, *, master: str) -> Iterator[Problem]:
    """Report, for each node, the first directory that overlaps the data directory of an add-on."""
    directory = PurePosixPath(inventory.get_option(master, variable))
    for node in inventory.nodes:
        for description, path in _list_taken_directories(inventory, node):
            if description == variable or not isinstance(path, str) or not path:
                continue
            if directory.is_relative_to(path) or PurePosixPath(path).is_relative_to(directory):
                what = f"{variable} {directory} overlaps {description} ({path}), whose content may be moved or deleted"
                yield Problem(
                    hosts=(node,), what=what, remedy="Give the volumes a directory of their own, such as /srv/volumes"
                )
                break
