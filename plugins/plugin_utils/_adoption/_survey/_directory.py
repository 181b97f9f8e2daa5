# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: writes the files of a survey on the control node. It keeps a copy of each file that it replaces."""

from __future__ import annotations

import os
import tempfile
import time
from collections.abc import Mapping

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _local

COPIES = ".replaced"
"""Ansible reads no directory whose name begins with a dot."""


def changes(directory: str, files: Mapping[str, str | None]) -> dict[str, bytes | None]:
    """The files whose content differs. None is a file that must not exist."""
    wanted = {name: None if text is None else text.encode(errors="replace") for name, text in files.items()}
    return {name: content for name, content in wanted.items() if _local.read(os.path.join(directory, name)) != content}


def write(directory: str, files: Mapping[str, bytes | None]) -> str:
    """Returns the directory of the copies; empty if no file was replaced."""
    former = {name: content for name in files if (content := _local.read(os.path.join(directory, name))) is not None}
    copies = ""
    if former:
        _local.make_private_directory(os.path.join(directory, COPIES))
        copies = tempfile.mkdtemp(prefix=time.strftime("%Y%m%dT%H%M%SZ-", time.gmtime()), dir=os.path.join(directory, COPIES))
        _put(copies, former)
    _put(directory, files)
    return copies


def _put(directory: str, files: Mapping[str, bytes | None]) -> None:
    for name, content in files.items():
        path = os.path.join(directory, name)
        if content is None:
            _local.remove(path)
        else:
            os.makedirs(os.path.dirname(path), exist_ok=True)
            _local.write_private(path, content)
