# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: identifies the cluster to which a directory on the control node belongs.

Names prove little, because most clusters have the default name, and a copied inventory has the same host names.
"""

from __future__ import annotations

import dataclasses
import json
from collections.abc import Iterable, Mapping

FILE = ".cluster.json"
"""Ansible does not read it as inventory, and archives of the CAs leave it out.

So CAs from an archive can be used on any hosts.
"""


@dataclasses.dataclass(frozen=True)
class Footprint:
    """What a copy of a cluster must not use: the addresses and DNS names of its hosts and API, and its cluster_remote."""

    addresses: tuple[str, ...]
    remote: str


@dataclasses.dataclass(frozen=True)
class DirectoryOwner:
    """A cluster that uses a directory.

    Attributes:
        name: its name.
        inventory: the real path of its inventory file; empty if unknown.
        machines: for the address of each master and member of etcd, where Ansible connects to it; empty if unknown. Two
            private networks may have the same addresses.
        footprint: only a directory of backups has it.
    """

    name: str
    inventory: str
    machines: Mapping[str, str]
    footprint: Footprint | None = None

    def __str__(self) -> str:
        source = f" of {self.inventory}" if self.inventory else ""
        return f"the cluster {self.name}{source} on {', '.join(sorted(self.machines))}"

    def shares_a_machine(self, other: DirectoryOwner) -> bool:
        return any(
            _may_be_equal(target, other.machines[address])
            for address, target in self.machines.items()
            if address in other.machines
        )

    def is_same(self, other: DirectoryOwner) -> bool:
        """Return whether both are the same cluster.

        A cluster stays the same if it keeps a machine. On other machines it has to keep its name and its inventory
        file.
        """
        if self.shares_a_machine(other):
            return True
        return self.name == other.name and _may_be_equal(self.inventory, other.inventory)


def _may_be_equal(first: str, second: str) -> bool:
    """Compare two values. An empty one is unknown, and matches any other."""
    return first == second or not first or not second


def parse(content: bytes) -> list[DirectoryOwner]:
    """Return the clusters in a file. A damaged file has none."""
    owners = []
    try:
        for entry in json.loads(content):
            machines = {str(address): str(target) for address, target in entry["machines"].items()}
            footprint = None
            if recorded := entry.get("footprint"):
                footprint = Footprint(tuple(map(str, recorded["addresses"])), str(recorded["remote"]))
            owners.append(DirectoryOwner(str(entry["name"]), str(entry["inventory"]), machines, footprint))
    except (AttributeError, KeyError, TypeError, ValueError):
        return []
    return owners


def render(owners: Iterable[DirectoryOwner]) -> bytes:
    entries = [dataclasses.asdict(owner) for owner in owners]
    return json.dumps(entries, indent=1, sort_keys=True).encode() + b"\n"
