# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the names and addresses of the hosts of an inventory."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._names import address, address_problem, host_name_problem
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, show, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory


def problems(inventory: Inventory) -> Iterator[Problem]:
    """Names and addresses that a node cannot have, or that two hosts have."""
    yield from _name_problems(inventory.hosts)
    yield from _address_problems(inventory)


def _name_problems(hosts: Iterable[str]) -> Iterator[Problem]:
    same: dict[str, list[str]] = {}
    for host in hosts:
        same.setdefault(host.lower(), []).append(host)
        reason = host_name_problem(host)
        if reason:
            yield Problem(
                hosts=(host,), what=f"the name {show(host)} {reason}", remedy="Rename it in the inventory; ansible_host keeps its address"
            )
    for names in same.values():
        if len(names) > 1:
            yield Problem(
                hosts=tuple(names),
                what=f"{' and '.join(show(name) for name in names)} differ only in upper and lower case, so they are one node",
                remedy="Remove one of them from the inventory, or rename it",
            )


def _address_problems(inventory: Inventory) -> Iterator[Problem]:
    same: dict[str, list[str]] = {}
    for host in inventory.hosts:
        text = inventory.address(host)
        same.setdefault(text, []).append(host)
        reason = address_problem(text)
        if not reason:
            continue
        if inventory.of(host, "node_address", ""):
            what = f"node_address {show(text)} {reason}"
        else:
            what = f"node_address is not set, and {'ansible_host' if inventory.connections.get(host) else 'the name'} {show(text)} {reason}"
        yield Problem(
            hosts=(host,),
            what=what,
            remedy="Set node_address, in the variables of the host, to the IPv4 address by which the other hosts reach it",
        )
    for text, hosts in same.items():
        if len(hosts) > 1 and address(text):
            yield Problem(
                hosts=tuple(hosts),
                what=f"{show_hosts(hosts)} have the same address {text}",
                remedy="Give each its own node_address or ansible_host, or remove the hosts that are named twice",
            )
