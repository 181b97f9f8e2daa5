# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: tells whether the directory of a cluster shows that this cluster has run before.

Hosts without etcd look the same before a build and after a disaster. So a file says that they are empty on purpose:
from a reset of the whole cluster, or from the begin of a build, until a run has built or restored the cluster.
"""

from __future__ import annotations

import contextlib
import dataclasses
import os
from collections.abc import Iterable

from ....module_utils import _timestamp
from ..._common import _git, _local
from ..._common._facts._cluster_topology import Topology

PERMIT_FILE = ".quorate-build"
PERMIT_TEXT = (
    b"The hosts are empty on purpose, so the playbook site may build a new cluster. It then deletes this file.\n"
)


@dataclasses.dataclass(frozen=True)
class Traces:
    """The paths of the newest C(snapshot) and of a C(record). Each is empty if there is none."""

    snapshot: str = ""
    record: str = ""


def find_traces(topology: Topology, *, snapshot_directories: Iterable[str], record: str) -> Traces:
    """Return what a cluster has left, unless it was given up on purpose. C(record) is the path of one, or empty."""
    directory = topology["directory"]
    saved_at, snapshot = max(
        ((_parse_time(path), path) for path in _list_snapshots(topology, snapshot_directories)), default=(0.0, "")
    )
    with contextlib.suppress(OSError):
        # A later snapshot shows that another control node has built a cluster since.
        if directory and os.path.getmtime(os.path.join(directory, PERMIT_FILE)) >= saved_at:
            return Traces()
    return Traces(snapshot=snapshot if saved_at else "", record=record)


def _list_snapshots(topology: Topology, directories: Iterable[str]) -> list[str]:
    paths = []
    for directory in directories:
        with contextlib.suppress(OSError):
            paths += [os.path.join(directory, name) for name in os.listdir(directory)]
    if storage := topology.get("remote"):
        paths.append(f"{storage['path']}/snapshots/{storage.get('snapshot', '')}")
        paths += [f"{storage['path']}/members/{host}/{name}" for host, name in storage.get("uploads", {}).items()]
    return paths


def _parse_time(path: str) -> float:
    return _timestamp.parse_timestamp(os.path.basename(path), suffix=".db") or 0.0


def permit_build(directory: str) -> None:
    """Note that the hosts are empty on purpose. In a read-only directory, the user has to say so instead."""
    path = os.path.join(directory, PERMIT_FILE)
    with contextlib.suppress(_local.LocalError):
        _git.ignore_file(path)
        _local.write_private(path, PERMIT_TEXT)


def end_build(directory: str) -> None:
    with contextlib.suppress(_local.LocalError):
        _local.remove(os.path.join(directory, PERMIT_FILE))
