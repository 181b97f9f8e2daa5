# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: gives objects a namespace, as C(kubectl apply --namespace) does."""

from __future__ import annotations

from collections.abc import Iterable

from ....module_utils._kubernetes import _manifests_plan
from ._model import Manifest

_CLUSTER_GROUPS = (
    "admissionregistration.k8s.io",
    "apiextensions.k8s.io",
    "apiregistration.k8s.io",
    "flowcontrol.apiserver.k8s.io",
    "node.k8s.io",
)
_CLUSTER_KINDS = {
    "": ("Namespace", "Node", "PersistentVolume"),
    "networking.k8s.io": ("IngressClass",),
    "rbac.authorization.k8s.io": ("ClusterRole", "ClusterRoleBinding"),
    "scheduling.k8s.io": ("PriorityClass",),
    "storage.k8s.io": ("CSIDriver", "StorageClass"),
}


def set_namespace(objects: Iterable[Manifest], namespace: str) -> None:
    """Put the objects that name no namespace into this one.

    Only the API server knows the scope of all kinds. The module manifests drops a namespace that a kind cannot have.
    """
    for manifest in objects:
        group, kind, _namespace, _name = _manifests_plan.identify(manifest).key
        is_cluster_scoped = group in _CLUSTER_GROUPS or kind in _CLUSTER_KINDS.get(group, ())
        if not is_cluster_scoped and not manifest["metadata"].get("namespace"):
            manifest["metadata"] = {**manifest["metadata"], "namespace": namespace}
