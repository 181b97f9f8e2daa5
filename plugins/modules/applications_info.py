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
  - Applications are Deployments, StatefulSets, DaemonSets, ReplicaSets without a Deployment, and the objects for which operators run pods.
  - The action plugin keeps the result for the step C(summary). That fails if an application has not returned.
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
      moved: After the uncordon of a batch. It waits for the applications in O(moved), and fails if one does not return.
      after: At the end of the run. It waits for the applications that were ready before.
    default: before
  moved:
    description:
      - The applications whose pods a drain has evicted.
    type: list
    elements: str
    default: []
  drained_nodes:
    description:
      - In place of O(drains), the batches as lists of names. Each node has the settings of the inventory.
    type: list
    elements: list
  drains:
    description:
      - The batches of nodes that are drained, with their settings. By default those in the plan of the run.
    type: list
    elements: dict
  batches:
    description:
      - For each batch, C(drained) and the options of the drain, by the name of the node. The action plugin sets it.
    type: list
    elements: dict
    default: []
  wait_ready:
    description:
      - The applications to wait for, with their ready and wanted pods, as in C(ready). The action plugin sets it.
    type: dict
    default: {}
  accept_downtime:
    description:
      - Patterns for the applications whose downtime is accepted. The action plugin sets it.
    type: list
    elements: str
    default: []
  abandoned_nodes:
    description:
      - Nodes that leave with their volumes. The run accepts the downtime of each application that has a pod with such a volume.
    type: list
    elements: str
    default: []
  absent_nodes:
    description:
      - The nodes that are out for maintenance. An application may wait for them. The action plugin sets it.
    type: list
    elements: str
    default: []
  returning_node:
    description:
      - A node whose maintenance ends. C(ready) then has only the applications that wait for it, with the pods that it takes.
    type: str
    default: ""
  wait_timeout:
    description:
      - Seconds to wait for them.
    type: int
    default: 300
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import time
from collections.abc import Mapping, Sequence
from typing import Any

from ..module_utils import _module
from ..module_utils._kubernetes import _applications, _client, _downtime, _replicas, _surge, _volumes
from ..module_utils._kubernetes._applications import list_objects
from ..module_utils._kubernetes._model import KubernetesObject
from ..module_utils._kubernetes._replicas import Workload

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    "moment": {"type": "str", "choices": ["before", "moved", "after"], "default": "before"},
    "moved": {"type": "list", "elements": "str", "default": []},
    "drained_nodes": {"type": "list", "elements": "list"},
    "drains": {"type": "list", "elements": "dict"},
    "batches": {"type": "list", "elements": "dict", "default": []},
    "wait_ready": {"type": "dict", "default": {}},
    "accept_downtime": {"type": "list", "elements": "str", "default": []},
    "abandoned_nodes": {"type": "list", "elements": "str", "default": []},
    "absent_nodes": {"type": "list", "elements": "str", "default": []},
    "returning_node": {"type": "str", "default": ""},
    "wait_timeout": {"type": "int", "default": 300},
}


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


def await_ready(client: _client.Client, parameters: Mapping[str, Any]) -> dict[str, Any]:
    seconds, is_last = _client.read_wait_part(parameters)
    try:
        shortage = _applications.await_return(
            client,
            parameters["wait_ready"],
            seconds=seconds,
            accepted=parameters["accept_downtime"],
            absent_nodes=parameters["absent_nodes"],
        )
    except _client.KubernetesError as error:
        if is_last or not error.is_transient:
            raise
        return {"waiting": [str(error)]}
    waiting = [f"{name}: {state}" for name, state in shortage.missing.items()]
    return {"waiting": waiting, "missing": shortage.missing, "tolerated": shortage.tolerated}


def run(parameters: Mapping[str, Any]) -> dict[str, Any]:
    """Do the work of the module, and return its result."""
    client = _client.build_module_client(parameters)
    if parameters["moment"] != "before":
        return await_ready(client, parameters)
    if parameters["returning_node"]:
        return {"ready": _applications.count_after_return(client, parameters["returning_node"])}
    workloads = _applications.read_workloads(client)
    abandoned = _applications.list_abandoned(client, parameters["abandoned_nodes"])
    accepted = {"accept_downtime": [*parameters["accept_downtime"], *abandoned]}
    batches = [{name: {**node, **accepted} for name, node in batch.items()} for batch in parameters["batches"]]
    downtime = predict_downtime(client, workloads, batches) if batches else {}
    return {"ready": _applications.count_running(client, workloads), "downtime": downtime, "abandoned": abandoned}


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_client.KubernetesError):
        result = run(module.params)
    module.exit_json(changed=False, **result)


if __name__ == "__main__":
    main()
