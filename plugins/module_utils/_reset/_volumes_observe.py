# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds PersistentVolumes on the disk of a node, without the API."""

from __future__ import annotations

import contextlib
import glob
import os
from collections.abc import Collection, Iterable

from .._host import _files
from .._kubernetes._volumes import Volume
from . import _remains, _reset_observe

LOCAL_VOLUME_PATTERN = "pods/*/volumes/kubernetes.io~local-volume/*"


def observe(runtime_directories: Iterable[str], storage_directory: str | None) -> list[Volume]:
    """Return the local volumes of kubelet's pods, and those of local-path-provisioner.

    The provisioner names its directories VOLUME_NAMESPACE_CLAIM.
    """
    points = []
    for path in runtime_directories:
        directory = glob.escape(os.path.realpath(path))
        points += glob.glob(f"{directory}/{LOCAL_VOLUME_PATTERN}")
    sources = _remains.find_bind_sources(_reset_observe.read_mountinfo(), points) if points else {}
    volumes = {}
    # Mounted ones come last, because only they have a path.
    for point in sorted(points, key=lambda point: point in sources):
        name = os.path.basename(point)
        volumes[name] = Volume(name=name, claim="", path=sources.get(point, ""))
    if storage_directory:
        for entry in _files.list_directory(storage_directory):
            name, *claim = entry.split("_")
            if len(claim) == 2:
                volumes[name] = Volume(name=name, claim="/".join(claim), path=os.path.join(storage_directory, entry))
    return [volumes[name] for name in sorted(volumes)]


def find_volumes_in(directory: str, volumes: Collection[str]) -> list[str]:
    """Return the paths below a directory that are one of these volumes.

    It compares inodes, because a link or a bind mount gives a volume another path.
    """
    volume_inodes = set()
    for path in volumes:
        with contextlib.suppress(OSError, ValueError):
            status = os.stat(path)
            volume_inodes.add((status.st_dev, status.st_ino))
    if not volume_inodes:
        return []

    paths = []
    for parent, subdirectories, files in os.walk(directory):
        for name in subdirectories + files:
            path = os.path.join(parent, name)
            with contextlib.suppress(FileNotFoundError):
                status = os.lstat(path)
                if (status.st_dev, status.st_ino) in volume_inodes:
                    paths.append(path)
        # Do not descend into volumes.
        subdirectories[:] = [name for name in subdirectories if os.path.join(parent, name) not in paths]
    return sorted(paths)
