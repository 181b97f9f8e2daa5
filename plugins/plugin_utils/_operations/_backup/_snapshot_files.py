# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks and receives snapshots of etcd on the control node."""

from __future__ import annotations

import contextlib
import os
import resource
import shutil
import time
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import TypedDict

from ....module_utils._etcd import _snapshot_plan
from ..._common import _git, _inventory_sources, _local
from . import _snapshot_origin

BLOCK_BYTES = 1 << 20

DEFAULT_DIRECTORIES = ("snapshots", "status")
"""The directories beside the inventory that get data from hosts."""


class SnapshotError(Exception):
    """A snapshot was not accepted on the control node."""


class SnapshotFacts(TypedDict):
    """The result of the check of a snapshot file. C(problem) is empty if it is valid. C(modified) is a UTC time."""

    problem: str
    size: int
    sha256: str
    modified: str


def _read_digests(path: Path, size: int) -> _snapshot_plan.SnapshotDigests:
    length = size - _snapshot_plan.DIGEST_BYTES
    with path.open("rb") as file:
        file.seek(length)
        tail = file.read()
        file.seek(0)
        blocks = (file.read(min(BLOCK_BYTES, length - start)) for start in range(0, length, BLOCK_BYTES))
        return _snapshot_plan.compute_digests(blocks, tail)


def read_facts(path: Path) -> SnapshotFacts:
    """Check a snapshot against the checksum at its end. This needs no etcd binary."""
    try:
        stat = path.stat()
        digests = None
        if _snapshot_plan.has_digest(stat.st_size):
            digests = _read_digests(path, stat.st_size)
    except OSError as error:
        problem = f"The snapshot {path} cannot be read on the control node: {error.strerror}."
        return SnapshotFacts(problem=problem, size=0, sha256="", modified="")
    return SnapshotFacts(
        problem=_snapshot_plan.find_file_problem(str(path), digests),
        size=stat.st_size,
        sha256=digests.whole if digests else "",
        modified=time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(stat.st_mtime)),
    )


def explain_unsafe_directory(directory: str) -> str:
    return (
        f"Nothing was saved. Ansible reads the files in {directory} as inventory, and a snapshot comes from a host: "
        "its content could run commands on the control node. "
        "Name the inventory by its file, as in -i inventory/hosts.yml, "
        "or set etcd_snapshot_destination to a directory outside of the inventory."
    )


def choose_safe_directory(directory: str, *, sources: Iterable[str]) -> str:
    """Replace a default directory by a hidden one if Ansible would read it as inventory. Keep any other directory."""
    is_default = os.path.basename(os.path.normpath(directory)) in DEFAULT_DIRECTORIES
    if is_default and _inventory_sources.is_read_as_inventory(directory, sources=sources):
        return _inventory_sources.make_hidden_path(directory)
    return directory


@contextlib.contextmanager
def limit_to_free_space(directory: str) -> Iterator[None]:
    """Keep this process and its child processes from writing a file that fills the disk of a directory."""
    size = shutil.disk_usage(directory).free - _snapshot_plan.SPARE_BYTES
    if size <= 0:
        raise SnapshotError(
            f"{directory} on the control node has less than {_snapshot_plan.SPARE_BYTES >> 20} MiB left. "
            "Make room, and run again."
        )
    soft_limit, hard_limit = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (size, hard_limit))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, (soft_limit, hard_limit))


def make_directory(directory: str) -> None:
    """Create a directory for snapshots and archives of pki. Git ignores them, but no other files that it has."""
    _local.make_private_directory(directory)
    _git.ignore(directory, "*.db", ".*.part", "*.vault", _local.TEMPORARY_FILES)


def receive(
    directory: str, name: str, *, fetch: Callable[[str], object], sha256: str, keep: int
) -> tuple[str, list[str]]:
    """Receive a snapshot from a host. It gets its final name after it was verified. Only then are older ones deleted.

    Args:
        directory: where to store it on the control node.
        name: name of the file, chosen by the control node.
        fetch: writes the data of the host to a path.
        sha256: digest of the file on the host.
        keep: number of snapshots of this cluster to keep in the directory. 0 keeps all.

    Returns:
        The path of the snapshot, and the names of those that were deleted.
    """
    make_directory(directory)
    path = Path(directory, name)
    _git.ignore_file(str(path))
    partial = Path(directory, f".{name}.part")
    try:
        with limit_to_free_space(directory):
            # Create the file with its mode before the host sends data, so that no other user can ever read it.
            _local.write_private(str(partial), b"")
            fetch(str(partial))
        _local.set_mode(str(partial), _local.FILE_MODE)
        received = read_facts(partial)
        if received["problem"] or received["sha256"] != sha256:
            reason = received["problem"] or "Its SHA-256 differs from the one that the host reported."
            raise SnapshotError(f"The snapshot {name} from the host was deleted. {reason} Older snapshots were kept.")
        partial.replace(path)
    finally:
        partial.unlink(missing_ok=True)
    names = _snapshot_origin.exclude_former_clusters(os.listdir(directory), snapshot=path)
    removed = _snapshot_plan.list_expired(names, keep, new=name)
    for old_name in removed:
        Path(directory, old_name).unlink()
    return str(path), removed
