# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans changes of Node objects: labels, annotations, taints and cordons. Checks their readiness."""

from __future__ import annotations

import collections
import dataclasses
import json
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _cloud_plan, _readiness
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._object_text import yaml_lines
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts

APPLIED = "quorate.io/applied"
"""Annotation with the keys that the collection has set, so that it can remove them later."""

CORDONED_BY = "quorate.io/cordoned-by"
"""Annotation that tells a cordon of the collection from one of a user."""

MANAGER = "quorate-node"
"""The field manager."""

SHOWN_WAITING = 20

EFFECTS = ("NoSchedule", "PreferNoSchedule", "NoExecute")
_TAINT = re.compile(rf"(?P<key>[^=:\s]+)(=(?P<value>[^=:\s]*))?:(?P<effect>{'|'.join(EFFECTS)})\Z")


class NodeError(Exception):
    """The wanted change of nodes is invalid or impossible."""


@dataclasses.dataclass(frozen=True)
class Change:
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
class Wanted:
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


def wanted(entry: Mapping[str, Any]) -> Wanted:
    """Parse and check an entry of the option C(nodes)."""
    name = entry.get("name")
    if not name:
        raise NodeError("A node of the list has no name.")
    taints = entry.get("taints")
    return Wanted(
        name=str(name),
        labels=_texts(entry.get("labels")),
        annotations=_texts(entry.get("annotations")),
        taints=None if taints is None else dict(_taint(str(name), taint) for taint in taints),
    )


def _texts(values: Optional[Mapping[str, Any]]) -> Optional[dict[str, str]]:
    # Users often write a label such as "true" or "1" without quotes.
    return None if values is None else {str(key): _text(value) for key, value in values.items()}


def _text(value: Any) -> str:
    if isinstance(value, bool):
        return "true" if value else "false"
    return "" if value is None else str(value)


def _taint(name: str, taint: str) -> tuple[tuple[str, str], str]:
    found = _TAINT.match(taint) if isinstance(taint, str) else None
    if not found:
        raise NodeError(
            f"Node {name}: the taint {taint!r} is not key=value:effect, with an effect of {', '.join(EFFECTS)}."
        )
    return (found["key"], found["effect"]), found["value"] or ""


def all_wanted(parameters: Mapping[str, Any]) -> list[Wanted]:
    """All nodes in the options of a module: C(name) with its properties, and C(nodes). No node may be given twice."""
    entries = [parameters] if parameters.get("name") else []
    found = [wanted(entry) for entry in [*entries, *(parameters.get("nodes") or [])]]
    twice = sorted(name for name, times in collections.Counter(want.name for want in found).items() if times > 1)
    if twice:
        raise NodeError(f"Named more than once: {', '.join(twice)}.")
    if not found and not (parameters.get("wait_ready") and parameters.get("state") in ("present", "uncordoned")):
        raise NodeError("No node is named. Set name or nodes.")
    return found


# --- changes -----------------------------------------------------------------------------------------------------------


def changes(
    state: str, wants: Iterable[Wanted], nodes: Mapping[str, Mapping[str, Any]], *, by: str, force: bool
) -> list[Change]:
    """Changes that bring nodes into a state.

    Args:
        state: C(present), C(cordoned), C(uncordoned), C(drained), C(initialized) or C(absent). C(taken_back) undoes C(initialized).
        wants: the nodes to change.
        nodes: the nodes of the cluster by name.
        by: value of the annotation that marks a cordon of the collection.
        force: also uncordon nodes that somebody else cordoned.
    """
    wants = list(wants)
    missing = [want.name for want in wants if want.name not in nodes]
    if missing and state not in ("present", "absent", "initialized"):
        raise NodeError(f"The cluster has no node {', '.join(missing)}. Its nodes are {show_hosts(nodes) or 'none'}.")
    if state == "absent":
        return [Change(want.name, before=nodes[want.name]) for want in wants if want.name in nodes]
    found = []
    for want in wants:
        live = nodes.get(want.name)
        before = live or {"metadata": {"name": want.name}}
        if state == "present":
            patch = metadata_patch(before, want)
        elif state in ("initialized", "taken_back"):
            patch = (
                _cloud_plan.hand_over_patch(before) if state == "initialized" else _cloud_plan.take_back_patch(before)
            )
        else:
            patch = uncordon_patch(before, force=force) if state == "uncordoned" else cordon_patch(before, by=by)
        if patch or live is None:
            found.append(Change(want.name, before=live, after=patched(before, patch), patch=_guarded(patch, live)))
    return found


def _guarded(patch: Mapping[str, Any], live: Optional[Mapping[str, Any]]) -> dict[str, Any]:
    # With the resource version the API refuses the patch if the node has changed since. The patch replaces the whole list of taints.
    version = ((live or {}).get("metadata") or {}).get("resourceVersion")
    return (
        {**patch, "metadata": {**(patch.get("metadata") or {}), "resourceVersion": version}} if version else dict(patch)
    )


