# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: how an adoption changes the objects that kubeadm has created. The results are merge patches."""

from __future__ import annotations

import base64
import copy
from collections.abc import Mapping
from typing import Any

LABEL = "quorate.io/adopted"
"""Of the nodes on which units have replaced the pods of the DaemonSets."""
STRATEGY = "quorate.io/former-update-strategy"

REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
NOT_ADOPTED = {"key": LABEL, "operator": "DoesNotExist"}


def annotation(thing: Mapping[str, Any], name: str) -> str | None:
    found: str | None = (thing["metadata"].get("annotations") or {}).get(name)
    return found


def is_adopted(node: Mapping[str, Any]) -> bool:
    return LABEL in (node["metadata"].get("labels") or {})


def _affinity(daemon_set: Mapping[str, Any]) -> tuple[dict[str, Any], list[dict[str, Any]]]:
    """A copy of the affinity, and its terms for nodes, of which one has to match."""
    affinity = copy.deepcopy(daemon_set["spec"]["template"]["spec"].get("affinity") or {})
    return affinity, affinity.setdefault("nodeAffinity", {}).setdefault(REQUIRED, {}).setdefault(
        "nodeSelectorTerms", [{}]
    )


def _patch(*, affinity: Any, strategy: str, noted: str | None) -> dict[str, Any]:
    spec = {"updateStrategy": {"type": strategy}, "template": {"spec": {"affinity": affinity}}}
    return {"metadata": {"annotations": {STRATEGY: noted}}, "spec": spec}


def excluding(daemon_set: Mapping[str, Any]) -> dict[str, Any] | None:
    """Keeps a DaemonSet off adopted nodes. With OnDelete, its pods on the other nodes are not replaced for that."""
    (affinity, terms), strategy = _affinity(daemon_set), daemon_set["spec"]["updateStrategy"]["type"]
    lacking = [term for term in terms if NOT_ADOPTED not in term.setdefault("matchExpressions", [])]
    for term in lacking:
        term["matchExpressions"].append(NOT_ADOPTED)
    return (
        _patch(affinity=affinity, strategy="OnDelete", noted=annotation(daemon_set, STRATEGY) or strategy)
        if lacking
        else None
    )


def restoring(daemon_set: Mapping[str, Any]) -> dict[str, Any] | None:
    if not (strategy := annotation(daemon_set, STRATEGY)):
        return None
    affinity, terms = _affinity(daemon_set)
    for term in terms:
        if left := [one for one in term.pop("matchExpressions", []) if one != NOT_ADOPTED]:
            term["matchExpressions"] = left
    if not any(terms):
        affinity["nodeAffinity"] = {REQUIRED: None} if len(affinity["nodeAffinity"]) > 1 else None
    return _patch(affinity=affinity if any(affinity.values()) else None, strategy=strategy, noted=None)


def owner(pod: Mapping[str, Any]) -> str:
    """NAMESPACE/NAME of its DaemonSet; empty if it has none."""
    names = (one["name"] for one in pod["metadata"].get("ownerReferences") or [] if one["kind"] == "DaemonSet")
    return next((f"{pod['metadata']['namespace']}/{name}" for name in names), "")


def inheriting(thing: Mapping[str, Any], *, manager: str) -> dict[str, Any] | None:
    """Gives the fields of kubeadm to a manager. Its next apply then removes those that it does not set, such as a port of CoreDNS."""
    entries = thing["metadata"].get("managedFields") or []
    joined = [one for one in entries if one["manager"] in ("kubeadm", manager) and not one.get("subresource")]
    if all(one["manager"] == manager for one in joined):
        return None
    own = {
        **joined[0],
        "manager": manager,
        "operation": "Apply",
        "fieldsV1": _union([one["fieldsV1"] for one in joined]),
    }
    return {"metadata": {"managedFields": [own, *(one for one in entries if one not in joined)]}}


def _union(trees: list[Mapping[str, Any]]) -> dict[str, Any]:
    return {
        name: _union([one[name] for one in trees if name in one])
        for name in dict.fromkeys(key for one in trees for key in one)
    }


def is_of_kubeadm(token: Mapping[str, Any]) -> bool:
    """Pools have bootstrap tokens too."""
    data = token.get("data") or {}
    return b":kubeadm:" in base64.b64decode(data.get("auth-extra-groups", "")) or b"kubeadm-certs" in base64.b64decode(
        data.get("description", "")
    )
