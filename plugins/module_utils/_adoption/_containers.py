# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the running containers of pods.

It reads their bundles, so it needs neither containerd nor the API.
"""

from __future__ import annotations

import contextlib
import dataclasses
import glob
import os
import time
from collections.abc import Iterator, Mapping

from .._host import _files, _processes

STEADY_SECONDS = 60
"""A younger container may be one that crashes again and again."""


@dataclasses.dataclass(frozen=True)
class RunningContainer:
    """A container or the sandbox of a pod. C(identity) is its ID, which changes with each restart."""

    name: str  # NAMESPACE/POD/CONTAINER
    pod_uid: str
    identity: str
    pid: int
    started: float
    mounts: tuple[str, ...]

    @property
    def key(self) -> str:
        """What identifies the container across restarts."""
        return f"{self.name} {self.pod_uid}"


def list_running() -> Iterator[RunningContainer]:
    """Yield the running containers and sandboxes of this host."""
    for bundle in _find_bundles():
        # A container may end at any time.
        with contextlib.suppress(KeyError, TypeError, ValueError):
            container = _read_bundle(bundle)
            if container:
                yield container


def _read_bundle(bundle: str) -> RunningContainer | None:
    spec = _files.read_json(f"{bundle}/config.json")
    pid = int(_files.read_file(f"{bundle}/init.pid") or b"")
    annotations = spec["annotations"]
    pod_uid = annotations["io.kubernetes.cri.sandbox-uid"]
    namespace = annotations["io.kubernetes.cri.sandbox-namespace"]
    pod = annotations["io.kubernetes.cri.sandbox-name"]
    name = annotations.get("io.kubernetes.cri.container-name", "(sandbox)")
    started = _processes.read_start_time(pid)
    if not started:
        return None
    mounts = tuple(mount.get("source", "") for mount in spec["mounts"])
    return RunningContainer(f"{namespace}/{pod}/{name}", pod_uid, os.path.basename(bundle), pid, started, mounts)


def _find_bundles() -> list[str]:
    """Find the OCI bundles. The working directory of a shim is that of its sandbox, and the others are beside it."""
    directories = set()
    for pid in _processes.list_pids():
        if os.path.basename(_processes.read_binary_path(pid)).startswith("containerd-shim"):
            with contextlib.suppress(OSError):
                directories.add(os.path.dirname(os.readlink(f"/proc/{pid}/cwd")))
    bundles = []
    for directory in directories:
        bundles += glob.glob(f"{glob.escape(directory)}/*")
    return bundles


def find_steady() -> dict[str, str]:
    """Return the ID of each container that has run for a while, by its key."""
    return {
        container.key: container.identity
        for container in list_running()
        if time.time() - container.started > STEADY_SECONDS
    }


def find_restarted(before: Mapping[str, str]) -> list[str]:
    """Return the names of the containers that have ended, although their pod still runs.

    The sandbox of a completed or deleted pod is stopped, so its containers do not count.
    """
    current_ids = {container.key: container.identity for container in list_running()}
    running_pods = {key.rpartition(" ")[2] for key in current_ids}
    names = []
    for key, former_id in before.items():
        name, _space, pod_uid = key.rpartition(" ")
        if current_ids.get(key) != former_id and pod_uid in running_pods:
            names.append(name)
    return sorted(names)
