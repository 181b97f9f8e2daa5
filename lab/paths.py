# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Paths of all files that the lab creates. lab/group_vars/all.yml repeats them for Ansible."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

# The lab also runs without Ansible, so it cannot import this from ansible_collections.
from plugins.module_utils import _component_table


@dataclass(frozen=True)
class Cache:
    """Directories in the cache directory."""

    root: Path

    @property
    def artifacts(self) -> Path:
        return self.root / "artifacts"

    @property
    def build(self) -> Path:
        return self.root / "build"

    @property
    def lab(self) -> Path:
        return self.root / "lab"

    @property
    def key(self) -> Path:
        return self.lab / "id_ed25519"

    @property
    def sockets(self) -> Path:
        return self.lab / "ssh"

    def artifact(self, *, package: str, version: str, architecture: str) -> Path:
        return (
            self.artifacts
            / package
            / version
            / ("any" if package in _component_table.list_control_node_packages() else architecture)
        )


def cache() -> Cache:
    """The cache directory ~/.cache/quorate. It is fixed, because Ansible would have to look up a variable for each task on each host."""
    return Cache(root=Path.home() / ".cache" / "quorate")
