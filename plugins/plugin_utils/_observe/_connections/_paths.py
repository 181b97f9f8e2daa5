# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which hosts are new, and which connections are tried for them."""

from __future__ import annotations

import collections
import dataclasses
import ipaddress
from collections.abc import Iterator, Sequence

from ....module_utils._connections._model import UNCHECKED_FILE, HostState
from ....module_utils._host_observation import Observation
from ..._common._facts._cluster_topology import Topology
from ..._settings._network import _ports

SAMPLED_WORKERS = 4


@dataclasses.dataclass(frozen=True)
class Service:
    """A TCP port of a component. Hosts with one of the kinds in C(clients) connect to it."""

    component: str
    port: int
    purpose: str
    clients: tuple[str, ...]


@dataclasses.dataclass(frozen=True)
class Path:
    """A connection from one host to another. Without a C(purpose), it goes through the pod network."""

    source: str
    target: str
    address: str
    port: int
    purpose: str = ""


def list_services(topology: Topology, name: str) -> list[Service]:
    """Return the ports of a host that other hosts need, as docs/reference/ports.md lists them."""
    kinds = topology["hosts"][name]["kinds"]
    etcd_clients = ("etcd", "node" if topology["network"]["store"] == "etcd" else "master")
    services = []
    if "etcd" in kinds:
        services.append(Service("etcd", _ports.ETCD_CLIENT, "etcd clients", etcd_clients))
        services.append(Service("etcd", _ports.ETCD_PEER, "etcd peers", ("etcd",)))
    if "etcd_events" in kinds:
        services.append(Service("etcd-events", _ports.EVENTS_CLIENT, "etcd clients, for Events", ("etcd", "master")))
        services.append(Service("etcd-events", _ports.EVENTS_PEER, "etcd peers, for Events", ("etcd",)))
    if "master" in kinds:
        services.append(Service("kube-apiserver", topology["api"]["port"], "Kubernetes API", ("node",)))
    if "node" in kinds:
        services.append(Service("kubelet", _ports.get_kubelet_port(topology["hosts"][name]), "kubelet", ("master",)))
    return services


def _list_missing_services(topology: Topology, name: str, observation: Observation) -> list[Service]:
    return [service for service in list_services(topology, name) if service.component not in observation["components"]]


def choose_temporary_ports(topology: Topology, name: str, observation: Observation, *, is_in_use: bool) -> list[int]:
    """Return the ports that get a temporary listener. An installed component may start at any time, and keeps its own.

    An external load balancer may check only the connection. It would send clients of a running cluster to a listener.
    """
    api = topology["api"]
    attracts_clients = is_in_use and api["has_own_endpoint"] and not api["virtual_address"]
    services = _list_missing_services(topology, name, observation)
    return [service.port for service in services if not (attracts_clients and service.component == "kube-apiserver")]


def is_new(topology: Topology, name: str, observation: Observation) -> bool:
    """Whether a host joins the cluster, its masters or etcd, or has not passed the check since it did."""
    if observation.get("probes", {}).get(UNCHECKED_FILE, "absent") != "absent":
        return True
    return any(service.component != "etcd-events" for service in _list_missing_services(topology, name, observation))


def choose_peers(topology: Topology, new: Sequence[str]) -> dict[str, list[str]]:
    """Return the peers of each new host, and the new hosts of each peer.

    A new host gets all masters and members, and a few workers. They follow from the inventory alone, so a repeated run
    tries the same pairs, whatever its limit.
    """
    essential = {*topology["masters"], *topology["etcd"]}
    workers = [name for name in topology["nodes"] if name not in essential]
    positions = {name: position for position, name in enumerate(workers)}
    peers: dict[str, set[str]] = collections.defaultdict(set)
    for name in new:
        # A worker has its neighbours in a ring.
        reach = SAMPLED_WORKERS // 2
        offsets = range(-reach, reach + 1) if name in positions else range(SAMPLED_WORKERS)
        sample = {workers[(positions.get(name, 0) + offset) % len(workers)] for offset in offsets if workers}
        for peer in (essential | sample) - {name}:
            if _are_connected(topology, name, peer):
                peers[name].add(peer)
                peers[peer].add(name)
    return {name: sorted(peers[name]) for name in sorted(peers)}


def _are_connected(topology: Topology, first: str, second: str) -> bool:
    """A worker has nothing to do with a host that only runs etcd, unless flannel has its data there."""
    if all("node" in topology["hosts"][name]["kinds"] for name in (first, second)):
        return True
    return share_ports(topology, first, second)


def share_ports(topology: Topology, first: str, second: str) -> bool:
    """Whether one of two hosts connects to a component of the other."""
    return bool(_list_used_services(topology, first, second) or _list_used_services(topology, second, first))


def _list_used_services(topology: Topology, source: str, target: str) -> list[Service]:
    kinds = set(topology["hosts"][source]["kinds"])
    return [service for service in list_services(topology, target) if kinds.intersection(service.clients)]


def plan_port_paths(topology: Topology, source: str, target: str, state: HostState) -> Iterator[Path]:
    """Yield the connections to those components of the target that listen."""
    address = topology["hosts"][target]["address"]
    for service in _list_used_services(topology, source, target):
        if service.port in state["ports"]:
            yield Path(source, target, address, service.port, service.purpose)


def plan_pod_paths(topology: Topology, source: str, target: str, state: HostState) -> Iterator[Path]:
    """Yield a connection for each pod network. The target names its address, so it cannot name one outside of these."""
    for network in topology["network"]["pods"]:
        addresses = [address for address in state["pod_addresses"] if _is_in_network(address, network)]
        if addresses:
            yield Path(source, target, addresses[0], _ports.get_kubelet_port(topology["hosts"][target]))


def _is_in_network(address: str, network: str) -> bool:
    try:
        return ipaddress.ip_address(address) in ipaddress.ip_network(network)
    except ValueError:
        return False
