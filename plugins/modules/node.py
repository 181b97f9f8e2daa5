#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: node
short_description: Label, taint, cordon, drain and remove nodes of a Kubernetes cluster
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Changes the Node objects of the cluster. Run it on any host that reaches an API server, not on the node itself.
  - It needs one remote execution for any number of nodes. Only a long wait needs a few more.
  - Draining uses the eviction API, so PodDisruptionBudgets are respected. If a budget blocks an eviction, it is retried until O(wait_timeout).
  - Draining, cordoning and uncordoning are also retried after transient errors, such as a webhook that is down or an API server that restarts.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
attributes:
  check_mode:
    support: full
    details:
      - If no API server responds yet, the module reports that all nodes would change.
options:
  name:
    description:
      - Name of a node.
    type: str
  labels:
    description:
      - Labels of the node O(name), as in O(nodes[].labels).
    type: dict
  annotations:
    description:
      - Annotations of the node O(name), as in O(nodes[].annotations).
    type: dict
  taints:
    description:
      - Taints of the node O(name), as in O(nodes[].taints).
    type: list
    elements: str
  nodes:
    description:
      - Nodes to change, in addition to O(name).
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description:
          - Name of the node.
        type: str
        required: true
      labels:
        description:
          - Labels of the node.
          - If an earlier call set a label and this one does not, the label is removed. Other labels are not changed, nor any label if this option is
            omitted.
        type: dict
      annotations:
        description:
          - Annotations of the node. They are handled like O(nodes[].labels).
        type: dict
      taints:
        description:
          - Taints of the node, as C(key=value:effect) or C(key:effect). They are handled like O(nodes[].labels).
        type: list
        elements: str
      delete_emptydir_data:
        description:
          - Internal. Replaces O(delete_emptydir_data) for this node.
        type: bool
      force:
        description:
          - Internal. Replaces O(force) for the drain of this node.
        type: bool
      last_replica:
        description:
          - Internal. Replaces O(last_replica) for this node.
        type: str
        choices: [wait, stop, evict]
      surge:
        description:
          - Internal. Replaces O(surge) for this node.
        type: bool
      leaving:
        description:
          - Internal. The node leaves the cluster, so the drain keeps a last ready pod that no other node takes.
        type: bool
  state:
    description:
      - What to do with the nodes.
    type: str
    choices:
      present: Sets labels, annotations and taints. The module waits for nodes that have not registered yet.
      cordoned: Marks the nodes as unschedulable.
      uncordoned:
        - Marks them as schedulable again, but only if this module cordoned them, and not a canary that has yet to pass its test.
        - O(force) overrides this.
      drained:
        - Cordons the nodes and evicts their pods. Static pods, finished pods, DaemonSet pods and pods that come despite the cordon stay.
        - Then waits until the volumes of CSI drivers are detached. If O(wait_timeout) ends first, the module warns and succeeds.
      initialized:
        - Waits until a cloud controller manager has initialized the nodes.
        - A node without a provider ID gets the taint that starts this. After a timeout, the taint is removed again.
      absent:
        - Deletes the Node objects, and the pods that are left on them.
        - Waits up to 30 seconds for the finalizers of a node.
        - First drain the nodes and stop their kubelets, or the nodes register again.
      room: Internal. Like V(present), but only adds labels and removes taints. It waits only for O(wait_ready).
      canary: Internal. Cordons the nodes, and notes that they have to pass the smoke test.
      canary_passed: Internal. Removes that note, and uncordons the nodes.
    default: present
  wait_ready:
    description:
      - Names of nodes. The module waits until they are ready.
      - Only with O(state=present) and O(state=uncordoned).
    type: list
    elements: str
    default: []
  wait_version:
    description:
      - Version that the kubelets of O(wait_ready) have to report. Any version if empty.
    type: str
    default: ''
  wait_since:
    description:
      - Time in seconds since the epoch. Only ready conditions that the kubelets of O(wait_ready) reported after it count.
      - Use it after a restart of kubelet. Without a kubelet, a node still counts as ready for most of a minute. V(0) accepts any report.
      - Only with O(state=uncordoned).
    type: float
    default: 0
  wait_pods:
    description:
      - With O(state=uncordoned), pods on the nodes of O(wait_ready). The module waits until they are ready. Use RV(daemonset_pods) of the drain.
      - Pods that no longer exist are ignored.
    type: list
    elements: str
    default: []
  wait_pods_since:
    description:
      - Time of a reboot in seconds since the epoch. Containers of O(wait_pods) that were started before it do not count as ready.
    type: float
    default: 0
  wait_timeout:
    description:
      - Seconds to wait for all nodes together. This includes the pod eviction.
      - If only terminating pods are left then, a drain waits until as many seconds have passed since the last eviction, but at most 20 more minutes.
    type: int
    default: 300
  cordoned_by:
    description:
      - Owner of the cordon, stored in the annotation C(quorate.io/cordoned-by) of the node.
    type: str
    default: quorate
  grace_period:
    description:
      - Grace period of evicted pods in seconds. By default that of each pod.
    type: int
  ignore_daemonsets:
    description:
      - Do not evict DaemonSet pods. With V(false), draining fails if there are any, before anything is changed.
    type: bool
    default: true
  delete_emptydir_data:
    description:
      - Evict pods with C(emptyDir) volumes, although their data is lost. Otherwise draining fails if there are any, before anything is changed.
    type: bool
    default: false
  force:
    description:
      - With O(state=drained), evict pods without a controller, although nothing creates them again. Otherwise draining fails if there are any.
      - With O(state=uncordoned), uncordon the nodes, also those that a user cordoned.
    type: bool
    default: false
  last_replica:
    description:
      - What a drain does with the last ready pod of a Deployment, StatefulSet or ReplicaSet that has several replicas and no PodDisruptionBudget.
      - If another pod could start but does not become ready, the last ready pod stays, and the drain fails after O(wait_timeout).
      - If none can start, as for lack of room, the wait takes at most half of O(wait_timeout). It ends early if no other node suits the pod.
      - The other pod has to be ready for the C(minReadySeconds) of its workload.
      - Drains that run at the same time protect these pods only if they run on the same host.
    type: str
    choices:
      wait: Waits until another pod is ready. If none can start before this one ends, evicts the pod, and names the workload in RV(downtime).
      stop: Waits likewise. If no other pod can start, the drain fails too.
      evict: Does not wait, like C(kubectl drain). O(surge) has no effect then.
    default: wait
  surge:
    description:
      - Start the replacement for the pod of a Deployment with one replica first, and wait for it as O(last_replica) says.
      - This needs a strategy that allows a second pod, and volumes that two nodes can use.
      - A PodDisruptionBudget that allows no eviction at all, such as one with C(maxUnavailable) of 0, still blocks the drain.
      - The old pod is taken out of its ReplicaSet meanwhile. A drain that fails puts it back, and so does O(state=uncordoned).
    type: bool
    default: true
  accept_downtime:
    description:
      - Workloads whose last ready pod is evicted without a wait, as C(NAMESPACE/NAME). C(*) stands for any text.
      - After a playbook of the collection, the default is the variable C(cluster_accept_downtime).
    type: list
    elements: str
    default: []
  waited:
    description:
      - Internal. Seconds that earlier executions of the task have taken. The action plugin sets it.
    type: float
    default: 0
  listed_pods:
    description:
      - Internal. RV(listed_pods) of the execution before. The action plugin sets it.
    type: list
    elements: str
  uncordon_on_failure:
    description:
      - Uncordon the nodes if they could not be drained.
    type: bool
    default: false
  skip_missing:
    description:
      - Internal. Leave out nodes that do not exist, or that are deleted during the task, as an autoscaler does with the nodes of pools.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Set the roles of nodes, and wait until all are ready
  quorate.kubernetes.node:
    pki_directory: "{{ inventory_dir }}/pki"
    nodes:
      - name: m1
        labels:
          node-role.kubernetes.io/control-plane: ""
        taints:
          - node-role.kubernetes.io/control-plane:NoSchedule
      - name: w1
    wait_ready: [m1, w1]
    wait_timeout: 120

