# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds what a pod has that a systemd unit would lack, and who manages a workload."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from .....module_utils._problem import Problem, show
from ._model import Difference, KubeadmCluster, SurveyResult

HELM_ANNOTATION = "meta.helm.sh/release-name"
_CONTROLLER_MARK = re.compile(
    r"argocd|fluxcd\.io|^(kustomize|helm)-controller$|cattle\.io/(id|hash)|kapp\.k14s\.io"
    r"|configsync|addonmanager|^owner "
)
_PROXY_VARIABLE = re.compile(r"(?i)\w+_proxy")
"""kubeadm copies these from its shell into each pod that it creates."""

_SYSTEM_PATH = re.compile(
    r"/etc/(ssl|pki|ca-certificates|localtime)(/.*)?|/usr(/local)?/share/(ca-certificates|zoneinfo)"
    r"|/lib/modules|/run/(xtables\.lock|flannel)|/usr/libexec/kubernetes/kubelet-plugins/volume/exec"
)


def find_controller(marks: Iterable[str]) -> str:
    """Return the mark of a controller that would revert changes to an object, or an empty string.

    The marks of an object are the names of its labels, annotations, owners and field managers.
    """
    for mark in marks:
        if _CONTROLLER_MARK.search(mark):
            return mark
    return ""


def parse_image_version(image: str) -> str:
    """Return the tag of an image without a leading v, or an empty string if it has no tag."""
    without_digest = image.partition("@")[0]
    name_and_tag = without_digest.rpartition("/")[2]
    tag = name_and_tag.partition(":")[2]
    return tag.removeprefix("v")


def list_proxy_variables(pod: Mapping[str, Any]) -> list[str]:
    return [name for name in pod["environment"] if _PROXY_VARIABLE.fullmatch(name)]


def check_pod(
    component: str,
    pod: Mapping[str, Any],
    *,
    host_paths: Collection[str] = (),
    imported_paths: Collection[str] = (),
    ignored_names: Collection[str] = (),
) -> Iterator[SurveyResult]:
    """Refuse the parts of a pod that the unit of its component would lack.

    Args:
        component: its name for messages.
        pod: the summary of the pod in a parsed answer.
        host_paths: paths that have to be the same in the pod and on the host.
        imported_paths: paths whose content the survey imports.
        ignored_names: environment variables and init containers that a unit does not need.
    """

    def is_supported_mount(path: str, source: str) -> bool:
        if _contains_any(path, host_paths) or _SYSTEM_PATH.fullmatch(path):
            return path == source
        return _contains_any(path, imported_paths)

    proxy_variables = list_proxy_variables(pod)
    ignored_names = [*ignored_names, *proxy_variables]
    if proxy_variables:
        yield Difference(
            f"The pod of {component} has proxy variables. Its unit connects directly, unless a drop-in sets them."
        )
    unsupported = {
        "container": [name for name in (*pod["sidecars"], *pod["init"]) if name not in ignored_names],
        "environment variable": [name for name in pod["environment"] if name not in ignored_names],
        "volume": [path for path, source in pod["mounts"].items() if not is_supported_mount(path, source)],
        "setting": [name for name in ("hostAliases", "dnsConfig") if pod["spec"].get(name)],
    }
    for kind, names in unsupported.items():
        for name in names:
            yield Problem(
                f"The pod of {component} has the {kind} {show(name)}, which its unit would lack",
                "Remove it from the pod",
            )
    if pod["resources"].get("limits"):
        yield Difference(f"The unit of {component} has no limits for CPU and memory.")


def _contains_any(mount_path: str, paths: Iterable[str]) -> bool:
    return any(f"{path}/".startswith(f"{mount_path}/") for path in paths)


def check_daemon_sets(cluster: KubeadmCluster, daemon_sets: Sequence[Mapping[str, Any]]) -> Iterator[SurveyResult]:
    """Check that a unit on each node can replace the DaemonSets of a component."""
    daemon_set = daemon_sets[0]
    name = show(daemon_set["name"])
    if len(daemon_sets) > 1:
        other_name = show(daemon_sets[1]["name"])
        yield Problem(f"The DaemonSets {name} and {other_name} run the same program", "Keep one for all nodes")
    elif daemon_set["wanted"] != len(cluster.api["nodes"]):
        yield Problem(
            f"The DaemonSet {name} does not run on all nodes, but its unit would",
            "Let it run on all nodes, or delete it",
        )

    controller = find_controller(daemon_set["marks"])
    if controller:
        yield Problem(
            f"A controller manages the DaemonSet {name} ({show(controller)}), "
            "and would bring its pods back beside the units",
            "Detach it from the controller without deleting it, "
            "and remove that label, annotation, owner or field manager",
        )
    elif HELM_ANNOTATION in daemon_set["marks"]:
        yield Difference(f"The DaemonSet {name} belongs to a Helm release. Do not upgrade that release again.")
