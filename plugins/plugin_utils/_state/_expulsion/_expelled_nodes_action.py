# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module expelled_nodes.

It signs test certificates for the users of the nodes, and reports what has to be rotated.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ....module_utils._etcd._snapshot_plan import UPLOAD_KIND
from ....module_utils._kubernetes import _exposure
from ....module_utils._names import to_node_name
from ..._action import _api
from ..._common._facts import _cluster_topology
from ..._common._facts._cluster_topology import Topology
from ..._define import _bans
from .._pki import _authority
from . import _authorization, _expulsion_report


def run(task: _api.ApiAction) -> dict[str, Any]:
    """Send a master its own client certificate, and one for each user that API servers have to refuse."""
    arguments = task.get_host_arguments()
    names = [str(name) for name in arguments["names"]]
    removed = [str(name) for name in arguments.get("removed", ())]
    topology = _cluster_topology.find_topology(task.variables)
    masters = topology.get("masters", []) if topology else []
    uninformed = [name for name in masters if name not in arguments["servers"]]
    with_own_file = topology["api"]["own_authorization"] if topology and removed else []
    identity = task.identity()
    store = task.store()
    bans = _bans.find(task.variables, store, planned=arguments.get("planned", ()))
    users = _issue_test_certificates(arguments, bans, store)

    timeout = float(arguments.get("wait_timeout", 90))
    servers = {name: url for name, url in arguments["servers"].items() if name not in with_own_file}
    module_arguments = {**arguments, "identity": identity, "servers": servers, "users": users}
    result = task.poll(module_arguments, timeout=timeout, merge=lambda _before, now: now)
    if result.get("failed"):
        return result
    if removed:
        # A master that is reset is still in the inventory.
        uninformed = [name for name in uninformed if to_node_name(name) not in removed]
        report = _expulsion_report.build_removal_report(removed, uninformed=uninformed, with_own_file=with_own_file)
        return {**result, "report": report}

    service_accounts = tuple(result.get("service_accounts") or ())
    secret_names = tuple(result.get("secrets") or ())
    report = _expulsion_report.build_report(
        names,
        kinds=_find_host_kinds(names, topology) if topology else set(),
        exposed=_exposure.ExposedSecrets(service_accounts, secret_names),
        unreachable_masters=uninformed,
        has_pools=bool(topology and topology.get("pools")),
    )
    return {**result, "report": report}


def _issue_test_certificates(
    arguments: Mapping[str, Any], bans: _bans.Bans, store: _authority.AuthorityStore
) -> list[dict[str, str]]:
    """Issue a short-lived certificate for each user whose certificate the nodes or people may have.

    It is like the newest one that has to be refused. An earlier ban would refuse an older one, and so prove nothing.
    """
    group_by_user = {str(user): "" for user in arguments.get("revoked_users", ())}
    for name in arguments.get("removed") or arguments["names"]:
        group_by_user[_authorization.LEGACY_PROXY_USER] = ""
        group_by_user.update(_authorization.get_node_users(str(name)))
    are_expelled = arguments["names"] and not arguments.get("removed")
    users = []
    for user, group in group_by_user.items():
        groups = bans.list_exempting_groups(user)
        if user in bans.revocations and not are_expelled:
            # Without its last character, the time sorts just before that of the ban.
            groups = [exempting[:-1] for exempting in groups]
        pair = store.issue(
            authority="kubernetes",
            common_name=user,
            organizations=[group, *groups] if group else groups,
            minutes=_api.IDENTITY_MINUTES,
        )
        users.append({"name": user, "certificate": pair.certificate, "key": pair.key})
    return users


def _find_host_kinds(names: Sequence[str], topology: Topology) -> set[str]:
    """Return the kinds of these nodes, also of leaving ones. A node that the inventory lacks may be in a pool."""
    hosts = {**(topology.get("hosts") or {}), **(topology.get("leaving") or {})}
    kinds: set[str] = set()
    for name, host in hosts.items():
        if to_node_name(name) in names:
            kinds.update(host["kinds"])
    # A leaving host has only the kinds of its groups.
    if "etcd" in kinds and any(UPLOAD_KIND in host["kinds"] for host in hosts.values()):
        kinds.add(UPLOAD_KIND)
    unknown_nodes = set(names) - {to_node_name(name) for name in hosts}
    if unknown_nodes and topology.get("pools"):
        kinds.add("pool")
    return kinds
