# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the names and addresses of the hosts of an inventory."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ....module_utils._names import check_host_address, check_host_name, parse_ipv4_address, to_node_name
from ....module_utils._problem import Problem, show, show_hosts
from .._model import Inventory
from . import _addresses


def find_problems(inventory: Inventory) -> Iterator[Problem]:
    """Report names and addresses that a node cannot have, or that two hosts have."""
    yield from _check_names(inventory.hosts)
    yield from _check_addresses(inventory)
    spares = tuple(
        host for host in inventory.etcd_spares if not inventory.get_address(host) and host not in inventory.nodes
    )
    if spares:
        yield Problem(
            hosts=spares,
            what="a spare needs its address in the inventory: it cannot be detected, because runs do not contact unused spares",
            remedy="Set node_address, in the variables of the host, to the IPv4 address by which the other hosts reach it",
        )


def check_addresses_are_known(inventory: Inventory) -> Iterator[Problem]:
    """Report masters and members of etcd whose address only a run of site would find."""
    if unknown := tuple(host for host in {*inventory.masters, *inventory.etcd} if not inventory.get_address(host)):
        yield Problem(
            hosts=unknown,
            what="the address is not known, and this playbook does not look for it",
            remedy=_addresses.HOW_TO_FIND,
        )


def _check_names(hosts: Iterable[str]) -> Iterator[Problem]:
    owners: dict[str, list[str]] = {}
    for host in hosts:
        if reason := check_host_name(host):
            yield Problem(
                hosts=(host,),
                what=f"the name {reason}",
                remedy="Rename it in the inventory; ansible_host keeps its address",
            )
        else:
            owners.setdefault(to_node_name(host), []).append(host)
    for name, names in owners.items():
        if len(names) > 1:
            yield Problem(
                hosts=tuple(names),
                what=f"{show_hosts(names)} would be the same node {name}",
                remedy="Remove one of them from the inventory, or rename it",
            )


def _check_addresses(inventory: Inventory) -> Iterator[Problem]:
    owners: dict[str, list[str]] = {}
    for host in inventory.hosts:
        text = inventory.get_address(host)
        owners.setdefault(text, []).append(host)
        if text and (reason := check_host_address(text)):
            yield Problem(
                hosts=(host,),
                what=f"node_address {show(text)} {reason}",
                remedy="Set it to the IPv4 address by which the other hosts reach this one. Or leave it out, and the run finds the address",
            )
    for text, hosts in owners.items():
        if len(hosts) > 1 and parse_ipv4_address(text):
            remedy = "Give each its own node_address or ansible_host, or remove the hosts that are named twice"
            unset = [host for host in hosts if not inventory.get_variable(host, "node_address", "")]
            detected = [host for host in unset if inventory.found_addresses.get(host)]
            if detected:
                remedy = (
                    f"A run has found it on {show_hosts(detected)}, and {_addresses.FILE} overrides ansible_host. "
                    "Check that each ansible_host leads to its own machine. If so, give each its own node_address"
                )
            yield Problem(
                hosts=tuple(hosts),
                what=f"{show_hosts(hosts)} have the same address {text}",
                remedy=remedy,
            )
