# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: says which directories Ansible reads as a part of the inventory."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible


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
