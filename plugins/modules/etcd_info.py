#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_info
short_description: Read members, health, versions, database sizes and alarms of etcd
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Reads the member list with a linearizable request, and then the status of each member.
  - The module fails if no member can serve such a request, unless O(required=false).
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._etcd
options:
  own_member:
    description:
      - Internal. The member of this host. If the cluster does not respond, the module finds out whether its data is damaged.
    type: dict
    suboptions:
      unit: {description: Internal. Its systemd unit, type: str, required: true}
      directory: {description: Internal. Its data directory, type: path, required: true}
      log: {description: Internal. The directory of its write-ahead log, type: path}
  required:
    description:
      - Whether to fail if the cluster does not respond.
    type: bool
    default: true
  wait:
    description:
      - Seconds to wait until the cluster responds.
    type: float
    default: 0
seealso:
  - module: quorate.kubernetes.etcd_quorum
"""

EXAMPLES = r"""
- name: Read the etcd members
  quorate.kubernetes.etcd_info:
    endpoints: [https://192.0.2.11:2379, https://192.0.2.12:2379, https://192.0.2.13:2379]
  register: etcd
"""

RETURN = r"""
reachable:
  description: Whether the cluster responded.
  returned: always
  type: bool
cause:
  description: Why it did not respond.
  returned: when the cluster did not respond
  type: str
damage:
  description: Internal. The line of the journal that shows that the data of O(own_member) is damaged. Empty if there is none.
  returned: with O(own_member), when the cluster did not respond
  type: str
cluster_id:
  description: Cluster ID, in hexadecimal.
  returned: when the cluster responded
  type: str
leader:
  description: Name of the leader. Null if there is none.
  returned: when the cluster responded
  type: str
members:
  description: The entries of the member list, with the status of each member. Sizes, versions, index and term are null if its status is unknown.
  returned: when the cluster responded
  type: list
  elements: dict
  contains:
    cause: {description: Why it is not healthy or cannot vote, returned: always, type: str}
    client_urls: {description: Its client URLs. Empty before its first start, returned: always, type: list, elements: str}
    database_quota: {description: Maximum size of its database in bytes, returned: always, type: int}
    database_size: {description: Size of its database in bytes, returned: always, type: int}
    database_used: {description: Bytes of its database that are in use, returned: always, type: int}
    healthy: {description: Whether it can serve a linearizable read. A learner only has to respond, returned: always, type: bool}
    id: {description: Member ID in hexadecimal, returned: always, type: str}
    leader: {description: Whether it is the leader, returned: always, type: bool}
    learner: {description: Whether it is a learner, returned: always, type: bool}
    live: {description: Whether its process responds, returned: always, type: bool}
    name: {description: Its name. Empty before its first start, returned: always, type: str}
    peer_urls: {description: Its peer URLs, returned: always, type: list, elements: str}
    raft_index: {description: Its Raft index, returned: always, type: int}
    storage_version: {description: Storage version of its data, returned: always, type: str}
    term: {description: Its Raft term, returned: always, type: int}
    version: {description: etcd version that it runs, returned: always, type: str}
quorum:
  description: Number of voters, healthy voters and learners, the quorum, and how many more voters may fail.
  returned: when the cluster responded
  type: dict
  sample: {voters: 3, healthy: 3, learners: 0, quorum: 2, spare: 1}
alarms:
  description: Active alarms. The module also prints a warning for each.
  returned: when the cluster responded
  type: list
  elements: dict
  sample: [{alarm: NOSPACE, member: 2e122b5e0afe0040}]
"""

from typing import Any, Optional

from ..module_utils import _module
from ..module_utils._etcd import _client, _damage, _model
from ..module_utils._host import _host

ARGUMENT_SPEC: dict[str, Any] = {
    **_client.ETCD_ARGUMENTS,
    "own_member": {
        "type": "dict",
        "options": {
            "unit": {"type": "str", "required": True},
            "directory": {"type": "path", "required": True},
            "log": {"type": "path"},
        },
    },
    "required": {"type": "bool", "default": True},
    "wait": {"type": "float", "default": 0},
}


class EtcdInfo:
    """Reads the state of an etcd cluster."""

    def __init__(self, params: dict[str, Any]) -> None:
        self._params = params
        self.alarms: list[str] = []
        self._client = _client.EtcdClient(_client.EtcdConnection.from_params(params))

    def read(self) -> dict[str, Any]:
        """Wait for the cluster to answer, and return the result of the module."""
        cluster: Optional[_model.EtcdCluster] = None
        failure = ""

        def try_to_read() -> bool:
            nonlocal cluster, failure
            try:
                cluster = self._client.read_cluster()
            except (_model.EtcdError, _host.HostError) as error:
                failure = str(error)
            return cluster is not None

        _host.wait_until(try_to_read, timeout=self._params["wait"], poll=_client.POLL_SECONDS)
        if cluster is not None:
            self.alarms = cluster.describe_alarms()
            return {"reachable": True, **_client.describe_cluster(cluster)}
        if self._params["required"]:
            raise _model.EtcdError(f"{failure} The playbook status shows what is broken, and how to repair it.")
        result = {"reachable": False, "cause": failure}
        member = self._params["own_member"]
        if member:
            result["damage"] = _damage.observe(member["unit"], directory=member["directory"], log=member.get("log"))
        return result


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_model.EtcdError, _host.HostError, prefix="Reading etcd failed"):
        info = EtcdInfo(module.params)
        result = info.read()
    for alarm in info.alarms:
        module.warn(f"etcd has the alarm {alarm}. See the playbook maintain_etcd.")
    module.exit_json(changed=False, **result)


if __name__ == "__main__":
    main()
