#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: restored_nodes
short_description: Internal. Wait until the Nodes of a restored snapshot follow the API, or are NotReady
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - A Node is Ready in a snapshot, also if its machine is gone by now. If it has survived, its components still have the former state.
  - Sets a label that lets the agent of each node of a pool restart them. Waits until each Node has done that, or is NotReady.
  - After two minutes, components have read the restored state by themselves, so the wait ends.
  - Then deletes the pods that Deployments of C(kube-system) have on Nodes that are NotReady, so that add-ons start elsewhere.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
  - quorate.kubernetes._internal
attributes:
  check_mode: {support: full}
  diff_mode: {support: full}
  idempotent:
    support: partial
    details:
      - Each task stands for another restore, so the agents restart the components again.
options:
  restarted:
    description: Names of the nodes whose components the run has restarted. They are left alone.
    type: list
    elements: str
    required: true
  since:
    description: When the wait has begun, in seconds since the epoch. The action plugin sets it.
    type: int
    default: 0
  wait_timeout:
    description: Seconds to wait at most.
    type: int
    default: 150
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import time
from collections.abc import Mapping
from typing import Any

from ..module_utils import _diff, _module
from ..module_utils._host import _polling
from ..module_utils._kubernetes import _client, _node_plan, _restored_plan
from ..module_utils._pools import _model
from ..module_utils._problem import show_hosts

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    "restarted": {"type": "list", "elements": "str", "required": True},
    "since": {"type": "int", "default": 0},
    "wait_timeout": {"type": "int", "default": 150},
}

POLL_SECONDS = 2.0
NAMESPACE = "kube-system"


class RestoredNodes:
    """Brings the Nodes that the run has not restarted up to date after a restore of etcd."""

    def __init__(self, client: _client.Client, parameters: Mapping[str, Any], *, apply: bool) -> None:
        self._client = client
        self._restarted = set(parameters["restarted"])
        self._since = int(parameters["since"])
        self._apply = apply
        self.changes: list[str] = []

    def notify_pool_agents(self) -> None:
        """Label the Nodes of pools with the time of the restore, so that their agents notice it."""
        for name, node in self._read_nodes().items():
            if _model.get_label(node, _model.POOL) and _model.get_label(node, _model.RESTORED_AT) != str(self._since):
                self.changes.append(f"tell the agent of {name} about the restore")
                self._label_node(name)

    def wait(self, seconds: float) -> list[str]:
        """Wait for the nodes to catch up. Return those that may still have the state from before the restore."""
        return _polling.wait_for_pending(self._list_pending, timeout=seconds, poll=POLL_SECONDS)

    def _list_pending(self) -> list[str]:
        if time.time() >= self._since + _restored_plan.CATCH_UP_SECONDS:
            return []
        pending = []
        for name, node in self._read_nodes().items():
            if _restored_plan.is_ready(node) and _model.get_annotation(node, _model.REFRESHED) != str(self._since):
                pending.append(name)
        return pending

    def delete_stranded_pods(self) -> list[str]:
        """Delete the pods of add-ons on the nodes that are NotReady. Return these nodes."""
        not_ready = [name for name, node in self._read_nodes().items() if not _restored_plan.is_ready(node)]
        if not not_ready:
            return []
        pods = self._client.list_objects(_client.PODS.path(namespace=NAMESPACE))
        for pod in _restored_plan.find_stranded_pods(pods, nodes=not_ready):
            name = pod["metadata"]["name"]
            self.changes.append(f"delete the pod {NAMESPACE}/{name}")
            if self._apply:
                self._client.delete(_client.PODS.path(name=name, namespace=NAMESPACE), uid=pod["metadata"]["uid"])
        return not_ready

    def _read_nodes(self) -> dict[str, _model.Node]:
        nodes = self._client.list_objects(_client.NODES.path())
        return {node["metadata"]["name"]: node for node in nodes if node["metadata"]["name"] not in self._restarted}

    def _label_node(self, name: str) -> None:
        patch = {"metadata": {"labels": {_model.RESTORED_AT: str(self._since)}}}
        try:
            if self._apply:
                self._client.merge(_client.NODES.path(name=name), patch, manager=_node_plan.MANAGER)
        except _client.KubernetesError as error:
            if error.status != 404:
                raise


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    waiting = []
    with module.failing_on(_client.KubernetesError):
        nodes = RestoredNodes(_client.build_module_client(module.params), module.params, apply=not module.check_mode)
        nodes.notify_pool_agents()
        seconds, is_last_wait = _client.read_wait_part(module.params)
        pending = [] if module.check_mode else nodes.wait(seconds)
        if pending:
            problem = f"{show_hosts(pending)}: Ready in the snapshot, but not known to report to the restored API"
            waiting.append(problem)
            if is_last_wait:
                module.fail_json(
                    msg=f"etcd is restored, but {problem}. Check the clock of this master, and run the playbook site."
                )
        else:
            not_ready = nodes.delete_stranded_pods()
            if not_ready:
                module.warn(
                    f"The snapshot has Nodes that are NotReady: {show_hosts(not_ready)}. "
                    "If their machines are gone, run 'kubectl delete node'."
                )
    module.exit_json(changed=bool(nodes.changes), diff=_diff.format_plan(nodes.changes), waiting=waiting)


if __name__ == "__main__":
    main()