- name: Drain a node
  quorate.kubernetes.node:
    pki_directory: "{{ inventory_dir }}/pki"
    name: w1
    state: drained
    delete_emptydir_data: true
    wait_timeout: 600

- name: Uncordon it once it is ready
  quorate.kubernetes.node:
    pki_directory: "{{ inventory_dir }}/pki"
    name: w1
    state: uncordoned
    wait_ready: [w1]

- name: Delete its Node object
  quorate.kubernetes.node:
    pki_directory: "{{ inventory_dir }}/pki"
    name: w1
    state: absent
"""

RETURN = r"""
not_ready:
  description: Why each node that was waited for is not ready, by its name.
  returned: with O(state=present), if the host was contacted
  type: dict
nodes:
  description: Names of the nodes that were changed.
  returned: success
  type: list
  elements: str
evicted:
  description: Pods that were evicted, or would be in check mode, as namespace/name.
  returned: success
  type: list
  elements: str
left:
  description: Pods that were not evicted, and why.
  returned: when O(state=drained)
  type: list
  elements: str
  sample:
    - "pod kube-system/proxy-x: it belongs to the DaemonSet proxy"
daemonset_pods:
  description: DaemonSet pods on the nodes that were ready, as namespace/name.
  returned: when O(state=drained)
  type: list
  elements: str
