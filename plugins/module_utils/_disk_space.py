# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the space that pods and etcd need on a disk, and which snapshots give way to them.

The snapshot timer runs without the collection, and gets a copy of this file. So it imports only the standard library.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import re
import shutil
from collections.abc import Iterable
from pathlib import Path

SNAPSHOT_NAME = re.compile(r"\d{8}T\d{6}Z\.db")
"""A snapshot is named after the UTC time at which it was saved."""

DIGEST_BYTES = 32
"""A snapshot is a database and its SHA-256 digest, which etcdctl appends."""

SPARE_BYTES = 256 << 20
"""What stays free on any disk, for logs and for the write-ahead log of etcd."""

KUBELET_FILES = ("/etc/kubernetes/kubelet/config.yaml", "/etc/systemd/system/kubelet.service")
RUNTIME_FILES = ("/etc/containerd/config.toml", "/etc/crio/crio.conf", "/etc/docker/daemon.json")
POD_DIRECTORIES = ("/var/lib/kubelet", "/var/lib/containerd", "/var/lib/crio", "/var/lib/docker")
DEFAULT_THRESHOLDS = {"nodefs": ("10", "%"), "imagefs": ("15", "%")}

# Each matches the setting in a file of YAML, JSON or TOML, and in a flag.
_THRESHOLD = r"{signal}\.available\W+(\d+(?:\.\d+)?)(%|[kKMGT]i?)?"
_POD_DIRECTORY = re.compile(r"""(?m)(?:--root-dir|"data-root"|^\s*root)["\s]*[=:]["'\s]*(/[^\s"']+)""")


class SpaceError(Exception):
    """A disk has no room for a snapshot."""


def compute_eviction_threshold(path: str) -> int:
    """Return the free bytes below which kubelet evicts pods; 0 if it does not watch the file system of this path."""
    kubelet = _read_texts(KUBELET_FILES)
    directories = [*POD_DIRECTORIES, *_POD_DIRECTORY.findall(kubelet + _read_texts(RUNTIME_FILES))]
    if not kubelet or not any(_is_same_file_system(path, directory) for directory in directories):
        return 0
    thresholds = []
    for signal, default in DEFAULT_THRESHOLDS.items():
        thresholds += re.findall(_THRESHOLD.format(signal=signal), kubelet) or [default]
    total = shutil.disk_usage(path).total
    return max(_convert_to_bytes(float(number), unit, total=total) for number, unit in thresholds)


def _read_texts(paths: Iterable[str]) -> str:
    text = ""
    for path in paths:
        with contextlib.suppress(FileNotFoundError):
            text += Path(path).read_text(encoding="utf-8", errors="replace") + "\n"
    return text


def _is_same_file_system(path: str, other: str) -> bool:
    return os.path.exists(other) and os.stat(path).st_dev == os.stat(other).st_dev


def _convert_to_bytes(number: float, unit: str, *, total: int) -> int:
    if unit == "%":
        # kubelet turns a threshold of 100% off.
        return 0 if number == 100 else int(total * number / 100)
    base: int = 1024 if unit.endswith("i") else 1000
    exponent = "KMGT".index(unit[0].upper()) + 1 if unit else 0
    return int(number * base**exponent)


def make_room_for_snapshot(directory: str, *, size: int, data_directory: str, may_delete: bool) -> list[str]:
    """Delete the oldest snapshots until a new one leaves room for pods and etcd. Return their names.

    The newest intact snapshot stays, even if the room does not suffice then.

    Args:
        directory: the existing directory of the snapshots.
        size: the size of the database.
        data_directory: that of etcd, which needs room for a copy of its database to defragment it.
        may_delete: false if the user keeps all snapshots.
    """
    for_etcd = size if _is_same_file_system(directory, data_directory) else 0
    reserve = compute_eviction_threshold(directory) + for_etcd + SPARE_BYTES

    def has_room() -> bool:
        return shutil.disk_usage(directory).free >= size + reserve

    deleted = []
    if may_delete and not has_room():
        for name in _list_dispensable_snapshots(directory):
            os.unlink(os.path.join(directory, name))
            deleted.append(name)
            if has_room():
                break
    if not has_room():
        outcome = f" The older snapshots {', '.join(deleted)} were deleted." if deleted else ""
        raise SpaceError(
            f"{directory} has no room for a snapshot of {size >> 20} MiB: {shutil.disk_usage(directory).free >> 20} MiB "
            f"are free, and etcd and the pods need {reserve >> 20} MiB of them.{outcome} "
            "Free disk space, or set etcd_snapshot_directory to another disk."
        )
    return deleted


def _list_dispensable_snapshots(directory: str) -> list[str]:
    """List all snapshots but the newest intact one, the oldest first."""
    names = sorted(filter(SNAPSHOT_NAME.fullmatch, os.listdir(directory)))
    newest_intact = next((name for name in reversed(names) if is_intact(os.path.join(directory, name))), None)
    return [name for name in names if name != newest_intact]


def is_intact(snapshot: str) -> bool:
    """Return whether the content of a snapshot matches the digest at its end."""
    remaining = os.path.getsize(snapshot) - DIGEST_BYTES
    digest = hashlib.sha256()
    with open(snapshot, "rb") as file:
        while remaining > 0 and (block := file.read(min(remaining, 1 << 20))):
            digest.update(block)
            remaining -= len(block)
        return file.read() == digest.digest()
