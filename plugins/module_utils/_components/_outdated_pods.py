# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds out why the pods of a node are outdated, which only new pods cure.

Each reason is read from what runs now, and completes "the pods still ...". It ends by itself when the pods are new,
whoever has replaced them.
"""

from __future__ import annotations

import contextlib
import json
import os
from collections.abc import Collection, Iterator, Mapping

from .._artifacts import _observe as _artifacts_observe
from .._host import _files, _host, _processes
from .._node_network import _flanneld

SHIMS = ("containerd-shim", "conmon")
"""The parents of containers. They outlive the container runtime."""

PACKAGES = ("containerd", "crio", "docker", "runc")
"""The packages that have a shim or an OCI runtime."""


def observe(versions: Mapping[str, str]) -> dict[str, list[str]]:
    """Return the section C(outdated_pods) of an observation. C(versions) has the wanted version of each package."""
    pods: dict[str, set[str]] = {}
    for reason, pod in (*find_runtime_reasons(versions), *_flanneld.find_outdated_pods()):
        pods.setdefault(reason, set()).add(pod)
    return {reason: sorted(filter(None, pods[reason])) for reason in sorted(pods)}


def find_runtime_reasons(versions: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield the reasons that lie in the container runtime, each with NAMESPACE/NAME of its pod if that is known.

    A pod keeps its shim, and containerd creates even the later containers of a pod with the OCI runtime of its first
    one.
    """
    installed = _artifacts_observe.read_record()
    digests = _files.DigestCache(_artifacts_observe.DIGESTS).load()
    for pid in _processes.list_pids():
        shim = _processes.read_binary_path(pid)
        # Those of other products are not in the record.
        if shim not in installed or not os.path.basename(shim).startswith(SHIMS):
            continue
        # A pod may end at any time.
        with contextlib.suppress(OSError, _host.HostError):
            binaries = (shim, _find_oci_runtime(pid, installed))
            reasons = [_check_version(path, versions) for path in binaries if path in installed]
            # A shim is right if only its file was altered.
            is_replaced = not any(reasons) and _processes.is_replaced(pid, digests)
            if is_replaced and not _artifacts_observe.was_installed_with(shim, digests.get_digest(f"/proc/{pid}/exe")):
                reasons = [f"use a {os.path.basename(shim)} that was replaced since"]
            for reason in filter(None, reasons):
                yield reason, _read_pod_name(pid)


def _check_version(binary: str, versions: Mapping[str, str]) -> str:
    """Return a reason if a binary at .../PACKAGE/VERSION/NAME lacks the wanted version."""
    package, version = binary.split("/")[-3:-1]
    wanted = versions.get(package, version)
    return "" if version == wanted else f"use {package} {version} instead of {wanted}"


def _find_oci_runtime(pid: int, installed: Collection[str]) -> str:
    """Return the path of the OCI runtime that a shim uses, if the collection has installed it.

    A shim of containerd works in the bundle of its first container, and notes the binary there. CRI-O has both in one
    package.
    """
    noted_name = _files.read_file(f"/proc/{pid}/cwd/runtime", 4096) or b"runc"
    search_path = _processes.read_environment(pid).get("PATH", "")
    for directory in search_path.split(":"):
        path = os.path.join(directory, noted_name.decode("utf-8", "replace"))
        if path in installed:
            return path
    return ""


def _read_pod_name(pid: int) -> str:
    """Return NAMESPACE/NAME of the pod of a shim. Only containerd names it in the bundle that its shim works in."""
    try:
        annotations = json.loads(_files.read_file(f"/proc/{pid}/cwd/config.json") or b"")["annotations"]
        return "/".join(annotations[f"io.kubernetes.cri.sandbox-{part}"] for part in ("namespace", "name"))
    except (ValueError, KeyError, TypeError):
        return ""
