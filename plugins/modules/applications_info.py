#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: applications_info
short_description: Internal. Read which applications are ready, and which ones a run would interrupt
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Applications are Deployments, StatefulSets, DaemonSets, and ReplicaSets without a Deployment.
  - The action plugin keeps the result for M(quorate.kubernetes.summary). If the API cannot be read, the summary says so, and the task does not fail.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
  - quorate.kubernetes._internal
options:
  moment:
    description:
      - When the task runs.
    type: str
    choices:
      before: Before pods are stopped. Only the first such task of a run reads C(ready). In check mode, each one predicts C(downtime).
      after: At the end of the run. It waits for the applications that were ready before.
    default: before
  drained_nodes:
    description:
      - In place of O(drains), the batches as lists of names. Each node has the settings of the inventory.
    type: list
    elements: list
  drains:
    description:
      - The batches of nodes that are drained, from the lookup P(quorate.kubernetes.drain_settings#lookup). By default those in the plan of the run.
    type: list
    elements: dict
  batches:
    description:
      - For each batch, C(drained), C(last_replica) and C(surge) by the name of the node. The action plugin sets it.
    type: list
    elements: dict
    default: []
  wait_ready:
    description:
      - The applications to wait for, as in C(ready). The action plugin sets it.
    type: list
    elements: str
    default: []
  wait_timeout:
    description:
      - Seconds to wait for them.
    type: int
    default: 60
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..module_utils import _module
from ..module_utils._kubernetes import _client, _downtime, _replicas, _surge, _volumes
from ..module_utils._kubernetes._model import KubernetesObject
from ..module_utils._kubernetes._replicas import Workload

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    "moment": {"type": "str", "choices": ["before", "after"], "default": "before"},
    "drained_nodes": {"type": "list", "elements": "list"},
    "drains": {"type": "list", "elements": "dict"},
    "batches": {"type": "list", "elements": "dict", "default": []},
    "wait_ready": {"type": "list", "elements": "str", "default": []},
    "wait_timeout": {"type": "int", "default": 60},
}

POLL_SECONDS = 1.0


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


def list_ready(workloads: Mapping[Workload, KubernetesObject]) -> list[str]:
    names = []
    for name, workload in workloads.items():
        ready, wanted = _replicas.count_replicas(workload)
        if ready >= wanted > 0:
            names.append(str(name))
    return sorted(names)


def read_exposed_pods(
    client: _client.Client, batch_by_node: Mapping[str, _downtime.Batch]
) -> dict[Workload, list[KubernetesObject]]:
    """Return the pods of each workload whose ready pods are all in one batch. Others are not kept in memory."""
    pods: dict[Workload, list[KubernetesObject]] = {}
    spread = set()
    for pod in list_objects(client, _client.PODS):
        name = _replicas.find_workload(pod)
        if not name or name in spread:
            continue
        pods.setdefault(name, []).append(pod)
        ready = [replica for replica in pods[name] if _replicas.is_ready(replica)]
        if ready and not _downtime.find_common_batch(ready, batch_by_node):
            spread.add(name)
            del pods[name]
    return pods


def predict_downtime(
    client: _client.Client, workloads: Mapping[Workload, KubernetesObject], batches: Sequence[_downtime.Batch]
) -> dict[str, str]:
    batch_by_node = {node: batch for batch in batches for node in batch}
    nodes = list(list_objects(client, _client.NODES))
    budgets = list(list_objects(client, _client.BUDGETS))
    volumes = {volume["metadata"]["name"]: volume for volume in list_objects(client, _volumes.VOLUMES)}
    reasons = {}
    for name, pods in read_exposed_pods(client, batch_by_node).items():
        ready = [pod for pod in pods if _replicas.is_ready(pod)]
        batch = _downtime.find_common_batch(ready, batch_by_node)
        if not batch or name not in workloads:
            continue
        application = _downtime.Application(
            workload=workloads[name],
            ready=ready,
            others=[pod for pod in pods if not _replicas.is_ready(pod)],
            budgets=budgets,
            claims={pod["metadata"]["name"]: _surge.read_claims(client, pod) for pod in ready},
            volumes=volumes,
        )
        if reason := _downtime.predict(application, batch, nodes=nodes, now=time.time()):
            reasons[str(name)] = reason
    return reasons


def await_ready(client: _client.Client, names: Iterable[str], *, seconds: float) -> list[str]:
    """Wait for applications, and describe those that are still not ready. Deleted ones do not count."""
    deadline = time.monotonic() + seconds
    workloads = read_workloads(client)
    pending = {name: workloads.get(name) for name in map(Workload.parse, names)}
    while True:
        lines = {}
        for name, workload in pending.items():
            ready, wanted = _replicas.count_replicas(workload) if workload else (0, 0)
            if ready < wanted:
                lines[name] = f"{name}: {ready} of {wanted} pods are ready"
        if not lines or time.monotonic() >= deadline:
            return list(lines.values())
        time.sleep(POLL_SECONDS)
        pending = {name: client.get(name.path) for name in lines}


def run(parameters: Mapping[str, Any]) -> dict[str, Any]:
    """Do the work of the module, and return its result."""
    client = _client.build_module_client(parameters)
    if parameters["moment"] == "after":
        seconds, _is_last = _client.read_wait_part(parameters)
        return {"waiting": await_ready(client, parameters["wait_ready"], seconds=seconds)}
    workloads = read_workloads(client)
    downtime = predict_downtime(client, workloads, parameters["batches"]) if parameters["batches"] else {}
    return {"ready": list_ready(workloads), "downtime": downtime}


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_client.KubernetesError):
        result = run(module.params)
    module.exit_json(changed=False, **result)


if __name__ == "__main__":
    main()
