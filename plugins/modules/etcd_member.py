#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_member
short_description: Add, promote or remove a member of an etcd cluster
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Changes the etcd member list, one change at a time. Each change is made only while quorum is safe.
  - A host joins in three steps. O(state=learner) adds it as a learner. Then start etcd on the host. O(state=present) promotes it to a voter as
    soon as it has caught up.
  - Each step starts from the current cluster state. So the next run continues an interrupted one, and removes what it left behind.
  - If a host is in the member list but has lost its data, it is removed and added again. It is never started without its data.
  - Data that does not belong to a member of the cluster is backed up on the host, never deleted.
  - After a change, etcd refuses the next one until a quorum has been connected for 5 seconds. The module waits for that.
  - The other members may have quorum without the new voter. So the module also waits until the new voter has been ready for 5 seconds. It
    skips this if O(members) shows that no change follows.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._etcd
options:
  assume_healthy:
    description:
      - Names of the members that earlier tasks have started, joined or restarted. It has an effect only in check mode, where they have not.
      - The module does not wait for these members, and counts them as healthy voters.
    type: list
    elements: str
    default: []
  clear:
    description:
      - With O(state=absent), also stop O(unit) and back up its data after the removal. Run the task on the host of the member.
    type: bool
    default: false
  data_directory:
    description:
      - Data directory of the member on this host.
      - With O(state=learner), the data decides which entry of the member list belongs to this host.
    type: path
    default: /var/lib/etcd
  force:
    description:
      - With O(state=absent), allow the removal of one of two voters. If the other one fails during the change, the cluster is lost.
    type: bool
    default: false
  log_directory:
    description:
      - Directory of the write-ahead log, if it is not C(member/wal) below O(data_directory).
    type: path
  members:
    description:
      - Names of all members that the cluster should have.
      - When a member is added, the module first handles learners that an interrupted run left behind. It promotes those that are running and
        in this list, and removes all others.
      - If this option is omitted, it promotes all running learners, and removes only those that are not running.
      - Once exactly these members are voters, no change follows. The module then waits only until the new voter is ready.
    type: list
    elements: str
  name:
    description:
      - Name of the member.
    type: str
    required: true
  peer_urls:
    description:
      - Peer URLs of the member. Needed with O(state=learner).
      - If the member list has other URLs, it is updated. Then restart the member with the new URLs.
    type: list
    elements: str
    default: []
  rejoin:
    description:
      - Internal. With O(state=learner), remove the member and back up its data if the journal of O(unit) shows that the data is damaged.
      - The module fails if the member is down for another reason.
    type: bool
    default: false
  replaces:
    description:
      - With O(state=learner), names of the dead members that this host replaces. They are removed from the member list first.
      - If one of them responds, the module fails and changes nothing.
    type: list
    elements: str
    default: []
  spares:
    description:
      - With O(state=learner), names of the hosts that count as unused spares. No further member is added while one of them is a voter.
    type: list
    elements: str
    default: []
  state:
    description:
      - With V(learner), the host is in the member list, as a learner or as a voter. Run it on the host itself, before etcd is started.
      - With V(present), the member is a voter.
      - With V(absent), it is not in the member list. Run it on any host that reaches the other members.
      - With V(cleared), O(unit) is stopped and its data is backed up. No member is asked, so use it only to discard a whole cluster.
    type: str
    choices: [learner, present, absent, cleared]
    default: present
  timeout:
    description:
      - Seconds to wait until etcd accepts a change. This includes the time that a learner needs to catch up.
    type: float
    default: 120
  unit:
    description:
      - The etcd systemd unit on this host. Empty if there is none.
      - With O(state=learner), the unit is stopped if it runs without data, or with data that does not belong to a member.
      - With O(state=present), its journal is shown if the learner does not start.
    type: str
    default: etcd.service
  wait:
    description:
      - Seconds to wait until a change is safe. After that the module fails.
    type: float
    default: 10
seealso:
  - module: quorate.kubernetes.etcd_quorum
