# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: starts the replacement of a Deployment's only pod while that pod still serves.

The pod loses the label by which its ReplicaSet selects it, so the ReplicaSet creates another. Services still select
it. The Deployment does not change, so an autoscaler or a GitOps tool has nothing to undo.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any, Optional

from . import _client, _drain_plan, _replicas
from ._model import KubernetesObject

MANAGER = "quorate-drain"
CLAIMS = _client.Resource("/api/v1", "persistentvolumeclaims", namespaced=True)

SHARED_MODES = frozenset(("ReadWriteMany", "ReadOnlyMany"))
HARMLESS_VOLUMES = frozenset(
    ("configMap", "csi", "downwardAPI", "emptyDir", "ephemeral", "hostPath", "image", "nfs", "projected", "secret")
)
"""A pod on another node gets a volume of its own, or may share it."""


def read_claims(client: _client.Client, pod: KubernetesObject) -> list[KubernetesObject]:
    """Return the PersistentVolumeClaims that a pod names."""
    claims: list[KubernetesObject] = []
    for volume in pod["spec"].get("volumes") or []:
        name = volume.get("persistentVolumeClaim", {}).get("claimName", "")
        if not _replicas.OBJECT_NAME.fullmatch(name):
            continue
        if claim := client.get(CLAIMS.path(name=name, namespace=pod["metadata"]["namespace"])):
            claims.append(claim)
    return claims


def find_exclusive_claim(claims: Iterable[KubernetesObject]) -> str:
    """Return the name of a claim that only one node can use. Empty if there is none."""
    names = (claim["metadata"]["name"] for claim in claims if SHARED_MODES.isdisjoint(claim["spec"]["accessModes"]))
    return next(names, "")


def explain_gap(
    workload: KubernetesObject, pod: KubernetesObject, claims: Iterable[KubernetesObject], *, is_requested: bool
) -> str:
    """Return why the only pod of a workload stops before its replacement starts. Empty if it need not."""
    strategy = workload["spec"].get("strategy")
    # Only a Deployment has one.
    if not strategy:
        return "it has one replica"
    if strategy["type"] != "RollingUpdate" or strategy["rollingUpdate"]["maxSurge"] in (0, "0%"):
        return "it has one replica, and its strategy allows no second pod"
    if claim := find_exclusive_claim(claims):
        return f"it has one replica, and only one node can use its PVC {claim}"
    for volume in pod["spec"].get("volumes") or []:
        if HARMLESS_VOLUMES.isdisjoint(volume) and "persistentVolumeClaim" not in volume:
            return f"it has one replica, and its volume {volume['name']} may not be safe for two pods"
    return "" if is_requested else "it has one replica, and workers_drain_surge is off"


def would_evade(budgets: Sequence[KubernetesObject], pod: KubernetesObject) -> bool:
    """Return whether a second pod would get around one of the PodDisruptionBudgets that cover a pod.

    A budget that asks for a number of pods is met by the second one. One that allows no eviction at all would count it
    as a spare, and one that selects by the label of the ReplicaSet would lose the first.
    """
    labels = {key: value for key, value in pod["metadata"]["labels"].items() if key != _replicas.TEMPLATE_HASH}
    for budget in budgets:
        spec = budget["spec"]
        if spec.get("maxUnavailable") in (0, "0%") or spec.get("minAvailable") == "100%":
            return True
        if not _drain_plan.matches_selector(spec["selector"], labels):
            return True
    return False


def release(client: _client.Client, pod: KubernetesObject) -> None:
    """Take a pod out of its ReplicaSet. That stays its owner, so the pod is still deleted with its Deployment."""
    template_hash = pod["metadata"]["labels"][_replicas.TEMPLATE_HASH]
    _patch(client, pod, _replicas.find_controller(pod), label=None, annotation=template_hash)


def put_back(client: _client.Client, pods: Iterable[KubernetesObject]) -> list[str]:
    """Return released pods to their ReplicaSets, which then delete the surplus. Return a warning for each that stays out.

    A policy or a webhook of one namespace must not keep a node cordoned.
    """
    warnings = []
    for pod in pods:
        owner = _replicas.find_former_controller(pod)
        if not owner or pod["metadata"].get("deletionTimestamp"):
            continue
        try:
            _patch(client, pod, owner, label=_replicas.get_released_hash(pod), annotation=None)
        except _client.KubernetesError as error:
            # This raises if the API server is at fault, and the caller then tries again.
            client.wait_ready(0)
            warnings.append(
                f"The pod {_drain_plan.format_pod_name(pod)} cannot be put back into its ReplicaSet: {error} "
                "Delete it once its Deployment has another ready pod."
            )
    return warnings


def _patch(
    client: _client.Client,
    pod: KubernetesObject,
    replica_set: KubernetesObject,
    *,
    label: Optional[str],
    annotation: Optional[str],
) -> None:
    metadata = pod["metadata"]
    owners = [
        {**owner, "controller": bool(label)} if owner == replica_set else owner for owner in metadata["ownerReferences"]
    ]
    changes: dict[str, Any] = {
        "labels": {_replicas.TEMPLATE_HASH: label},
        "annotations": {_replicas.RELEASED: annotation},
        "ownerReferences": owners,
    }
    path = _client.PODS.path(name=metadata["name"], namespace=metadata["namespace"])
    try:
        client.merge(path, {"metadata": changes}, manager=MANAGER)
    except _client.KubernetesError as error:
        if error.status != 404:
            raise
