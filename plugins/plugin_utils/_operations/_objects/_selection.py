# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: selects the objects of a snapshot that the user has asked for, and what they need."""

from __future__ import annotations

import collections
import dataclasses
import itertools
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence

from ....module_utils._objects._model import (
    Manifest,
    RestoreError,
    StoredName,
    describe,
    get_key,
    get_owner_key,
    get_type,
    get_volume_name,
    list_owners,
)
from .._backup import _encryption, _snapshot
from . import _export
from ._catalog import Catalog

MAX_SUGGESTIONS = 10
_DEFINITION = "CustomResourceDefinition.apiextensions.k8s.io"
_CLAIM_SET = "PVCs of a StatefulSet"
_WORKLOADS = (
    "CronJob.batch",
    "DaemonSet.apps",
    "Deployment.apps",
    "Job.batch",
    "Pod",
    "ReplicaSet.apps",
    "ReplicationController",
    "StatefulSet.apps",
)
_SHORT_NAMES = {
    "CertificateSigningRequest.certificates.k8s.io": "csr",
    "ConfigMap": "cm",
    "CronJob.batch": "cj",
    _DEFINITION: "crd crds",
    "DaemonSet.apps": "ds",
    "Deployment.apps": "deploy",
    "Endpoints": "ep",
    "HorizontalPodAutoscaler.autoscaling": "hpa",
    "IPAddress.networking.k8s.io": "ip",
    "Ingress.networking.k8s.io": "ing",
    "LimitRange": "limits",
    "Namespace": "ns",
    "NetworkPolicy.networking.k8s.io": "netpol",
    "Node": "no",
    "PersistentVolume": "pv",
    "PersistentVolumeClaim": "pvc",
    "Pod": "po",
    "PodDisruptionBudget.policy": "pdb",
    "PriorityClass.scheduling.k8s.io": "pc",
    "ReplicaSet.apps": "rs",
    "ReplicationController": "rc",
    "ResourceQuota": "quota",
    "Service": "svc",
    "ServiceAccount": "sa",
    "StatefulSet.apps": "sts",
    "StorageClass.storage.k8s.io": "sc",
    "VolumeAttributesClass.storage.k8s.io": "vac",
}
"""Those of the kinds of Kubernetes. The API server of a snapshot is not there to tell them."""


class NotInSnapshotError(RestoreError):
    """Another snapshot may have what this one lacks."""


