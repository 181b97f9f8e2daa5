# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: moves the images, containers and databases of a container runtime aside.

Its directory is often the largest disk of a node, so users keep volumes there too. Only the runtime's own entries move.
"""

from __future__ import annotations

import glob
import itertools
import os
from collections.abc import Collection, Sequence

from .._components import _data_directories
from .._host import _files, _host

_CONTAINERD_ENTRIES = ("io.containerd.*", "runc", "tmpmounts")
_STORAGE_DRIVERS = ("btrfs", "fuse-overlayfs", "overlay", "overlay2", "vfs", "zfs")
_CRIO_SUFFIXES = ("", "-containers", "-images", "-layers")
_CRIO_ENTRIES = tuple(driver + suffix for driver, suffix in itertools.product(_STORAGE_DRIVERS, _CRIO_SUFFIXES))
_DOCKER_ENTRIES = (
    *_STORAGE_DRIVERS,
    "buildkit",
    "containerd",
    "containers",
    "image",
    "network",
    "rootfs",
    "volumes/metadata.db",
)


def find(components: Collection[str]) -> dict[str, list[str]]:
    """Return the paths with data of these runtimes, by their directory."""
    patterns: dict[str, Sequence[str]] = {}
    if "containerd" in components:
        directories = _data_directories.read("containerd")
        patterns[directories["state"]] = _CONTAINERD_ENTRIES
        patterns[directories["root"]] = _CONTAINERD_ENTRIES
    if "crio" in components:
        directories = _data_directories.read("crio")
        patterns["/run/crio"] = ("exits", "namespaces")
        patterns[directories["crio.runroot"]] = _CRIO_ENTRIES
        patterns[directories["crio.root"]] = _CRIO_ENTRIES
    if "docker" in components:
        directories = _data_directories.read("docker")
        patterns["/var/lib/cri-dockerd"] = ("sandbox",)
        patterns[directories["exec-root"]] = ("containerd", "netns", "runtime-*")
        patterns[directories["data-root"]] = _DOCKER_ENTRIES
    found = {os.path.normpath(directory): _match(directory, names) for directory, names in patterns.items()}
    return {directory: paths for directory, paths in found.items() if paths}


def _match(directory: str, patterns: Sequence[str]) -> list[str]:
    paths = []
    for pattern in patterns:
        paths += glob.glob(os.path.join(glob.escape(directory), pattern))
    return sorted(paths)


def move_aside(directory: str, paths: Sequence[str]) -> str:
    """Move paths to a backup copy inside their directory, which may be a mount point. Return the path of the copy."""
    copy = _files.choose_backup_path(directory, folder=directory)
    try:
        os.mkdir(copy, 0o700)
        for path in paths:
            if _files.is_link_or_mount_point(path):
                _files.back_up(path)
            else:
                os.rename(path, os.path.join(copy, os.path.basename(path)))
        _files.sync_directory(directory)
    except OSError as error:
        raise _host.HostError(
            f"Moving the data in {directory} aside failed: {error}. Nothing was deleted. "
            "Correct this, and run the same command again."
        ) from error
    return copy
