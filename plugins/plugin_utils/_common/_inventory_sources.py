# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: says which directories Ansible reads as a part of the inventory."""

from __future__ import annotations

import glob
import os
import re
import shlex
from collections.abc import Iterable, Mapping
from typing import Any

from ...module_utils._problem import Problem
from . import _ansible, _command


def _is_ignored(name: str) -> bool:
    """Return whether Ansible skips an entry with this name in an inventory directory."""
    return (
        name.startswith(".")
        or name in ("group_vars", "host_vars", "vars_plugins")
        or name.endswith(tuple(_ansible.get_setting("INVENTORY_IGNORE_EXTS")))
        or any(re.search(pattern, name) for pattern in _ansible.get_setting("INVENTORY_IGNORE_PATTERNS"))
    )


def is_read_as_inventory(directory: str, *, sources: Iterable[str]) -> bool:
    """Return whether Ansible reads the files of a directory as inventory, which can make it run commands.

    Args:
        directory: where the files are written.
        sources: inventory sources of the run.
    """
    path = os.path.realpath(directory)
    for source in map(os.path.realpath, sources):
        if os.path.isdir(source) and os.path.commonpath([source, path]) == source:
            names = os.path.relpath(path, source).split(os.sep)
            return not any(_is_ignored(name) for name in names if name != os.curdir)
    return False


def make_hidden_path(directory: str) -> str:
    """Return the path with a dot before its last name. Ansible never reads such a directory as inventory."""
    parent, name = os.path.split(os.path.normpath(directory))
    return os.path.join(parent, f".{name}")


def check_snapshots(cluster_directory: str, *, sources: Iterable[str]) -> list[Problem]:
    """Refuse a command that has made Ansible read snapshots as inventory.

    No task runs early enough to prevent that. But such a command then fails from the first honest snapshot on, so it
    is in no script or habit when a host sends a forged one.
    """
    directory = os.path.join(cluster_directory, "snapshots")
    if not cluster_directory or not is_read_as_inventory(directory, sources=sources):
        return []
    if all(map(_is_ignored, glob.glob("*.db", root_dir=directory))):
        return []
    return [
        Problem(
            place="-i",
            what=f"Ansible reads the snapshots in {directory} as inventory, so an etcd node could run commands here",
            remedy="Name the inventory by its file, as in -i inventory/hosts.yml. "
            "Or set ignore_patterns in ansible.cfg, see docs/reference/files.md#do-not-pass-a-directory-to--i",
        )
    ]


def explain_warnings(pki: str, variables: Mapping[str, Mapping[str, Any]], *, sources: Iterable[str]) -> list[str]:
    """Name the cure for the warnings of Ansible about each file in C(pki), if C(-i) names the directory around it."""
    if not os.path.isdir(pki) or not is_read_as_inventory(pki, sources=sources):
        return []
    files = sorted({str(host_variables.get("inventory_file")) for host_variables in variables.values()})
    options = " ".join(f"-i {shlex.quote(_command.shorten_path(file))}" for file in files if os.path.isfile(file))
    return [
        f"Ansible has tried to read the files in {pki} as inventory, which causes its warnings above. "
        f"Name the inventory file instead of its directory: {options}. "
        "Or set ignore_patterns in ansible.cfg, see docs/reference/files.md#do-not-pass-a-directory-to--i."
    ]
