# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds what a node has run out of, although its kubelet may still call it Ready.

kubelet watches only the file systems of its own directory and of the images, and only if it has eviction thresholds.
"""

from __future__ import annotations

import errno
import glob
import os
from collections.abc import Collection

from .._components import _kubelet_settings
from .._host import _files
from .._reset import _runtime_data

FIXED_DIRECTORIES = ("/var/log/containers", "/run/netns", "/var/lib/cni")
NEEDED_BYTES = 1 << 20
NEEDED_INODES = 50
"""Less than a pod takes."""
WRITE_ERRORS = (errno.ENOSPC, errno.EDQUOT, errno.EROFS, errno.EIO, errno.EPERM)
"""Other errors only say that the file system has no files without a name."""

CONNTRACK = "/proc/sys/net/netfilter/nf_conntrack_"
FULL_SHARE = 0.99


def find_unwritable_directories(components: Collection[str]) -> dict[str, str]:
    """Return the error for each directory in which a new pod needs files, and would get none."""
    flags, settings = _kubelet_settings.read(_kubelet_settings.read_arguments())
    directories = [
        os.path.join(flags.get("root-dir") or "/var/lib/kubelet", "pods"),
        settings.get("podLogsDir") or "/var/log/pods",
        *_runtime_data.find(components),
        *FIXED_DIRECTORIES,
    ]
    errors = {directory: find_write_error(directory) for directory in directories}
    return {directory: error for directory, error in errors.items() if error}


def find_data_copies(directories: Collection[str], *, components: Collection[str]) -> list[str]:
    """Return the backup copies in and beside these directories, and those of the container runtime."""
    copies: set[str] = set()
    for directory in (*directories, *_runtime_data.find(components)):
        escaped = glob.escape(directory.rstrip("/"))
        copies.update(glob.glob(f"{escaped}/*.backup-*"), glob.glob(f"{escaped}.backup-*"))
    return sorted(copies)


def find_write_error(directory: str) -> str:
    """Return why a directory takes no new files, in the words of the kernel. It need not exist yet."""
    existing = _files.find_existing_ancestor(directory)
    try:
        usage = os.statvfs(existing)
        if usage.f_flag & os.ST_RDONLY:
            return os.strerror(errno.EROFS)
        # Some file systems have no limit, and count 0. The components run as root, which may use the reserved blocks.
        if usage.f_files and usage.f_ffree < NEEDED_INODES:
            return f"{os.strerror(errno.ENOSPC)} (no free inodes)"
        if usage.f_blocks and usage.f_bfree * usage.f_frsize < NEEDED_BYTES:
            return os.strerror(errno.ENOSPC)
        _write_file_without_name(existing)
    except OSError as error:
        if error.errno in WRITE_ERRORS:
            return os.strerror(error.errno)
    return ""


def _write_file_without_name(directory: str) -> None:
    """Only a write shows quotas and errors of the disk. This one leaves nothing behind, also after a kill."""
    descriptor = os.open(directory, os.O_TMPFILE | os.O_WRONLY, 0o600)
    try:
        os.write(descriptor, b"\0")
    finally:
        os.close(descriptor)


def is_conntrack_table_full() -> bool:
    count = int(_files.read_file(f"{CONNTRACK}count") or 0)
    size = int(_files.read_file(f"{CONNTRACK}max") or 0)
    return 0 < size * FULL_SHARE <= count
