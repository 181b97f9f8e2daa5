# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: changes the objects of a cluster that is adopted.

Each public method returns what it still waits for.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .._addons._model import MANAGER as MANIFESTS_MANAGER
from .._kubernetes import _client, _manifests_plan, _pod_events, _readiness
from .._kubernetes._client import NODES, ApiPath, Resource
from .._problem import show_hosts
from . import _objects_plan
from ._objects_plan import LABEL

MANAGER = "quorate-adoption"
SYSTEM_NAMESPACE = "kube-system"
EXCLUDE_FROM_LOAD_BALANCERS = "node.kubernetes.io/exclude-from-external-load-balancers"
COREDNS = _client.DEPLOYMENTS.path(name="coredns", namespace=SYSTEM_NAMESPACE)
BINDINGS = Resource("/apis/rbac.authorization.k8s.io/v1", "clusterrolebindings", namespaced=False)
ACCESS_RESOURCES = (
    BINDINGS,
    Resource(BINDINGS.prefix, "clusterroles", namespaced=False),
    Resource("/apis/admissionregistration.k8s.io/v1", "validatingadmissionpolicybindings", namespaced=False),
    Resource("/apis/admissionregistration.k8s.io/v1", "validatingadmissionpolicies", namespaced=False),
)
JOIN_OBJECTS = (
    # It has the CA keys, encrypted.
    _client.SECRETS.path(name="kubeadm-certs", namespace=SYSTEM_NAMESPACE),
    # Without it, kubeadm refuses to upgrade the cluster.
    _client.CONFIG_MAPS.path(name="kubeadm-config", namespace=SYSTEM_NAMESPACE),
    BINDINGS.path(name="kubeadm:get-nodes"),
    BINDINGS.path(name="kubeadm:kubelet-bootstrap"),
    BINDINGS.path(name="kubeadm:node-autoapprove-bootstrap"),
    BINDINGS.path(name="kubeadm:node-autoapprove-certificate-rotation"),
)