@dataclasses.dataclass(frozen=True)
class Selection:
    """A namespace, or some objects as C(KIND/NAME). These are in the namespace, or cluster-scoped."""

    namespace: str
    names: Sequence[str]

    def select_values(
        self, read_values: Callable[[], Iterable[_snapshot.StoredValue]]
    ) -> tuple[list[_snapshot.StoredValue], Catalog]:
        """Return the values to decode. The catalog is empty unless a cluster-scoped object may be named."""
        values = [value for value in read_values() if self.may_need(value)]
        selected = {stored for value in values if (stored := StoredName.parse(value.path))}
        owners = [stored for stored in selected if not stored.namespace and self._may_be_named(stored)]
        catalog = Catalog.read(read_values() if owners else ())
        dependents = catalog.find_dependents(owners) - selected
        values += [value for stored, value in catalog.cluster_scoped.items() if stored in dependents]
        return values, catalog

    def may_need(self, value: _snapshot.StoredValue) -> bool:
        """Whether a value has to be decoded. Only then are its kind, its owners and its claim known."""
        stored = StoredName.parse(value.path)
        if stored is None or stored.resource == "events":
            return False
        if stored.namespace:
            return stored.namespace == self.namespace
        if self._is_namespace(stored) or self._may_be_named(stored):
            return True
        if self.namespace and stored.resource == "persistentvolumes":
            return self.namespace.encode() in value.content or _encryption.parse_prefix(value.content) is not None
        return False

    def require_namespace(self, values: Sequence[_snapshot.StoredValue]) -> None:
        if self.namespace and all(value.path != f"/registry/namespaces/{self.namespace}" for value in values):
            raise NotInSnapshotError(f"It has no namespace {self.namespace}.")

    def narrow(self, values: Sequence[_snapshot.StoredValue]) -> list[_snapshot.StoredValue]:
        """Leave out the decrypted values that cannot belong to a named object, so that no master has to decode them."""
        if not self.names:
            return list(values)
        catalog = Catalog.read(values)
        named = [stored for stored in catalog.uids if self._may_be_named(stored)]
        needed = {*named, *catalog.find_dependents(named)}
        needed.update(stored for stored, uid in catalog.uids.items() if not uid or _is_always_needed(stored))
        if {text.partition("/")[2] for text in self.names} - {stored.name for stored in named}:
            needed.update(_choose_examples(catalog.uids))
        return [value for value in values if StoredName.parse(value.path) in needed]

    def export(self, objects: Mapping[StoredName, Manifest], catalog: Catalog) -> tuple[list[Manifest], list[str]]:
        """Return the manifests to restore, and notes on what differs from the snapshot."""
        named = [self._find_named(name, objects) for name in self.names]
        namespaces = [saved for stored, saved in objects.items() if self._is_namespace(stored)]
        contents = [saved for stored, saved in objects.items() if stored.namespace]
        if not named and any("deletionTimestamp" in saved["metadata"] for saved in namespaces):
            raise NotInSnapshotError(f"The namespace {self.namespace} was already being deleted, so it is incomplete.")

        by_key = {get_key(saved): saved for saved in objects.values()}
        chosen = {get_key(saved): saved for saved in (*namespaces, *named)}
        notes = []
        if named:
            contents = _find_related(named, list(objects.values()))
        for saved in contents:
            if _export.is_recreated(saved, by_key):
                continue
            reason = _export.find_reason_to_omit(saved)
            if reason:
                notes.append(f"{describe(saved)} is left out, because {reason}.")
            else:
                chosen[get_key(saved)] = saved
        for saved in list(chosen.values()):
            volume_key = ("PersistentVolume", get_volume_name(saved))
            if volume_key in by_key:
                chosen[volume_key] = by_key[volume_key]

        custom_keys = {get_key(saved) for stored, saved in objects.items() if stored.is_custom}
        manifests = []
        for key, saved in sorted(chosen.items()):
            manifest, changes = _export.build_manifest(saved, is_custom=key in custom_keys)
            manifests.append(manifest)
            notes += changes
        restored = {stored: saved for stored, saved in objects.items() if get_key(saved) in chosen}
        notes += self._note_other_namespaces(restored, named=named, catalog=catalog)
        return manifests, notes

    def _note_other_namespaces(
        self, restored: Mapping[StoredName, Manifest], *, named: Sequence[Manifest], catalog: Catalog
    ) -> Iterator[str]:
        """Say what was deleted with cluster-scoped objects, and does not return with them."""
        for stored, saved in restored.items():
            if stored.namespace or self._is_namespace(stored):
                continue
            yield from _note_contents(stored, saved, catalog=catalog, restored=restored)
            if saved in named:
                yield from self._note_dependents(stored, saved, catalog=catalog)

    def _note_dependents(self, stored: StoredName, saved: Manifest, *, catalog: Catalog) -> Iterator[str]:
        """A run restores objects of one namespace only."""
        namespaces = {dependent.namespace for dependent in catalog.find_dependents([stored])} - {"", self.namespace}
        remedy = "Run again with -e restore_objects_namespace=NAME for each namespace."
        if namespaces:
            yield f"This run LEAVES OUT what {describe(saved)} owned in {', '.join(sorted(namespaces))}. {remedy}"
        if stored.is_custom:
            yield f"Secrets that {describe(saved)} owned return only with their namespace. This run cannot list them."

    def _may_be_named(self, stored: StoredName) -> bool:
        names = [text.partition("/")[2] for text in self.names]
        if stored.plural == "customresourcedefinitions":
            # It can be named by its kind, as KIND.GROUP.
            group = stored.name.partition(".")[2]
            if any(name[:1].isupper() and name.partition(".")[2] == group for name in names):
                return True
        return stored.name in names

    def _is_namespace(self, stored: StoredName) -> bool:
        return (stored.resource, stored.name) == ("namespaces", self.namespace)

    def _find_named(self, text: str, objects: Mapping[StoredName, Manifest]) -> Manifest:
        kind, _slash, name = text.partition("/")
        kind = kind.lower()
        of_kind = [saved for stored, saved in objects.items() if kind in _list_spellings(stored, saved)]
        matches = [saved for saved in of_kind if name in _list_names(saved)]
        # As in kubectl, service/web means the core group even if a custom resource has this kind too.
        matches = [saved for saved in matches if saved["apiVersion"] == "v1"] or matches
        if len(matches) > 1:
            raise RestoreError(f"{text} is ambiguous. Name one of these: {_format_names(matches)}.")
        if matches:
            return matches[0]

        problem = f"It has no {text} in the namespace {self.namespace}."
        if not self.namespace:
            problem = f"It has no cluster-scoped {text}. For other objects, also set restore_objects_namespace."
        namesakes = [saved for stored, saved in objects.items() if stored.name == name and stored.is_custom]
        if namesakes and not of_kind:
            raise RestoreError(
                f"{text} matches no object. Short names of custom resources are not known. "
                f"Did you mean {_format_names(namesakes)}?"
            )
        similar = of_kind or [saved for stored, saved in objects.items() if stored.name == name]
        if similar:
            problem += f" It has {_format_names(similar)}."
        raise NotInSnapshotError(problem)


