# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: counts the ready pods of applications, and waits until they have them again."""

from __future__ import annotations

import collections
import dataclasses
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, Optional

from . import _client, _placement, _pod_events, _replicas, _surge, _volumes
from ._model import KubernetesObject
from ._replicas import Workload

Count = tuple[int, int]
"""How many pods of an application are ready, and how many it is to have."""

OPERATOR_PODS = {
    "labelSelector": f"!{_replicas.TEMPLATE_HASH},!controller-revision-hash",
    "fieldSelector": "spec.restartPolicy=Always,status.phase!=Succeeded,status.phase!=Failed",
}
UNSCHEDULED_PODS = {"fieldSelector": "spec.nodeName=,status.phase=Pending"}
POLL_SECONDS = 1.0
MAX_EXPLAINED = 5
MAX_SINGLE_READS = 20
"""For more workloads than this, lists are faster."""


@dataclasses.dataclass(frozen=True)
class Shortage:
    """The applications that have not got their ready pods back, with a description by the name of each.

    Attributes:
        missing: those that should have.
        tolerated: those whose downtime is accepted, or that wait for a node that is out for maintenance.
    """

    missing: Mapping[str, str]
    tolerated: Mapping[str, str]


def find_application(pod: KubernetesObject) -> Optional[Workload]:
    """Return the workload of a pod, or the object for which an operator runs it. None for pods that are meant to end."""
    if workload := _replicas.find_workload(pod):
        return workload
    owner = _replicas.find_controller(pod)
    if not owner or pod["spec"].get("restartPolicy") != "Always" or owner["apiVersion"] == "apps/v1":
        return None
    # A static pod belongs to its Node.
    if owner["kind"] == "Node" or not _replicas.OBJECT_NAME.fullmatch(owner["name"]):
        return None
    # With the group, because operators have kinds such as StatefulSet too.
    group = owner["apiVersion"].rpartition("/")[0]
    kind = f"{owner['kind']}.{group}" if group else owner["kind"]
    return Workload(kind, pod["metadata"]["namespace"], owner["name"])


def list_objects(client: _client.Client, resource: _client.Resource, *, labels: str = "") -> Iterator[dict[str, Any]]:
    """Yield the objects of all namespaces, without their largest part."""
    for item in _client.iterate_objects(client, resource.path(), query={"labelSelector": labels}):
        item["metadata"].pop("managedFields", None)
        yield item


def read_workloads(client: _client.Client) -> dict[Workload, KubernetesObject]:
    workloads: dict[Workload, KubernetesObject] = {}
    for kind, resource in _replicas.RESOURCES.items():
        labels = f"!{_replicas.TEMPLATE_HASH}" if kind == "ReplicaSet" else ""
        for workload in list_objects(client, resource, labels=labels):
            template = workload["spec"]["template"]
            workload["spec"]["template"] = {"spec": {"nodeName": template["spec"].get("nodeName")}}
            workloads[Workload(kind, workload["metadata"]["namespace"], workload["metadata"]["name"])] = workload
    return workloads


def count_running(client: _client.Client, workloads: Mapping[Workload, KubernetesObject]) -> dict[str, Count]:
    """Count the pods of each application that has a ready one."""
    counts = {**_count_workloads(workloads), **_count_operator_pods(client)}
    return {str(name): count for name, count in counts.items() if min(count) > 0}


def list_abandoned(client: _client.Client, leaving: Sequence[str]) -> list[str]:
    """Return C(NAMESPACE/NAME) of each application with a volume that only these nodes can use."""
    if not leaving:
        return []
    staying = [node for node in list_objects(client, _client.NODES) if node["metadata"]["name"] not in leaving]
    lost = {
        volume["metadata"]["name"]
        for volume in list_objects(client, _volumes.VOLUMES)
        if not any(_placement.has_volume(node, volume) for node in staying)
    }
    names = set()
    for node in leaving:
        for pod in client.list_objects(_client.PODS.path(), query=_client.select_by_field("spec.nodeName", node)):
            name = find_application(pod)
            if name and any(claim["spec"].get("volumeName") in lost for claim in _surge.read_claims(client, pod)):
                names.add(f"{name.namespace}/{name.name}")
    return sorted(names)


def count_after_return(client: _client.Client, node_name: str) -> dict[str, Count]:
    """Count the pods that applications have once a cordoned node is back, if some of them can run only there."""
    nodes = list(list_objects(client, _client.NODES))
    if not any(node["metadata"]["name"] == node_name and node["spec"].get("unschedulable") for node in nodes):
        return {}
    volumes = {volume["metadata"]["name"]: volume for volume in list_objects(client, _volumes.VOLUMES)}
    waiting: collections.Counter[Workload] = collections.Counter()
    for pod in list_unscheduled_pods(client):
        needed = [volumes.get(claim["spec"].get("volumeName")) for claim in _surge.read_claims(client, pod)]
        suitable = [
            node["metadata"]["name"]
            for node in nodes
            if _placement.suits(node, pod) and all(_placement.has_volume(node, volume) for volume in needed)
        ]
        application = find_application(pod)
        if application and suitable == [node_name]:
            waiting[application] += 1
    counts = _count(client, list(waiting))
    return {str(name): (ready + waiting[name], wanted) for name, (ready, wanted) in counts.items()}