downtime:
  description: Why the last ready pod of a workload was evicted, by the name of the workload.
  returned: when O(state=drained), except in check mode
  type: dict
  sample: {StatefulSet shop/database: it has one replica}
kept:
  description: The workloads whose last ready pod has stayed, because no other one became ready.
  returned: when O(state=drained), except in check mode
  type: list
  elements: str
moved:
  description: Internal. The applications whose pods were evicted.
  returned: when O(state=drained), except in check mode
  type: list
  elements: str
pending:
  description: Internal. Those of RV(moved) and RV(kept) that had a pod for which no other node had room.
  returned: when O(state=drained), except in check mode
  type: list
  elements: str
listed_pods:
  description: Internal. The UIDs of the pods that the nodes had right after the cordon. The action plugin removes it.
  returned: when O(state=drained), except in check mode
  type: list
  elements: str
blocked:
  description: Pods in RV(evicted) whose eviction a PodDisruptionBudget would block now, and why.
  returned: when O(state=drained) in check mode
  type: list
  elements: str
waiting:
  description: What was not ready when the time was over, and why. Empty otherwise.
  returned: success or when waiting failed
  type: list
  elements: str
executions:
  description: How many times the host was contacted.
  returned: always
  type: int
"""

import contextlib
from collections.abc import Callable, Mapping
from typing import Any

from ..module_utils import _module
from ..module_utils._kubernetes import (
    _client,
    _cloud_plan,
    _drain_apply,
    _drain_plan,
    _node_apply,
    _node_drain,
    _node_plan,
)

_PROPERTIES: dict[str, Any] = {
    "labels": {"type": "dict"},
    "annotations": {"type": "dict"},
    "taints": {"type": "list", "elements": "str"},
}

_DRAIN_OPTIONS: dict[str, Any] = {
    "delete_emptydir_data": {"type": "bool"},
    "force": {"type": "bool"},
    "last_replica": {"type": "str", "choices": ["wait", "stop", "evict"]},
    "surge": {"type": "bool"},
    "leaving": {"type": "bool"},
}

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    **_PROPERTIES,
    "name": {"type": "str"},
    "nodes": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {"name": {"type": "str", "required": True}, **_PROPERTIES, **_DRAIN_OPTIONS},
    },
    "state": {
        "type": "str",
        "choices": [
            "present",
            "room",
            "cordoned",
            "uncordoned",
            "drained",
            "initialized",
            "absent",
            "canary",
            "canary_passed",
        ],
        "default": "present",
    },
    "wait_ready": {"type": "list", "elements": "str", "default": []},
    "wait_version": {"type": "str", "default": ""},
    "wait_since": {"type": "float", "default": 0},
    "wait_pods": {"type": "list", "elements": "str", "default": []},
    "wait_pods_since": {"type": "float", "default": 0},
    "wait_timeout": {"type": "int", "default": 300},
    "cordoned_by": {"type": "str", "default": "quorate"},
    "grace_period": {"type": "int"},
    "ignore_daemonsets": {"type": "bool", "default": True},
    "delete_emptydir_data": {"type": "bool", "default": False},
    "force": {"type": "bool", "default": False},
    "last_replica": {"type": "str", "choices": ["wait", "stop", "evict"], "default": "wait"},
    "surge": {"type": "bool", "default": True},
    "accept_downtime": {"type": "list", "elements": "str", "default": []},
    "waited": {"type": "float", "default": 0},
    "listed_pods": {"type": "list", "elements": "str"},
    "uncordon_on_failure": {"type": "bool", "default": False},
    "skip_missing": {"type": "bool", "default": False},
}

START_SECONDS = 60.0


def ensure_present(nodes: _node_apply.NodeEditor) -> dict[str, Any]:
    """Set labels, annotations and taints, and wait for the nodes."""
    reasons: dict[str, str] = {}

    def attempt() -> list[str]:
        live = nodes.change_registered()
        required = nodes.wanted if nodes.options["state"] == "present" else []
        unregistered = [wanted.name for wanted in required if wanted.name not in live]
        reasons.clear()
        for name in [*unregistered, *nodes.options["wait_ready"]]:
            for reason in _node_plan.describe_not_ready([name], live, version=nodes.options["wait_version"]):
                reasons[name] = reason
        return list(reasons.values())

    waiting = nodes.wait(attempt)
    return {**nodes.build_result(waiting), "not_ready": reasons}


def cordon(nodes: _node_apply.NodeEditor) -> dict[str, Any]:
    return nodes.build_result(nodes.change_with_retries())


def uncordon(nodes: _node_apply.NodeEditor) -> dict[str, Any]:
    """Uncordon the nodes, once the nodes and pods that are waited for are ready."""
    options = nodes.options
    names = options["wait_ready"]
    warnings: list[str] = []

    def attempt() -> list[str]:
        waiting = _node_plan.describe_not_ready(
            names, nodes.read(), version=options["wait_version"], since=options["wait_since"]
        )
        if options["wait_pods"] and not waiting:
            pods = _drain_apply.list_pods_on_nodes(nodes.client, names)
            waiting = _drain_plan.describe_not_ready_again(options["wait_pods"], pods, since=options["wait_pods_since"])
        if not waiting:
            # First, because only the cordon tells the next run that this one was killed.
            if options["state"] == "uncordoned" and nodes.plan(nodes.read()):
                warnings[:] = _node_drain.put_back_released_pods(nodes)
            nodes.change()
        return waiting

    return {**nodes.build_result(nodes.wait(attempt)), "warnings": warnings}


def initialize(nodes: _node_apply.NodeEditor) -> dict[str, Any]:
    """Hand the nodes over to the cloud controller manager, and wait for it. Undo that if the time runs out."""
    names = [wanted.name for wanted in nodes.wanted]
    waiting = nodes.wait(lambda: _cloud_plan.describe_uninitialized(names, nodes.change_registered()))
    if waiting and nodes.is_last_call:
        live = nodes.read()
        registered = [wanted for wanted in nodes.wanted if wanted.name in live]
        rollback = _node_plan.plan_changes("taken_back", registered, live, by="", force=False)
        nodes.apply(rollback, state="taken_back")
    return nodes.build_result(waiting)


def delete(nodes: _node_apply.NodeEditor) -> dict[str, Any]:
    nodes.delete()
    return nodes.build_result()


STATES: Mapping[str, Callable[[_node_apply.NodeEditor], dict[str, Any]]] = {
    "present": ensure_present,
    "room": ensure_present,
    "cordoned": cordon,
    "uncordoned": uncordon,
    "drained": _node_drain.drain_nodes,
    "initialized": initialize,
    "absent": delete,
    "canary": cordon,
    "canary_passed": uncordon,
}


def run(parameters: Mapping[str, Any], *, check_mode: bool) -> dict[str, Any]:
    """Do the work of the module, and return its result."""
    client = _client.build_module_client(parameters)
    state = parameters["state"]
    nodes = _node_apply.NodeEditor(client, parameters)
    if check_mode and not client.is_reachable():
        return {
            **_node_plan.build_result_without_server(parameters),
            "msg": f"No API server answers at {parameters['server']} yet.",
        }
    if state in ("cordoned", "drained", "uncordoned") and not check_mode:
        # These states retry for wait_timeout if the API server is down, and then report it themselves.
        with contextlib.suppress(_client.KubernetesError):
            client.wait_ready(START_SECONDS - parameters["wait_timeout"])
    else:
        client.wait_ready(0 if check_mode else START_SECONDS)
    if check_mode:
        if state == "drained":
            return _node_drain.preview_drain(nodes)
        return _node_plan.build_result(nodes.plan(nodes.read()))
    result = STATES[state](nodes)
    if result["waiting"] and nodes.is_last_call:
        result["failed"] = True
        result["msg"] = _node_plan.format_wait_failure(state, result["waiting"], seconds=parameters["wait_timeout"])
        if state == "drained":
            result["msg"] += f" {_node_drain.MORE_TIME}"
    return result


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_client.KubernetesError, _node_plan.NodeError):
        result = run(module.params, check_mode=module.check_mode)
    for warning in result.pop("warnings", []):
        module.warn(warning)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