def report(done: Sequence[Change], *, pods: Sequence[str] = ()) -> dict[str, Any]:
    """The result of a module for changes and evicted pods."""
    diff = []
    for change in done:
        sides = ["\n".join(yaml_lines(shown(side))) + "\n" if side else "" for side in (change.before, change.after)]
        header = f"Node {change.name}"
        diff.append({"before_header": header, "after_header": header, "before": sides[0], "after": sides[1]})
    if pods:
        before = "".join(f"{pod}\n" for pod in pods)
        diff.append({"before_header": "evicted pods", "after_header": "evicted pods", "before": before, "after": ""})
    names = list(dict.fromkeys(change.name for change in done))
    return {"changed": bool(done or pods), "nodes": names, "evicted": list(pods), "diff": diff}


def report_without_server(parameters: Mapping[str, Any]) -> dict[str, Any]:
    """The result in check mode if the cluster does not run yet: all nodes are new."""
    state = str(parameters.get("state") or "present")
    return report(changes("present", all_wanted(parameters), {}, by="", force=False) if state == "present" else [])


def waiting_failed(state: str, lines: Sequence[str], *, seconds: float) -> str:
    """The error message if nodes were not drained, or did not become ready, in time."""
    if state == "initialized":
        return (
            f"The cloud controller manager has not initialized all nodes within {seconds:g} s: {'. '.join(lines)}. Its log says why. It has to find "
            "a machine with the name and the address of each node. Nodes that took pods before take them again."
        )
    goals = {"cordoned": "The nodes could not be cordoned", "drained": "The nodes could not be drained"}
    goal = goals.get(state, "The nodes are not ready")
    rest = " They stay as they are; remove the cause and run again."
    shown = [*lines[:SHOWN_WAITING], *([f"And {len(lines) - SHOWN_WAITING} more"] if lines[SHOWN_WAITING:] else [])]
    return f"{goal} within {seconds:g} s: " + ". ".join(shown) + "." + rest


# --- labels, annotations, taints ---------------------------------------------------------------------------------------


def metadata_patch(live: Mapping[str, Any], want: Wanted) -> dict[str, Any]:
    """Merge patch that gives a node the wanted properties; empty if it has them.

    Properties that an earlier call has set, and that are no longer wanted, are removed. All others stay.
    """
    metadata = live["metadata"]
    annotations = metadata.get("annotations") or {}
    ours = _applied(annotations)
    labels = _map_patch(metadata.get("labels") or {}, want.labels, ours.get("labels", []))
    annotation_patch = _map_patch(annotations, want.annotations, ours.get("annotations", []))
    taints = _taint_patch((live.get("spec") or {}).get("taints") or [], want.taints, ours.get("taints", []))
    record = _record(ours, want)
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


def _applied(annotations: Mapping[str, str]) -> dict[str, list[str]]:
    try:
        known = json.loads(annotations.get(APPLIED, "{}"))
    except (RecursionError, ValueError):
        return {}
    # A node can write its own annotations.
    lists = {name: keys for name, keys in known.items() if isinstance(keys, list)} if isinstance(known, dict) else {}
    return {name: [key for key in keys if isinstance(key, str)] for name, keys in lists.items()}


def _record(ours: Mapping[str, list[str]], want: Wanted) -> Optional[str]:
    given = {
        "labels": want.labels,
        "annotations": want.annotations,
        "taints": None if want.taints is None else [":".join(key) for key in want.taints],
    }
    record = {name: sorted(ours.get(name, []) if keys is None else keys) for name, keys in given.items()}
    record = {name: keys for name, keys in record.items() if keys}
    return json.dumps(record, sort_keys=True) if record else None


def _map_patch(
    live: Mapping[str, str], want: Optional[Mapping[str, str]], ours: Iterable[str]
) -> dict[str, Optional[str]]:
    if want is None:
        return {}
    patch: dict[str, Optional[str]] = {key: value for key, value in want.items() if live.get(key) != value}
    patch.update({key: None for key in ours if key not in want and key in live})
    return patch


def _taint_patch(
    live: Sequence[Mapping[str, Any]], want: Optional[Mapping[tuple[str, str], str]], ours: Iterable[str]
) -> Optional[list[dict[str, Any]]]:
    """The complete new list of taints, since a merge patch replaces the whole list. None if it does not change."""
    if want is None:
        return None
    have = {(taint["key"], taint["effect"]): taint for taint in live}
    gone = {key for key in have if ":".join(key) in ours and key not in want}
    wrong = {key: value for key, value in want.items() if key not in have or have[key].get("value", "") != value}
    if not gone and not wrong:
        return None
    kept = [dict(taint) for key, taint in have.items() if key not in gone and key not in wrong]
    return kept + [
        {"key": key, "effect": effect, **({"value": value} if value else {})} for (key, effect), value in wrong.items()
    ]


# --- scheduling --------------------------------------------------------------------------------------------------------


