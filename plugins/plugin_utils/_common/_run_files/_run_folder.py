# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the files that the processes of a run share on the control node.

Each task runs in a process of its own, and a variable would cost memory for each host. The files are in the private
temporary directory of Ansible, which deletes it at the end of the run. A name may have slashes.
"""

from __future__ import annotations

import contextlib
import json
import os
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from .. import _ansible

NEXT_STEPS = "next_steps"
"""The entries of this file end the summary of the run."""


def path(name: str) -> Path:
    """Return the path of a shared file or directory, and create its parents unless the run has ended."""
    location = Path(_ansible.get_setting("DEFAULT_LOCAL_TMP"), "quorate")
    for part in name.split("/"):
        with contextlib.suppress(FileExistsError, FileNotFoundError):
            location.mkdir(mode=0o700)
        location /= part
    return location


def write(name: str, data: Any) -> None:
    """Replace a file with plain data. A reader gets the old or the new data, and never a part."""
    target = path(name)
    temporary = target.with_name(f"{target.name}.{os.getpid()}")
    temporary.write_text(json.dumps(data), "utf-8")
    temporary.replace(target)


def read(name: str, default: Any = None) -> Any:
    """Return the data that L(write) has stored, or the default if there is none."""
    try:
        return json.loads(path(name).read_bytes())
    except FileNotFoundError:
        return default


def append(name: str, entries: Iterable[Any]) -> None:
    """Add a line for each entry. One write appends atomically, so no lock is needed."""
    lines = [json.dumps(entry) + "\n" for entry in entries]
    if not lines:
        return
    content = "".join(lines).encode()
    with path(name).open("ab", buffering=0) as file:
        written = file.write(content)
    if written != len(content):
        raise OSError(f"The file system of {path(name)} is full. Free space there, and run again.")


def read_entries(name: str) -> Iterator[Any]:
    """Yield the entries that L(append) has added so far."""
    with contextlib.suppress(FileNotFoundError), path(name).open("rb") as file:
        yield from parse(file)


def parse(lines: Iterable[bytes]) -> Iterator[Any]:
    """Yield the entries of an open file, and skip a line that is still being written."""
    return (json.loads(line) for line in lines if line.endswith(b"\n"))


def claim(name: str) -> bool:
    """Return True to the first caller with this name in the whole run, and False to all later ones."""
    try:
        path(name).touch(exist_ok=False)
    except FileExistsError:
        return False
    return True
