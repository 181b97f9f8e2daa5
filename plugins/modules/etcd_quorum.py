#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_quorum
short_description: Check whether an etcd member may be stopped, removed or added now
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Checks the running cluster before a member is stopped, removed or added, and after it was started again.
  - The voters come from the etcd member list, not from the inventory. The module checks the health of each member directly.
  - The module fails if the action is not safe. The message names the members and shows how quorum was computed.
  - It changes nothing, except that O(transfer_leadership) moves the leadership.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._etcd
attributes:
  diff_mode:
    support: none
    details:
      - No file or setting changes.
options:
  action:
    description:
      - The action to check.
      - V(restart) is allowed if the healthy voters without this member still have quorum. Alarms prevent it, except those in O(ignore_alarms).
      - V(remove) is allowed if the remaining members have a quorum of healthy voters. One of two voters is removed only with O(force).
        The check also covers the later removal of the members in O(also_leaving).
      - V(add) is allowed if all voters are healthy and no other member is joining.
      - V(confirm) succeeds if the member is ready after its restart, and all members agree on leader and term. Alarms prevent it, except those in
        O(ignore_alarms).
      - V(connect) succeeds if one of the endpoints is part of a quorum. It is for a client, whose host needs no O(etcdctl).
    type: str
    required: true
    choices: [restart, remove, add, confirm, connect]
  also_leaving:
    description:
      - Names of other members that leave in the same run. V(remove) is then allowed only if the quorum is kept after each removal.
    type: list
    elements: str
    default: []
  assume_healthy:
    description:
      - Names of the members that earlier tasks have started, joined or restarted. It has an effect only in check mode, where they have not.
      - The module does not wait for these members, and counts them as healthy voters.
    type: list
    elements: str
    default: []
  downtime:
    description:
      - Accept that a cluster with up to this number of voters, V(1) or V(2), is down during the restart.
      - Set it to the number of voters that you expect. If the cluster has more, the restart is not allowed.
    type: int
    default: 0
  force:
    description:
      - Allow the removal of one of two voters. If the other one fails during the change, the cluster is lost.
    type: bool
    default: false
  transfer_leadership:
    description:
      - With O(action=restart), transfer the leadership to another member before the restart. Writes then do not have to wait for an election.
      - The new leader is the last healthy voter by name, because hosts are usually restarted in the order of their names.
    type: bool
    default: false
  ignore_alarms:
    description:
      - Alarms to ignore. V(NOSPACE) does not affect quorum, and a restart with a larger quota may resolve it.
    type: list
    elements: str
    choices: [NOSPACE, CORRUPT]
    default: []
  name:
    description:
      - Name of the member.
    type: str
    required: true
  required:
    description:
      - Whether to fail if the action is not allowed.
    type: bool
    default: true
  unit:
    description:
      - Name of the systemd unit of the member, if the member is on this host.
      - If the unit is not active, O(action=restart) is allowed without a check, because nothing is stopped.
      - In check mode, O(action=confirm) is then skipped, too, because the unit was not started.
    type: str
  wait:
    description:
      - Seconds to wait until the action is allowed.
    type: float
    default: 10
seealso:
  - module: quorate.kubernetes.etcd_info
