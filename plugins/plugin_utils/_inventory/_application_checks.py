# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the settings of the add-ons for volumes, addresses and ingress."""

from __future__ import annotations

import dataclasses
import ipaddress
import json
from collections.abc import Iterator
from pathlib import PurePosixPath

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, show
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _addon_table, _pool_checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._network import PODS_IPV6, SERVICES_IPV6
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._network_plugin import Findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._variable_rules import HOST_PATHS

ADDRESSES, DIRECTORY = "addons_load_balancer_addresses", "addons_storage_directory"
ANNOTATIONS = "addons_ingress_service_annotations"
FIXED_ADDRESS_KEYS = ("metallb.io/loadBalancerIPs", "metallb.universe.tf/loadBalancerIPs")
# "This network", loopback, link-local, multicast and broadcast.
RESERVED = ("0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3", "::/3", "fe00::/7")
# Directories of the system, the components and the runtimes that no variable of HOST_PATHS names.
TAKEN_DIRECTORIES = (
    *("/dev", "/etc", "/proc", "/run", "/sys", "/tmp", "/var/run"),  # noqa: S108 - nothing is written
    *("/opt/cni", "/opt/containerd", "/var/log"),
    *(
        f"/var/lib/{name}"
        for name in ("cni", "containerd", "containers", "cri-dockerd", "crio", "docker", "kubelet", "quorate")
    ),
)
MOVED_DIRECTORIES = (("container_runtime_config", "root"), ("container_runtime_config", "state"))


@dataclasses.dataclass(frozen=True)
class _Range:
    family: int
    first: int
    last: int

    def overlaps(self, other: _Range | None) -> bool:
        return (
            other is not None and self.family == other.family and self.first <= other.last and other.first <= self.last
        )


def problems(inventory: Inventory) -> Iterator[Problem]:
    """All errors in these settings."""
    if not inventory.masters:
        return
    master = inventory.masters[0]
    found = list(_differences(inventory, master)) or [*_addresses(inventory, master), *_host_ports(inventory, master)]
    yield from (Problem(place="all hosts", what=what, remedy=remedy) for what, remedy in found)
    if inventory.of(master, "addons_storage", False):
        for node in inventory.nodes:
            yield from (
                Problem(hosts=(node,), what=what, remedy=remedy)
                for what, remedy in _directory(inventory, node, master=master)
            )


def warnings(inventory: Inventory) -> Iterator[str]:
    """Fixed addresses of Traefik outside the ranges. They are no errors, because an IPAddressPool of the user may have them."""
    if not inventory.masters or not inventory.of(inventory.masters[0], "addons_ingress", False):
        return
    master = inventory.masters[0]
    ranges = [_range(text) for text in inventory.of(master, ADDRESSES, [])]
    annotations = inventory.of(master, ANNOTATIONS, {})
    for key in FIXED_ADDRESS_KEYS:
        for text in str(annotations.get(key, "")).split(","):
            fixed = _range(text)
            if ranges and fixed and not any(map(fixed.overlaps, ranges)):
                yield f"{ANNOTATIONS} asks for {text.strip()}, but MetalLB assigns only {ADDRESSES}. Add the address there."


def _differences(inventory: Inventory, master: str) -> Findings:
    """Any master may apply the add-ons, and would delete those that it lacks. The value of a worker would have no effect."""
    for name in ("addons_storage", DIRECTORY, ADDRESSES, "addons_ingress"):
        hosts = [
            *inventory.masters,
            *(host for host in inventory.workers if inventory.of(host, name, None) is not None),
        ]
        value = inventory.option(master, name)
        if other := next((host for host in hosts if inventory.option(host, name) != value), None):
            yield (
                f"{name} must be the same everywhere, but is {show(value)} on {master}; {show(inventory.option(other, name))} on {other}",
                f"Set {name} once, in group_vars/all.yml, and nowhere else",
            )


def _range(text: str) -> _Range | None:
    """Parse FIRST-LAST, a network or one address; None if it is invalid."""
    try:
        if "-" in text:
            first, last = (ipaddress.ip_address(part.strip()) for part in text.split("-"))
        else:
            network = ipaddress.ip_network(text.strip())
            first, last = network[0], network[-1]
    except ValueError:
        return None
    # Python also reads the name of an interface and a netmask, but MetalLB does not.
    if "%" in text or "." in text.partition("/")[2] or first.version != last.version or int(first) > int(last):
        return None
    return _Range(first.version, int(first), int(last))


