# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds what a pod has that a systemd unit would lack, and who manages a workload."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Cluster,
    Differ,
    Finding,
    Refuse,
)

_CONTROLLER = re.compile(
    r"argocd|fluxcd\.io|^(kustomize|helm)-controller$|cattle\.io/(id|hash)|kapp\.k14s\.io|configsync|addonmanager|^owner "
)
HELM = "meta.helm.sh/release-name"
_OF_ANY_HOST = re.compile(
    r"/etc/(ssl|pki|ca-certificates|localtime)(/.*)?|/usr(/local)?/share/(ca-certificates|zoneinfo)|/lib/modules|/run/(xtables\.lock|flannel)"
    r"|/usr/libexec/kubernetes/kubelet-plugins/volume/exec"
)


def controller(marks: Iterable[str]) -> str:
    """The mark of a controller that would revert changes; empty if there is none."""
    return next(filter(_CONTROLLER.search, marks), "")


def tag(image: str) -> str:
    """The version in the name of an image."""
    return image.partition("@")[0].rpartition("/")[2].partition(":")[2].removeprefix("v")


def extras(
    name: str, pod: Mapping[str, Any], *, in_place: Collection[str] = (), copied: Collection[str] = (), known: Collection[str] = ()
) -> Iterator[Finding]:
    """Refuses the parts of a pod that are not understood.

    Args:
        name: its name for messages.
        pod: the pod.
        in_place: paths that have to be the same on the host.
        copied: paths whose content the survey carries over.
        known: names of environment variables and init containers that a unit does not need.
    """

    def is_understood(path: str, source: str) -> bool:
        if any(f"{one}/".startswith(f"{path}/") for one in in_place) or _OF_ANY_HOST.fullmatch(path):
            return path == source
        return any(f"{one}/".startswith(f"{path}/") for one in copied)

    found = {
        "container": [one for one in (*pod["sidecars"], *pod["init"]) if one not in known],
        "environment variable": [one for one in pod["environment"] if one not in known],
        "volume": [path for path, source in pod["mounts"].items() if not is_understood(path, source)],
        "setting": [one for one in ("hostAliases", "dnsConfig") if pod["spec"].get(one)],
    }
    for kind, names in found.items():
        for one in names:
            yield Refuse(f"The pod of {name} has the {kind} {show(one)}, which its unit would lack", "Remove it from the pod")
    if pod["resources"].get("limits"):
        yield Differ(f"The unit of {name} has no limits for CPU and memory.")


def replaceable(cluster: Cluster, daemon_sets: Sequence[Mapping[str, Any]]) -> Iterator[Finding]:
    """Whether a unit on each node can replace the DaemonSets of a program."""
    first = daemon_sets[0]
    name = show(first["name"])
    if len(daemon_sets) > 1:
        yield Refuse(f"The DaemonSets {name} and {show(daemon_sets[1]['name'])} run the same program", "Keep one for all nodes")
    elif first["wanted"] != len(cluster.api["nodes"]):
        yield Refuse(f"The DaemonSet {name} does not run on all nodes, but its unit would", "Let it run on all nodes, or delete it")
    if mark := controller(first["marks"]):
        yield Refuse(
            f"A controller manages the DaemonSet {name} ({show(mark)}), and would bring its pods back beside the units",
            "Release it from the controller without deleting it, and remove that label, annotation, owner or field manager",
        )
    elif HELM in first["marks"]:
        yield Differ(f"The DaemonSet {name} belongs to a Helm release. Do not upgrade that release again.")
