# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans changes of Node objects: labels, annotations, taints and cordons.

Checks their readiness.
"""

from __future__ import annotations

import collections
import dataclasses
import json
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Optional

from .._problem import show_hosts
from . import _cloud_plan, _readiness
from ._object_text import format_yaml_lines

APPLIED = "quorate.io/applied"
"""Annotation with the keys that the collection has set, so that it can remove them later."""

CORDONED_BY = "quorate.io/cordoned-by"
"""Annotation that tells a cordon of the collection from one of a user."""

CANARY = "quorate.io/canary"
"""Annotation of a node that has to pass the smoke test. Until then, no run uncordons it."""

MANAGER = "quorate-node"
"""The field manager."""

MAX_SHOWN_WAITING = 20

EFFECTS = ("NoSchedule", "PreferNoSchedule", "NoExecute")
_TAINT = re.compile(rf"(?P<key>[^=:\s]+)(=(?P<value>[^=:\s]*))?:(?P<effect>{'|'.join(EFFECTS)})\Z")


class NodeError(Exception):
    """The wanted change of nodes is invalid or impossible."""


@dataclasses.dataclass(frozen=True)
class NodeChange:
    """A change of one node.

    Attributes:
        name: name of the node.
        before: the current node; None if it has not registered yet.
        after: the node afterwards; None if it is deleted.
        patch: the merge patch to send.
    """

    name: str
    before: Optional[Mapping[str, Any]] = None
    after: Optional[Mapping[str, Any]] = None
    patch: Mapping[str, Any] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class WantedNode:
    """Wanted properties of a node. None leaves a property unchanged.

    Attributes:
        name: name of the node.
        labels: labels that the collection manages.
        annotations: annotations that the collection manages.
        taints: value of each taint that the collection manages, by key and effect.
    """

    name: str
    labels: Optional[Mapping[str, str]] = None
    annotations: Optional[Mapping[str, str]] = None
    taints: Optional[Mapping[tuple[str, str], str]] = None


def parse_node(entry: Mapping[str, Any]) -> WantedNode:
    """Parse and check an entry of the option C(nodes)."""
    name = entry.get("name")
    if not name:
        raise NodeError("A node of the list has no name.")
    taints = entry.get("taints")
    return WantedNode(
        name=str(name),
        labels=_stringify_values(entry.get("labels")),
        annotations=_stringify_values(entry.get("annotations")),
        taints=None if taints is None else dict(_parse_taint(str(name), taint) for taint in taints),
    )


def _stringify_values(values: Optional[Mapping[str, Any]]) -> Optional[dict[str, str]]:
    # Users often write a label such as "true" or "1" without quotes.
    return None if values is None else {str(key): _stringify(value) for key, value in values.items()}


def _stringify(value: Any) -> str:
    if isinstance(value, bool):
        return "true" if value else "false"
    return "" if value is None else str(value)


def _parse_taint(name: str, taint: str) -> tuple[tuple[str, str], str]:
    match = _TAINT.match(taint) if isinstance(taint, str) else None
    if not match:
        raise NodeError(
            f"Node {name}: the taint {taint!r} is not key=value:effect, with an effect of {', '.join(EFFECTS)}."
        )
    return (match["key"], match["effect"]), match["value"] or ""


def parse_nodes(parameters: Mapping[str, Any]) -> list[WantedNode]:
    """Return all nodes in the options of a module: C(name) with its properties, and C(nodes).

    No node may be given twice.
    """
    entries = [parameters] if parameters.get("name") else []
    entries.extend(parameters.get("nodes") or [])
    nodes = [parse_node(entry) for entry in entries]
    counts = collections.Counter(node.name for node in nodes)
    duplicates = sorted(name for name, count in counts.items() if count > 1)
    if duplicates:
        raise NodeError(f"Named more than once: {', '.join(duplicates)}.")
    waits = parameters.get("wait_ready") and parameters.get("state", "present") in ("present", "uncordoned")
    if not nodes and not waits:
        raise NodeError("No node is named. Set name or nodes.")
    return nodes


# --- changes ----------------------------------------------------------------------------------------------------------


def plan_changes(
    state: str, desired_nodes: Iterable[WantedNode], nodes: Mapping[str, Mapping[str, Any]], *, by: str, force: bool
) -> list[NodeChange]:
    """Return the changes that bring nodes into a state.

    Args:
        state: a state of the module node, or C(taken_back), which undoes C(initialized).
        desired_nodes: the nodes to change.
        nodes: the nodes of the cluster by name.
        by: value of the annotation that marks a cordon of the collection.
        force: also uncordon nodes that somebody else cordoned.
    """
    desired_nodes = list(desired_nodes)
    missing = [desired.name for desired in desired_nodes if desired.name not in nodes]
    if missing and state not in ("present", "room", "absent", "initialized"):
        raise NodeError(f"The cluster has no node {', '.join(missing)}. Its nodes are {show_hosts(nodes) or 'none'}.")
    if state == "absent":
        return [
            NodeChange(desired.name, before=nodes[desired.name]) for desired in desired_nodes if desired.name in nodes
        ]
    planned = []
    for desired in desired_nodes:
        live = nodes.get(desired.name)
        before = live or {"metadata": {"name": desired.name}}
        patch = _build_patch(state, before, desired, by=by, force=force)
        if patch or live is None:
            planned.append(
                NodeChange(
                    desired.name,
                    before=live,
                    after=apply_merge_patch(before, patch),
                    patch=_add_resource_version(patch, live),
                )
            )
    return planned


def _build_patch(state: str, node: Mapping[str, Any], desired: WantedNode, *, by: str, force: bool) -> dict[str, Any]:
    if state == "present":
        return build_metadata_patch(node, desired)
    if state == "room":
        return _build_room_patch(node, desired)
    if state == "initialized":
        return _cloud_plan.build_hand_over_patch(node)
    if state == "taken_back":
        return _cloud_plan.build_take_back_patch(node)
    if state == "uncordoned":
        return {} if is_canary(node) and not force else build_uncordon_patch(node, force=force)
    if state == "canary_passed":
        patch = build_uncordon_patch(node, force=force)
        return _add_annotation(patch, CANARY, None) if is_canary(node) else patch
    if state == "canary" and not is_canary(node):
        return _add_annotation(build_cordon_patch(node, by=by), CANARY, "pending")
    return build_cordon_patch(node, by=by)


def is_canary(node: Mapping[str, Any]) -> bool:
    return CANARY in (node.get("metadata", {}).get("annotations") or {})


def _add_annotation(patch: Mapping[str, Any], key: str, value: Optional[str]) -> dict[str, Any]:
    annotations = patch.get("metadata", {}).get("annotations", {})
    return {**patch, "metadata": {"annotations": {**annotations, key: value}}}


def _add_resource_version(patch: Mapping[str, Any], live: Optional[Mapping[str, Any]]) -> dict[str, Any]:
    # With the resource version the API refuses the patch if the node has changed since. The patch replaces the whole
    # list of taints.
    live_metadata = (live or {}).get("metadata") or {}
    version = live_metadata.get("resourceVersion")
    if not version:
        return dict(patch)
    metadata = patch.get("metadata") or {}
    return {**patch, "metadata": {**metadata, "resourceVersion": version}}


def build_result(done: Sequence[NodeChange], *, pods: Sequence[str] = ()) -> dict[str, Any]:
    """Return the result of a module for changes and evicted pods."""
    diff = []
    for change in done:
        before = _format_node(change.before)
        after = _format_node(change.after)
        header = f"Node {change.name}"
        diff.append({"before_header": header, "after_header": header, "before": before, "after": after})
    if pods:
        before = "".join(f"{pod}\n" for pod in pods)
        diff.append({"before_header": "evicted pods", "after_header": "evicted pods", "before": before, "after": ""})
    names = list(dict.fromkeys(change.name for change in done))
    return {"changed": bool(done or pods), "nodes": names, "evicted": list(pods), "diff": diff}


def _format_node(node: Optional[Mapping[str, Any]]) -> str:
    if not node:
        return ""
    return "\n".join(format_yaml_lines(extract_managed_fields(node))) + "\n"


def build_result_without_server(parameters: Mapping[str, Any]) -> dict[str, Any]:
    """Return the result in check mode if the cluster does not run yet: all nodes are new."""
    state = str(parameters.get("state") or "present")
    if state != "present":
        return build_result([])
    planned = plan_changes("present", parse_nodes(parameters), {}, by="", force=False)
    return build_result(planned)


def format_wait_failure(state: str, lines: Sequence[str], *, seconds: float) -> str:
    """Return the error message if nodes were not drained, or did not become ready, in time."""
    if state == "initialized":
        return (
            f"The cloud controller manager has not initialized all nodes within {seconds:g} s: "
            f"{'. '.join(lines)}. Its log says why. It has to find "
            "a machine with the name and the address of each node. Nodes that took pods before take them again."
        )
    goals = {"cordoned": "The nodes could not be cordoned", "drained": "The nodes could not be drained"}
    goal = goals.get(state, "The nodes are not ready")
    shown_lines = list(lines[:MAX_SHOWN_WAITING])
    if len(lines) > MAX_SHOWN_WAITING:
        shown_lines.append(f"And {len(lines) - MAX_SHOWN_WAITING} more")
    causes = ". ".join(shown_lines)
    return f"{goal} within {seconds:g} s: {causes}. They stay as they are; remove the cause and run again."


# --- labels, annotations, taints --------------------------------------------------------------------------------------


def build_metadata_patch(live: Mapping[str, Any], desired: WantedNode) -> dict[str, Any]:
    """Return the merge patch that gives a node the wanted properties; empty if it has them.

    Properties that an earlier call has set, and that are no longer wanted, are removed. All others stay.
    """
    metadata = live["metadata"]
    annotations = metadata.get("annotations") or {}
    managed_keys = _parse_managed_keys(annotations)
    labels = _build_map_patch(metadata.get("labels") or {}, desired.labels, managed_keys.get("labels", []))
    annotation_patch = _build_map_patch(annotations, desired.annotations, managed_keys.get("annotations", []))
    taints = _build_taints((live.get("spec") or {}).get("taints") or [], desired.taints, managed_keys.get("taints", []))
    record = _format_managed_keys(managed_keys, desired)
    if annotations.get(APPLIED) != record and (record or APPLIED in annotations):
        annotation_patch[APPLIED] = record
    patch: dict[str, Any] = {}
    if labels:
        patch.setdefault("metadata", {})["labels"] = labels
    if annotation_patch:
        patch.setdefault("metadata", {})["annotations"] = annotation_patch
    if taints is not None:
        patch["spec"] = {"taints": taints or None}
    return patch


def find_new_labels(live: Mapping[str, Any], desired: WantedNode) -> dict[str, str]:
    """Return the wanted labels that a node lacks. Another value of a label is not new, because the old one goes."""
    labels = live["metadata"].get("labels") or {}
    return {key: value for key, value in (desired.labels or {}).items() if key not in labels}


def find_going_taints(live: Mapping[str, Any], desired: WantedNode) -> list[tuple[str, str]]:
    """Return the taints that a node loses. One that only gets another effect has to keep pods away until then."""
    if desired.taints is None:
        return []
    taints = _read_managed_taints(live)
    coming = {key for key, effect in desired.taints.keys() - taints.keys() if effect != "PreferNoSchedule"}
    return [(key, effect) for key, effect in taints if (key, effect) not in desired.taints and key not in coming]


def _read_managed_taints(live: Mapping[str, Any]) -> dict[tuple[str, str], str]:
    managed = _parse_managed_keys(live["metadata"].get("annotations") or {}).get("taints", [])
    taints = (live.get("spec") or {}).get("taints") or []
    values = {(taint["key"], taint["effect"]): taint.get("value", "") for taint in taints}
    return {key: value for key, value in values.items() if ":".join(key) in managed}


def _build_room_patch(live: Mapping[str, Any], desired: WantedNode) -> dict[str, Any]:
    """Return the part of the changes that lets more pods onto a node. The rest stays managed, for a later call."""
    new_labels = find_new_labels(live, desired)
    going_taints = find_going_taints(live, desired)
    if not new_labels and not going_taints:
        return {}
    metadata = live["metadata"]
    managed = _parse_managed_keys(metadata.get("annotations") or {}).get("labels", [])
    labels = {key: value for key, value in (metadata.get("labels") or {}).items() if key in managed}
    taints = {key: value for key, value in _read_managed_taints(live).items() if key not in going_taints}
    return build_metadata_patch(live, WantedNode(desired.name, labels={**labels, **new_labels}, taints=taints))


def _parse_managed_keys(annotations: Mapping[str, str]) -> dict[str, list[str]]:
    """Return the keys of the labels, annotations and taints that the collection has set before."""
    try:
        known = json.loads(annotations.get(APPLIED, "{}"))
    except (RecursionError, ValueError):
        return {}
    # A node can write its own annotations.
    if not isinstance(known, dict):
        return {}
    managed_keys = {}
    for name, keys in known.items():
        if isinstance(keys, list):
            managed_keys[name] = [key for key in keys if isinstance(key, str)]
    return managed_keys


def _format_managed_keys(managed_keys: Mapping[str, list[str]], desired: WantedNode) -> Optional[str]:
    """Return the new value of the annotation with the managed keys, or None if there are none."""
    given = {
        "labels": desired.labels,
        "annotations": desired.annotations,
        "taints": None if desired.taints is None else [":".join(key) for key in desired.taints],
    }
    record = {}
    for name, wanted_keys in given.items():
        keys = managed_keys.get(name, []) if wanted_keys is None else wanted_keys
        if keys:
            record[name] = sorted(keys)
    return json.dumps(record, sort_keys=True) if record else None


def _build_map_patch(
    live: Mapping[str, str], desired: Optional[Mapping[str, str]], managed_keys: Iterable[str]
) -> dict[str, Optional[str]]:
    if desired is None:
        return {}
    patch: dict[str, Optional[str]] = {key: value for key, value in desired.items() if live.get(key) != value}
    patch.update({key: None for key in managed_keys if key not in desired and key in live})
    return patch


def _build_taints(
    live: Sequence[Mapping[str, Any]], desired: Optional[Mapping[tuple[str, str], str]], managed_keys: Iterable[str]
) -> Optional[list[dict[str, Any]]]:
    """Return the complete new list of taints, since a merge patch replaces the whole list.

    None if it does not change.
    """
    if desired is None:
        return None
    current = {(taint["key"], taint["effect"]): taint for taint in live}
    to_remove = {key for key in current if ":".join(key) in managed_keys and key not in desired}
    to_set = {
        key: value for key, value in desired.items() if key not in current or current[key].get("value", "") != value
    }
    if not to_remove and not to_set:
        return None
    taints = [dict(taint) for key, taint in current.items() if key not in to_remove and key not in to_set]
    for (key, effect), value in to_set.items():
        taint = {"key": key, "effect": effect}
        if value:
            taint["value"] = value
        taints.append(taint)
    return taints


# --- scheduling -------------------------------------------------------------------------------------------------------


def build_cordon_patch(live: Mapping[str, Any], *, by: str) -> dict[str, Any]:
    """Return the patch that cordons a node and marks the cordon as ours.

    If a user has cordoned it, the patch only removes an outdated mark.
    """
    if (live.get("spec") or {}).get("unschedulable"):
        return (
            {"metadata": {"annotations": {CORDONED_BY: None}}}
            if _has_cordon_annotation(live) and not _is_own_cordon(live)
            else {}
        )
    return {"metadata": {"annotations": {CORDONED_BY: by}}, "spec": {"unschedulable": True}}


def build_uncordon_patch(live: Mapping[str, Any], *, force: bool) -> dict[str, Any]:
    """Return the patch that uncordons a node if the collection cordoned it, or in any case with force.

    Otherwise it only removes an outdated mark.
    """
    cordoned = bool((live.get("spec") or {}).get("unschedulable"))
    patch: dict[str, Any] = {}
    if _has_cordon_annotation(live):
        patch["metadata"] = {"annotations": {CORDONED_BY: None}}
    if cordoned and (_is_own_cordon(live) or force):
        patch["spec"] = {"unschedulable": None}
    return patch


def _has_cordon_annotation(live: Mapping[str, Any]) -> bool:
    return CORDONED_BY in (live["metadata"].get("annotations") or {})


def _is_own_cordon(live: Mapping[str, Any]) -> bool:
    """Return whether the collection made the current cordon.

    The annotation is not enough: it stays after C(kubectl uncordon), and after a later cordon by a user. So the field
    manager counts too, if there is one.
    """
    owners = [
        entry.get("manager")
        for entry in live["metadata"].get("managedFields") or []
        if "f:unschedulable" in ((entry.get("fieldsV1") or {}).get("f:spec") or {})
    ]
    return _has_cordon_annotation(live) and (not owners or MANAGER in owners)


def apply_merge_patch(live: Mapping[str, Any], patch: Mapping[str, Any]) -> dict[str, Any]:
    """Return the object after a merge patch."""
    result = dict(live)
    for key, value in patch.items():
        if value is None:
            result.pop(key, None)
        elif isinstance(value, Mapping):
            inner = result.get(key)
            result[key] = apply_merge_patch(inner if isinstance(inner, Mapping) else {}, value)
        else:
            result[key] = value
    return result


def extract_managed_fields(node: Mapping[str, Any]) -> dict[str, Any]:
    """Return the part of a node that this collection changes, for a diff."""
    metadata = node["metadata"]
    spec = node.get("spec") or {}
    other_annotations = {key: value for key, value in (metadata.get("annotations") or {}).items() if key != APPLIED}
    return {
        "labels": dict(metadata.get("labels") or {}),
        "annotations": other_annotations,
        "taints": list(spec.get("taints") or []),
        "unschedulable": bool(spec.get("unschedulable")),
    }


# --- readiness --------------------------------------------------------------------------------------------------------


def describe_not_ready(
    names: Iterable[str], nodes: Mapping[str, Mapping[str, Any]], *, version: str = "", since: float = 0
) -> list[str]:
    """Return why nodes are not ready, a line each; empty if all are.

    Args:
        names: nodes that are to be ready.
        nodes: the nodes of the cluster by name.
        version: version that their kubelets must have; any if empty.
        since: seconds since the epoch. A node counts as ready only if it has reported that since. An unreachable node
            keeps its old status for almost
            a minute.
    """
    lines = []
    for name in names:
        reason = _explain_not_ready(nodes.get(name), version, since)
        if reason:
            lines.append(f"node {name}: {reason}")
    return lines


def _explain_not_ready(node: Optional[Mapping[str, Any]], version: str, since: float = 0) -> str:
    if node is None:
        return "it has not registered. Look at the journal of kubelet on it"
    state = _readiness.check_readiness({**node, "kind": "Node"})
    if not state.ready:
        return state.reason
    kubelet_version = ((node.get("status") or {}).get("nodeInfo") or {}).get("kubeletVersion", "")
    if version and str(kubelet_version).lstrip("v") != version.lstrip("v"):
        return f"its kubelet reports version {kubelet_version}, not {version}"
    if _readiness.is_outdated(node, "Ready", since=since):
        return "its kubelet was restarted, and has not reported since. Look at its journal"
    return ""


def summarize_nodes(nodes: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return the summaries of nodes, sorted by name."""
    return sorted(map(summarize_node, nodes), key=lambda entry: str(entry["name"]))


def summarize_node(node: Mapping[str, Any]) -> dict[str, Any]:
    """Return the summary of a node, as the module nodes_info returns it."""
    metadata = node["metadata"]
    spec = node.get("spec") or {}
    status = node.get("status") or {}
    reason = _explain_not_ready(node, "")
    summary = {
        "name": metadata["name"],
        "ready": not reason,
        "reason": reason,
        "since": _readiness.get_condition(node, "Ready").get("lastTransitionTime") or "",
        "version": (status.get("nodeInfo") or {}).get("kubeletVersion", ""),
        "architecture": (status.get("nodeInfo") or {}).get("architecture", ""),
        "addresses": [entry["address"] for entry in status.get("addresses") or []],
        "cordoned": bool(spec.get("unschedulable")),
        "cordoned_by": (metadata.get("annotations") or {}).get(CORDONED_BY, "") if _is_own_cordon(node) else "",
        "labels": dict(metadata.get("labels") or {}),
        "taints": list(spec.get("taints") or []),
        "annotations": {
            key: value for key, value in (metadata.get("annotations") or {}).items() if key.startswith("quorate.io/")
        },
    }
    if metadata.get("deletionTimestamp"):
        summary["finalizers"] = list(metadata.get("finalizers") or [])
    return summary
