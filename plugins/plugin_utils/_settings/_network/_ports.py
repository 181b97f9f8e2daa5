# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: lists the ports of a host's components, and finds those that are already in use."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import urlsplit

from ....module_utils import _component_table
from ....module_utils._host_observation import Listener
from ..._common._facts._cluster_topology import Api, Host, Topology
from . import _metrics_urls

ALL_ADDRESSES = "0.0.0.0"  # noqa: S104 - nothing is bound
LOOPBACK = "127.0.0.1"

ETCD_CLIENT = 2379
ETCD_PEER = 2380
EVENTS_CLIENT = 2382
EVENTS_PEER = 2383
KUBELET = 10250
VXLAN = 8472

MOVABLE = {
    2381: ("etcd", "etcd_flags", "listen-metrics-urls"),
    10249: ("kube-proxy", "workers_kube_proxy_config", "metricsBindAddress"),
    10250: ("kubelet", "workers_kubelet_config", "port"),
}
"""Ports with metrics that an inventory can move, each with the component, the variable and its key."""


@dataclasses.dataclass(frozen=True)
class Port:
    """A port of a component."""

    component: str
    number: int
    address: str = LOOPBACK
    protocol: str = "tcp"


def get_kubelet_port(host: Host) -> int:
    url = host["expects"]["moved_metrics"].get("kubelet", "")
    return urlsplit(url).port or KUBELET


def list_host_ports(host: Host, api: Api | None = None) -> list[Port]:
    """Return the ports of a host of the topology.

    Without C(api), those of the API server and the load balancer are left out.
    """
    balanced = bool(api and api["balanced"])
    ports = []
    for component in _component_table.iter_components():
        if component.role != "load_balancer":
            ports += [Port(component.name, number) for number in component.local_ports]
    ports += [
        Port("etcd", ETCD_CLIENT, host["address"]),
        Port("etcd", ETCD_PEER, host["address"]),
        Port("etcd", ETCD_CLIENT),
        Port("etcd-events", EVENTS_CLIENT, host["address"]),
        Port("etcd-events", EVENTS_PEER, host["address"]),
        Port("etcd-events", EVENTS_CLIENT),
    ]
    if api:
        ports.append(Port("kube-apiserver", api["port"], ALL_ADDRESSES))
    ports.append(Port("kubelet", 10250, ALL_ADDRESSES))
    ports.append(Port("flanneld", VXLAN, ALL_ADDRESSES, "udp"))
    if api and balanced:
        ports.append(Port("api-load-balancer", urlsplit(api["local"]).port or 0))
    metrics_urls = _metrics_urls.get_local(host["kinds"], balanced=balanced, moved=host["expects"]["moved_metrics"])
    ports += [Port("metrics-proxy", urlsplit(url).port or 0, host["address"]) for url in metrics_urls.values()]
    wanted = _component_table.list_host_components(host["kinds"])
    return [port for port in ports if port.component in wanted and port.number not in host["expects"]["moved_ports"]]


def find_taken(ports: Sequence[Port], listeners: Sequence[Listener], *, started: Collection[str]) -> Iterator[Port]:
    """Yield the ports on which something listens, although their component is not among the C(started) ones."""
    for port in ports:
        if port.component not in started and any(_is_conflict(port, listener) for listener in listeners):
            yield port


def _is_conflict(port: Port, listener: Listener) -> bool:
    if listener["protocol"] != port.protocol or listener["port"] != port.number:
        return False
    return port.address == ALL_ADDRESSES or listener["address"] in (ALL_ADDRESSES, port.address)


def list_tls_ports(
    topology: Topology,
    *,
    host: str,
    certificates: Collection[str],
    components: Collection[str] = (),
    kubelet_config: Mapping[str, Any] | None = None,
) -> dict[str, str]:
    """Return the certificate that is served on each address and port of a host, among those that it has."""
    entry = topology["hosts"][host]
    configured_ports = {"kube-apiserver": topology["api"]["port"], "kubelet": (kubelet_config or {}).get("port")}
    endpoints = {}
    for component in _component_table.iter_components():
        if not component.runs_on(entry["kinds"]):
            continue
        # renew_certificates may run before site has installed what the inventory asks for.
        if component.name == "etcd-events" and component.name not in components:
            continue
        for port in component.tls_ports:
            address = LOOPBACK if port.on_loopback else entry["address"]
            number = configured_ports.get(component.name) or port.number
            if port.certificate in certificates:
                endpoints[f"{address}:{number}"] = port.certificate
    return endpoints
