# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the running containers of pods. It reads their bundles, so it needs neither containerd nor the API."""

from __future__ import annotations

import contextlib
import dataclasses
import glob
import os
import time
from collections.abc import Iterator, Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _processes

STEADY_SECONDS = 60
"""A younger container may be one that crashes again and again."""


@dataclasses.dataclass(frozen=True)
class Container:
    name: str  # NAMESPACE/POD/CONTAINER
    pod_uid: str
    identity: str
    pid: int
    started: float
    mounts: tuple[str, ...]

    @property
    def key(self) -> str:
        return f"{self.name} {self.pod_uid}"


def running() -> Iterator[Container]:
    for bundle in _bundles():
        # A container may end at any time.
        with contextlib.suppress(KeyError, TypeError, ValueError):
            spec, pid = _files.read_json(f"{bundle}/config.json"), int(_files.read_file(f"{bundle}/init.pid") or b"")
            keys = ("sandbox-uid", "sandbox-namespace", "sandbox-name", "container-name")
            annotations = {"io.kubernetes.cri.container-name": "(sandbox)", **spec["annotations"]}
            uid, *names = (annotations[f"io.kubernetes.cri.{key}"] for key in keys)
            if started := _processes.started(pid):
                mounts = tuple(one.get("source", "") for one in spec["mounts"])
                yield Container("/".join(names), uid, os.path.basename(bundle), pid, started, mounts)


def _bundles() -> list[str]:
    """A shim works in the bundle of its sandbox. The others are beside it."""
    folders = set()
    for pid in _processes.every():
        if os.path.basename(_processes.program(pid)).startswith("containerd-shim"):
            with contextlib.suppress(OSError):
                folders.add(os.path.dirname(os.readlink(f"/proc/{pid}/cwd")))
    return [bundle for folder in folders for bundle in glob.glob(f"{glob.escape(folder)}/*")]


def steady() -> dict[str, str]:
    return {one.key: one.identity for one in running() if time.time() - one.started > STEADY_SECONDS}


def restarted(before: Mapping[str, str]) -> list[str]:
    """The containers that have ended, although their pod still has its sandbox. That of a completed or deleted pod is stopped."""
    now = {one.key: one.identity for one in running()}
    pods = {key.rpartition(" ")[2] for key in now}
    ended = (key.rpartition(" ") for key, identity in before.items() if now.get(key) != identity)
    return sorted(name for name, _space, uid in ended if uid in pods)
