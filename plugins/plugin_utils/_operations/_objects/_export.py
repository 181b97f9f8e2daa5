# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: turns an object of a snapshot into a manifest that can be created again.

Nothing here depends on the running cluster, so a snapshot always gives the same manifests.
"""

from __future__ import annotations

import copy
from collections.abc import Callable, Mapping
from typing import Any

from ....module_utils._kubernetes import _tokens
from ....module_utils._objects._model import POSTGRES_CLUSTER, Manifest, describe, get_key, get_type, list_owners
from ....module_utils._pools import _model as _pools

_KEPT_METADATA = ("name", "namespace", "labels", "annotations", "finalizers", "ownerReferences", "managedFields")
_RECREATED_BY_OWNER = ("Pod", "ControllerRevision.apps", "EndpointSlice.discovery.k8s.io")
_RECREATING_OWNERS = {"ReplicaSet.apps": "Deployment.apps", "Job.batch": "CronJob.batch", "Service": POSTGRES_CLUSTER}
_VOLUME_SNAPSHOT = "VolumeSnapshot.snapshot.storage.k8s.io"
_GROUP_SNAPSHOT = "VolumeGroupSnapshot.groupsnapshot.storage.k8s.io"
_UNFINISHED_ROLLOUT = "had an unfinished rollout. It is not held back any more: ALL PODS GET THE NEWEST TEMPLATE"
_JOB_LABELS = ("controller-uid", "batch.kubernetes.io/controller-uid")


def is_recreated(saved: Manifest, objects: Mapping[tuple[str, str], Manifest]) -> bool:
    """Whether a controller makes this object or its successor, so that a copy would be stale or double."""
    kind, name = get_key(saved)
    owner_kinds = {get_type(owner) for owner in list_owners(saved)}
    if kind == "Lease.coordination.k8s.io" or (kind, name) == ("ConfigMap", "kube-root-ca.crt"):
        return True
    if owner_kinds == {"Pod"} or _RECREATING_OWNERS.get(kind) in owner_kinds:
        return True
    if kind == "Endpoints":
        service = objects.get(("Service", name))
        return bool(service and service["spec"].get("selector"))
    return kind in _RECREATED_BY_OWNER and any(owner.get("controller") for owner in list_owners(saved))


def find_reason_to_omit(saved: Manifest) -> str:
    """Return why an object is restored only if the user names it, or an empty string."""
    kind = get_type(saved)
    if "deletionTimestamp" in saved["metadata"]:
        return "it was being deleted"
    if kind == "Job.batch" and _has_finished(saved):
        return "it had finished"
    if kind == "Pod" and saved["spec"]["restartPolicy"] != "Always":
        return "it would run a second time"
    if kind == "Secret" and _lets_nodes_join(saved):
        return "it lets nodes join, and may have been revoked"
    if kind in (_VOLUME_SNAPSHOT, _GROUP_SNAPSHOT):
        return _explain_new_snapshot(saved)
    return ""


def _explain_new_snapshot(snapshot: Manifest) -> str:
    """One whose source is a content is not taken, but only bound."""
    if not {"persistentVolumeClaimName", "selector"}.intersection(snapshot.get("spec", {}).get("source", {})):
        return ""
    reason = "it would be taken anew, without its former data"
    content = snapshot.get("status", {}).get("boundVolumeSnapshotContentName")
    return f"{reason}. That is in volumesnapshotcontent/{content}, if this was retained" if content else reason


def _has_finished(job: Manifest) -> bool:
    conditions = job.get("status", {}).get("conditions", [])
    return any(entry["type"] in ("Complete", "Failed") and entry["status"] == "True" for entry in conditions)


def _lets_nodes_join(secret: Manifest) -> bool:
    metadata = secret["metadata"]
    prefixes = ("bootstrap-token-", _pools.get_secret_name(""))
    return bool(metadata["namespace"] == _pools.NAMESPACE and metadata["name"].startswith(prefixes))


def build_manifest(saved: Manifest, *, is_custom: bool) -> tuple[Manifest, list[str]]:
    """Return the manifest of an object, and what the user has to know about it."""
    manifest = {"apiVersion": saved["apiVersion"], "kind": saved["kind"], **copy.deepcopy(saved)}
    metadata = {field: manifest["metadata"][field] for field in _KEPT_METADATA if field in manifest["metadata"]}
    manifest["metadata"] = metadata
    for owner in list_owners(manifest):
        _drop(owner, "uid")
    managers = [entry for entry in metadata.pop("managedFields", []) if entry.get("subresource") != "status"]
    if managers:
        metadata["managedFields"] = managers

    adapt = _ADAPTERS.get(get_type(manifest))
    note = adapt(manifest) if adapt else None
    # The status of a custom resource is data, unless it is a subresource. Then the API server ignores it.
    if not is_custom:
        _drop(manifest, "status")
    return manifest, [f"{describe(manifest)} {note}"] if note else []


def _drop(mapping: dict[str, Any] | None, *keys: str) -> None:
    for key in keys:
        if mapping:
            mapping.pop(key, None)


def _adapt_claim(claim: Manifest) -> None:
    _drop(
        claim["metadata"].get("annotations"),
        "pv.kubernetes.io/bind-completed",
        "pv.kubernetes.io/bound-by-controller",
        "volume.kubernetes.io/selected-node",
    )
    if claim["spec"].get("volumeName"):
        # Otherwise it would get today's default class, which its volume does not have.
        former_class = claim["metadata"].get("annotations", {}).get("volume.beta.kubernetes.io/storage-class", "")
        claim["spec"].setdefault("storageClassName", former_class)


def _adapt_volume(volume: Manifest) -> None:
    _drop(volume["spec"].get("claimRef"), "uid", "resourceVersion")


def _adapt_job(job: Manifest) -> str | None:
    spec = job["spec"]
    if not spec.get("manualSelector"):
        _drop(spec, "selector")
        _drop(job["metadata"].get("labels"), *_JOB_LABELS)
        _drop(spec["template"]["metadata"].get("labels"), *_JOB_LABELS)
    if spec.get("suspend"):
        return None
    spec["suspend"] = True
    return "returns suspended, because it may have done its work. To run it, set spec.suspend to false."


def _adapt_pod(pod: Manifest) -> None:
    _drop(pod["spec"], "ephemeralContainers", "priority", "preemptionPolicy", "overhead")
    # The scheduler's choice has no field manager.
    managers = pod["metadata"].get("managedFields", [])
    if not any("f:nodeName" in entry.get("fieldsV1", {}).get("f:spec", {}) for entry in managers):
        _drop(pod["spec"], "nodeName")


def _adapt_secret(secret: Manifest) -> str | None:
    if secret.get("type") != _tokens.SECRET_TYPE:
        return None
    # The former token names the UID of its ServiceAccount. The controller manager fills in a new one.
    _drop(secret["metadata"].get("annotations"), "kubernetes.io/service-account.uid")
    _drop(secret.get("data"), "token", "ca.crt", "namespace")
    _drop(secret, "immutable")
    return "returns with a new token. Update the clients that use it."


def _note_account(account: Manifest) -> str | None:
    if account["metadata"]["name"] == "default":
        return None
    return "returns with a new UID, so ITS FORMER TOKENS END. Give new ones to pipelines and other clients outside."


def _note_binding(binding: Manifest) -> str | None:
    """Somebody may have deleted it on purpose. The accounts of its own namespace are a part of the application."""
    subjects = [
        f"{subject['kind'].lower()} {subject['name']}"
        for subject in binding.get("subjects") or ()
        if subject["kind"] != "ServiceAccount"
        or subject.get("namespace") not in (None, binding["metadata"].get("namespace"))
    ]
    if not subjects:
        return None
    return f"GIVES ACCESS BACK to {', '.join(subjects)}, with the role {binding['roleRef']['name']}."


def _note_address(service: Manifest) -> str | None:
    entries = service.get("status", {}).get("loadBalancer", {}).get("ingress", [])
    addresses = ", ".join(entry.get("ip") or entry.get("hostname", "") for entry in entries)
    return f"had the external address {addresses}, and may get another one." if addresses else None


def _note_deployment(deployment: Manifest) -> str | None:
    status = deployment.get("status", {})
    notes = []
    if deployment["spec"].get("paused"):
        notes.append("is paused, and gets no pods until you resume it.")
    if status.get("updatedReplicas", 0) < status.get("replicas", 0):
        notes.append(f"{_UNFINISHED_ROLLOUT}.")
    return " It ".join(notes)


def _note_daemon_set(daemon_set: Manifest) -> str | None:
    status = daemon_set.get("status", {})
    is_unfinished = status.get("updatedNumberScheduled", 0) < status.get("currentNumberScheduled", 0)
    return f"{_UNFINISHED_ROLLOUT}." if is_unfinished else None


def _note_stateful_set(stateful_set: Manifest) -> str | None:
    """Only its status says which revision the pods below a partition get, and a new object has none."""
    status = stateful_set.get("status", {})
    current = status.get("currentRevision")
    has_two_revisions = current != status.get("updateRevision")
    partition = stateful_set["spec"].get("updateStrategy", {}).get("rollingUpdate", {}).get("partition")
    has_old_pods = status.get("updatedReplicas", 0) < status.get("replicas", 0)
    if not (has_old_pods or (partition and has_two_revisions)):
        return None
    note = f"{_UNFINISHED_ROLLOUT}, on their old data."
    return f"{note} The former template is in controllerrevision/{current}." if has_two_revisions else note


def _note_volume_snapshot(snapshot: Manifest) -> str:
    content = snapshot.get("spec", {}).get("source", {}).get("volumeSnapshotContentName")
    if content:
        return f"is not ready until volumesnapshotcontent/{content} exists without the former UID in its reference."
    return "is TAKEN ANEW, so it does not have its former data."


_ADAPTERS: Mapping[str, Callable[[Manifest], str | None]] = {
    "ClusterRoleBinding.rbac.authorization.k8s.io": _note_binding,
    "DaemonSet.apps": _note_daemon_set,
    "Deployment.apps": _note_deployment,
    "Job.batch": _adapt_job,
    "PersistentVolume": _adapt_volume,
    "PersistentVolumeClaim": _adapt_claim,
    "Pod": _adapt_pod,
    "RoleBinding.rbac.authorization.k8s.io": _note_binding,
    "Secret": _adapt_secret,
    "Service": _note_address,
    "ServiceAccount": _note_account,
    "StatefulSet.apps": _note_stateful_set,
    _VOLUME_SNAPSHOT: _note_volume_snapshot,
}
