# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which manifests of a snapshot are created in a running cluster, and how."""

from __future__ import annotations

import copy
import dataclasses
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ....module_utils._kubernetes import _manifests_plan
from ....module_utils._objects._model import (
    POSTGRES_CLUSTER,
    Manifest,
    describe,
    get_key,
    get_owner_key,
    get_type,
    get_volume_name,
    is_empty_default_account,
    is_unfinished,
    list_owners,
)

Key = tuple[str, str]

VOLUME = "PersistentVolume"


@dataclasses.dataclass(frozen=True)
class ClusterState:
    """What the running cluster has.

    Attributes:
        objects: those of the manifests, their owners and their volumes, as far as they exist.
        unserved: the manifests whose kind and version the API does not serve.
        services: those of all namespaces, with their addresses and ports only.
        releases: the Secrets of Helm in the namespace, without their data.
    """

    objects: Mapping[Key, Manifest]
    unserved: Collection[Key] = ()
    services: Sequence[Manifest] = ()
    releases: Sequence[Manifest] = ()


@dataclasses.dataclass
class Plan:
    """The steps that are still to do.

    Attributes:
        reserve: volumes as they are now, each with the claim that gets it.
        create: manifests that fit the cluster, in their order.
        finish: manifests whose objects an interrupted run has created.
        lost_volumes: those that their claims do not get back.
        notes: what will differ from the snapshot.
        problems: why nothing may be changed.
    """

    reserve: list[tuple[Manifest, Manifest]] = dataclasses.field(default_factory=list)
    create: list[Manifest] = dataclasses.field(default_factory=list)
    finish: list[Manifest] = dataclasses.field(default_factory=list)
    lost_volumes: list[str] = dataclasses.field(default_factory=list)
    notes: list[str] = dataclasses.field(default_factory=list)
    problems: list[str] = dataclasses.field(default_factory=list)

    def list_steps(self) -> list[str]:
        steps = [f"rebind {describe(volume)}" for volume, _claim in self.reserve]
        steps += [f"create {describe(manifest)}" for manifest in self.create]
        steps += [f"finish {describe(manifest)}" for manifest in self.finish]
        return steps


