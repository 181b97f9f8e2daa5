# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: a small repository of packages for one distribution, and what apt and dnf say that they would do with it."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Sequence

APT, DNF = "apt", "dnf"

DESCRIPTION = "repository.json"
"""In each repository: its C(manager), the names that were C(requested), the files of its C(index), and the file of each of its C(packages)."""

FILE = re.compile(r"(repodata/)?[A-Za-z0-9][A-Za-z0-9._+~^-]*")
"""The path of a file in a repository."""

SOURCE = "quorate-bundle"
"""The name of the repository for dnf."""

INSTALL, UPGRADE, DOWNGRADE, REMOVE = "install", "upgrade", "downgrade", "remove"
DNF_SECTIONS = {
    "Installing": INSTALL,
    "Reinstalling": INSTALL,
    "Upgrading": UPGRADE,
    "Downgrading": DOWNGRADE,
    "Removing": REMOVE,
}


@dataclasses.dataclass(frozen=True)
class Change:
    """What happens to one package."""

    action: str
    name: str
    version: str

    def __str__(self) -> str:
        return f"{self.action} {self.name} {self.version}"


def distribution(system: str, *, manager: str) -> str:
    """The directory for a system such as C(rocky 9.6). The minor releases of the RHEL family share their packages."""
    name, _space, version = system.partition(" ")
    return "-".join(part for part in (name, version.partition(".")[0] if manager == DNF else version) if part)


def changes_of_apt(output: str) -> list[Change]:
    """Parse the output of apt-get --simulate. apt itself refuses to downgrade or remove."""
    rows = re.findall(r"(?m)^Inst ([^\s:]+)\S* (\[\S+\] )?\((\S+)", output)
    return [Change(UPGRADE if installed else INSTALL, name, version) for name, installed, version in rows]


def changes_of_dnf(output: str) -> list[Change]:
    """Parse the table of dnf --assumeno. It is read by words, because dnf wraps long rows."""
    found = []
    for heading, rows in re.findall(r"(?m)^(\w+)[\w ]*:\n((?: .*\n)+)", output.partition("Transaction Summary")[0]):
        if heading not in DNF_SECTIONS:
            continue
        # Name, architecture, version, repository and size.
        packages = re.findall(r"(?m)^ (\S+)\s+\S+\s+(\S+)\s+\S+\s+[\d.]+ ", rows)
        found += [Change(DNF_SECTIONS[heading], name, version) for name, version in packages]
        found += [
            Change(REMOVE, name, version) for name, version in re.findall(r"(?m)^ +replacing +(\S+)\.\w+\s+(\S+)", rows)
        ]
    return found


def harmful(changes: Sequence[Change]) -> list[Change]:
    return [change for change in changes if change.action in (DOWNGRADE, REMOVE)]
