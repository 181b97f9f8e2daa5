#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: nodes_info
short_description: Read the nodes of a Kubernetes cluster
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Returns readiness, kubelet version, addresses, cordon, labels and taints of every node.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
options:
  pool_revisions:
    description:
      - Internal. The revision of each pool. A node that has another one is returned with RV(nodes[].rejected_pods).
    type: dict
    default: {}
  required:
    description:
      - Internal. If V(false), the task returns RV(problem) instead of failing, also if the master is unreachable.
    type: bool
    default: true
  volumes:
    description:
      - Internal. Whether to return RV(volumes).
    type: bool
    default: false
  wave_limits:
    description:
      - Internal. Whether to return RV(wave_limits).
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Read the nodes
  quorate.kubernetes.nodes_info:
    pki_directory: "{{ inventory_dir }}/pki"
  register: cluster_nodes

- name: Show those that are not ready
  ansible.builtin.debug:
    msg: "{{ cluster_nodes.nodes | rejectattr('ready') | map(attribute='name') }}"
"""

RETURN = r"""
nodes:
  description: The nodes, sorted by name.
  returned: success
  type: list
  elements: dict
  contains:
    name:
      description: Its name.
      type: str
    ready:
      description: Whether it is ready.
      type: bool
    reason:
      description: Why it is not ready. Empty if it is ready.
      type: str
    since:
      description: When it became ready or not ready. Empty if it has never reported that.
      type: str
      sample: "2026-11-21T12:00:00Z"
    version:
      description: Version of its kubelet.
      type: str
      sample: v1.37.1
    architecture:
      description: Its architecture.
      type: str
      sample: amd64
    addresses:
      description: Its addresses and names.
      type: list
      elements: str
    cordoned:
      description: Whether it is marked as unschedulable.
      type: bool
    cordoned_by:
      description: Owner of the cordon, if M(quorate.kubernetes.node) cordoned it.
      type: str
    labels:
      description: Its labels.
      type: dict
    taints:
      description: Its taints.
      type: list
      elements: dict
    annotations:
      description: Its annotations that start with C(quorate.io/).
      type: dict
    rejected_pods:
      description: Internal. Why a restart of its kubelet would kill each pod. Null if the pods could not be read.
      returned: with O(pool_revisions)
      type: dict
    finalizers:
      description: Internal. What keeps it from going away.
      returned: if it has been deleted
      type: list
      elements: str
volumes:
  description: Internal. The local and hostPath PersistentVolumes by node, each with C(name), C(claim) and C(path).
  returned: with O(volumes), unless there is a RV(problem)
  type: dict
wave_limits:
  description: Internal. What nodes use up while they are drained, each with C(name), C(most) and C(uses).
  returned: with O(wave_limits), unless there is a RV(problem)
  type: list
  elements: dict
problem:
  description: Internal. Why the volumes could not be read, or with O(required=false) the nodes.
  returned: if there is one
  type: str
executions:
  description: How many times the host was contacted.
  returned: always
  type: int
"""

from typing import Any

from ..module_utils import _module
from ..module_utils._kubernetes import _admission, _client, _node_plan, _volumes, _wave_limits
from ..module_utils._pools import _model as _pools_model

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    "pool_revisions": {"type": "dict", "default": {}},
    "volumes": {"type": "bool", "default": False},
    "wave_limits": {"type": "bool", "default": False},
    # For the action plugin.
    "required": {"type": "bool", "default": True},
}


def summarize(client: _client.Client, nodes: list[dict[str, Any]], revisions: dict[str, str]) -> list[dict[str, Any]]:
    """Summarize the nodes, and read the pods of those that their pool is about to update."""
    summaries = {summary["name"]: summary for summary in _node_plan.summarize_nodes(nodes)}
    for node in nodes:
        wanted = revisions.get(_pools_model.get_label(node, _pools_model.POOL))
        if wanted and wanted != _pools_model.get_annotation(node, _pools_model.REVISION):
            summaries[node["metadata"]["name"]]["rejected_pods"] = _admission.read_rejected_pods(client, node)
    return list(summaries.values())


def read_volumes(params: dict[str, Any], nodes: list[dict[str, Any]]) -> dict[str, Any]:
    """List the local volumes. Neither retry nor fail: that would hold up the expulsion of a compromised host."""
    client = _client.Client(params["server"], context=_client.build_module_context(params), timeout=10, retry_seconds=0)
    try:
        return {"volumes": _volumes.group_by_node(_client.iterate_objects(client, _volumes.VOLUMES.path()), nodes)}
    except _client.KubernetesError as error:
        return {"problem": str(error)}


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_client.KubernetesError):
        client = _client.build_module_client(module.params)
        nodes = client.list_objects(_client.NODES.path())
        summaries = summarize(client, nodes, module.params["pool_revisions"])
        volumes = read_volumes(module.params, nodes) if module.params["volumes"] else {}
        limits = {"wave_limits": _wave_limits.read(client, nodes)} if module.params["wave_limits"] else {}
    module.exit_json(changed=False, nodes=summaries, **volumes, **limits)


if __name__ == "__main__":
    main()
