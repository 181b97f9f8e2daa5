# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the files that the processes of a run share on the control node.

Each task runs in a process of its own, and a variable would cost memory for each host. The folder is in the private temporary folder of
Ansible, which deletes it at the end of the run. A name may have slashes.
"""

from __future__ import annotations

import contextlib
import json
import os
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible


def path(name: str) -> Path:
    """The place of a file or folder. Its parent exists, unless the run has ended."""
    found = Path(_ansible.setting("DEFAULT_LOCAL_TMP"), "quorate")
    for part in name.split("/"):
        with contextlib.suppress(FileExistsError, FileNotFoundError):
            found.mkdir(mode=0o700)
        found /= part
    return found


def write(name: str, data: Any) -> None:
    """Replace a file with plain data. A reader gets the old or the new data, and never a part."""
    target = path(name)
    (temporary := target.with_name(f"{target.name}.{os.getpid()}")).write_text(json.dumps(data), "utf-8")
    temporary.replace(target)


def read(name: str, default: Any = None) -> Any:
    try:
        return json.loads(path(name).read_bytes())
    except FileNotFoundError:
        return default


def append(name: str, entries: Iterable[Any]) -> None:
    """Add a line for each entry. One write appends atomically, so no lock is needed."""
    if content := "".join(json.dumps(entry) + "\n" for entry in entries).encode():
        with path(name).open("ab", buffering=0) as file:
            if file.write(content) != len(content):
                raise OSError(f"The file system of {path(name)} is full.")


def entries(name: str) -> Iterator[Any]:
    """What L(append) has added so far."""
    with contextlib.suppress(FileNotFoundError), path(name).open("rb") as file:
        yield from parse(file)


def parse(lines: Iterable[bytes]) -> Iterator[Any]:
    """The entries of an open file, without one that is being written."""
    return (json.loads(line) for line in lines if line.endswith(b"\n"))


def is_first(name: str) -> bool:
    """True for one caller with this name in the whole run."""
    try:
        path(name).touch(exist_ok=False)
    except FileExistsError:
        return False
    return True
