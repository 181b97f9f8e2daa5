# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans how nodes are handed over to a cloud controller manager.

It initializes only nodes that have its taint, and a kubelet sets this only on a Node that it creates. So older nodes
get the taint from here.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

TAINT = {"key": "node.cloudprovider.kubernetes.io/uninitialized", "value": "true", "effect": "NoSchedule"}

HAND_OVER_ANNOTATION = "quorate.io/handed-to-cloud"
"""Annotation that tells a taint of the collection from that of a kubelet, also in a later run."""

Node = Mapping[str, Any]


def is_tainted(taints: Iterable[Mapping[str, Any]]) -> bool:
    return any(taint.get("key") == TAINT["key"] for taint in taints)


def _get_taints(node: Node) -> list[Mapping[str, Any]]:
    return list((node.get("spec") or {}).get("taints") or [])


def _has_provider_id(node: Node) -> bool:
    return bool((node.get("spec") or {}).get("providerID"))


def _is_marked(node: Node) -> bool:
    return HAND_OVER_ANNOTATION in (node["metadata"].get("annotations") or {})


def build_hand_over_patch(node: Node) -> dict[str, Any]:
    """Return the merge patch that taints a node which the cloud does not know yet, or removes the mark from one that it
    knows.
    """
    if is_tainted(_get_taints(node)):
        return {}
    if _has_provider_id(node):
        return build_take_back_patch(node)
    return {
        "metadata": {"annotations": {HAND_OVER_ANNOTATION: "true"}},
        "spec": {"taints": [*_get_taints(node), TAINT]},
    }


def build_take_back_patch(node: Node) -> dict[str, Any]:
    """Return the merge patch that undoes the hand-over, so that the node takes pods as before.

    The taint of a kubelet stays.
    """
    if not _is_marked(node):
        return {}
    patch: dict[str, Any] = {"metadata": {"annotations": {HAND_OVER_ANNOTATION: None}}}
    other_taints = [taint for taint in _get_taints(node) if not is_tainted([taint])]
    if other_taints != _get_taints(node):
        patch["spec"] = {"taints": other_taints or None}
    return patch


def describe_uninitialized(names: Iterable[str], nodes: Mapping[str, Node]) -> list[str]:
    """Return the nodes that the cloud controller manager has not initialized, a line each."""
    waiting = [
        name
        for name in names
        if name not in nodes or is_tainted(_get_taints(nodes[name])) or not _has_provider_id(nodes[name])
    ]
    return [f"node {name}: not initialized" for name in waiting]
