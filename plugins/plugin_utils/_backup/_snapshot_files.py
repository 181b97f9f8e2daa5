# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks and receives snapshots of etcd on the control node."""

from __future__ import annotations

import contextlib
import os
import re
import resource
import shutil
import time
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _snapshot_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _local

BLOCK_BYTES = 1 << 20

DEFAULT_FOLDERS = ("snapshots", "status")
"""The folders beside the inventory that get data from hosts."""


class SnapshotError(Exception):
    """A snapshot was not accepted on the control node."""


def _digests(path: Path, size: int) -> _snapshot_plan.Digests:
    length = size - _snapshot_plan.DIGEST_BYTES
    with path.open("rb") as file:
        file.seek(length)
        tail = file.read()
        file.seek(0)
        return _snapshot_plan.digests(
            (file.read(min(BLOCK_BYTES, length - start)) for start in range(0, length, BLOCK_BYTES)), tail
        )


def facts(path: Path) -> dict[str, Any]:
    """Check a snapshot without the programs of etcd. C(problem) is empty if it is valid."""
    try:
        size, modified = path.stat().st_size, path.stat().st_mtime
        digests = _digests(path, size) if _snapshot_plan.has_digest(size) else None
    except OSError as error:
        return {
            "problem": f"The snapshot {path} cannot be read on the control node: {error.strerror}.",
            "size": 0,
            "sha256": "",
            "modified": "",
        }
    return {
        "problem": _snapshot_plan.file_problem(str(path), digests),
        "size": size,
        "sha256": digests.whole if digests else "",
        "modified": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(modified)),
    }


def _is_ignored(name: str) -> bool:
    """Whether Ansible skips a file or folder with this name in an inventory directory."""
    return (
        name.startswith(".")
        or name in ("group_vars", "host_vars", "vars_plugins")
        or name.endswith(tuple(_ansible.setting("INVENTORY_IGNORE_EXTS")))
        or any(re.search(pattern, name) for pattern in _ansible.setting("INVENTORY_IGNORE_PATTERNS"))
    )


def is_read_as_inventory(folder: str, *, sources: Iterable[str]) -> bool:
    """Whether Ansible reads the files of a folder as inventory, which can make it run commands.

    Args:
        folder: directory that the files are written to.
        sources: inventory sources of the run.
    """
    path = os.path.realpath(folder)
    for source in map(os.path.realpath, sources):
        if os.path.isdir(source) and os.path.commonpath([source, path]) == source:
            names = os.path.relpath(path, source).split(os.sep)
            return not any(_is_ignored(name) for name in names if name != os.curdir)
    return False


def hidden(folder: str) -> str:
    """The folder beside this one with a dot before its name. Ansible never reads it as inventory."""
    parent, name = os.path.split(os.path.normpath(folder))
    return os.path.join(parent, f".{name}")


def safe_folder(folder: str, *, sources: Iterable[str]) -> str:
    """Where to write instead of a default folder that Ansible would read as inventory. Any other folder is returned as it is."""
    is_default = os.path.basename(os.path.normpath(folder)) in DEFAULT_FOLDERS
    return hidden(folder) if is_default and is_read_as_inventory(folder, sources=sources) else folder


@contextlib.contextmanager
def _limited_file_size(size: int) -> Iterator[None]:
    """Limit the size of files that this process and its child processes write."""
    former = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (size, former[1]))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, former)


def receive(folder: str, name: str, *, fetch: Callable[[str], None], sha256: str, keep: int) -> tuple[str, list[str]]:
    """Receive a snapshot from a host. It gets its final name after it was verified. Only then are older ones deleted.

    Args:
        folder: directory on the control node.
        name: name of the file, chosen by the control node.
        fetch: writes the data of the host to a path.
        sha256: digest of the file on the host.
        keep: number of snapshots to keep in the directory. 0 keeps all.

    Returns:
        The path of the snapshot, and the names of those that were deleted.
    """
    _local.make_private_directory(folder)
    path, new = Path(folder, name), Path(folder, f".{name}.part")
    room = shutil.disk_usage(folder).free - _snapshot_plan.SPARE_BYTES
    if room <= 0:
        raise SnapshotError(
            f"{folder} on the control node has less than {_snapshot_plan.SPARE_BYTES >> 20} MiB left. Make room, and run again."
        )
    # Create the file with its mode before the host sends data, so that no other user can ever read it.
    _local.write_private(str(new), b"")
    try:
        with _limited_file_size(room):
            fetch(str(new))
        _local.set_mode(str(new), _local.FILE_MODE)
        found = facts(new)
        if found["problem"] or found["sha256"] != sha256:
            reason = found["problem"] or "Its SHA-256 differs from the one that the host reported."
            raise SnapshotError(f"The snapshot {name} from the host was deleted. {reason} Older snapshots were kept.")
        new.replace(path)
    finally:
        new.unlink(missing_ok=True)
    removed = _snapshot_plan.expired(os.listdir(folder), keep, new=name)
    for old in removed:
        Path(folder, old).unlink()
    return str(path), removed