class Planner:
    """Compares manifests with the cluster."""

    def __init__(self, manifests: Sequence[Manifest], state: ClusterState) -> None:
        self._manifests = {get_key(manifest): copy.deepcopy(manifest) for manifest in manifests}
        self._state = state
        self._live = state.objects
        self._plan = Plan()

    def plan(self) -> Plan:
        problems = list(self._find_problems())
        if problems:
            return Plan(problems=problems)
        for manifest in list(self._manifests.values()):
            if get_volume_name(manifest):
                self._plan_volume(manifest)
        self._drop_replaced_releases()
        for manifest in sort_for_creation(self._manifests):
            self._plan_object(manifest)
        for manifest in [*self._plan.create, *self._plan.finish]:
            if get_type(manifest) == "PersistentVolumeClaim":
                self._drop_adopting_owners(manifest)
        return self._plan

    def _find_problems(self) -> Iterator[str]:
        for key, manifest in self._manifests.items():
            if key in self._state.unserved:
                yield (
                    f"{describe(manifest)}: the cluster does not serve this kind in {manifest['apiVersion']}. "
                    "Edit or delete the manifest, install its CustomResourceDefinition, or first restore that with "
                    f"-e restore_objects_names=crd/{get_type(manifest)}"
                )
        for live in self._live.values():
            if live["metadata"].get("deletionTimestamp"):
                yield (
                    f"{describe(live)} is still being deleted. Run again when it is gone. "
                    "If it stays, look at its finalizers and conditions."
                )

    def _plan_volume(self, claim: Manifest) -> None:
        name = get_volume_name(claim)
        key = (VOLUME, name)
        saved_volume = self._manifests.get(key)
        live_claim = self._live.get(get_key(claim))
        if live_claim and get_volume_name(live_claim) != name:
            self._plan.lost_volumes.append(name)
            self._manifests.pop(key, None)
            self._plan.notes.append(
                f"{describe(claim)} exists WITHOUT ITS FORMER DATA, which was in the volume {name}."
            )
        elif key in self._live:
            self._manifests.pop(key, None)
            self._plan_binding(self._live[key], live_claim or claim)
            if saved_volume and is_unfinished(self._live[key]):
                self._plan.finish.append(saved_volume)
        elif not saved_volume or not _is_retained(saved_volume):
            self._manifests.pop(key, None)
            self._plan.lost_volumes.append(name)
            del claim["spec"]["volumeName"]
            self._plan.notes.append(_describe_lost_volume(claim, name, exists=bool(live_claim)))

    def _plan_binding(self, volume: Manifest, claim: Manifest) -> None:
        holder = volume["spec"].get("claimRef")
        metadata = claim["metadata"]
        if not holder:
            self._plan.reserve.append((volume, claim))
        elif (holder.get("namespace"), holder.get("name")) != (metadata["namespace"], metadata["name"]):
            self._plan.problems.append(
                f"{describe(volume)} now belongs to the claim {holder.get('namespace')}/{holder.get('name')}. "
                f"For an empty volume, remove volumeName from the manifest of {describe(claim)}."
            )
        elif holder.get("uid") in (None, metadata.get("uid")):
            return
        elif _is_retained(volume):
            self._plan.reserve.append((volume, claim))
        else:
            self._plan.problems.append(
                f"{describe(volume)} is about to be deleted with its data. "
                "To save it, set its persistentVolumeReclaimPolicy to Retain. Otherwise run again when it is gone."
            )

    def _drop_replaced_releases(self) -> None:
        """Leave out the history of a release that was installed again. Helm would take it for the newer one."""
        for key, manifest in list(self._manifests.items()):
            release = get_release(manifest)
            if not release or key in self._live:
                continue
            revisions = [live for live in self._state.releases if get_release(live) == release]
            if any(self._is_other_revision(live) for live in revisions):
                del self._manifests[key]
                self._plan.notes.append(f"{describe(manifest)} is left out, because the release has other revisions.")

    def _is_other_revision(self, live: Manifest) -> bool:
        key = ("Secret", live["metadata"]["name"])
        return key not in self._manifests or self._manifests[key].get("data") != self._live.get(key, {}).get("data")

    def _plan_object(self, manifest: Manifest) -> None:
        live = self._live.get(get_key(manifest))
        if live is None and get_type(manifest) == VOLUME:
            self._plan_deleted_volume(manifest)
        elif live is None or self._is_placeholder(live):
            if get_type(manifest) == "Service":
                self._drop_taken_addresses(manifest)
            self._note_missing_owners(manifest)
            self._plan.create.append(manifest)
        elif is_unfinished(live):
            self._plan.finish.append(manifest)
        else:
            content = {field: value for field, value in manifest.items() if field not in ("metadata", "status")}
            if not _manifests_plan.contains(live, content):
                self._plan.notes.append(f"{describe(manifest)} exists with other content, and stays as it is.")

    def _plan_deleted_volume(self, volume: Manifest) -> None:
        if _is_retained(volume):
            self._plan.create.append(volume)
            outcome = "and is created again. Check that its storage still has the data."
        else:
            outcome = "and is left out. If its storage still exists, set the policy Retain in its manifest."
        self._plan.notes.append(f"{describe(volume)} was deleted, {outcome}")

    def _is_placeholder(self, live: Manifest) -> bool:
        """Whether Kubernetes has put this object into a namespace that an interrupted run has created."""
        namespace = self._live.get(("Namespace", live["metadata"].get("namespace")))
        return is_empty_default_account(live) and namespace is not None and is_unfinished(namespace)

    def _drop_taken_addresses(self, service: Manifest) -> None:
        taken: set[str | int] = set()
        for other in self._state.services:
            taken.update(other["spec"].get("clusterIPs", []))
            taken.update(holder[field] for holder, field in _locate_node_ports(other["spec"]))
        taken.discard("None")

        spec = service.get("spec", {})
        if taken.intersection(spec.get("clusterIPs", [])):
            addresses = ", ".join(spec.pop("clusterIPs"))
            spec.pop("clusterIP", None)
            self._plan.notes.append(f"{describe(service)} gets a new cluster IP, because {addresses} is taken.")
        for holder, field in _locate_node_ports(spec):
            if holder[field] in taken:
                port = holder.pop(field)
                self._plan.notes.append(f"{describe(service)} gets a new node port, because {port} is taken.")

    def _drop_adopting_owners(self, claim: Manifest) -> None:
        """Leave it to the operator of a restored owner to take a PVC over. One that has kept running would not."""
        for owner in list(list_owners(claim)):
            live = self._live.get(get_owner_key(owner))
            if get_type(owner) == POSTGRES_CLUSTER and (live is None or is_unfinished(live)):
                claim["metadata"]["ownerReferences"].remove(owner)

    def _note_missing_owners(self, manifest: Manifest) -> None:
        for owner in list_owners(manifest):
            key = get_owner_key(owner)
            if key not in self._live and key not in self._manifests:
                self._plan.notes.append(
                    f"{describe(manifest)} returns without its owner {owner['kind'].lower()}/{owner['name']}."
                )


