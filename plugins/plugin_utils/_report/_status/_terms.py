# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the states and categories of the playbook status, and helpers to write a finding."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from typing import TypeVar

from ....module_utils._problem import ERROR, Finding, format_count
from ._model import ClusterFacts, HostState

# States
HEALTHY = "healthy"
WARNING = "warning"
BROKEN = "broken"
UNKNOWN = "unknown"

# Categories
API = "api"
ETCD = "etcd"
NODES = "nodes"
NETWORK = "network"
DNS = "dns"
ADDONS = "addons"
ADMISSION = "admission"
WORKLOADS = "workloads"
LOAD_BALANCERS = "load_balancers"
CERTIFICATES = "certificates"
KEYS = "keys"
BACKUPS = "backups"
VERSIONS = "versions"
HOSTS = "hosts"
INVENTORY = "inventory"
CATEGORIES = (
    API,
    ETCD,
    NODES,
    NETWORK,
    DNS,
    ADDONS,
    ADMISSION,
    WORKLOADS,
    LOAD_BALANCERS,
    CERTIFICATES,
    KEYS,
    BACKUPS,
    VERSIONS,
    HOSTS,
    INVENTORY,
)

DAY = 86400.0

Key = TypeVar("Key")


def get_state(finding: Finding) -> str:
    return BROKEN if finding.severity is ERROR else WARNING


def format_days(seconds: float) -> str:
    return format_count(int(seconds // DAY), "day")


def conjugate_be(hosts: Collection[str]) -> str:
    return "is" if len(hosts) == 1 else "are"


def group_hosts(entries: Iterable[tuple[Key, str]]) -> dict[Key, tuple[str, ...]]:
    """Group pairs of a problem and a host name by the problem, so that thousands of hosts can share one finding."""
    groups: dict[Key, list[str]] = {}
    for key, name in entries:
        groups.setdefault(key, []).append(name)
    return {key: tuple(dict.fromkeys(names)) for key, names in groups.items()}


def group_hosts_by(
    facts: ClusterFacts, list_problems: Callable[[HostState], Iterable[Key]]
) -> dict[Key, tuple[str, ...]]:
    """List the problems of all hosts with a function, and return the names of the hosts for each problem."""
    entries: list[tuple[Key, str]] = []
    for name, host in facts.hosts.items():
        entries.extend((problem, name) for problem in list_problems(host))
    return group_hosts(entries)


def format_playbook(facts: ClusterFacts, name: str, *options: str) -> str:
    """Return the command line that runs a playbook of the collection with the inventory of this run."""
    return facts.settings.commands.format_playbook(name, *options)


def format_on_host(facts: ClusterFacts, hosts: Iterable[str], script: str) -> str:
    """Return the command line that runs a script as root on the first of the hosts, in alphabetical order."""
    return facts.settings.commands.format_on_host(min(hosts), script)
