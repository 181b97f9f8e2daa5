# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module expelled_nodes. It signs test certificates for the users of the nodes, and reports what has to be rotated."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _exposure
from ansible_collections.quorate.kubernetes.plugins.module_utils._names import node_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _api
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._expulsion import _authorization, _expulsion_report
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority


class ActionModule(_api.ApiAction):
    """Send a master its own client certificate, and one for each user that API servers have to refuse."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = self.public_arguments()
        names = [str(name) for name in arguments["names"]]
        try:
            identity = self.identity(task_vars)
            users = _users(names, self.store(task_vars))
        except _authority.AuthorityError as error:
            return {"failed": True, "msg": str(error), "executions": 0}
        timeout = float(arguments.get("wait_timeout", 90))
        sent = {**arguments, "identity": identity, "users": users}
        result = self.poll(sent, task_vars=task_vars, timeout=timeout, merge=lambda _before, now: now)
        if result.get("failed"):
            return result
        exposed = _exposure.ExposedSecrets(tuple(result.get("service_accounts") or ()), tuple(result.get("secrets") or ()))
        topology = _cluster_topology.find(task_vars)
        masters = topology.get("masters", []) if topology else []
        unreachable_masters = [name for name in masters if name not in arguments["servers"]]
        return {
            **result,
            "report": _expulsion_report.report(
                names,
                kinds=_kinds(names, topology) if topology else set(),
                exposed=exposed,
                unreachable_masters=unreachable_masters,
                has_pools=bool(topology and topology.get("pools")),
            ),
        }


def _users(names: Sequence[str], store: _authority.AuthorityStore) -> list[dict[str, str]]:
    """A new certificate for each user that the nodes may have a certificate of."""
    groups = {_authorization.FORMER_USER: "", **{user: group for name in names for user, group in _authorization.users(name).items()}}
    found = []
    for user, group in groups.items():
        pair = store.issue(authority="kubernetes", common_name=user, organizations=[group] if group else [], minutes=_api.IDENTITY_MINUTES)
        found.append({"name": user, "certificate": pair.certificate, "key": pair.key})
    return found


def _kinds(names: Sequence[str], topology: Topology) -> set[str]:
    """Roles of the hosts in the cluster. Includes hosts that are being removed."""
    known = {**(topology.get("hosts") or {}), **(topology.get("leaving") or {})}
    of_pools = topology.get("pools") and set(names).difference(map(node_name, known))
    return {kind for host, one in known.items() if node_name(host) in names for kind in one["kinds"]} | ({"pool"} if of_pools else set())