def cordon_patch(live: Mapping[str, Any], *, by: str) -> dict[str, Any]:
    """Patch that cordons a node and marks the cordon as ours. If a user has cordoned it, the patch only removes an outdated mark."""
    if (live.get("spec") or {}).get("unschedulable"):
        return {"metadata": {"annotations": {CORDONED_BY: None}}} if _has_mark(live) and not _is_ours(live) else {}
    return {"metadata": {"annotations": {CORDONED_BY: by}}, "spec": {"unschedulable": True}}


def uncordon_patch(live: Mapping[str, Any], *, force: bool) -> dict[str, Any]:
    """Patch that uncordons a node if the collection cordoned it, or in any case with force. Otherwise it only removes an outdated mark."""
    cordoned = bool((live.get("spec") or {}).get("unschedulable"))
    patch: dict[str, Any] = {}
    if _has_mark(live):
        patch["metadata"] = {"annotations": {CORDONED_BY: None}}
    if cordoned and (_is_ours(live) or force):
        patch["spec"] = {"unschedulable": None}
    return patch


def _has_mark(live: Mapping[str, Any]) -> bool:
    return CORDONED_BY in (live["metadata"].get("annotations") or {})


def _is_ours(live: Mapping[str, Any]) -> bool:
    """Whether the collection made the current cordon.

    The annotation is not enough: it stays after C(kubectl uncordon), and after a later cordon by a user. So the field manager counts too, if there is one.
    """
    owners = [
        entry.get("manager")
        for entry in live["metadata"].get("managedFields") or []
        if "f:unschedulable" in ((entry.get("fieldsV1") or {}).get("f:spec") or {})
    ]
    return _has_mark(live) and (not owners or MANAGER in owners)


def patched(live: Mapping[str, Any], patch: Mapping[str, Any]) -> dict[str, Any]:
    """The object after a merge patch."""
    result = dict(live)
    for key, value in patch.items():
        if value is None:
            result.pop(key, None)
        elif isinstance(value, Mapping):
            inner = result.get(key)
            result[key] = patched(inner if isinstance(inner, Mapping) else {}, value)
        else:
            result[key] = value
    return result


def shown(node: Mapping[str, Any]) -> dict[str, Any]:
    """The part of a node that this collection changes, for a diff."""
    metadata, spec = node["metadata"], node.get("spec") or {}
    other_annotations = {key: value for key, value in (metadata.get("annotations") or {}).items() if key != APPLIED}
    return {
        "labels": dict(metadata.get("labels") or {}),
        "annotations": other_annotations,
        "taints": list(spec.get("taints") or []),
        "unschedulable": bool(spec.get("unschedulable")),
    }


# --- readiness ---------------------------------------------------------------------------------------------------------


def not_ready(
    names: Iterable[str], nodes: Mapping[str, Mapping[str, Any]], *, version: str = "", since: float = 0
) -> list[str]:
    """Why nodes are not ready, a line each; empty if all are.

    Args:
        names: nodes that are to be ready.
        nodes: the nodes of the cluster by name.
        version: version that their kubelets must have; any if empty.
        since: seconds since the epoch. A node counts as ready only if it has reported that since. An unreachable node keeps its old status for almost
            a minute.
    """
    lines = []
    for name in names:
        reason = _unready(nodes.get(name), version, since)
        if reason:
            lines.append(f"node {name}: {reason}")
    return lines


def _unready(node: Optional[Mapping[str, Any]], version: str, since: float = 0) -> str:
    if node is None:
        return "it has not registered. Look at the journal of kubelet on it"
    state = _readiness.readiness({**node, "kind": "Node"})
    if not state.ready:
        return state.reason
    runs = ((node.get("status") or {}).get("nodeInfo") or {}).get("kubeletVersion", "")
    if version and str(runs).lstrip("v") != version.lstrip("v"):
        return f"its kubelet reports version {runs}, not {version}"
    if _readiness.is_outdated(node, "Ready", since=since):
        return "its kubelet was restarted, and has not reported since. Look at its journal"
    return ""


def summaries(nodes: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Summaries of nodes, sorted by name."""
    return sorted(map(summary, nodes), key=lambda entry: str(entry["name"]))


def summary(node: Mapping[str, Any]) -> dict[str, Any]:
    """Summary of a node, as the module nodes_info returns it."""
    metadata, spec, status = node["metadata"], node.get("spec") or {}, node.get("status") or {}
    reason = _unready(node, "")
    return {
        "name": metadata["name"],
        "ready": not reason,
        "reason": reason,
        "since": _readiness.condition(node, "Ready").get("lastTransitionTime") or "",
        "version": (status.get("nodeInfo") or {}).get("kubeletVersion", ""),
        "architecture": (status.get("nodeInfo") or {}).get("architecture", ""),
        "addresses": [entry["address"] for entry in status.get("addresses") or []],
        "cordoned": bool(spec.get("unschedulable")),
        "cordoned_by": (metadata.get("annotations") or {}).get(CORDONED_BY, "") if _is_ours(node) else "",
        "labels": dict(metadata.get("labels") or {}),
        "taints": list(spec.get("taints") or []),
        "annotations": {
            key: value for key, value in (metadata.get("annotations") or {}).items() if key.startswith("quorate.io/")
        },
    }
