#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: pool_nodes
short_description: Internal. Release a revision to nodes of pools, and wait for their agents
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - An agent does not apply a new revision of its pool until a label of its Node names that revision. Setting this label is called a release.
  - Sets the label, so that the agent of each node applies the published revision, or leaves the cluster.
  - If a node fails, its label is removed again. A node that has been deleted meanwhile is ignored.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
  - quorate.kubernetes._internal
options:
  names:
    description: Names of the nodes. Those that belong to no pool are ignored.
    type: list
    elements: str
    required: true
  revisions:
    description: The revision of each pool, as the step C(pool_definitions) returns it. Needed for O(state=present).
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
# Only the playbooks of the collection call this module.
"""

import time
from collections.abc import Mapping
from typing import Any

from ..module_utils import _diff, _module
from ..module_utils._host import _polling
from ..module_utils._kubernetes import _client, _node_plan
from ..module_utils._pools import _model, _release_plan

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    "names": {"type": "list", "elements": "str", "required": True},
    "revisions": {"type": "dict", "default": {}},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "wait": {"type": "bool", "default": True},
    "wait_timeout": {"type": "int", "default": 600},
}

POLL_SECONDS = 0.5
MAX_SINGLE_READS = 10
"""Up to so many nodes are read one by one, and more with a list."""


class PoolNodes:
    """Releases a revision to the named nodes of pools, and waits for their agents."""

    def __init__(self, client: _client.Client, parameters: Mapping[str, Any]) -> None:
        self._client = client
        self._options = parameters

    def _get_target(self, node: _model.Node) -> str:
        """Return the target of a node: the revision of its pool, or C(LEAVE). It is empty if the pool has none."""
        if self._options["state"] == "absent":
            return _model.LEAVE
        pool = _model.get_label(node, _model.POOL)
        return str(self._options["revisions"].get(pool, ""))

    def read(self) -> dict[str, _model.Node]:
        """Read those of the named Nodes that exist, belong to a pool, and have a target."""
        names = set(self._options["names"])
        if len(names) > MAX_SINGLE_READS:
            nodes = self._client.list_objects(_client.NODES.path(), query={"labelSelector": _model.POOL})
        else:
            answers = [self._client.get(_client.NODES.path(name=name)) for name in sorted(names)]
            nodes = [node for node in answers if node]
        pool_nodes = [node for node in nodes if _model.get_label(node, _model.POOL) and self._get_target(node)]
        return {node["metadata"]["name"]: node for node in pool_nodes if node["metadata"]["name"] in names}

    def release(self, *, apply: bool) -> list[str]:
        """Label each Node with its target, which its agent waits for. Return a description of each step."""
        steps = []
        for name, node in self.read().items():
            target = self._get_target(node)
            patch = _release_plan.build_release_patch(node, target, now=time.time())
            if patch:
                steps.append(f"release {target} to {name}")
                if apply:
                    self._patch(name, patch)
        return steps

    def wait(self, seconds: float, *, last: bool) -> dict[str, Any]:
        """Wait until each agent has succeeded or failed. Only the C(last) call of a task fails for lack of time."""
        nodes = _polling.read_until(self.read, self._have_agents_finished, timeout=seconds, poll=POLL_SECONDS)
        pending = self._find_pending(nodes)
        is_over = self._have_agents_finished(nodes)

        lines = [f"node {name}: {reason.rstrip('.')}" for name, reason in pending.items()]
        if pending and (last or is_over):
            for name in pending:
                self._patch(name, _release_plan.WITHDRAWAL_PATCH)
            time_limit = "" if is_over else f" within {self._options['wait_timeout']} s"
            message = (
                f"Nodes of pools have not finished{time_limit}, so no others are changed: {'. '.join(lines)}. "
                "On the machine, 'journalctl --unit=pool-agent' says more. "
                "Correct the cause and run again, or replace the machine."
            )
            return {"failed": True, "msg": message}

        result = {"nodes": [{"name": name} for name in nodes], "waiting": lines}
        if not pending and self._options["state"] != "absent":
            warnings = _release_plan.describe_outdated_pods(nodes)
            if warnings:
                result["outdated"] = warnings
        return result

    def _have_agents_finished(self, nodes: Mapping[str, _model.Node]) -> bool:
        """Return whether each node is in its target state, or its agent has reported a problem."""
        return all(_release_plan.get_reported_problem(nodes[name]) for name in self._find_pending(nodes))

    def _find_pending(self, nodes: Mapping[str, _model.Node]) -> dict[str, str]:
        """Return why each node is not in its target state yet. A problem that its agent reports comes first."""
        pending = {}
        for name, node in nodes.items():
            reason = _release_plan.describe_pending(node, self._get_target(node))
            if reason:
                pending[name] = _release_plan.get_reported_problem(node) or reason
        return pending

    def _patch(self, name: str, patch: Mapping[str, Any]) -> None:
        try:
            self._client.merge(_client.NODES.path(name=name), patch, manager=_node_plan.MANAGER)
        except _client.KubernetesError as error:
            if error.status != 404:
                raise


def run(parameters: Mapping[str, Any], *, check_mode: bool) -> dict[str, Any]:
    nodes = PoolNodes(_client.build_module_client(parameters), parameters)
    steps = nodes.release(apply=not check_mode)
    result = {"changed": bool(steps), "diff": _diff.format_plan(steps)}
    if check_mode or not parameters["wait"]:
        return {**result, "nodes": [{"name": name} for name in nodes.read()], "waiting": []}
    seconds, last = _client.read_wait_part(parameters)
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