"""

EXAMPLES = r"""
- name: Add this host as a learner, unless it is a member
  quorate.kubernetes.etcd_member:
    name: "{{ inventory_hostname }}"
    peer_urls: ["https://{{ ansible_host }}:2380"]
    endpoints: [https://192.0.2.11:2379, https://192.0.2.12:2379, https://192.0.2.13:2379]
    state: learner
  register: etcd_joined

# Start etcd on this host here, with ETCD_INITIAL_CLUSTER="{{ etcd_joined.initial_cluster }}" and ETCD_INITIAL_CLUSTER_STATE=existing.

- name: Promote it to a voter
  quorate.kubernetes.etcd_member:
    name: "{{ inventory_hostname }}"
    endpoints: [https://192.0.2.11:2379, https://192.0.2.12:2379, https://192.0.2.13:2379]

- name: Remove a member
  quorate.kubernetes.etcd_member:
    name: m2
    endpoints: [https://192.0.2.11:2379, https://192.0.2.13:2379]
    state: absent
"""

RETURN = r"""
plan:
  description: The steps that were done, or would be in check mode, one sentence each.
  returned: always
  type: list
  elements: str
initial_cluster:
  description: Value of C(initial-cluster) for the first start of this host. Use it with C(initial-cluster-state) set to C(existing).
  returned: always
  type: str
  sample: m1=https://192.0.2.11:2380,m4=https://192.0.2.14:2380
data_moved_to:
  description: Where the data was backed up that did not belong to a member.
  returned: when data was backed up
  type: str
cluster:
  description: Cluster state after the task, as M(quorate.kubernetes.etcd_info) returns it.
  returned: always
  type: dict
"""

import os
from collections.abc import Callable
from typing import Any, Optional

from ..module_utils import _diff, _module
from ..module_utils._components import _crash_loops
from ..module_utils._components._model import CRASH_LOOP
from ..module_utils._etcd import _client, _damage, _member_plan, _model, _quorum, _snapshot_plan
from ..module_utils._host import _files, _host, _units

OPERATIONS = {"learner": "Adding", "present": "Promoting", "absent": "Removing", "cleared": "Clearing"}
ARGUMENT_SPEC: dict[str, Any] = {
    **_client.ETCD_ARGUMENTS,
    "assume_healthy": {"type": "list", "elements": "str", "default": []},
    "clear": {"type": "bool", "default": False},
    "data_directory": {"type": "path", "default": _model.DATA_DIRECTORY},
    "force": {"type": "bool", "default": False},
    "log_directory": {"type": "path"},
    "members": {"type": "list", "elements": "str"},
    "name": {"type": "str", "required": True},
    "peer_urls": {"type": "list", "elements": "str", "default": []},
    "rejoin": {"type": "bool", "default": False},
    "replaces": {"type": "list", "elements": "str", "default": []},
    "spares": {"type": "list", "elements": "str", "default": []},
    "state": {"type": "str", "choices": ["learner", "present", "absent", "cleared"], "default": "present"},
    "timeout": {"type": "float", "default": 120},
    "unit": {"type": "str", "default": "etcd.service"},
    "wait": {"type": "float", "default": 10},
}

# No correct plan needs more changes. The limit ends a plan that would run forever.
MAX_STEPS = 12

# etcd itself requires that a quorum has been connected for this time before it accepts a change.
STABLE_SECONDS = 5.0

# A learner may fail a few times, until all members know it.
MAX_LEARNER_RESTARTS = 10


class EtcdMember:
    """One member of an etcd cluster, or a host that will become one."""

    def __init__(self, params: dict[str, Any], *, check_mode: bool = False) -> None:
        self._params = params
        self._assumed_healthy: list[str] = params["assume_healthy"] if check_mode else []
        self._client = _client.EtcdClient(_client.EtcdConnection.from_params(params))
        self.cluster: Optional[_model.EtcdCluster] = None
        self.moved_to: Optional[str] = None

    def needs_earlier_tasks(self) -> bool:
        """Return whether no plan can be made, because check mode has not started the members or added this one."""
        if not self._assumed_healthy:
            return False
        if not self._client.is_reachable():
            return True
        name = self._params["name"]
        if name not in self._assumed_healthy:
            return False
        return not _member_plan.find_entries(self._client.read_cluster(), name, ())

    def plan(self) -> list[_member_plan.MemberStep]:
        """Plan the steps from the current state of the cluster. Wait until they are safe."""
        steps: Optional[list[_member_plan.MemberStep]] = None
        problem: Optional[Exception] = None

        def try_to_plan() -> bool:
            nonlocal steps, problem
            try:
                steps = self._plan_once()
            except (_member_plan.MemberChangeRefused, _model.EtcdError) as error:
                problem = error
            return steps is not None

        _host.wait_until(try_to_plan, timeout=self._params["wait"], poll=_client.POLL_SECONDS)
        if isinstance(problem, _member_plan.MemberNotStarted) and steps is None:
            _host.wait_until(
                lambda: try_to_plan() or self._keeps_crashing(),
                timeout=self._params["timeout"],
                poll=_client.POLL_SECONDS,
            )
            if steps is None:
                self._report_crash()
        if steps is None:
            raise problem or _model.EtcdError("The cluster could not be read.")
        return steps

    def _read_unit(self) -> Optional[_units.UnitState]:
        unit = self._params["unit"]
        try:
            return _crash_loops.read_states([unit])[unit] if unit else None
        except _host.HostError:
            return None

    def _keeps_crashing(self) -> bool:
        state = self._read_unit()
        return state is not None and state.active == CRASH_LOOP and state.restarts >= MAX_LEARNER_RESTARTS

    def _report_crash(self) -> None:
        """Fail with the cause from the journal, if the learner's unit on this host has failed."""
        state = self._read_unit()
        if self._params["state"] != "present" or state is None or not (state.restarts or state.active == "failed"):
            return
        unit = self._params["unit"]
        raise _model.EtcdError(
            f"{unit} fails on this host. {self._params['name']} stays a learner, so the quorum has not changed. "
            f"Correct the cause, and run again. Its journal says:\n{_units.explain_failure(unit)}"
        )

    def _plan_once(self) -> list[_member_plan.MemberStep]:
        params = self._params
        name = params["name"]
        peer_urls = tuple(params["peer_urls"])
        if params["state"] == "cleared":
            return _member_plan.plan_cleanup(self._observe_host())

        self.cluster = self._client.read_cluster()
        if params["state"] == "absent":
            host_to_clear = self._observe_host() if params["clear"] else None
            return _member_plan.plan_removal(
                self.cluster, name, peer_urls, force=params["force"], cleared=host_to_clear
            )
        if params["state"] == "present":
            return _member_plan.plan_promotion(self.cluster, name, peer_urls)

        cluster = _member_plan.assume_healthy(self.cluster, self._assumed_healthy)
        host = self._observe_host()
        planner = _member_plan.plan_rejoin if params["rejoin"] else _member_plan.plan_join
        steps = planner(cluster, host, wanted=params["members"], replaces=params["replaces"], spares=params["spares"])
        if any(step.verb == _member_plan.ADD for step in steps):
            self._check_space(cluster)
        return steps

    def _check_space(self, cluster: _model.EtcdCluster) -> None:
        """Refuse a join whose data would not fit beside the former data, which is never deleted."""
        directory = self._params["data_directory"]
        statuses = [cluster.get_health(member).status for member in cluster.members]
        size = max((status.size for status in statuses if status), default=0)
        problem = _snapshot_plan.find_data_space_problem(directory, size=size, free=_files.get_free_bytes(directory))
        if problem:
            raise _member_plan.MemberChangeRefused(problem)

    def _observe_host(self) -> _member_plan.MemberHost:
        """Observe the unit and the data of etcd on this host."""
        params = self._params
        unit = params["unit"]
        running = False
        crashes = False
        in_use = _member_plan.MemberData()
        if unit:
            state = _crash_loops.read_states([unit])[unit]
            running = not state.ended
            crashes = state.active == CRASH_LOOP
            if state.pid:
                in_use = _client.inspect_process_data(state.pid)

        data = _client.inspect_data_directory(params["data_directory"], log=params["log_directory"])
        damage = ""
        if params["rejoin"]:
            damage = _damage.observe(unit, directory=params["data_directory"], log=params["log_directory"])
        return _member_plan.MemberHost(
            params["name"],
            tuple(params["peer_urls"]),
            data=data,
            running=running,
            in_use=in_use,
            damage=damage,
            crashes=crashes,
        )

    def apply_all(self) -> list[str]:
        """Apply the first step of the plan, then plan again, until no step is left. Return the steps that were done."""
        done: list[str] = []
        while True:
            steps = self.plan()
            if not steps:
                return done
            if len(done) >= MAX_STEPS:
                raise _model.EtcdError(f"The plan was still not finished after {MAX_STEPS} changes: {' '.join(done)}")
            self._apply(steps[0])
            done.append(str(steps[0]))

    def _apply(self, step: _member_plan.MemberStep) -> None:
        params = self._params
        member_id = f"{step.member:x}"
        peer_urls_flag = f"--peer-urls={','.join(params['peer_urls'])}"
        if step.verb == _member_plan.STOP:
            _units.systemctl("stop", params["unit"])
        elif step.verb == _member_plan.BACK_UP:
            self._back_up_data()
        elif step.verb == _member_plan.REMOVE:
            self._retry(["member", "remove", member_id], done=lambda: self._is_removed(step.member))
        elif step.verb == _member_plan.ADD:
            self._retry(["member", "add", params["name"], "--learner", peer_urls_flag], done=self._is_added)
        elif step.verb == _member_plan.UPDATE:
            self._retry(["member", "update", member_id, peer_urls_flag], done=lambda: False)
        elif step.verb == _member_plan.MOVE_LEADER:
            self._client.move_leader(step.member, timeout=params["timeout"])
        else:
            self._promote(step.member)

    def _back_up_data(self) -> None:
        data_backup = _files.back_up(os.path.join(self._params["data_directory"], "member"))
        log_backup = None
        # A log in another directory belongs to the data. If it stayed, the next start would use it.
        if self._params["log_directory"]:
            log_backup = _files.back_up(self._params["log_directory"])
        self.moved_to = data_backup or log_backup

    def _promote(self, identity: int) -> None:
        """Wait until a learner responds, promote it, and wait until it is ready as a voter."""

        def is_live(cluster: _model.EtcdCluster) -> bool:
            member = cluster.find_member(identity)
            return member is not None and cluster.get_health(member).live

        timeout = self._params["timeout"]
        cluster = self._client.wait_for(is_live, timeout=timeout)
        entry = cluster.find_member(identity) if cluster else None
        if cluster is None or entry is None or not is_live(cluster):
            self._report_crash()
            label = entry.label if entry else f"{identity:x}"
            cause = cluster.get_health(entry).cause if cluster and entry else "the member list could not be read"
            raise _model.EtcdError(
                f"{label} was not promoted: it did not respond within {timeout:g} s ({cause}). "
                "It stays a learner, so the quorum has not changed. Check etcd on its host and run again."
            )

        try:
            self._retry(["member", "promote", f"{identity:x}"], done=lambda: self._is_voter(identity), to_leader=True)
        except _model.EtcdError:
            if self._keeps_crashing():
                self._report_crash()
            raise
        is_last = _member_plan.is_last_promotion(cluster, identity, self._params["members"])
        stable_seconds = 0.0 if is_last else STABLE_SECONDS
        self._wait_until_stable(entry.label, stable_seconds)

    def _wait_until_stable(self, name: str, seconds: float) -> None:
        """Wait until a new voter has been ready for this time without a break.

        etcd checks only a quorum, which may not include the new voter.
        """
        cause = ""
        timeout = self._params["timeout"]

        def is_ready() -> bool:
            nonlocal cause
            try:
                cluster = self._client.read_cluster()
            except _model.EtcdError as error:
                cause = str(error)
                return False
            decision = _quorum.confirm_recovery(_member_plan.list_peers(cluster), name)
            if not decision.allowed:
                cause = decision.explanation
            return decision.allowed

        if not _host.wait_until(is_ready, timeout=timeout + seconds, poll=_client.POLL_SECONDS, lasting=seconds):
            without_break = f" for {seconds:g} s without a break" if seconds else ""
            raise _model.EtcdError(
                f"{name} was promoted, but within {timeout + seconds:g} s it was not ready{without_break}. "
                f"Seen last: {cause} Check etcd on its host before you change anything else."
            )

    def _retry(self, arguments: list[str], *, done: Callable[[], bool], to_leader: bool = False) -> None:
        self._client.retry(arguments, timeout=self._params["timeout"], done=done, to_leader=to_leader)

    def _is_removed(self, identity: int) -> bool:
        return self._client.read_cluster().find_member(identity) is None

    def _is_added(self) -> bool:
        peers = self._params["peer_urls"]
        return any(set(member.peers) == set(peers) for member in self._client.read_cluster().members)

    def _is_voter(self, identity: int) -> bool:
        entry = self._client.read_cluster().find_member(identity)
        return entry is not None and not entry.learner

    def build_initial_cluster(self, steps: list[_member_plan.MemberStep]) -> str:
        """Build the value of C(--initial-cluster) for the first start, as it will be after these pending steps."""
        if self.cluster is None:
            return ""
        return _member_plan.build_initial_cluster(
            self.cluster, steps, name=self._params["name"], peers=self._params["peer_urls"]
        )


def _format_members(cluster: Optional[_model.EtcdCluster]) -> str:
    if cluster is None:
        return ""
    lines = []
    for member in cluster.members:
        role = "learner" if member.learner else "voter"
        lines.append(f"{member.label} {role} {' '.join(member.peers)}\n")
    return "".join(lines)


def _build_diff(
    before: Optional[_model.EtcdCluster], after: Optional[_model.EtcdCluster], plan: list[str]
) -> dict[str, str]:
    """Show the member list before and after the task. If it is unchanged, as in check mode, show the steps."""
    before_text = _format_members(before)
    after_text = _format_members(after)
    if after_text == before_text:
        after_text += "".join(f"# {line}\n" for line in plan)
    return {"before_header": "members", "after_header": "members", "before": before_text, "after": after_text}


def exit_with_prediction(module: _module.HostModule) -> None:
    """Exit with the expected result in check mode, if the cluster cannot be asked."""
    params = module.params
    plan = _member_plan.predict_steps(params["name"], learner=params["state"] == "learner", replaces=params["replaces"])
    module.exit_json(changed=True, plan=plan, initial_cluster="", cluster={}, diff=_diff.format_plan(plan))


def main() -> None:
    module = _module.HostModule(
        argument_spec=ARGUMENT_SPEC, supports_check_mode=True, required_if=[("state", "learner", ["peer_urls"])]
    )
    member = EtcdMember(module.params, check_mode=module.check_mode)
    with module.failing_on(
        _model.EtcdError,
        _member_plan.MemberChangeRefused,
        _host.HostError,
        prefix=f"{OPERATIONS[module.params['state']]} the etcd member {module.params['name']} failed",
    ):
        previews_join = module.check_mode and module.params["state"] in ("learner", "present")
        if previews_join and (not os.path.exists(module.params["certificate"]) or member.needs_earlier_tasks()):
            exit_with_prediction(module)
        steps = member.plan()
        before = member.cluster
        plan = [str(step) for step in steps]
        if steps and not module.check_mode:
            plan = member.apply_all()

    pending_steps = steps if module.check_mode else []
    result: dict[str, Any] = {
        "changed": bool(plan),
        "plan": plan,
        "initial_cluster": member.build_initial_cluster(pending_steps),
    }
    if member.moved_to:
        result["data_moved_to"] = member.moved_to
    cluster = _client.describe_cluster(member.cluster) if member.cluster else {}
    module.exit_json(cluster=cluster, diff=_build_diff(before, member.cluster, plan), **result)


if __name__ == "__main__":
    main()
