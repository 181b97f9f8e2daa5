# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: a finding of the playbook status, its states and categories, and the words to write one."""

from __future__ import annotations

import dataclasses
import shlex
from collections.abc import Collection, Iterable
from typing import TypeVar

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts

HEALTHY, WARNING, BROKEN, UNKNOWN = "healthy", "warning", "broken", "unknown"

API, ETCD, NODES, NETWORK, DNS, ADDONS = "api", "etcd", "nodes", "network", "dns", "addons"
ADMISSION, WORKLOADS = "admission", "workloads"
LOAD_BALANCERS, CERTIFICATES, KEYS, BACKUPS = "load_balancers", "certificates", "keys", "backups"
VERSIONS, HOSTS, INVENTORY = "versions", "hosts", "inventory"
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


@dataclasses.dataclass(frozen=True)
class Finding:
    """A problem, with what to do next.

    Attributes:
        state: BROKEN or WARNING.
        category: one of CATEGORIES.
        what: what is wrong, and where.
        command: a command that repairs it, or shows more about it.
        hosts: the affected hosts.
        since: when it began, in seconds since the epoch; 0 if unknown.
        also: further categories with the same cause.
        check: name of the check that has found it. Checks leave it empty.
    """

    state: str
    category: str
    what: str
    command: str
    hosts: tuple[str, ...] = ()
    since: float = 0.0
    also: tuple[str, ...] = ()
    check: str = ""


def count(number: int, word: str) -> str:
    """A number with its noun."""
    return f"{number} {word}" if number == 1 else f"{number} {word}s"


def are(hosts: Collection[str]) -> str:
    return "is" if len(hosts) == 1 else "are"


def grouped(entries: Iterable[tuple[Key, str]]) -> dict[Key, tuple[str, ...]]:
    """The names for each key, without duplicates. So thousands of hosts with the same problem are one finding."""
    groups: dict[Key, dict[str, None]] = {}
    for key, name in entries:
        groups.setdefault(key, {})[name] = None
    return {key: tuple(names) for key, names in groups.items()}


def playbook(facts: Facts, name: str, *options: str) -> str:
    return " ".join(["ansible-playbook", facts.settings.inventory, f"quorate.kubernetes.{name}", *options])


def ssh(facts: Facts, hosts: Iterable[str], command: str) -> str:
    """A command on the first of some hosts."""
    first = min(hosts)
    return f"ssh {shlex.quote(facts.hosts[first].login if first in facts.hosts else first)} {command}"
