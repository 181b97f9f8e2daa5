# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds variables that are set for hosts on which nothing reads them."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ....module_utils._problem import Effect, Problem, show_hosts
from .._model import Inventory

CONTROL_NODE = "the control node"
MASTERS = "masters"
MEMBERS = "etcd members"
NODES = "nodes"
HOSTS = "hosts"


@dataclasses.dataclass(frozen=True)
class Scope:
    """Where some variables are read.

    Attributes:
        names: a regular expression for the variables.
        readers: the hosts whose value counts.
        once: whether any one of these hosts decides for the whole cluster.
    """

    names: str
    readers: str
    once: bool = False


# The first match counts. Each host reads its own value of any other variable. Those of the role cluster must not differ
# at all.
SCOPES = (
    Scope(r"heal_(every|watcher.*)|pki_(renewal|backup)_.*", CONTROL_NODE),
    Scope(r"monitoring_(alertmanager_urls|certificate_days|directory|label_scheme|runbook_url)", CONTROL_NODE),
    Scope(r"drill_(timer|schedule|unit|user|arguments|failure_unit)", CONTROL_NODE),
    Scope(r"(addons|bundle|pools)_.*|pki_user.*", MASTERS, once=True),
    Scope(r"masters_.*", MASTERS),
    Scope(r"(drill|heal|pki_archive)_.*|etcd_snapshot_destination.*", MEMBERS, once=True),
    Scope(r"etcd_.*", MEMBERS),
    Scope(r"pki_(admin|break_glass)_.*", NODES, once=True),
    Scope(r"(container_runtime|flannel|load_balancer|workers)_.*|node_(labels|taints)", NODES),
    Scope(r"(pin|restore_objects|rotate|smoke_test|status)_.*|pki_authority_days|upgrade_plan_file", HOSTS, once=True),
)


def find_scope(name: str) -> Scope | None:
    return next((scope for scope in SCOPES if re.fullmatch(scope.names, name)), None)


def is_read_by_control_node(name: str) -> bool:
    scope = find_scope(name)
    return scope is not None and scope.readers == CONTROL_NODE


def find_ignored(
    inventory: Inventory, *, written: Mapping[str, Mapping[str, Any]], common: Mapping[str, Any]
) -> Iterator[Problem]:
    """Yield a problem for each such variable. None shows a value, which may be a secret.

    Args:
        inventory: has the values.
        written: the variables of each host, not evaluated. Hosts share the objects of their groups.
        common: likewise those of the group all.
    """
    hosts_by_reader = {
        CONTROL_NODE: [],
        MASTERS: inventory.masters,
        MEMBERS: [*inventory.etcd, *inventory.etcd_spares],
        NODES: inventory.nodes,
        HOSTS: inventory.hosts,
    }
    setters: dict[str, list[str]] = {}
    for host in inventory.hosts:
        for name in inventory.variables[host]:
            if name not in common or written[host][name] is not common[name]:
                setters.setdefault(name, []).append(host)
    for name, hosts in sorted(setters.items()):
        scope = find_scope(name)
        if scope is None:
            continue
        readers = hosts_by_reader[scope.readers]
        values = [inventory.get_option(host, name) for host in readers]
        if not readers:
            values = [common.get(name, inventory.host_defaults.get(name))]
        # One expression may give each host another value.
        sources = {id(written[host].get(name)) for host in readers}
        ignored = [
            host
            for host in hosts
            if id(written[host][name]) not in sources and inventory.get_option(host, name) not in values
        ]
        if ignored:
            what = f"{name} has no effect there, because it is read on {scope.readers}"
            yield Problem(what, "Set it in group_vars/all.yml", hosts=tuple(ignored), effect=Effect.INEFFECTIVE)
        elif scope.once and any(value != values[0] for value in values):
            what = f"{name} differs between the {scope.readers}, but one of them decides for the whole cluster"
            remedy = f"Set it in group_vars/all.yml, and not for {show_hosts(hosts)}"
            yield Problem(what, remedy, hosts=tuple(hosts), effect=Effect.INEFFECTIVE)