"""

EXAMPLES = r"""
- name: Check that etcd may be restarted on this host
  quorate.kubernetes.etcd_quorum:
    action: restart
    name: m2
    transfer_leadership: true
    endpoints: [https://192.0.2.11:2379, https://192.0.2.12:2379, https://192.0.2.13:2379]

- name: Check that it is ready again
  quorate.kubernetes.etcd_quorum:
    action: confirm
    name: m2
    endpoints: [https://192.0.2.11:2379, https://192.0.2.12:2379, https://192.0.2.13:2379]
    wait: 60
"""

RETURN = r"""
allowed:
  description: Whether the action is allowed.
  returned: always
  type: bool
explanation:
  description: How the decision was made, with the names of the members.
  returned: always
  type: str
  sample: "m2 may be stopped: all 3 voters (m1, m2 and m3) are healthy, and quorum is 2; without m2 2 remain."
new_leader:
  description: The member that became the leader, or would in check mode.
  returned: when the leadership was transferred, or would be in check mode
  type: str
leader:
  description: Whether the member was the leader before the task.
  returned: when the cluster responded
  type: bool
counts:
  description: The numbers behind the decision.
  returned: when the cluster responded
  type: dict
  sample: {voters: 3, healthy: 3, learners: 0, quorum: 2, voters_after: 3, healthy_after: 2, quorum_after: 2}
cluster:
  description: The cluster as M(quorate.kubernetes.etcd_info) returns it.
  returned: when the cluster responded
  type: dict
"""

import dataclasses
from typing import Any, Optional

from ..module_utils import _module
from ..module_utils._components import _crash_loops
from ..module_utils._components._model import CRASH_LOOP
from ..module_utils._etcd import _client, _member_plan, _model, _quorum
from ..module_utils._host import _host, _polling

ARGUMENT_SPEC: dict[str, Any] = {
    **_client.ETCD_ARGUMENTS,
    "action": {"type": "str", "required": True, "choices": ["restart", "remove", "add", "confirm", "connect"]},
    "also_leaving": {"type": "list", "elements": "str", "default": []},
    "assume_healthy": {"type": "list", "elements": "str", "default": []},
    "downtime": {"type": "int", "default": 0},
    "force": {"type": "bool", "default": False},
    "transfer_leadership": {"type": "bool", "default": False},
    "ignore_alarms": {"type": "list", "elements": "str", "choices": ["NOSPACE", "CORRUPT"], "default": []},
    "name": {"type": "str", "required": True},
    "required": {"type": "bool", "default": True},
    "unit": {"type": "str"},
    "wait": {"type": "float", "default": 10},
}


class EtcdQuorum:
    """Decides whether an action on a member is safe."""

    def __init__(self, params: dict[str, Any], *, check_mode: bool = False) -> None:
        self._params = params
        self._check_mode = check_mode
        self._assumed_healthy: list[str] = params["assume_healthy"] if check_mode else []
        self._client = _client.EtcdClient(_client.EtcdConnection.from_params(params))
        self._cluster: Optional[_model.EtcdCluster] = None

    def wait_until_allowed(self) -> dict[str, Any]:
        """Check until the action is allowed, or the time is over."""
        return _polling.read_until(
            self._check_once, lambda result: result["allowed"], timeout=self._params["wait"], poll=_client.POLL_SECONDS
        )

    def transfer_leadership(self, *, apply: bool) -> Optional[str]:
        """Move leadership away from a member that may be stopped. Return the name of the new leader, if any."""
        is_requested = self._params["transfer_leadership"] and self._params["action"] == _quorum.RESTART
        if not is_requested or self._cluster is None:
            return None
        transferee = _member_plan.choose_transferee(self._cluster, self._params["name"])
        if transferee is None:
            return None
        if apply:
            self._client.move_leader(transferee.identity, timeout=max(self._params["wait"], _client.COMMAND_SECONDS))
        return transferee.name

    def _check_once(self) -> dict[str, Any]:
        action = self._params["action"]
        name = self._params["name"]
        if action == _quorum.CONNECT:
            return self._check_connection()
        exemption = self._find_exemption()
        if exemption:
            return {"allowed": True, "explanation": exemption}

        self._cluster = None
        try:
            cluster = self._client.read_cluster()
        except _model.EtcdError as error:
            return {"allowed": False, "explanation": f"The quorum check for {name} failed: {error}"}
        self._cluster = cluster

        decision = self._decide(_member_plan.assume_healthy(cluster, self._assumed_healthy))
        leader = cluster.leader
        return {
            "allowed": decision.allowed,
            "explanation": decision.explanation,
            "counts": dataclasses.asdict(decision.counts),
            "leader": leader is not None and leader.name == name,
            "cluster": _client.describe_cluster(cluster),
        }

    def _find_exemption(self) -> str:
        """Return why the action is allowed whatever the state of the cluster is, or an empty string."""
        action = self._params["action"]
        name = self._params["name"]
        unit = self._params["unit"]
        if action == _quorum.RESTART and unit and not self._is_running(unit):
            return f"{name} may be started: {unit} does not run on this host, so nothing is stopped."
        if action == _quorum.CONFIRM:
            if self._check_mode and unit and not self._is_running(unit):
                return f"In check mode {unit} was not started on this host, so there is nothing to confirm."
            if name in self._assumed_healthy:
                return f"In check mode {name} was not started or restarted, so there is nothing to confirm."
        if self._assumed_healthy and not self._client.is_reachable():
            return f"In check mode {', '.join(self._assumed_healthy)} was not started, so etcd cannot be asked."
        return ""

    def _check_connection(self) -> dict[str, Any]:
        try:
            endpoint = self._client.find_quorum_endpoint()
        except _model.EtcdError as error:
            return {"allowed": False, "explanation": str(error)}
        return {"allowed": True, "explanation": f"{endpoint} answers through the quorum."}

    def _decide(self, cluster: _model.EtcdCluster) -> _quorum.QuorumDecision:
        action = self._params["action"]
        name = self._params["name"]
        peers = _member_plan.list_peers(cluster)
        alarms = cluster.describe_alarms(self._params["ignore_alarms"])
        if action == _quorum.REMOVE:
            return _quorum.may_remove_all(peers, [name, *self._params["also_leaving"]], force=self._params["force"])
        if action == _quorum.ADD:
            return _quorum.may_add(peers, name)
        if action == _quorum.CONFIRM:
            return _quorum.confirm_recovery(peers, name, alarms)
        return _quorum.may_restart(peers, name, alarms=alarms, downtime=self._params["downtime"])

    @staticmethod
    def _is_running(unit: str) -> bool:
        state = _crash_loops.read_states([unit])[unit]
        return not state.ended and state.active != CRASH_LOOP


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    guard = EtcdQuorum(module.params, check_mode=module.check_mode)
    with module.failing_on(
        _model.EtcdError,
        _host.HostError,
        prefix=f"The quorum check for {module.params['name']} failed",
    ):
        result = guard.wait_until_allowed()
        if module.params["required"] and not result["allowed"]:
            module.fail_json(msg=result["explanation"], **result)
        transferee = None
        if result["allowed"]:
            transferee = guard.transfer_leadership(apply=not module.check_mode)
    if transferee:
        result["new_leader"] = transferee
    module.exit_json(changed=transferee is not None, **result)


if __name__ == "__main__":
    main()
