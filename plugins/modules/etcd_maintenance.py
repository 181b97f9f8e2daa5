#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_maintenance
short_description: Compact and defragment etcd, and disarm its alarms
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Does the maintenance that an etcd cluster needs, if any. Run it once for a cluster, on any host that reaches all members.
  - Defragmentation blocks a member. The module defragments one member at a time, the leader last, and only while the others have quorum.
  - A leader transfers its leadership first if at least 256 MiB of its database are in use. With less, a transfer would cost clients more than the
    short defragmentation.
  - If a database has reached its quota (alarm C(NOSPACE)), all members are compacted and defragmented. Then the alarm is disarmed.
  - An alarm C(CORRUPT) is disarmed only after its member was removed. Until then the module changes nothing.
  - Alarms of members that no longer exist are disarmed, too. A restored snapshot can contain such alarms.
  - If a downgrade was enabled, but no member runs the older version, the downgrade is cancelled.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._etcd
attributes:
  idempotent:
    support: partial
    details:
      - With O(compact=always) or O(defragment=always), the work is done in every run.
options:
  compact:
    description:
      - When to compact old revisions. V(needed) means if the database is full. API servers compact etcd every five minutes anyway.
    type: str
    choices: [needed, always, never]
    default: needed
  defragment:
    description:
      - When to release free space to the file system. V(needed) means if the database is full, or if O(threshold) is reached.
    type: str
    choices: [needed, always, never]
    default: needed
  downtime:
    description:
      - Accept that a cluster with up to this number of voters, V(1) or V(2), is down while one of them is defragmented.
    type: int
    default: 0
  free:
    description:
      - Free bytes on the data disk of each member, by the name of the member. Members without an entry are assumed to have enough.
      - Defragmentation writes a copy of the database. The module fails if a disk has no room for it, and does not defragment that member.
    type: dict
    default: {}
  minimum_bytes:
    description:
      - Databases below this size are never defragmented only to release free space.
    type: int
    default: 104857600
  retain_revisions:
    description:
      - Number of revisions to keep when compacting. If the database is full, none are kept.
    type: int
    default: 1000
  threshold:
    description:
      - Defragment a member if at least this percentage of its database is free space.
    type: int
    default: 45
  timeout:
    description:
      - Timeout in seconds for each step, and for a member to become ready again.
    type: float
    default: 300
  wait:
    description:
      - Seconds to wait until a step is safe. After that the module fails.
    type: float
    default: 10
