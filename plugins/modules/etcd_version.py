#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_version
short_description: Check and prepare an upgrade or downgrade of etcd
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Reads the version of each member. The module fails if etcd does not support the change, before any member is restarted.
  - etcd can be upgraded or downgraded by one minor version at a time, and only while all members are healthy.
  - For a downgrade, etcd first has to convert its stored data. The module enables the downgrade and waits until the data is converted.
  - Afterwards, restart one member at a time with the new version, the leader last. Check each restart with M(quorate.kubernetes.etcd_quorum).
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._etcd
options:
  target:
    description:
      - Version that all members should run.
    type: str
    required: true
  timeout:
    description:
      - Seconds to wait until the stored data is converted for a downgrade.
    type: float
    default: 120
"""

EXAMPLES = r"""
- name: Check that etcd supports the upgrade
  quorate.kubernetes.etcd_version:
    target: 3.7.3
    endpoints: [https://192.0.2.11:2379, https://192.0.2.12:2379, https://192.0.2.13:2379]
"""

RETURN = r"""
kind:
  description: V(upgrade), V(downgrade), V(patch) within a minor version, or V(unchanged) if all members already run the target version.
  returned: always
  type: str
  sample: upgrade
order:
  description: Names of the members to restart, in this order. The leader is the last one.
  returned: always
  type: list
  elements: str
plan:
  description: What was done to prepare the change, or would be in check mode.
  returned: always
  type: list
  elements: str
versions:
  description: The version of each member.
  returned: always
  type: dict
  sample: {m1: 3.6.16, m2: 3.6.16, m3: 3.6.16}
advice:
  description: Warnings that do not prevent the change.
  returned: always
  type: list
  elements: str
"""

from typing import Any

from ..module_utils import _module, _version
from ..module_utils._etcd import _client, _model, _version_plan
from ..module_utils._host import _host

ARGUMENT_SPEC: dict[str, Any] = {
    **_client.ETCD_ARGUMENTS,
    "target": {"type": "str", "required": True},
    "timeout": {"type": "float", "default": 120},
}


class EtcdVersion:
    """A change of the version of all members."""

    def __init__(self, params: dict[str, Any]) -> None:
        self._params = params
        self._client = _client.EtcdClient(_client.EtcdConnection.from_params(params))
        self.cluster = self._client.read_cluster()
        self._refuse_if_unhealthy()

        statuses = {member.label: status for member, status in self.cluster.list_members_with_status()}
        self.versions = {name: status.version for name, status in statuses.items()}
        self.verdict = _version_plan.check_change(self.versions, params["target"])
        if self.verdict.problems:
            raise _version.VersionError(" ".join(self.verdict.problems))
        downgrade_target = next((status.downgrade for status in statuses.values() if status.downgrade), "")
        self.steps = _version_plan.plan_downgrade(self.versions, params["target"], current_downgrade=downgrade_target)

    def _refuse_if_unhealthy(self) -> None:
        """Raise an error if there is an alarm, or an unhealthy member. The version of such a member is not known."""
        reasons = []
        unhealthy = [member for member in self.cluster.members if not self.cluster.is_healthy(member)]
        if unhealthy:
            causes = [f"{member.label} ({self.cluster.get_health(member).cause})" for member in unhealthy]
            reasons.append(f"Not healthy: {', '.join(causes)}")
        alarms = self.cluster.describe_alarms()
        if alarms:
            reasons.append(f"Alarms: {', '.join(alarms)}")
        if reasons:
            details = ". ".join(reasons)
            raise _version.VersionError(f"Versions are changed only while all members are healthy. {details}.")

    @property
    def order(self) -> list[str]:
        """The members that still have another version, in the order in which they should change."""
        target = _version.parse(self._params["target"])
        pending = [member for member in self.cluster.members if _version.parse(self.versions[member.label]) != target]
        return [member.label for member in _model.sort_leader_last(pending, self.cluster.leader)]

    def apply(self) -> None:
        for step in self.steps:
            self._client.retry(step.arguments, timeout=self._params["timeout"])
        if self.verdict.kind == _version_plan.DOWNGRADE:
            self._wait_for_conversion()

    def _wait_for_conversion(self) -> None:
        """Wait until all members have converted their data to the format of the older version."""
        minor = _version.parse(self._params["target"]).minor_version

        def is_converted(cluster: _model.EtcdCluster) -> bool:
            for member in cluster.members:
                status = cluster.get_health(member).status
                if status is None or not status.storage:
                    return False
                if _version.parse(status.storage).minor_version != minor:
                    return False
            return True

        last_state = self._client.wait_for(is_converted, timeout=self._params["timeout"])
        if last_state is None or not is_converted(last_state):
            raise _model.EtcdError(
                f"etcd did not convert its stored data to {self._params['target']} within {self._params['timeout']:g} "
                "s. No member was changed."
            )


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(
        _model.EtcdError,
        _version.VersionError,
        _host.HostError,
        prefix=f"etcd cannot be changed to version {module.params['target']}",
    ):
        version = EtcdVersion(module.params)
        if not module.check_mode:
            version.apply()
    plan = [step.description for step in version.steps]
    result: dict[str, Any] = {
        "changed": bool(plan),
        "plan": plan,
        "diff": {"before": "", "after": "".join(f"{line}\n" for line in plan)},
    }
    module.exit_json(
        kind=version.verdict.kind,
        order=version.order,
        versions=version.versions,
        advice=list(version.verdict.warnings),
        **result,
    )


if __name__ == "__main__":
    main()
