# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: changes the objects of a cluster that is adopted. Each public method returns what it still waits for."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._addons._model import MANAGER as OF_MANIFESTS
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _objects_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._objects_plan import LABEL
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _manifests_plan, _readiness
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._client import NODES, ApiPath, Resource
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts

MANAGER, SYSTEM = "quorate-adoption", "kube-system"
COREDNS = _client.DEPLOYMENTS.path(name="coredns", namespace=SYSTEM)
BINDINGS = Resource("/apis/rbac.authorization.k8s.io/v1", "clusterrolebindings", namespaced=False)
ACCESS = (
    BINDINGS,
    Resource(BINDINGS.prefix, "clusterroles", namespaced=False),
    Resource("/apis/admissionregistration.k8s.io/v1", "validatingadmissionpolicybindings", namespaced=False),
    Resource("/apis/admissionregistration.k8s.io/v1", "validatingadmissionpolicies", namespaced=False),
)
FOR_JOINS = (
    # It has the CA keys, encrypted.
    _client.SECRETS.path(name="kubeadm-certs", namespace=SYSTEM),
    # Without it, kubeadm refuses to upgrade the cluster.
    _client.CONFIG_MAPS.path(name="kubeadm-config", namespace=SYSTEM),
    *(
        BINDINGS.path(name=f"kubeadm:{name}")
        for name in (
            "get-nodes",
            "kubelet-bootstrap",
            "node-autoapprove-bootstrap",
            "node-autoapprove-certificate-rotation",
        )
    ),
)


class AdoptedObjects:
    """The options are those of the module adopted_objects."""

    def __init__(self, client: _client.Client, options: Mapping[str, Any], *, apply: bool) -> None:
        self._client, self._options, self._apply = client, options, apply
        self.words: list[str] = []

    def _merge(self, path: ApiPath, patch: Mapping[str, Any] | None, words: str) -> bool:
        if patch:
            self.words.append(words)
            if self._apply:
                self._client.merge(path, patch, manager=MANAGER)
        return bool(patch)

    def _delete(self, path: ApiPath) -> None:
        if self._client.delete(path) if self._apply else self._client.get(path):
            self.words.append(f"delete {path}")

    def _daemon_sets(self) -> list[tuple[str, ApiPath, dict[str, Any]]]:
        paths = {
            one: _client.DAEMON_SETS.path(namespace=one.partition("/")[0], name=one.partition("/")[2])
            for one in self._options["daemon_sets"]
        }
        return [(name, path, found) for name, path in paths.items() if (found := self._client.get(path))]

    def _pods(self) -> dict[str, dict[str, Any]]:
        """Those on the node, by their DaemonSet."""
        pods = self._client.collection(
            _client.PODS.path(), query=_client.with_field("spec.nodeName", self._options["node"])
        )
        return {name: pod for pod in pods if (name := _objects_plan.owner(pod)) in self._options["daemon_sets"]}

    def _nodes(self, selector: str) -> list[str]:
        return [
            one["metadata"]["name"] for one in self._client.collection(NODES.path(), query={"labelSelector": selector})
        ]

    def _exclude(self, nodes: Sequence[str]) -> None:
        for name, path, found in self._daemon_sets():
            self._merge(path, _objects_plan.excluding(found), f"keep the DaemonSet {name} off adopted nodes")
        for name in nodes:
            if not _objects_plan.is_adopted(self._client.request("GET", NODES.path(name=name))):
                self._merge(
                    NODES.path(name=name), {"metadata": {"labels": {LABEL: "true"}}}, f"give {name} the label {LABEL}"
                )

    def vacated(self) -> list[str]:
        self._exclude([self._options["node"]])
        pods = self._pods()
        return [f"the pod {pod['metadata']['name']} has not ended" for pod in pods.values()]

    def intact(self) -> list[str]:
        """A DaemonSet that was created again has to leave the adopted nodes first."""
        if lost := set(self._options["daemon_sets"]).difference(name for name, _path, _found in self._daemon_sets()):
            raise _client.KubernetesError(
                f"This node was not given back, because it would need these deleted DaemonSets: {', '.join(sorted(lost))}. Create them "
                "again and repeat the rollback, see docs/adopt.md#give-the-cluster-back-to-kubeadm. To keep the adoption, run adopt"
            )
        self._exclude([])
        return []

    def reinstated(self) -> list[str]:
        path, pods = NODES.path(name=self._options["node"]), self._pods()
        if _objects_plan.is_adopted(node := self._client.request("GET", path)):
            self._merge(path, {"metadata": {"labels": {LABEL: None}}}, f"remove the label {LABEL}")
        staying = {name: pod for name, pod in pods.items() if not pod["metadata"].get("deletionTimestamp")}
        waiting = [
            f"the DaemonSet {name} has no pod on this node"
            for name in self._options["daemon_sets"]
            if name not in staying
        ]
        waiting += _readiness.pod_problems(staying.values())
        waiting += filter(None, [_readiness.condition_problem(node, "Ready", since=self._options["since"])])
        return waiting

    def adopted(self) -> list[str]:
        """A restore may have taken the labels away."""
        lacking = set(self._nodes(f"!{LABEL}"))
        self._exclude(sorted(lacking.intersection(self._options["nodes"])))
        if others := lacking.difference(self._options["nodes"]):
            raise _client.KubernetesError(
                f"The nodes {show_hosts(others)} are not adopted. If the inventory lacks them, update it. If they have joined since the "
                "adoption began, drain and delete them, or run adopt_rollback and begin again"
            )
        return []

    def returned(self) -> list[str]:
        if others := self._nodes(LABEL):
            raise _client.KubernetesError(
                f"The nodes {show_hosts(others)} are still adopted. Add them to the inventory, or delete them"
            )
        waiting = []
        for name, path, found in self._daemon_sets():
            is_changed = self._merge(path, _objects_plan.restoring(found), f"restore the DaemonSet {name}")
            if reason := "its pods are replaced" if is_changed else _readiness.readiness(found).reason:
                waiting.append(f"the DaemonSet {name}: {reason}")
        return waiting

    def revoked(self) -> list[str]:
        for resource in ACCESS:
            for one in self._client.collection(resource.path()):
                if "quorate" in one["metadata"]["name"] and _manifests_plan.owned_fields(one, OF_MANIFESTS):
                    self._delete(resource.path(name=one["metadata"]["name"]))
        return []

    def finished(self) -> list[str]:
        for _name, path, _found in self._daemon_sets():
            self._delete(path)
        query = _client.with_field("type", "bootstrap.kubernetes.io/token")
        tokens = filter(
            _objects_plan.is_of_kubeadm, self._client.collection(_client.SECRETS.path(namespace=SYSTEM), query=query)
        )
        for path in (
            *FOR_JOINS,
            *(_client.SECRETS.path(name=one["metadata"]["name"], namespace=SYSTEM) for one in tokens),
        ):
            self._delete(path)
        if self._options["coredns"] and (deployment := self._client.get(COREDNS)):
            self._merge(
                COREDNS, _objects_plan.inheriting(deployment, manager=OF_MANIFESTS), "take over the Deployment coredns"
            )
        # Without the labels, their pods would come back.
        if left := [
            f"the DaemonSet {name} is still there" for name, _path, _found in self._daemon_sets() if self._apply
        ]:
            return left
        for name in self._nodes(LABEL):
            patch = {"metadata": {"labels": {LABEL: None}}}
            self._merge(NODES.path(name=name), patch, f"remove the label {LABEL} from {name}")
        return []
