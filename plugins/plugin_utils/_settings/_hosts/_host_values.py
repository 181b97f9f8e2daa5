# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds hosts that inherit a value which belongs to another host."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ....module_utils._problem import Problem, show
from ..._common._formats._unit_arguments import format_scalar
from .._model import Inventory


def find_problems(inventory: Inventory) -> Iterator[Problem]:
    """Report shared provider IDs, and etcd members that would listen on the address of another host."""
    yield from _check_provider_ids(inventory)
    for host in (*inventory.etcd, *inventory.etcd_spares):
        yield from _check_listen_addresses(inventory, host)


def _check_provider_ids(inventory: Inventory) -> Iterator[Problem]:
    hosts_by_id: dict[str, list[str]] = {}
    for host in inventory.nodes:
        configured = inventory.get_variable(host, "workers_kubelet_config", {}).get("providerID")
        provider_id = inventory.get_flags(host, "workers_kubelet_flags").get("provider-id") or configured
        if provider_id:
            hosts_by_id.setdefault(str(provider_id), []).append(host)
    for provider_id, hosts in hosts_by_id.items():
        if len(hosts) > 1:
            yield Problem(
                hosts=tuple(hosts),
                what=f"these kubelets share the provider ID {show(provider_id)}, so a cloud takes them for one machine",
                remedy="Move provider-id of workers_kubelet_flags, or providerID of workers_kubelet_config, to host_vars",
            )


def _check_listen_addresses(inventory: Inventory, host: str) -> Iterator[Problem]:
    for flag, value in inventory.get_flags(host, "etcd_flags").items():
        if not flag.startswith("listen-"):
            continue
        for name in re.findall(r"https?://(?!localhost:|[\d.]+:)([\w.-]+):", format_scalar(value)):
            yield Problem(
                hosts=(host,),
                what=f"{flag} in etcd_flags has the name {show(name)}, but etcd listens only on IP addresses",
                remedy="Write the address. If the flag has an expression with node_address, set that for this host",
            )
        addresses = set(re.findall(r"//(?!127\.)([\d.]+):", format_scalar(value))) - {inventory.get_address(host)}
        for owner in inventory.hosts:
            if inventory.get_address(owner) in addresses:
                yield Problem(
                    hosts=(host,),
                    what=f"{flag} in etcd_flags has the address of {owner}, on which this host cannot listen",
                    remedy="Set etcd_flags in host_vars, with the address of each host",
                )
