# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the ports on which the components of a host listen, and those that another program has taken."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterator, Sequence
from urllib.parse import urlsplit

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Listener
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Api, Host

ALL, LOOPBACK = "0.0.0.0", "127.0.0.1"  # noqa: S104 - nothing is bound

ETCD_CLIENT, ETCD_PEER = 2379, 2380
EVENTS_CLIENT, EVENTS_PEER = 2382, 2383
VXLAN = 8472

MOVABLE = {
    2381: ("etcd_flags", "listen-metrics-urls"),
    10249: ("workers_kube_proxy_config", "metricsBindAddress"),
    10250: ("workers_kubelet_config", "port"),
}
"""Ports that an inventory can move, each with the variable and its key."""


@dataclasses.dataclass(frozen=True)
class Port:
    """A port of a component."""

    component: str
    number: int
    address: str = LOOPBACK
    protocol: str = "tcp"


def of_host(host: Host, api: Api | None = None) -> list[Port]:
    """The ports of a host of the topology. Without C(api), those of the API server and the load balancer are left out."""
    balanced = bool(api and api["balanced"])
    ports = [
        *(
            Port(one.name, number)
            for one in _component_table.components()
            if one.role != "load_balancer"
            for number in one.local_ports
        ),
        *(Port("etcd", number, host["address"]) for number in (ETCD_CLIENT, ETCD_PEER)),
        Port("etcd", ETCD_CLIENT),
        *(Port("etcd-events", number, host["address"]) for number in (EVENTS_CLIENT, EVENTS_PEER)),
        Port("etcd-events", EVENTS_CLIENT),
        *([Port("kube-apiserver", api["port"], ALL)] if api else []),
        Port("kubelet", 10250, ALL),
        Port("flanneld", VXLAN, ALL, "udp"),
        *([Port("api-load-balancer", urlsplit(api["local"]).port or 0)] if api and balanced else []),
        *(
            Port("metrics-proxy", urlsplit(url).port or 0, host["address"])
            for url in _component_table.local_metrics(host["kinds"], balanced=balanced).values()
        ),
    ]
    wanted = _component_table.on_host(host["kinds"])
    return [port for port in ports if port.component in wanted and port.number not in host["expects"]["moved_ports"]]


def taken(ports: Sequence[Port], listeners: Sequence[Listener], *, started: Collection[str]) -> Iterator[Port]:
    """The ports on which something listens, although their component is not among the C(started) ones."""
    for port in ports:
        addresses = {
            one["address"] for one in listeners if (one["protocol"], one["port"]) == (port.protocol, port.number)
        }
        if port.component not in started and addresses and (port.address == ALL or addresses & {ALL, port.address}):
            yield port