class AdoptedObjects:
    """Brings the API objects into each state of the module adopted_objects, from the options of that module."""

    def __init__(self, client: _client.Client, options: Mapping[str, Any], *, apply: bool) -> None:
        self._client = client
        self._options = options
        self._apply = apply
        self.changes: list[str] = []
        self.reads_events = False

    def _merge(self, path: ApiPath, patch: Mapping[str, Any] | None, description: str) -> bool:
        """Apply a merge patch if there is one. Return whether that is a change."""
        if not patch:
            return False
        self.changes.append(description)
        if self._apply:
            self._client.merge(path, patch, manager=MANAGER)
        return True

    def _delete(self, path: ApiPath) -> None:
        existed = self._client.delete(path) if self._apply else self._client.get(path)
        if existed:
            self.changes.append(f"delete {path}")

    def _fetch_daemon_sets(self) -> list[tuple[str, ApiPath, dict[str, Any]]]:
        """Return NAMESPACE/NAME, path and content of each existing DaemonSet that units replace."""
        paths = {}
        for full_name in self._options["daemon_sets"]:
            namespace, _slash, name = full_name.partition("/")
            paths[full_name] = _client.DAEMON_SETS.path(namespace=namespace, name=name)
        existing = []
        for full_name, path in paths.items():
            daemon_set = self._client.get(path)
            if daemon_set:
                existing.append((full_name, path, daemon_set))
        return existing

    def _fetch_daemon_pods(self) -> dict[str, dict[str, Any]]:
        """Return the pods of the replaced DaemonSets on the node, by DaemonSet."""
        query = _client.select_by_field("spec.nodeName", self._options["node"])
        pods = {}
        for pod in self._client.list_objects(_client.PODS.path(), query=query):
            daemon_set = _objects_plan.get_daemon_set_name(pod)
            if daemon_set in self._options["daemon_sets"]:
                pods[daemon_set] = pod
        return pods

    def _fetch_node_names(self, selector: str) -> list[str]:
        nodes = self._client.list_objects(NODES.path(), query={"labelSelector": selector})
        return [node["metadata"]["name"] for node in nodes]

    def _exclude_nodes(self, nodes: Sequence[str]) -> None:
        """Make the DaemonSets avoid adopted nodes, and label these nodes as adopted."""
        for name, path, daemon_set in self._fetch_daemon_sets():
            self._merge(
                path, _objects_plan.build_exclusion_patch(daemon_set), f"keep the DaemonSet {name} off adopted nodes"
            )
        for name in nodes:
            path = NODES.path(name=name)
            node = self._client.request("GET", path)
            if not _objects_plan.is_adopted(node):
                self._merge(path, {"metadata": {"labels": {LABEL: "true"}}}, f"give {name} the label {LABEL}")

    def remove_daemon_pods(self) -> list[str]:
        """End the pods on the node that units will replace."""
        self._exclude_nodes([self._options["node"]])
        pods = self._fetch_daemon_pods()
        return [f"the pod {pod['metadata']['name']} has not ended" for pod in pods.values()]

    def prepare_rollback(self) -> list[str]:
        """Fail if a DaemonSet was deleted. One that was created again has to leave the adopted nodes first."""
        existing = {name for name, _path, _daemon_set in self._fetch_daemon_sets()}
        lost = set(self._options["daemon_sets"]) - existing
        if lost:
            raise _client.KubernetesError(
                "This node was not rolled back, because it would need these deleted DaemonSets: "
                f"{', '.join(sorted(lost))}. "
                "Create them again and repeat the rollback, see docs/adopt.md#give-the-cluster-back-to-kubeadm. "
                "To keep the adoption, run adopt"
            )
        self._exclude_nodes([])
        return []

    def restore_daemon_pods(self) -> list[str]:
        """Let the DaemonSets run on the node again. Wait until their pods and the node are ready."""
        path = NODES.path(name=self._options["node"])
        pods = self._fetch_daemon_pods()
        node = self._client.request("GET", path)
        if _objects_plan.is_adopted(node):
            self._merge(path, {"metadata": {"labels": {LABEL: None}}}, f"remove the label {LABEL}")
        staying = {name: pod for name, pod in pods.items() if not pod["metadata"].get("deletionTimestamp")}
        waiting = [
            f"the DaemonSet {name} has no pod on this node"
            for name in self._options["daemon_sets"]
            if name not in staying
        ]
        warnings = _pod_events.read_warnings(self._client, staying.values()) if self.reads_events else {}
        waiting += _readiness.describe_pod_problems(staying.values(), warnings=warnings)
        node_problem = _readiness.find_condition_problem(node, "Ready", since=self._options["since"])
        if node_problem:
            waiting.append(node_problem)
        return waiting

    def label_all_nodes(self) -> list[str]:
        """Label the nodes of the inventory, and fail if others lack the label. A restore may have removed it."""
        unlabelled = set(self._fetch_node_names(f"!{LABEL}"))
        self._exclude_nodes(sorted(unlabelled.intersection(self._options["nodes"])))
        others = unlabelled.difference(self._options["nodes"])
        if others:
            raise _client.KubernetesError(
                f"The nodes {show_hosts(others)} are not adopted. If the inventory lacks them, update it. If they "
                "have joined since the adoption began, drain and delete them, or run adopt_rollback and begin again"
            )
        return []

    def restore_daemon_sets(self) -> list[str]:
        """Undo the changes of the DaemonSets once no node is adopted."""
        others = self._fetch_node_names(LABEL)
        if others:
            raise _client.KubernetesError(
                f"The nodes {show_hosts(others)} are still adopted. Add them to the inventory, or delete them"
            )
        waiting = []
        for name, path, daemon_set in self._fetch_daemon_sets():
            is_changed = self._merge(
                path, _objects_plan.build_restore_patch(daemon_set), f"restore the DaemonSet {name}"
            )
            reason = "its pods are replaced" if is_changed else _readiness.check_readiness(daemon_set).reason
            if reason:
                waiting.append(f"the DaemonSet {name}: {reason}")
        return waiting

    def revoke_access(self) -> list[str]:
        """Delete the roles, bindings and admission policies that the collection has created."""
        for resource in ACCESS_RESOURCES:
            for item in self._client.list_objects(resource.path()):
                name = item["metadata"]["name"]
                if "quorate" in name and _manifests_plan.list_owned_fields(item, MANIFESTS_MANAGER):
                    self._delete(resource.path(name=name))
        return []

    def finish_adoption(self) -> list[str]:
        """Delete the objects of kubeadm, take over CoreDNS, and remove the labels of the nodes."""
        for _name, path, _daemon_set in self._fetch_daemon_sets():
            self._delete(path)
        token_paths = self._find_kubeadm_tokens()
        for path in [*JOIN_OBJECTS, *token_paths]:
            self._delete(path)
        if self._options["coredns"]:
            self._take_over_coredns()
        self._admit_load_balancers()

        # Without the labels, the pods of a remaining DaemonSet would come back.
        remaining = self._fetch_daemon_sets()
        if remaining and self._apply:
            return [f"the DaemonSet {name} is still there" for name, _path, _daemon_set in remaining]
        for name in self._fetch_node_names(LABEL):
            patch = {"metadata": {"labels": {LABEL: None}}}
            self._merge(NODES.path(name=name), patch, f"remove the label {LABEL} from {name}")
        return []

    def _admit_load_balancers(self) -> None:
        """Remove kubeadm's label if all nodes have it, because no LoadBalancer Service could get traffic."""
        label = EXCLUDE_FROM_LOAD_BALANCERS
        if self._fetch_node_names(f"!{label}"):
            return
        for name in self._fetch_node_names(label):
            patch = {"metadata": {"labels": {label: None}}}
            self._merge(NODES.path(name=name), patch, f"remove the label {label} from {name}")

    def _find_kubeadm_tokens(self) -> list[ApiPath]:
        query = _client.select_by_field("type", "bootstrap.kubernetes.io/token")
        tokens = self._client.list_objects(_client.SECRETS.path(namespace=SYSTEM_NAMESPACE), query=query)
        names = [token["metadata"]["name"] for token in tokens if _objects_plan.is_kubeadm_token(token)]
        return [_client.SECRETS.path(name=name, namespace=SYSTEM_NAMESPACE) for name in names]

    def _take_over_coredns(self) -> None:
        deployment = self._client.get(COREDNS)
        if deployment:
            patch = _objects_plan.build_takeover_patch(deployment, manager=MANIFESTS_MANAGER)
            self._merge(COREDNS, patch, "take over the Deployment coredns")
