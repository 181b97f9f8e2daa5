# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which of kubeadm's credentials a pod or a script uses."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping
from typing import Any, TypedDict

from ._survey_model import AUTHORITIES, DIRECTORY, PKI, STATIC_PODS, TOKEN_KEY

KUBELET_PKI = "/var/lib/kubelet/pki"
KUBELET_CLIENT = f"{KUBELET_PKI}/kubelet-client-current.pem"
CA_KEYS = tuple(f"{PKI}/{name}.key" for name in AUTHORITIES.values())
_KUBECONFIGS = ("admin", "controller-manager", "kubelet", "scheduler", "super-admin")
_PAIRS = (
    "apiserver",
    "apiserver-etcd-client",
    "apiserver-kubelet-client",
    "etcd/healthcheck-client",
    "etcd/peer",
    "etcd/server",
    "front-proxy-client",
)
CREDENTIALS = (
    *(f"{DIRECTORY}/{name}.conf" for name in _KUBECONFIGS),
    *(f"{PKI}/{name}.key" for name in _PAIRS),
    f"{KUBELET_PKI}/kubelet.key",
    KUBELET_CLIENT,
    *CA_KEYS,
    f"{PKI}/{TOKEN_KEY}",
)
"""A key stands for its pair."""

KEY_DIRECTORIES = (PKI, f"{PKI}/etcd", KUBELET_PKI)


class FileUse(TypedDict):
    """A pod, a CronJob or a file of a host that needs a credential of kubeadm."""

    user: str  # such as "CronJob kube-system/backup"
    path: str
    is_certain: bool  # false if the user mounts the directory, and names no file in it


class FileReport(TypedDict):
    """What the module kubeadm_files_info finds on a host."""

    uses: list[FileUse]
    certificates: dict[str, str]  # the PEM of each used credential that exists; empty if it has no certificate
    needed: list[str]  # all files that these credentials consist of
    problem: str  # why uses may be missing


def find_in_text(user: str, text: str) -> list[FileUse]:
    """Find the credentials in a script or a configuration file. A variable may have their directory."""
    code = re.sub(r"(?m)^\s*#.*", "", text)
    uses = []
    for path in CREDENTIALS:
        directories = [directory for directory in (DIRECTORY, *KEY_DIRECTORIES) if path.startswith(f"{directory}/")]
        has_both_parts = any(
            _has_path(code, directory) and _has_path(code, posixpath.relpath(path, directory))
            for directory in directories
        )
        if _has_path(code, path) or has_both_parts:
            uses.append(FileUse(user=user, path=path, is_certain=True))
    return uses


def find_in_object(kind: str, api_object: Mapping[str, Any]) -> list[FileUse]:
    """Find the credentials of a pod or a CronJob. Finished pods and kubeadm's own ones need none."""
    metadata = api_object["metadata"]
    labels = metadata.get("labels") or {}
    is_of_kubeadm = labels.get("tier") == "control-plane" and labels.get("component") in STATIC_PODS
    if is_of_kubeadm or api_object.get("status", {}).get("phase") in ("Succeeded", "Failed"):
        return []
    spec = api_object["spec"]
    if "jobTemplate" in spec:
        spec = spec["jobTemplate"]["spec"]["template"]["spec"]
    return _find_in_pod(f"{kind} {metadata['namespace']}/{metadata['name']}", spec)


def _find_in_pod(user: str, spec: Mapping[str, Any]) -> list[FileUse]:
    """Find the credentials that the containers of a pod get from hostPath volumes."""
    volumes = [volume for volume in spec.get("volumes") or () if volume.get("hostPath")]
    host_paths = {volume["name"]: volume["hostPath"]["path"] for volume in volumes}
    certainty: dict[str, bool] = {}
    for container in (*(spec.get("initContainers") or ()), *(spec.get("containers") or ())):
        for mount in container.get("volumeMounts") or ():
            if mount["name"] not in host_paths:
                continue
            source = posixpath.normpath(posixpath.join(host_paths[mount["name"]], mount.get("subPath", "")))
            for path, is_certain in _find_in_mount(source, mount["mountPath"], _join_settings(container)):
                certainty[path] = is_certain or certainty.get(path, False)
    return [FileUse(user=user, path=path, is_certain=is_certain) for path, is_certain in certainty.items()]


def _join_settings(container: Mapping[str, Any]) -> str:
    values = [entry.get("value") for entry in container.get("env") or ()]
    words = [*(container.get("command") or ()), *(container.get("args") or ()), *values]
    return " ".join(str(word) for word in words)


def _find_in_mount(source: str, target: str, settings: str) -> Iterator[tuple[str, bool]]:
    """Yield each credential, and whether its use is certain. Many agents mount / or /etc, so that alone does not count as a use."""
    if source in CREDENTIALS:
        yield source, True
        return
    below = [path for path in CREDENTIALS if path.startswith(source.rstrip("/") + "/")]
    prefix = "" if source in KEY_DIRECTORIES else target
    named = [path for path in below if _has_path(settings, posixpath.join(prefix, posixpath.relpath(path, source)))]
    # A container that names another file there, such as cloud.conf, has mounted the directory for that.
    may_use_any = source in KEY_DIRECTORIES or (source == DIRECTORY and f"{target.rstrip('/')}/" not in settings)
    for path in below:
        if path in named:
            yield path, True
        elif not named and may_use_any and path not in CA_KEYS:
            yield path, False


def _has_path(text: str, path: str) -> bool:
    """Tell whether a path in the text ends with these whole segments."""
    start = "" if path.startswith("/") else r"(?<![\w.-])"
    return path in text and bool(re.search(rf"{start}{re.escape(path)}/?(?![\w./-])", text))
