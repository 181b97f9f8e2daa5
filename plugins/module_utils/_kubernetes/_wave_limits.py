# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds what limits the nodes that can be drained at the same time.

All limits have one form, so the choice of a wave needs to know nothing about pods.
"""

from __future__ import annotations

import collections
import dataclasses
import functools
import json
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, TypedDict

from . import _client, _drain_plan, _placement, _replicas, _requests, _volumes
from ._model import KubernetesObject

SHARE = 5
"""A wave takes at most one in so many nodes."""

LOCAL_VOLUMES = "local volumes"

NodeNames = frozenset[str]
NodeTest = Callable[[KubernetesObject, KubernetesObject], bool]


class Limit(TypedDict):
    """Something of which each node uses an amount while it is drained. A wave may use C(most) of it."""

    name: str
    most: int
    uses: dict[str, int]


@dataclasses.dataclass(frozen=True)
class Objects:
    """What the API has. C(pods) is read once, so it need not fit into memory."""

    nodes: Sequence[KubernetesObject]
    pods: Iterable[KubernetesObject]
    workloads: Iterable[KubernetesObject] = ()  # Deployments and StatefulSets, with their kind
    budgets: Iterable[KubernetesObject] = ()
    volumes: Iterable[KubernetesObject] = ()


def compute_share(count: int) -> int:
    """Return a fifth of some nodes, or one."""
    return max(1, count // SHARE)


def read(client: _client.Client, nodes: Sequence[KubernetesObject]) -> list[Limit]:
    def iterate(resource: _client.Resource) -> Iterator[KubernetesObject]:
        return _client.iterate_objects(client, resource.path())

    workloads = (
        {**workload, "kind": kind}
        for kind in ("Deployment", "StatefulSet")
        for workload in iterate(_replicas.RESOURCES[kind])
    )
    objects = Objects(
        nodes=nodes,
        pods=iterate(_client.PODS),
        workloads=workloads,
        budgets=iterate(_client.BUDGETS),
        volumes=iterate(_volumes.VOLUMES),
    )
    return find_limits(objects)


def find_limits(objects: Objects) -> list[Limit]:
    """Return the limits that some nodes can exceed together."""
    places = _Places(objects.nodes, _index_volumes(objects.volumes))
    applications = _Applications(_find_operators(objects.workloads), _index_budgets(objects.budgets))
    room = _Room({node["metadata"]["name"]: _requests.read_allocatable(node) for node in objects.nodes})
    for pod in filter(_occupies_node, objects.pods):
        room.take(pod)
        can_move = not _stays_on_its_node(pod) and len(places.find_suited(pod)) > 1
        if can_move:
            room.ask_for(pod, places.find_open(pod))
        applications.add(pod, can_move=can_move, has_local_volume=places.has_local_volume(pod))
    return [limit for limit in (*applications.list_limits(), *room.list_limits()) if _can_be_exceeded(limit)]


def _occupies_node(pod: KubernetesObject) -> bool:
    has_ended = pod["status"].get("phase") in ("Succeeded", "Failed") or pod["metadata"].get("deletionTimestamp")
    return bool(pod["spec"].get("nodeName")) and not has_ended


def _can_be_exceeded(limit: Limit) -> bool:
    return len(limit["uses"]) > 1 and sum(limit["uses"].values()) > limit["most"]


def _stays_on_its_node(pod: KubernetesObject) -> bool:
    """Return whether a pod belongs to a DaemonSet, or is a static pod."""
    return _get_type(_replicas.find_controller(pod)) in (("apps/v1", "DaemonSet"), ("v1", "Node"))


def _get_type(owner: KubernetesObject) -> tuple[Any, Any]:
    return owner.get("apiVersion"), owner.get("kind")


def _find_operator(thing: KubernetesObject) -> str:
    """Return the custom resource that controls an object. Empty if there is none."""
    owner = _replicas.find_controller(thing)
    if not owner or owner["apiVersion"] in ("v1", "apps/v1", "batch/v1"):
        return ""
    return f"{owner['kind']} {thing['metadata']['namespace']}/{owner['name']}"


def _find_operators(workloads: Iterable[KubernetesObject]) -> dict[_replicas.Workload, str]:
    """Some operators run each member of a database as a StatefulSet or Deployment of its own."""
    operators = {}
    for workload in workloads:
        metadata = workload["metadata"]
        has_members = workload["kind"] == "StatefulSet" or workload["spec"].get("replicas") == 1
        if has_members and (operator := _find_operator(workload)):
            operators[_replicas.Workload(workload["kind"], metadata["namespace"], metadata["name"])] = operator
    return operators


def _index_budgets(budgets: Iterable[KubernetesObject]) -> dict[str, list[KubernetesObject]]:
    by_namespace: dict[str, list[KubernetesObject]] = {}
    for budget in budgets:
        by_namespace.setdefault(budget["metadata"]["namespace"], []).append(budget)
    return by_namespace


def _index_volumes(volumes: Iterable[KubernetesObject]) -> dict[tuple[str, str], KubernetesObject]:
    """Return the volumes that only some nodes can use, by the namespace and name of their claim."""
    by_claim = {}
    for volume in volumes:
        claim = volume["spec"].get("claimRef")
        if claim and volume["spec"].get("nodeAffinity"):
            by_claim[claim.get("namespace"), claim.get("name")] = volume
    return by_claim


def _avoids_other_pods(pod: KubernetesObject) -> bool:
    """Return whether other pods can keep the replacement of a pod Pending until its node is uncordoned."""
    spec = pod["spec"]
    anti_affinity = (spec.get("affinity") or {}).get("podAntiAffinity") or {}
    constraints = spec.get("topologySpreadConstraints") or ()
    ports = [port for container in spec["containers"] for port in container.get("ports") or ()]
    return (
        bool(anti_affinity.get("requiredDuringSchedulingIgnoredDuringExecution"))
        or any(constraint["whenUnsatisfiable"] == "DoNotSchedule" for constraint in constraints)
        or any(port.get("hostPort") for port in ports)
    )


class _Places:
    """Finds the nodes for a pod. Most pods have the same rules, so it judges each set of rules once."""

    def __init__(self, nodes: Sequence[KubernetesObject], volumes: Mapping[tuple[str, str], KubernetesObject]) -> None:
        self._nodes = nodes
        self._volumes = volumes
        self._found: dict[str, NodeNames] = {}

    def find_suited(self, pod: KubernetesObject) -> NodeNames:
        """Return the nodes that take a pod once they are healthy and uncordoned."""
        return self._select_for_pod(_placement.suits, pod)

    def find_open(self, pod: KubernetesObject) -> NodeNames:
        """Return the nodes that take a pod now."""
        return self._select_for_pod(_placement.accepts, pod)

    def has_local_volume(self, pod: KubernetesObject) -> bool:
        return any(len(nodes) == 1 for nodes in self._select_for_volumes(pod))

    def _select_for_pod(self, test: NodeTest, pod: KubernetesObject) -> NodeNames:
        spec = pod["spec"]
        rules = [spec.get("nodeSelector"), (spec.get("affinity") or {}).get("nodeAffinity"), spec.get("tolerations")]
        nodes = self._select(test, pod, rules=rules)
        for with_volume in self._select_for_volumes(pod):
            nodes &= with_volume
        return nodes

    def _select_for_volumes(self, pod: KubernetesObject) -> Iterator[NodeNames]:
        for entry in pod["spec"].get("volumes") or ():
            claim = (entry.get("persistentVolumeClaim") or {}).get("claimName", "")
            if volume := self._volumes.get((pod["metadata"]["namespace"], claim)):
                yield self._select(_placement.has_volume, volume, rules=volume["spec"]["nodeAffinity"])

    def _select(self, test: NodeTest, thing: KubernetesObject, *, rules: object) -> NodeNames:
        key = json.dumps([test.__name__, rules], sort_keys=True)
        if key not in self._found:
            self._found[key] = frozenset(node["metadata"]["name"] for node in self._nodes if test(node, thing))
        return self._found[key]


class _Applications:
    """Counts the pods of each application on each node."""

    def __init__(
        self, operators: Mapping[_replicas.Workload, str], budgets: Mapping[str, Sequence[KubernetesObject]]
    ) -> None:
        self._operators = operators
        self._budgets = budgets
        self._pods: dict[str, collections.Counter[str]] = collections.defaultdict(collections.Counter)
        self._rules: dict[str, Callable[[int], int]] = {}

    def add(self, pod: KubernetesObject, *, can_move: bool, has_local_volume: bool) -> None:
        namespace = pod["metadata"]["namespace"]
        budgets = [budget for budget in self._budgets.get(namespace, ()) if _drain_plan.covers(budget, pod)]
        needs_its_node = not can_move or _avoids_other_pods(pod)
        if budgets:
            # The drain waits for a budget. But it would wait in vain for a pod that needs another node of its wave.
            if needs_its_node:
                self._add_to_budgets(pod, budgets)
            return

        if has_local_volume:
            self._count(pod, LOCAL_VOLUMES, rule=_allow_one)
        owner = _replicas.find_controller(pod)
        workload = _replicas.find_workload(pod)
        if operator := self._operators.get(workload) if workload else _find_operator(pod):
            self._count(pod, operator, rule=_allow_one)
        elif _get_type(owner) == ("apps/v1", "DaemonSet"):
            self._count(pod, f"DaemonSet {namespace}/{owner['name']}", rule=compute_share)
        elif workload and workload.kind == "StatefulSet":
            self._count(pod, str(workload), rule=_allow_one)
        elif workload and needs_its_node:
            self._count(pod, str(workload), rule=compute_share)

    def _add_to_budgets(self, pod: KubernetesObject, budgets: Iterable[KubernetesObject]) -> None:
        for budget in budgets:
            name = f"PodDisruptionBudget {budget['metadata']['namespace']}/{budget['metadata']['name']}"
            allowed = (budget.get("status") or {}).get("disruptionsAllowed", 0)
            self._count(pod, name, rule=functools.partial(min, allowed))

    def _count(self, pod: KubernetesObject, name: str, *, rule: Callable[[int], int]) -> None:
        """C(rule) returns how many of all counted pods a wave may take."""
        self._pods[name][pod["spec"]["nodeName"]] += 1
        self._rules[name] = rule

    def list_limits(self) -> Iterator[Limit]:
        for name, pods in sorted(self._pods.items()):
            yield Limit(name=name, most=max(1, self._rules[name](sum(pods.values()))), uses=dict(pods))


def _allow_one(_count: int) -> int:
    return 1


class _Room:
    """Estimates whether the pods of a wave fit onto the other nodes, from the sums of their requests.

    A drained node uses what its pods request, and what was free on it.
    """

    def __init__(self, allocatable: dict[str, collections.Counter[str]]) -> None:
        self._free = allocatable
        # The nodes that take some pods -> the node that they run on -> their requests
        self._asked: dict[NodeNames, dict[str, collections.Counter[str]]] = {}

    def take(self, pod: KubernetesObject) -> None:
        if (node := pod["spec"]["nodeName"]) in self._free:
            self._free[node] -= _requests.read_requests(pod)

    def ask_for(self, pod: KubernetesObject, targets: NodeNames) -> None:
        by_node = self._asked.setdefault(targets, {})
        by_node.setdefault(pod["spec"]["nodeName"], collections.Counter()).update(_requests.read_requests(pod))

    def list_limits(self) -> Iterator[Limit]:
        for targets in self._asked:
            for resource, asked in sorted(self._sum_requests(targets).items()):
                free = collections.Counter({node: self._free[node][resource] for node in targets})
                yield Limit(name=f"free {resource}", most=sum(free.values()), uses=dict(asked + free))

    def _sum_requests(self, targets: NodeNames) -> dict[str, collections.Counter[str]]:
        """Return the requests of the pods that no nodes but these take, by resource and by their present node."""
        sums: dict[str, collections.Counter[str]] = collections.defaultdict(collections.Counter)
        for own_targets, by_node in self._asked.items():
            if own_targets <= targets:
                for node, requests in by_node.items():
                    for resource, amount in requests.items():
                        sums[resource][node] += amount
        return sums
