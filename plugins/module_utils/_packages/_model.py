# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the layout of a package repository in a bundle, and parsers for apt and dnf."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Sequence

APT = "apt"
DNF = "dnf"

DESCRIPTION_FILE = "repository.json"
"""Describes a repository.

It has the C(manager), the C(requested) names, the files of the C(index), and the file of each of the C(packages).
"""

FILE_PATTERN = re.compile(r"(repodata/)?[A-Za-z0-9][A-Za-z0-9._+~^-]*")
"""The path of a file in a repository."""

REPOSITORY_ID = "quorate-bundle"
"""The name of the repository for dnf."""

INSTALL = "install"
UPGRADE = "upgrade"
DOWNGRADE = "downgrade"
REMOVE = "remove"
DNF_SECTIONS = {
    "Installing": INSTALL,
    "Reinstalling": INSTALL,
    "Upgrading": UPGRADE,
    "Downgrading": DOWNGRADE,
    "Removing": REMOVE,
}


@dataclasses.dataclass(frozen=True)
class PackageChange:
    """What happens to one package."""

    action: str
    name: str
    version: str

    def __str__(self) -> str:
        return f"{self.action} {self.name} {self.version}"


def get_distribution_id(system: str, *, manager: str) -> str:
    """Return the name of the repository directory for a system, such as C(rocky-9) for C(rocky 9.6)."""
    name, _space, version = system.partition(" ")
    if manager == DNF:
        # The minor releases of the RHEL family share their packages.
        version = version.partition(".")[0]
    return "-".join(part for part in (name, version) if part)


def parse_apt_changes(output: str) -> list[PackageChange]:
    """Parse the output of apt-get --simulate. apt itself refuses to downgrade or remove."""
    changes = []
    for name, installed_version, version in re.findall(r"(?m)^Inst ([^\s:]+)\S* (\[\S+\] )?\((\S+)", output):
        action = UPGRADE if installed_version else INSTALL
        changes.append(PackageChange(action, name, version))
    return changes


def parse_dnf_changes(output: str) -> list[PackageChange]:
    """Parse the table of dnf --assumeno. It is read by words, because dnf wraps long rows."""
    changes = []
    table = output.partition("Transaction Summary")[0]
    for heading, rows in re.findall(r"(?m)^(\w+)[\w ]*:\n((?: .*\n)+)", table):
        if heading not in DNF_SECTIONS:
            continue
        # The columns are name, architecture, version, repository and size.
        packages = re.findall(r"(?m)^ (\S+)\s+\S+\s+(\S+)\s+\S+\s+[\d.]+ ", rows)
        changes += [PackageChange(DNF_SECTIONS[heading], name, version) for name, version in packages]
        replaced = re.findall(r"(?m)^ +replacing +(\S+)\.\w+\s+(\S+)", rows)
        changes += [PackageChange(REMOVE, name, version) for name, version in replaced]
    return changes


def find_harmful_changes(changes: Sequence[PackageChange]) -> list[PackageChange]:
    return [change for change in changes if change.action in (DOWNGRADE, REMOVE)]