def _describe_lost_volume(claim: Manifest, volume: str, *, exists: bool) -> str:
    cause = f"because {volume} was deleted and not retained"
    source = claim["spec"].get("dataSourceRef") or claim["spec"].get("dataSource")
    if exists:
        return f"{describe(claim)} has NO VOLUME, {cause}."
    if not source:
        return f"{describe(claim)} gets an EMPTY VOLUME, {cause}."
    return (
        f"{describe(claim)} gets a NEW VOLUME WITHOUT ITS FORMER DATA, {cause}. "
        f"It is filled from {str(source.get('kind')).lower()}/{source.get('name')}, and stays Pending without that. "
        "For an empty volume, remove dataSource and dataSourceRef from its manifest."
    )


def _is_retained(volume: Manifest) -> bool:
    return bool(volume.get("spec", {}).get("persistentVolumeReclaimPolicy", "Retain") == "Retain")


def _locate_node_ports(spec: dict[str, Any]) -> list[tuple[dict[str, Any], str]]:
    places = [(spec, "healthCheckNodePort"), *((port, "nodePort") for port in spec.get("ports", []))]
    return [(holder, field) for holder, field in places if field in holder]


def get_release(manifest: Manifest) -> str:
    """Return the release of a Secret of Helm. It is empty for any other object."""
    if manifest.get("type") != "helm.sh/release.v1":
        return ""
    return str(manifest["metadata"].get("labels", {}).get("name", ""))


def sort_for_creation(manifests: Mapping[Key, Manifest]) -> list[Manifest]:
    """Sort by kind, and otherwise put dependents before their owners.

    An operator that finds its resource without the Secret or the PVC would make a new password or an empty volume.
    """

    def count_ancestors(manifest: Manifest) -> int:
        ancestors: set[Key] = set()
        waiting = [manifest]
        while waiting:
            owners = {get_owner_key(owner) for owner in list_owners(waiting.pop())}
            waiting += [manifests[key] for key in owners - ancestors if key in manifests]
            ancestors |= owners
        return len(ancestors)

    def rank(manifest: Manifest) -> tuple[bool, int, int]:
        # A new quota refuses all objects until it has been counted, and may be lower than what the namespace had.
        is_quota = get_type(manifest) == "ResourceQuota"
        group = get_type(manifest).partition(".")[2]
        # A custom resource may have the name of a built-in kind, such as Service.
        is_custom = "." in group and not group.endswith(".k8s.io")
        return is_quota, _manifests_plan.rank_kind("" if is_custom else manifest["kind"]), -count_ancestors(manifest)

    return sorted(manifests.values(), key=rank)