def _is_always_needed(stored: StoredName) -> bool:
    """Only a decoded object tells whether it needs these."""
    return not stored.namespace or stored.resource in ("persistentvolumeclaims", "serviceaccounts")


def _choose_examples(names: Iterable[StoredName]) -> Iterator[StoredName]:
    """Yield a few objects of each resource, which the error for a wrong name suggests."""
    counts: collections.Counter[str] = collections.Counter()
    for stored in sorted(names, key=lambda stored: stored.name):
        counts[stored.resource] += 1
        if counts[stored.resource] <= MAX_SUGGESTIONS + 1:
            yield stored


def _note_contents(
    stored: StoredName, saved: Manifest, *, catalog: Catalog, restored: Collection[StoredName]
) -> Iterator[str]:
    """A namespace and a CustomResourceDefinition are deleted with objects that they do not own."""
    if get_type(saved) == "Namespace":
        yield f"{describe(saved)} returns EMPTY. Restore its objects with -e restore_objects_namespace={stored.name}"
    if get_type(saved) != _DEFINITION:
        return
    instances = [instance for instance in catalog.list_instances(stored.name) if instance not in restored]
    namespaces = sorted({instance.namespace for instance in instances if instance.namespace})
    subject = f"This run LEAVES OUT the objects of {describe(saved)}."
    if namespaces:
        yield f"{subject} Restore them afterwards, with each of their namespaces: {', '.join(namespaces)}."
    elif instances:
        names = sorted(f"{instance.resource}/{instance.name}" for instance in instances)
        yield f"{subject} Restore them afterwards, with -e restore_objects_names={','.join(names)}"


def _list_names(saved: Manifest) -> list[str]:
    """Who has only an object of a CustomResourceDefinition knows its kind, but not the plural in its name."""
    names = [saved["metadata"]["name"]]
    if get_type(saved) == _DEFINITION:
        names.append(f"{saved['spec']['names']['kind']}.{saved['spec']['group']}")
    return names


def _list_spellings(stored: StoredName, saved: Manifest) -> set[str]:
    kind, dot, group = get_type(saved).lower().partition(".")
    version = saved["apiVersion"].rpartition("/")[2]
    names = (kind, stored.plural, *_SHORT_NAMES.get(get_type(saved), "").split())
    return {name + suffix for name in names for suffix in ("", f"{dot}{group}", f".{version}.{group}")}


def _format_names(objects: Sequence[Manifest]) -> str:
    names = sorted(f"{get_type(saved).lower()}/{saved['metadata']['name']}" for saved in objects)
    return ", ".join(names[:MAX_SUGGESTIONS]) + (" and more" if len(names) > MAX_SUGGESTIONS else "")


def _find_related(named: Sequence[Manifest], contents: Sequence[Manifest]) -> list[Manifest]:
    """Return what the named objects own, and what they or their dependents need."""
    dependents = _find_dependents(named, contents)
    users = [*named, *dependents]
    known = {get_key(saved) for saved in users}
    needs = set(itertools.chain.from_iterable(map(_list_needs, users)))
    others = [saved for saved in contents if get_key(saved) not in known]
    return dependents + [saved for saved in others if needs.intersection([get_key(saved), _get_claim_set(saved)])]


def _list_needs(user: Manifest) -> Iterator[tuple[str, str]]:
    """Yield the PVCs of a workload, or the ServiceAccount without which Kubernetes deletes a token Secret."""
    if account := user["metadata"].get("annotations", {}).get("kubernetes.io/service-account.name"):
        yield "ServiceAccount", account
    if get_type(user) not in _WORKLOADS:
        return
    spec = user["spec"]
    for template in spec.get("volumeClaimTemplates", []):
        yield _CLAIM_SET, f"{template['metadata']['name']}-{user['metadata']['name']}"
    for field in ("jobTemplate", "template"):
        if field in spec:
            spec = spec[field]["spec"]
    for volume in spec.get("volumes", []):
        if "persistentVolumeClaim" in volume:
            yield "PersistentVolumeClaim", volume["persistentVolumeClaim"]["claimName"]


def _get_claim_set(saved: Manifest) -> tuple[str, str] | None:
    """Return what the PVCs from one template of a StatefulSet share: the name without its ordinal."""
    kind, name = get_key(saved)
    prefix, _dash, ordinal = name.rpartition("-")
    return (_CLAIM_SET, prefix) if kind == "PersistentVolumeClaim" and ordinal.isdigit() else None


def _find_dependents(owners: Sequence[Manifest], candidates: Sequence[Manifest]) -> list[Manifest]:
    """Return what the garbage collector deletes together with some objects."""
    keys = {get_key(owner) for owner in owners}
    others = [saved for saved in candidates if get_key(saved) not in keys]
    children = [saved for saved in others if keys.intersection(map(get_owner_key, list_owners(saved)))]
    return children + _find_dependents(children, others) if children else []
