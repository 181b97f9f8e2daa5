# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: starts the replacement of a Deployment's only pod while that pod still serves.

The pod loses the label by which its ReplicaSet selects it, so the ReplicaSet creates another. Services still select
it. The Deployment does not change, so an autoscaler or a GitOps tool has nothing to undo.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _replicas
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._model import KubernetesObject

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
        if "persistentVolumeClaim" in volume:
            name = volume["persistentVolumeClaim"]["claimName"]
            if claim := client.get(CLAIMS.path(name=name, namespace=pod["metadata"]["namespace"])):
                claims.append(claim)
    return claims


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
    for claim in claims:
        if SHARED_MODES.isdisjoint(claim["spec"]["accessModes"]):
            return f"it has one replica, and only one node can use its PVC {claim['metadata']['name']}"
    for volume in pod["spec"].get("volumes") or []:
        if HARMLESS_VOLUMES.isdisjoint(volume) and "persistentVolumeClaim" not in volume:
            return f"it has one replica, and its volume {volume['name']} may not be safe for two pods"
    return "" if is_requested else "it has one replica, and workers_drain_surge is off"


def release(client: _client.Client, pod: KubernetesObject) -> None:
    """Take a pod out of its ReplicaSet. That stays its owner, so the pod is still deleted with its Deployment."""
    template_hash = pod["metadata"]["labels"][_replicas.TEMPLATE_HASH]
    _patch(client, pod, label=None, annotation=template_hash)


def put_back(client: _client.Client, pods: Iterable[KubernetesObject]) -> None:
    """Return released pods to their ReplicaSets, which then delete the surplus."""
    for pod in pods:
        template_hash = _replicas.get_released_hash(pod)
        if template_hash and not pod["metadata"].get("deletionTimestamp"):
            _patch(client, pod, label=template_hash, annotation=None)


def _patch(client: _client.Client, pod: KubernetesObject, *, label: Optional[str], annotation: Optional[str]) -> None:
    metadata = pod["metadata"]
    owners = [
        {**owner, "controller": bool(label)} if owner["kind"] == "ReplicaSet" else owner
        for owner in metadata.get("ownerReferences") or []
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
