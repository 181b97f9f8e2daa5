# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks manifests, and plans how their objects are applied or deleted."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Optional

from .._problem import show_name
from ._object_text import format_diff_sides

# Order in which kinds are applied: an object comes after those that it needs. Other kinds come between this list and
# the next one.
_FIRST_KINDS = (
    "Namespace",
    "CustomResourceDefinition",
    "PriorityClass",
    "StorageClass",
    "ResourceQuota",
    "LimitRange",
    "ServiceAccount",
    "Secret",
    "ConfigMap",
    "PersistentVolume",
    "PersistentVolumeClaim",
    "ClusterRole",
    "ClusterRoleBinding",
    "Role",
    "RoleBinding",
    "NetworkPolicy",
    "PodDisruptionBudget",
    "Service",
    "DaemonSet",
    "Deployment",
    "StatefulSet",
)
# A webhook or an aggregated API blocks other requests until its pods run, so these come last.
_LAST_KINDS = ("APIService", "ValidatingWebhookConfiguration", "MutatingWebhookConfiguration")

# Metadata that the API server sets.
SERVER_METADATA = (
    "managedFields",
    "resourceVersion",
    "generation",
    "uid",
    "creationTimestamp",
    "selfLink",
    "deletionTimestamp",
)

CREATE = "created"
UPDATE = "updated"
DELETE = "deleted"
UNCHANGED = "unchanged"
REPLACE = "replaced"


class ManifestError(Exception):
    """Objects that cannot be applied."""


@dataclasses.dataclass(frozen=True)
class ObjectIdentity:
    """The key of an object: its API version, kind, namespace and name."""

    api_version: str
    kind: str
    namespace: str
    name: str

    @property
    def key(self) -> tuple[str, str, str, str]:
        """The same for all versions of its API."""
        return self.api_version.rpartition("/")[0], self.kind, self.namespace or "default", self.name

    def __str__(self) -> str:
        return f"{self.kind} {self.namespace}/{self.name}" if self.namespace else f"{self.kind} {self.name}"


@dataclasses.dataclass(frozen=True)
class ObjectStep:
    """What happens to one object.

    Attributes:
        identity: its key.
        action: C(created), C(updated), C(replaced), C(deleted) or C(unchanged).
        wanted: the object to send; None if nothing is sent.
        before: the current object without metadata of the server; None if it does not exist.
        after: the object afterwards; None if it will not exist.
    """

    identity: ObjectIdentity
    action: str
    wanted: Optional[Mapping[str, Any]] = None
    before: Optional[Mapping[str, Any]] = None
    after: Optional[Mapping[str, Any]] = None


@dataclasses.dataclass(frozen=True)
class PendingObjects:
    """Objects that are not ready yet, or not deleted yet.

    Attributes:
        causes: a sentence for each object.
        terminal: whether waiting longer cannot help.
    """

    causes: tuple[str, ...] = ()
    terminal: bool = False


def identify(manifest: Mapping[str, Any]) -> ObjectIdentity:
    """Return the key of an object that has been checked."""
    metadata = manifest["metadata"]
    return ObjectIdentity(
        str(manifest["apiVersion"]), str(manifest["kind"]), str(metadata.get("namespace") or ""), str(metadata["name"])
    )


def find_identity_problem(manifest: Mapping[str, Any]) -> str:
    """Return why an object has no key; empty if it has one."""
    metadata = manifest.get("metadata")
    parts = {
        "apiVersion": manifest.get("apiVersion"),
        "kind": manifest.get("kind"),
        "metadata.name": metadata.get("name") if isinstance(metadata, Mapping) else None,
    }
    missing = [name for name, value in parts.items() if not (value and isinstance(value, str))]
    if not missing:
        return ""
    subject = "the object" if "kind" in missing else show_name(manifest["kind"])
    return f"{subject} has no {', '.join(missing)}"


def require_identities(objects: Sequence[Mapping[str, Any]]) -> Sequence[Mapping[str, Any]]:
    """Return the objects, if each has a key. The control node has checked more, and knows their files."""
    problems = []
    for number, manifest in enumerate(objects, 1):
        problem = find_identity_problem(manifest)
        if problem:
            problems.append(f"object {number}: {problem}")
    if problems:
        raise ManifestError("These objects cannot be applied: " + "; ".join(problems) + ".")
    return objects