"""

EXAMPLES = r"""
- name: Maintain etcd
  quorate.kubernetes.etcd_maintenance:
    endpoints: [https://192.0.2.11:2379, https://192.0.2.12:2379, https://192.0.2.13:2379]
"""

RETURN = r"""
plan:
  description: The steps that were done, or would be in check mode, one sentence each.
  returned: always
  type: list
  elements: str
cluster:
  description: Cluster state after the task, as M(quorate.kubernetes.etcd_info) returns it.
  returned: always
  type: dict
"""

from typing import Any

from ..module_utils import _module
from ..module_utils._etcd import _client, _defragment_plan, _member_plan, _model, _quorum
from ..module_utils._host import _host

WHEN_CHOICES = ["needed", "always", "never"]
ARGUMENT_SPEC: dict[str, Any] = {
    **_client.ETCD_ARGUMENTS,
    "compact": {"type": "str", "choices": WHEN_CHOICES, "default": "needed"},
    "defragment": {"type": "str", "choices": WHEN_CHOICES, "default": "needed"},
    "downtime": {"type": "int", "default": 0},
    "free": {"type": "dict", "default": {}},
    "minimum_bytes": {"type": "int", "default": 104857600},
    "retain_revisions": {"type": "int", "default": 1000},
    "threshold": {"type": "int", "default": 45},
    "timeout": {"type": "float", "default": 300},
    "wait": {"type": "float", "default": 10},
}


class EtcdMaintenance:
    """Maintenance of one etcd cluster."""

    def __init__(self, params: dict[str, Any]) -> None:
        self._params = params
        self._client = _client.EtcdClient(_client.EtcdConnection.from_params(params))
        self._options = _defragment_plan.MaintenanceOptions(
            compact=params["compact"],
            defragment=params["defragment"],
            threshold=params["threshold"],
            minimum=params["minimum_bytes"],
            retain=params["retain_revisions"],
        )
        self._free_bytes = {name: int(free) for name, free in params["free"].items()}
        self.cluster = self._client.read_cluster()
        self._cluster_before = self.cluster
        self.steps = _defragment_plan.plan_maintenance(self.cluster, self._options, self._free_bytes)

    def apply(self) -> None:
        for step in self.steps:
            if step.verb == _defragment_plan.COMPACT:
                self._compact(step.revision)
            elif step.verb == _defragment_plan.DEFRAGMENT:
                self._defragment(step.member)
            elif step.verb == _defragment_plan.CANCEL:
                self._client.retry(["downgrade", "cancel"], timeout=self._params["wait"])
            else:
                self._disarm(step)
        if self.steps:
            self.cluster = self._client.read_cluster()

    def _disarm(self, step: _defragment_plan.MaintenanceStep) -> None:
        """Disarm all alarms. etcdctl cannot disarm a single one, so first check that no new alarm has to stay."""

        def is_disarmed() -> bool:
            self.cluster = self._client.read_cluster()
            _defragment_plan.refuse_corruption(self.cluster)
            return not self.cluster.alarms

        if is_disarmed():
            return
        if step.verb == _defragment_plan.DISARM:
            self._refuse_if_still_full()
        self._client.retry(["alarm", "disarm"], timeout=self._params["wait"], done=is_disarmed)

    def _compact(self, revision: int) -> None:
        try:
            # Without --physical, defragmenting could start before the space is free.
            self._client.run_etcdctl(["compact", "--physical", str(revision)], timeout=self._params["timeout"])
        except _model.EtcdError as error:
            if "has been compacted" not in str(error):
                raise

    def _defragment(self, identity: int) -> None:
        member = self._wait_until_allowed(identity)
        _defragment_plan.check_disk_space(self.cluster, [identity], self._free_bytes)
        transferee = _member_plan.choose_transferee(self.cluster, member.name)
        if transferee and _defragment_plan.should_transfer_leadership(self.cluster, member):
            self._client.move_leader(transferee.identity, timeout=max(self._params["wait"], _client.COMMAND_SECONDS))
        self._client.run_etcdctl(["defrag"], endpoints=member.clients[:1], timeout=self._params["timeout"])
        if not member.learner:
            self._wait_until_recovered(member)

    def _wait_until_allowed(self, identity: int) -> _model.Member:
        """Wait until this member may be blocked, and return its current entry. The rules are those for a restart."""
        member = self.cluster.find_member(identity)
        label = member.label if member else f"{identity:x}"

        def decide(cluster: _model.EtcdCluster) -> _quorum.QuorumDecision:
            return _quorum.may_restart(_member_plan.list_peers(cluster), label, downtime=self._params["downtime"])

        cluster = self._client.wait_for(lambda state: decide(state).allowed, timeout=self._params["wait"])
        if cluster is None or not decide(cluster).allowed:
            cause = decide(cluster).explanation if cluster else "the cluster does not respond."
            raise _model.EtcdError(f"{label} was not defragmented, because this blocks the member: {cause}")
        self.cluster = cluster
        return next(member for member in cluster.members if member.identity == identity)

    def _wait_until_recovered(self, member: _model.Member) -> None:
        def decide(cluster: _model.EtcdCluster) -> _quorum.QuorumDecision:
            alarms = cluster.describe_alarms(ignore=[_model.NOSPACE])
            return _quorum.confirm_recovery(_member_plan.list_peers(cluster), member.label, alarms)

        cluster = self._client.wait_for(lambda state: decide(state).allowed, timeout=self._params["timeout"])
        if cluster is None or not decide(cluster).allowed:
            cause = decide(cluster).explanation if cluster else "The cluster does not respond."
            raise _model.EtcdError(
                f"{member.label} did not recover after it was defragmented: "
                f"{cause} The other members were not defragmented."
            )

    def _refuse_if_still_full(self) -> None:
        full = _defragment_plan.list_full_members(self.cluster)
        if full:
            raise _model.EtcdError(
                f"The database of {', '.join(full)} is still full after the maintenance, so the alarm stays. "
                "Delete what fills it, or raise the quota (etcd_quota_bytes, at most 8 GiB, then the playbook site), "
                "and run again."
            )

    def build_diff(self) -> dict[str, Any]:
        steps = "".join(f"{step}\n" for step in self.steps)
        return {"before": _format_sizes(self._cluster_before), "after": steps + _format_sizes(self.cluster)}


def _format_sizes(cluster: _model.EtcdCluster) -> str:
    members = cluster.list_members_with_status()
    return "".join(f"{member.label}: {status.size} bytes, {status.used} used\n" for member, status in members)


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(
        _model.EtcdError, _defragment_plan.MaintenanceRefused, _host.HostError, prefix="Maintaining etcd failed"
    ):
        maintenance = EtcdMaintenance(module.params)
        if not module.check_mode:
            maintenance.apply()
    plan = [str(step) for step in maintenance.steps]
    module.exit_json(
        changed=bool(plan),
        plan=plan,
        cluster=_client.describe_cluster(maintenance.cluster),
        diff=maintenance.build_diff(),
    )


if __name__ == "__main__":
    main()
