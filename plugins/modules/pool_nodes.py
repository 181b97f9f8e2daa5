#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: pool_nodes
short_description: Release a revision to nodes of pools, and wait for their agents
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Sets a label that lets the agent of each node apply the published revision of its pool, or leave the cluster.
  - If a node fails, the release is taken back from it. A node that has been deleted meanwhile is ignored.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
  - quorate.kubernetes._internal
attributes:
  check_mode: {support: full}
  diff_mode: {support: full}
  idempotent: {support: full}
options:
  names:
    description: Names of the nodes. Those that belong to no pool are ignored.
    type: list
    elements: str
    required: true
  revisions:
    description: The revision of each pool, as M(quorate.kubernetes.pool_definitions) returns it. Needed for O(state=present).
    type: dict
    default: {}
  state:
    description:
      - V(present) releases the revision.
      - V(absent) lets each agent reset its machine, and end. It does not delete the Node.
    type: str
    choices: [present, absent]
    default: present
  wait:
    description: Whether to wait until each node is ready with the revision, or has left.
    type: bool
    default: true
  wait_timeout:
    description: Seconds to wait.
    type: int
    default: 600
"""

EXAMPLES = r"""
- name: Update two nodes
  quorate.kubernetes.pool_nodes:
    names: [web-1, web-2]
    revisions: "{{ published.revisions }}"
"""

RETURN = r"""
nodes:
  description: Those of the nodes that still exist, as M(quorate.kubernetes.node) takes them.
  returned: success
  type: list
  elements: dict
  sample: [{name: web-1}]
waiting:
  description: What is still missing, a line for each node.
  returned: success
  type: list
  elements: str
executions:
  description: How many times the host was contacted.
  returned: always
  type: int
"""

import time
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _diff, _module
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _node_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model, _release_plan

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    "names": {"type": "list", "elements": "str", "required": True},
    "revisions": {"type": "dict", "default": {}},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "wait": {"type": "bool", "default": True},
    "wait_timeout": {"type": "int", "default": 600},
}

POLL_SECONDS = 0.5
FEW = 10
"""Up to so many nodes are read one by one, and more with a list."""


class PoolNodes:
    """Some nodes of pools."""

    def __init__(self, client: _client.Client, parameters: Mapping[str, Any]) -> None:
        self._client = client
        self._options = parameters

    def _release(self, node: _model.Node) -> str:
        return (
            _model.LEAVE
            if self._options["state"] == "absent"
            else str(self._options["revisions"].get(_model.label(node, _model.POOL), ""))
        )

    def live(self) -> dict[str, _model.Node]:
        names = set(self._options["names"])
        if len(names) > FEW:
            found = self._client.collection(_client.NODES.path(), query={"labelSelector": _model.POOL})
        else:
            found = [node for name in sorted(names) if (node := self._client.get(_client.NODES.path(name=name)))]
        ours = [node for node in found if _model.label(node, _model.POOL) and self._release(node)]
        return {node["metadata"]["name"]: node for node in ours if node["metadata"]["name"] in names}

    def release(self, *, apply: bool) -> list[str]:
        """Patch the nodes. Returns the steps in words."""
        patches = {
            name: (self._release(node), _release_plan.patch(node, self._release(node), now=time.time()))
            for name, node in self.live().items()
        }
        for name, (_release, patch) in patches.items() if apply else ():
            self._patch(name, patch)
        return [f"release {release} to {name}" for name, (release, patch) in patches.items() if patch]

    def wait(self, seconds: float, *, last: bool) -> dict[str, Any]:
        """Wait until all nodes are there or have failed."""
        end = time.monotonic() + seconds
        while True:
            nodes = self.live()
            pending = {
                name: why for name, node in nodes.items() if (why := _release_plan.pending(node, self._release(node)))
            }
            problems = {name: why for name in pending if (why := _release_plan.problem(nodes[name]))}
            if len(problems) == len(pending) or time.monotonic() >= end:
                break
            time.sleep(POLL_SECONDS)
        lines = [f"node {name}: {why.rstrip('.')}" for name, why in {**pending, **problems}.items()]
        if not pending or not (last or len(problems) == len(pending)):
            outdated = [] if pending or self._options["state"] == "absent" else _release_plan.outdated_pods(nodes)
            return {
                "nodes": [{"name": name} for name in nodes],
                "waiting": lines,
                **({"outdated": outdated} if outdated else {}),
            }
        for name in pending:
            self._patch(name, _release_plan.TAKE_BACK)
        late = "" if len(problems) == len(pending) else f" within {self._options['wait_timeout']} s"
        return {
            "failed": True,
            "msg": f"Nodes of pools have not followed{late}, so no others are changed: {'. '.join(lines)}. On the machine, 'journalctl --unit=pool-agent' "
            "says more. Correct the cause and run again, or replace the machine.",
        }

    def _patch(self, name: str, patch: Mapping[str, Any]) -> None:
        try:
            if patch:
                self._client.merge(_client.NODES.path(name=name), patch, manager=_node_plan.MANAGER)
        except _client.KubernetesError as error:
            if error.status != 404:
                raise


def run(parameters: Mapping[str, Any], *, check_mode: bool) -> dict[str, Any]:
    nodes = PoolNodes(_client.client_of(parameters), parameters)
    words = nodes.release(apply=not check_mode)
    result = {"changed": bool(words), "diff": _diff.of_plan(words)}
    if check_mode or not parameters["wait"]:
        return {**result, "nodes": [{"name": name} for name in nodes.live()], "waiting": []}
    seconds, last = _client.wait_part(parameters)
    return {**result, **nodes.wait(seconds, last=last)}


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_client.KubernetesError, _node_plan.NodeError):
        result = run(module.params, check_mode=module.check_mode)
    for warning in result.pop("outdated", ()):
        module.warn(warning)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