def is_back(before: Count, now: Count) -> bool:
    """Return whether an application runs as well as before. It may have been scaled, and may have lacked pods then."""
    ready_before, wanted_before = before
    ready, wanted = now
    lacked = max(wanted_before - ready_before, 0)
    needed = max(wanted - lacked, 1)
    return ready >= min(needed, ready_before, wanted)


def await_return(
    client: _client.Client,
    before: Mapping[str, Count],
    *,
    seconds: float,
    accepted: Sequence[str] = (),
    absent_nodes: Sequence[str] = (),
) -> Shortage:
    """Wait until applications run as well as before. Deleted ones do not count.

    Args:
        client: the client of the API.
        before: their pods before the run.
        seconds: how long to wait.
        accepted: patterns for those that are not waited for.
        absent_nodes: the nodes that are out for maintenance.
    """
    deadline = time.monotonic() + seconds
    names = [Workload.parse(name) for name in before]
    while True:
        try:
            counts = _count(client, names)
            names = [name for name in counts if not is_back(before[str(name)], counts[name])]
            excuses = _find_absent_nodes(client, absent_nodes) if names else {}
        except _client.KubernetesError as error:
            if not error.is_transient or time.monotonic() >= deadline:
                raise
        else:
            excuses.update({name: "you have accepted that" for name in names if name.matches(accepted)})
            if excuses.keys() >= set(names) or time.monotonic() >= deadline:
                return _describe_shortage(client, {name: counts[name] for name in names}, excuses)
        time.sleep(POLL_SECONDS)


def list_unscheduled_pods(client: _client.Client) -> Iterator[KubernetesObject]:
    return _client.iterate_objects(client, _client.PODS.path(), query=UNSCHEDULED_PODS)


def _count(client: _client.Client, names: Sequence[Workload]) -> dict[Workload, Count]:
    """Count the pods of those applications that still exist."""
    built_in = [name for name in names if name.kind in _replicas.RESOURCES]
    counts = _count_workloads(_read_some(client, built_in))
    if len(built_in) < len(names):
        counts.update(_count_operator_pods(client))
    return {name: counts[name] for name in names if name in counts}


def _read_some(client: _client.Client, names: Sequence[Workload]) -> dict[Workload, KubernetesObject]:
    if len(names) > MAX_SINGLE_READS:
        return read_workloads(client)
    return {name: workload for name in names if (workload := client.get(name.path))}


def _count_workloads(workloads: Mapping[Workload, KubernetesObject]) -> dict[Workload, Count]:
    living = {name: one for name, one in workloads.items() if not one["metadata"].get("deletionTimestamp")}
    return {name: _replicas.count_replicas(workload) for name, workload in living.items()}


def _count_operator_pods(client: _client.Client) -> dict[Workload, Count]:
    """Only an operator knows how many pods it wants, so those that exist stand for that."""
    counts: dict[Workload, Count] = {}
    for pod in _client.iterate_objects(client, _client.PODS.path(), query=OPERATOR_PODS):
        name = find_application(pod)
        if name and name.kind not in _replicas.RESOURCES:
            ready, wanted = counts.get(name, (0, 0))
            counts[name] = (ready + _replicas.is_ready(pod), wanted + 1)
    return counts


def _find_absent_nodes(client: _client.Client, names: Iterable[str]) -> dict[Workload, str]:
    """Say for which of these nodes an application waits, if no other node takes one of its pods."""
    nodes = [node for name in names if (node := client.get(_client.NODES.path(name=name)))]
    excuses = {}
    for pod in filter(_replicas.is_unschedulable, list_unscheduled_pods(client) if nodes else ()):
        application = find_application(pod)
        for node in nodes:
            if application and _placement.suits(node, pod):
                excuses[application] = f"it waits for {node['metadata']['name']}, which is out for maintenance"
    return excuses


def _describe_shortage(
    client: _client.Client, counts: Mapping[Workload, Count], excuses: Mapping[Workload, str]
) -> Shortage:
    missing: dict[str, str] = {}
    tolerated: dict[str, str] = {}
    for name, (ready, wanted) in counts.items():
        state = f"{ready} of {wanted} pods are ready"
        if name in excuses:
            tolerated[str(name)] = f"{state}, and {excuses[name]}"
        else:
            causes = _explain(client, name) if len(missing) < MAX_EXPLAINED else []
            missing[str(name)] = "; ".join([state, *causes[:1]])
    return Shortage(missing, tolerated)


def _explain(client: _client.Client, name: Workload) -> list[str]:
    """Return why an application lacks pods."""
    workload = client.get(name.path) if name.kind in _replicas.RESOURCES else None
    if workload and (stall := _replicas.find_stall(workload, (), now=time.time())):
        return [stall.reason]
    pods = []
    for pod in _client.iterate_objects(client, _client.PODS.path(namespace=name.namespace)):
        owner = _replicas.find_controller(pod)
        is_own = find_application(pod) == name or (owner.get("kind"), owner.get("name")) == (name.kind, name.name)
        if is_own and not _replicas.is_ready(pod) and not pod["metadata"].get("deletionTimestamp"):
            pods.append(pod)
    return _pod_events.describe_pod_problems(client, pods[:1])