def strip_export_metadata(manifest: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return an object that was exported from a cluster, without the metadata that ties it to this cluster.

    The API server would refuse that.
    """
    if not manifest["metadata"].get("creationTimestamp"):
        return manifest
    return {**manifest, "metadata": strip_server_fields(manifest)["metadata"]}


def sort_by_dependencies(objects: Iterable[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    """Sort objects so that each comes after those that it needs. Otherwise the given order is kept."""
    return sorted(objects, key=lambda manifest: rank_kind(str(manifest["kind"])))


def plan_present(
    wanted: Mapping[str, Any], *, live: Optional[Mapping[str, Any]], result: Optional[Mapping[str, Any]], manager: str
) -> ObjectStep:
    """Plan how to create or update an object.

    Args:
        wanted: the object as given.
        live: the current object; None if it does not exist.
        result: the result of a dry run. None if that was not possible, because this run still has to create something
            that the object needs, or because a webhook does not support dry runs.
        manager: the field manager.
    """
    name = identify(wanted)
    if live is None:
        return ObjectStep(
            name, CREATE, wanted=wanted, after=strip_server_fields(result if result is not None else wanted)
        )
    if result is None:
        action = UNCHANGED if contains(live, wanted) else UPDATE
        return ObjectStep(
            name, action, wanted=wanted, before=strip_server_fields(live), after=strip_server_fields(wanted)
        )
    before = strip_server_fields(live)
    after = strip_server_fields(result)
    # The ownership of fields matters too: a later apply removes a field only if this manager owns it.
    same = before == after and list_owned_fields(live, manager) == list_owned_fields(result, manager)
    return ObjectStep(name, UNCHANGED if same else UPDATE, wanted=wanted, before=before, after=after)


def plan_replacement(wanted: Mapping[str, Any], *, live: Mapping[str, Any]) -> ObjectStep:
    """Plan to delete an object and to create it again."""
    return ObjectStep(
        identify(wanted), REPLACE, wanted=wanted, before=strip_server_fields(live), after=strip_server_fields(wanted)
    )


def plan_absent(name: ObjectIdentity, *, live: Optional[Mapping[str, Any]]) -> ObjectStep:
    """Plan how to delete an object."""
    if live is None:
        return ObjectStep(name, UNCHANGED)
    return ObjectStep(name, DELETE, before=strip_server_fields(live))


def plan_without_server(objects: Iterable[Mapping[str, Any]], *, present: bool) -> list[ObjectStep]:
    """Plan for check mode, if the cluster does not run yet."""
    manifests = sort_by_dependencies(objects)
    if present:
        return [plan_present(manifest, live=None, result=None, manager="") for manifest in manifests]
    return [plan_absent(identify(manifest), live=None) for manifest in manifests]


def build_result(steps: Sequence[ObjectStep]) -> dict[str, Any]:
    """Return the result of a module for a plan: whether it changes anything, the action for each object, and the diff."""
    changes = [step for step in steps if step.action != UNCHANGED]
    diff = []
    for step in changes:
        before, after = format_diff_sides(step.before, step.after)
        diff.append(
            {"before_header": str(step.identity), "after_header": str(step.identity), "before": before, "after": after}
        )
    objects = [{**dataclasses.asdict(step.identity), "action": step.action} for step in steps]
    return {"changed": bool(changes), "objects": objects, "diff": diff}


def format_wait_failure(pending: PendingObjects, *, present: bool, seconds: float) -> str:
    """Return the error message if objects did not become ready, or were not deleted, in time."""
    goal = "ready" if present else "gone"
    time_over = "and waiting longer cannot help" if pending.terminal else f"within {seconds:g} s"
    causes = ". ".join(pending.causes)
    return f"Not {goal} {time_over}: {causes}. What was applied stays; remove the cause and run again."


def strip_server_fields(manifest: Mapping[str, Any]) -> dict[str, Any]:
    """Return an object without its status, and without metadata of the server."""
    remaining = {key: value for key, value in manifest.items() if key != "status"}
    remaining["metadata"] = {
        key: value for key, value in (manifest.get("metadata") or {}).items() if key not in SERVER_METADATA
    }
    return remaining


def list_owned_fields(manifest: Mapping[str, Any], manager: str) -> list[Any]:
    """Return the fields of an object that this field manager has applied."""
    entries = (manifest.get("metadata") or {}).get("managedFields") or []
    return [
        [entry.get("apiVersion"), entry.get("fieldsV1")]
        for entry in entries
        if entry.get("manager") == manager and entry.get("operation") == "Apply" and not entry.get("subresource")
    ]


def contains(live: Any, wanted: Any) -> bool:
    """Return whether an object already contains all wanted fields.

    This replaces a dry run if a webhook does not support those.
    """
    if isinstance(wanted, Mapping):
        return isinstance(live, Mapping) and all(
            key in live and contains(live[key], value) for key, value in wanted.items()
        )
    if isinstance(wanted, (list, tuple)):
        return isinstance(live, (list, tuple)) and len(live) == len(wanted) and all(map(contains, live, wanted))
    return bool(live == wanted)


def find_defined_kinds(objects: Iterable[Mapping[str, Any]]) -> dict[tuple[str, str], tuple[str, bool]]:
    """Return the kinds that CustomResourceDefinitions among the objects define: by API version and kind, the plural,
    and whether they are namespaced.
    """
    kinds = {}
    for manifest in objects:
        if manifest["kind"] == "CustomResourceDefinition":
            spec = manifest.get("spec") or {}
            for version in spec.get("versions") or []:
                names = spec.get("names") or {}
                key = (f"{spec.get('group')}/{version.get('name')}", str(names.get("kind")))
                kinds[key] = (str(names.get("plural")), spec.get("scope") == "Namespaced")
    return kinds


def find_new_namespaces(steps: Sequence[ObjectStep]) -> set[str]:
    """Return the namespaces that the steps create."""
    return {step.identity.name for step in steps if step.identity.kind == "Namespace" and step.action == CREATE}


def rank_kind(kind: str) -> int:
    """Return the position of a kind in the order in which objects are applied."""
    if kind in _FIRST_KINDS:
        return _FIRST_KINDS.index(kind)
    if kind in _LAST_KINDS:
        return len(_FIRST_KINDS) + 1 + _LAST_KINDS.index(kind)
    return len(_FIRST_KINDS)
