#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: adopted_objects
short_description: Internal. Change the objects of a cluster that moves between kubeadm and the collection
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The DaemonSets of kube-proxy and flannel leave each node that has the label C(quorate.io/adopted). They are deleted only at the end.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
  - quorate.kubernetes._internal
options:
  coredns:
    description: Whether the collection manages CoreDNS after the adoption.
    type: bool
    default: false
  daemon_sets:
    description: The DaemonSets that units replace, as C(NAMESPACE/NAME).
    type: list
    elements: str
    default: []
  node:
    description: The node that moves.
    type: str
  nodes:
    description: The nodes that have moved, for O(state=adopted).
    type: list
    elements: str
    default: []
  since:
    description: When its kubelet has started, in seconds since the epoch. An older report of its readiness does not count.
    type: int
    default: 0
  state:
    description: What to do.
    type: str
    required: true
    choices:
      vacated: End the pods of the DaemonSets on O(node).
      intact: Fail if one of the DaemonSets is missing. Keep them off adopted nodes.
      reinstated: Start their pods on O(node) again, and wait until they and the node are ready.
      adopted: Keep the DaemonSets off O(nodes). Fail if another node is not adopted.
      returned: Restore the DaemonSets. Fail if a node is still adopted.
      revoked: Delete the RBAC rules of the collection.
      finished: Delete the DaemonSets, and the objects with which kubeadm joins and upgrades hosts.
  wait_timeout:
    description: Seconds to wait.
    type: int
    default: 180
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

from typing import Any

from ..module_utils import _diff, _module
from ..module_utils._adoption._adopted_objects import AdoptedObjects
from ..module_utils._host import _polling
from ..module_utils._kubernetes import _client

STATES = {
    "vacated": AdoptedObjects.remove_daemon_pods,
    "intact": AdoptedObjects.prepare_rollback,
    "reinstated": AdoptedObjects.restore_daemon_pods,
    "adopted": AdoptedObjects.label_all_nodes,
    "returned": AdoptedObjects.restore_daemon_sets,
    "revoked": AdoptedObjects.revoke_access,
    "finished": AdoptedObjects.finish_adoption,
}
ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    "coredns": {"type": "bool", "default": False},
    "daemon_sets": {"type": "list", "elements": "str", "default": []},
    "node": {"type": "str"},
    "nodes": {"type": "list", "elements": "str", "default": []},
    "since": {"type": "int", "default": 0},
    "state": {"type": "str", "required": True, "choices": list(STATES)},
    "wait_timeout": {"type": "int", "default": 180},
}
POLL_SECONDS = 0.5


def main() -> None:
    required_if = [("state", state, ["node"]) for state in ("vacated", "reinstated")]
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, required_if=required_if, supports_check_mode=True)
    ensure_state = STATES[module.params["state"]]
    apply = not module.check_mode
    seconds, is_last_attempt = _client.read_wait_part(module.params)
    with module.failing_on(_client.KubernetesError):
        objects = AdoptedObjects(_client.build_module_client(module.params), module.params, apply=apply)
        timeout = seconds if apply else 0
        waiting = _polling.wait_for_pending(lambda: ensure_state(objects), timeout=timeout, poll=POLL_SECONDS)
        if waiting and apply and is_last_attempt:
            # Only once, because Events are expensive to search.
            objects.reads_events = True
            waiting = ensure_state(objects)

    result = {
        "changed": bool(objects.changes),
        "diff": _diff.format_plan(objects.changes),
        "waiting": waiting if apply else [],
    }
    if result["waiting"] and is_last_attempt:
        problem = f"After {module.params['wait_timeout']} s (adopt_timeout), {'; '.join(waiting)}."
        module.fail_json(
            msg=f"{problem} See 'kubectl get pods --all-namespaces --output=wide', and run again.", **result
        )
    module.exit_json(**result)


if __name__ == "__main__":
    main()
