# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds out at which ports and addresses a host should answer others."""

from __future__ import annotations

import contextlib
import os
import socket
from collections.abc import Collection

from .._component_table import POD_FIREWALL
from .._host import _files, _host, _netlink, _network
from .._node_network._model import SUBNET_FILE, NodeSubnets
from ._model import HostState

FIREWALL_UNIT = f"/etc/systemd/system/{POD_FIREWALL}.service"
SERVICES = ("etcd", "flanneld", "kubelet", POD_FIREWALL)


def observe(address: str, ports: Collection[int]) -> HostState:
    addresses = (address, "0.0.0.0")  # noqa: S104 - nothing is bound
    listening = {port for bound, port in _network.list_listeners("tcp") if bound in addresses}
    active = find_active_services()
    return {
        "is_running": "etcd" in active or "kubelet" in active,
        "ports": sorted(listening.intersection(ports)),
        "runs_flannel": "flanneld" in active,
        "has_stopped_firewall": POD_FIREWALL not in active and os.path.exists(FIREWALL_UNIT),
        "pod_addresses": _list_pod_addresses() if "flanneld" in active else [],
    }


def find_active_services() -> list[str]:
    """A service that fails at each start is not active."""
    result = _host.run(["systemctl", "is-active", *(f"{name}.service" for name in SERVICES)], check=False)
    return [name for name, state in zip(SERVICES, result.out.split()) if state == "active"]


def read_subnets() -> NodeSubnets | None:
    return NodeSubnets.parse(_files.read_file(SUBNET_FILE))


def has_gateways() -> bool:
    """Whether the bridge answers at its address in each subnet."""
    subnets = read_subnets()
    return subnets is not None and _list_pod_addresses() == [str(gateway.ip) for gateway in subnets.gateways]


def _list_pod_addresses() -> list[str]:
    """Return the address of the bridge in each subnet. Until its first pod, a node has only that of its tunnel, or none."""
    subnets = read_subnets()
    present = {entry.address.ip for entry in _netlink.list_addresses()}
    addresses = []
    for gateway in subnets.gateways if subnets else ():
        candidates = (gateway.ip, gateway.network.network_address)
        usable = [str(address) for address in candidates if address in present and _can_bind(str(address))]
        addresses.extend(usable[:1])
    return addresses


def _can_bind(address: str) -> bool:
    """An IPv6 address does not answer until the kernel has checked that it is unique."""
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    with contextlib.suppress(OSError), socket.socket(family) as server:
        server.bind((address, 0))
        return True
    return False
