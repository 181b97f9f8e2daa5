# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: judges whether a node can take a pod.

Free resources and the affinity between pods are not judged, because they change whenever a pod ends.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Optional

from . import _readiness, _volumes
from ._model import KubernetesObject

CORDON = {"key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule"}
CONDITION_TAINTS = ("node.kubernetes.io/", "node.cloudprovider.kubernetes.io/", "node.cilium.io/")
"""Controllers set these taints while a node starts or is in trouble, and remove them again."""


def accepts(node: KubernetesObject, pod: KubernetesObject) -> bool:
    """Return whether a node takes a pod now."""
    spec = node.get("spec") or {}
    is_ready = _readiness.get_condition(node, "Ready").get("status") == "True"
    is_open = not spec.get("unschedulable") or tolerates_cordon(pod)
    return is_ready and is_open and tolerates_all(pod, spec.get("taints") or []) and selects(pod, node)


def suits(node: KubernetesObject, pod: KubernetesObject) -> bool:
    """Return whether a node takes a pod once it is healthy and uncordoned."""
    taints = (node.get("spec") or {}).get("taints") or []
    lasting = [taint for taint in taints if not taint["key"].startswith(CONDITION_TAINTS)]
    return tolerates_all(pod, lasting) and selects(pod, node)


def has_volume(node: KubernetesObject, volume: Optional[KubernetesObject]) -> bool:
    """Return whether a node can use a PersistentVolume. One that does not exist yet may be created for any node."""
    selector = (volume["spec"].get("nodeAffinity") or {}).get("required") if volume else None
    return not selector or _volumes.matches_node(selector, node)


def tolerates_cordon(pod: KubernetesObject) -> bool:
    return tolerates_all(pod, [CORDON])


def bypasses_scheduler(workload: KubernetesObject) -> bool:
    """Return whether the template of a workload names the node of its pods."""
    return bool(workload["spec"].get("template", {}).get("spec", {}).get("nodeName"))


def selects(pod: KubernetesObject, node: KubernetesObject) -> bool:
    spec = pod["spec"]
    labels = node["metadata"].get("labels") or {}
    if any(labels.get(key) != value for key, value in (spec.get("nodeSelector") or {}).items()):
        return False
    affinity = (spec.get("affinity") or {}).get("nodeAffinity") or {}
    selector = affinity.get("requiredDuringSchedulingIgnoredDuringExecution")
    return not selector or _volumes.matches_node(selector, node)


def tolerates_all(pod: KubernetesObject, taints: Iterable[KubernetesObject]) -> bool:
    tolerations = pod["spec"].get("tolerations") or []
    binding = [taint for taint in taints if taint["effect"] != "PreferNoSchedule"]
    return all(any(_tolerates(toleration, taint) for toleration in tolerations) for taint in binding)


def _tolerates(toleration: KubernetesObject, taint: KubernetesObject) -> bool:
    if any(toleration.get(field) and toleration[field] != taint[field] for field in ("key", "effect")):
        return False
    operator = toleration.get("operator")
    if operator in ("Gt", "Lt"):
        return _volumes.compare_numbers(taint.get("value", ""), operator, toleration.get("value", ""))
    return bool(operator == "Exists" or toleration.get("value", "") == taint.get("value", ""))