def _taken_addresses(inventory: Inventory) -> Iterator[tuple[str, str]]:
    """Each address or network that has another use, after the words for it."""
    yield from (("the reserved network", text) for text in RESERVED)
    for name in (
        "cluster_pod_network",
        "cluster_service_network",
        PODS_IPV6,
        SERVICES_IPV6,
        "cluster_api_virtual_address",
    ):
        yield name, inventory.setting(name)
    yield "cluster_api_endpoint", inventory.setting("cluster_api_endpoint").rpartition(":")[0]
    for host in (*inventory.hosts, *inventory.leaving):
        for text in (inventory.address(host), inventory.connection(host), inventory.of(host, "node_address_ipv6", "")):
            yield f"the address of {host}", text
    yield from ((f"the network of the pool {name}", text) for name, text in _pool_checks.networks(inventory).items())


def _addresses(inventory: Inventory, master: str) -> Findings:
    if not (items := inventory.of(master, ADDRESSES, [])):
        return
    if inventory.setting("cluster_cloud_provider") == "external":
        yield (
            f"{ADDRESSES} is set beside cluster_cloud_provider, so MetalLB and the cloud would both claim each Service of type LoadBalancer",
            f"Remove {ADDRESSES}",
        )
    for value in inventory.values("workers_kube_proxy_config", inventory.nodes):
        config = json.loads(value) or {}
        if config.get("mode") == "ipvs" and not (
            isinstance(config.get("ipvs"), dict) and config["ipvs"].get("strictARP")
        ):
            yield (
                f"kube-proxy uses ipvs without strictARP, so every node would answer for {ADDRESSES}",
                "Add ipvs: {strictARP: true} to workers_kube_proxy_config",
            )
    taken = [(f"{words} ({text})", _range(text)) for words, text in _taken_addresses(inventory)]
    remedy = "Choose addresses on the link of the nodes that nothing else uses, such as 192.0.2.240-192.0.2.249"
    for text in items:
        own, start = _range(str(text)), f"{ADDRESSES} has {show(text)}"
        if own is None:
            yield (
                f"{start}, which is no address, no range FIRST-LAST and no network (the host bits must be zero)",
                remedy,
            )
        elif other := next((words for words, one in taken if own.overlaps(one)), None):
            yield f"{start}, which overlaps {other}", remedy
        elif own.family == 6 and not inventory.setting(SERVICES_IPV6):
            yield f"{start}, but the cluster has only IPv4", remedy
        elif own.family == 4 and all(number % 256 in (0, 255) for number in range(own.first, own.last + 1)):
            yield f"{start}, but addresses that end in .0 or .255 are not used", remedy
        taken.append((f"its item {show(text)}", own))


def _host_ports(inventory: Inventory, master: str) -> Findings:
    if not inventory.of(master, "addons_ingress", False):
        return
    if not inventory.of(master, "addons_ingress_host_ports", _addon_table.implies_host_ports(inventory)):
        return
    untainted = {host for host in inventory.workers if not inventory.of(host, "node_taints", [])}
    on_masters = not untainted or not untainted.isdisjoint(inventory.masters)
    for name in ("cluster_api_local_port", *(["cluster_api_port"] if on_masters else [])):
        if (port := inventory.setting(name)) in _addon_table.INGRESS_PORTS:
            yield (
                f"{name} is {port}, so the host port of Traefik would take the connections to the API",
                f"Give Traefik an address with {ADDRESSES}, and leave addons_ingress_host_ports out",
            )


def _taken_directories(inventory: Inventory, node: str) -> Iterator[tuple[str, object]]:
    for name in HOST_PATHS:
        value = inventory.option(node, name) or inventory.defaults.get(name)
        yield from ((name, path) for path in (value if isinstance(value, list) else [value]) if name != DIRECTORY)
    yield "root-dir in workers_kubelet_flags", inventory.flags(node, "workers_kubelet_flags").get("root-dir")
    yield from ((f"{key} in {name}", inventory.of(node, name, {}).get(key)) for name, key in MOVED_DIRECTORIES)
    yield from (("a directory of the system or the cluster", path) for path in TAKEN_DIRECTORIES)


def _directory(inventory: Inventory, node: str, *, master: str) -> Findings:
    own = PurePosixPath(inventory.option(master, DIRECTORY))
    for words, path in _taken_directories(inventory, node):
        if isinstance(path, str) and path and (own.is_relative_to(path) or PurePosixPath(path).is_relative_to(own)):
            yield (
                f"{DIRECTORY} {own} overlaps {words} ({path}), whose content may be moved or deleted",
                "Give the volumes a directory of their own, such as /srv/volumes",
            )
            return
