# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: how an adoption changes the objects that kubeadm has created.

The results are merge patches.
"""

from __future__ import annotations

import base64
import copy
from collections.abc import Mapping
from typing import Any

LABEL = "quorate.io/adopted"
"""Marks the nodes on which units have replaced the pods of the DaemonSets."""
STRATEGY_ANNOTATION = "quorate.io/former-update-strategy"

REQUIRED_AFFINITY = "requiredDuringSchedulingIgnoredDuringExecution"
NOT_ADOPTED = {"key": LABEL, "operator": "DoesNotExist"}


def get_annotation(api_object: Mapping[str, Any], name: str) -> str | None:
    annotations: Mapping[str, str] = api_object["metadata"].get("annotations") or {}
    return annotations.get(name)


def is_adopted(node: Mapping[str, Any]) -> bool:
    return LABEL in (node["metadata"].get("labels") or {})


def _copy_affinity(daemon_set: Mapping[str, Any]) -> tuple[dict[str, Any], list[dict[str, Any]]]:
    """Return a copy of the affinity, and the node selector terms inside that copy. A node has to match one term."""
    affinity = copy.deepcopy(daemon_set["spec"]["template"]["spec"].get("affinity") or {})
    node_affinity = affinity.setdefault("nodeAffinity", {})
    selector = node_affinity.setdefault(REQUIRED_AFFINITY, {})
    terms = selector.setdefault("nodeSelectorTerms", [{}])
    return affinity, terms


def _build_patch(*, affinity: Any, strategy: str, former_strategy: str | None) -> dict[str, Any]:
    spec = {"updateStrategy": {"type": strategy}, "template": {"spec": {"affinity": affinity}}}
    return {"metadata": {"annotations": {STRATEGY_ANNOTATION: former_strategy}}, "spec": spec}


def build_exclusion_patch(daemon_set: Mapping[str, Any]) -> dict[str, Any] | None:
    """Return the patch that keeps a DaemonSet off adopted nodes, or None if it needs none.

    With the strategy OnDelete, the change does not replace its pods on the other nodes.
    """
    affinity, terms = _copy_affinity(daemon_set)
    strategy = daemon_set["spec"]["updateStrategy"]["type"]
    is_changed = False
    for term in terms:
        expressions = term.setdefault("matchExpressions", [])
        if NOT_ADOPTED not in expressions:
            expressions.append(NOT_ADOPTED)
            is_changed = True
    if not is_changed:
        return None
    former_strategy = get_annotation(daemon_set, STRATEGY_ANNOTATION) or strategy
    return _build_patch(affinity=affinity, strategy="OnDelete", former_strategy=former_strategy)


def build_restore_patch(daemon_set: Mapping[str, Any]) -> dict[str, Any] | None:
    """Return the patch that lets a DaemonSet run on all its nodes again, or None if it was not changed."""
    strategy = get_annotation(daemon_set, STRATEGY_ANNOTATION)
    if not strategy:
        return None
    affinity, terms = _copy_affinity(daemon_set)
    for term in terms:
        expressions = term.pop("matchExpressions", [])
        remaining = [expression for expression in expressions if expression != NOT_ADOPTED]
        if remaining:
            term["matchExpressions"] = remaining
    if not any(terms):
        # In a merge patch, None removes a field.
        has_other_rules = len(affinity["nodeAffinity"]) > 1
        affinity["nodeAffinity"] = {REQUIRED_AFFINITY: None} if has_other_rules else None
    return _build_patch(affinity=affinity if any(affinity.values()) else None, strategy=strategy, former_strategy=None)


def get_daemon_set_name(pod: Mapping[str, Any]) -> str:
    """Return NAMESPACE/NAME of the DaemonSet of a pod, or an empty string."""
    metadata = pod["metadata"]
    for reference in metadata.get("ownerReferences") or []:
        if reference["kind"] == "DaemonSet":
            return f"{metadata['namespace']}/{reference['name']}"
    return ""


def build_takeover_patch(api_object: Mapping[str, Any], *, manager: str) -> dict[str, Any] | None:
    """Return the patch that gives the fields of kubeadm to another field manager, or None if kubeadm has none.

    The next apply of that manager then removes the fields that it does not set, such as a port of CoreDNS.
    """
    entries = api_object["metadata"].get("managedFields") or []
    to_merge = [entry for entry in entries if entry["manager"] in ("kubeadm", manager) and not entry.get("subresource")]
    if all(entry["manager"] == manager for entry in to_merge):
        return None
    merged = {
        **to_merge[0],
        "manager": manager,
        "operation": "Apply",
        "fieldsV1": _merge_field_sets([entry["fieldsV1"] for entry in to_merge]),
    }
    others = [entry for entry in entries if entry not in to_merge]
    return {"metadata": {"managedFields": [merged, *others]}}


def _merge_field_sets(trees: list[Mapping[str, Any]]) -> dict[str, Any]:
    subtrees_by_name: dict[str, list[Mapping[str, Any]]] = {}
    for tree in trees:
        for name, subtree in tree.items():
            subtrees_by_name.setdefault(name, []).append(subtree)
    return {name: _merge_field_sets(subtrees) for name, subtrees in subtrees_by_name.items()}


def is_kubeadm_token(token: Mapping[str, Any]) -> bool:
    """Return whether kubeadm has created a bootstrap token. Pools have such tokens too."""
    data = token.get("data") or {}
    groups = base64.b64decode(data.get("auth-extra-groups", ""))
    if b":kubeadm:" in groups:
        return True
    description = base64.b64decode(data.get("description", ""))
    return b"kubeadm-certs" in description
