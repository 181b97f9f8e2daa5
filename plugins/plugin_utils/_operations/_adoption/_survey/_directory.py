# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: writes the files of a survey on the control node, and keeps what they replace."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Mapping

from .....module_utils._timestamp import format_timestamp
from ...._common import _git, _local

COPIES_DIRECTORY = ".replaced"
"""Ansible reads no directory whose name begins with a dot."""


def find_changes(directory: str, files: Mapping[str, str | None]) -> dict[str, bytes | None]:
    """Return the files whose content differs from that in the directory. None stands for a file that must not exist."""
    changes = {}
    for name, text in files.items():
        content = None if text is None else text.encode(errors="replace")
        if _local.read(os.path.join(directory, name)) != content:
            changes[name] = content
    return changes


def write(directory: str, files: Mapping[str, bytes | None]) -> str:
    """Write or remove the files. Return the directory with copies of the old ones, or an empty string without any."""
    old_files = {}
    for name in files:
        content = _local.read(os.path.join(directory, name))
        if content is not None:
            old_files[name] = content

    copies = ""
    if old_files:
        parent = os.path.join(directory, COPIES_DIRECTORY)
        _git.ignore(directory, COPIES_DIRECTORY)
        _local.make_private_directory(parent)
        copies = tempfile.mkdtemp(prefix=f"{format_timestamp()}-", dir=parent)
        _write_files(copies, old_files)
    _write_files(directory, files)
    return copies


def _write_files(directory: str, files: Mapping[str, bytes | None]) -> None:
    for name, content in files.items():
        path = os.path.join(directory, name)
        if content is None:
            _local.remove(path)
        else:
            os.makedirs(os.path.dirname(path), exist_ok=True)
            _local.write_private(path, content)
