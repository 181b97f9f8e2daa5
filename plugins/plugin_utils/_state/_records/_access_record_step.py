# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to record that a user has got a kubeconfig or has lost all, or list the users.

The masters and etcd members store the list. A revocation also adds a line to C(expelled_hosts.txt) beside the
inventory. A revocation covers what was issued until then, so it always reports a change.
"""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any, Literal

from ....module_utils import _diff
from ..._action import _base
from ..._common import _command, _local
from ..._common._arguments import LocalPath
from ..._common._facts import _cluster_topology, _observation
from ..._common._run_files import _run_folder
from ..._define import _bans
from ..._operations._backup import _lost_bans, _snapshot, _snapshot_origin, _survivors
from ..._settings import _record
from ..._settings._hosts import _expulsion
from .._lock import _lock_directory
from .._pki import _authority, _kubeconfig
from . import _access, _cluster_records_step, _inventory_records, _memory

NOT_STORED = (
    "No master has recorded this kubeconfig, so the playbook history will not list it. You can still revoke it."
)
ERRORS = (_record.RecordError, _authority.AuthorityError, _kubeconfig.KubeconfigError, _snapshot.SnapshotError)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        state: what has happened. C(listed) only returns a line for each user with a kubeconfig that works. C(restored)
            lets the run revoke all client certificates, unless a surviving master has the current bans.
        from_members: for C(restored), whether this run has made the snapshot from the data of a member.
        has_own_authorization: for C(restored), whether the API servers have another authorization file than the one
            with the bans.
        has_quorum: for C(restored), whether etcd has its quorum.
        keep: for C(restored), whether earlier certificates stay valid although bans may have been lost.
        path: the new kubeconfig, or the snapshot that is restored.
    """

    state: Literal["issued", "listed", "restored", "revoked"]
    pki_directory: LocalPath
    from_members: bool = False
    has_own_authorization: bool = False
    has_quorum: bool = False
    keep: bool = False
    path: LocalPath = ""
    user: str = ""


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    store = _authority.AuthorityStore(arguments.pki_directory)
    if arguments.state == "issued":
        return _record_issue(task, arguments, store)
    if arguments.state == "revoked":
        return _revoke(task, arguments.user, store)
    if arguments.state == "restored":
        return {"notes": _plan_restore(task, arguments, store)}
    has_dropped_ca = bool(set(_memory.read().pki.generations.get(_bans.CA_NAME, ())) - _list_trusted_cas())
    working = _select_working(store, task.variables)
    return {"lines": [_access.describe(*entry, has_dropped_ca=has_dropped_ca) for entry in working.items()]}


def _record_issue(task: _base.Action, arguments: Arguments, store: _authority.AuthorityStore) -> dict[str, Any]:
    user = arguments.user
    if not task.check_mode:
        trusted = store.read_trusted_certificates(_bans.CA_NAME)
        _content, certificate = _kubeconfig.read(_local.read(arguments.path), trusted)
        file = _access.File(
            groups=list(certificate.organizations), expires=int(certificate.not_after), issuer=certificate.issuer
        )
        with _memory.edit() as memory:
            access = _access.add(memory.document.access, user, file, now=time.time())
            memory.document = dataclasses.replace(memory.document, access=access)
        _cluster_records_step.run(task, _cluster_records_step.Arguments())
    is_stored = task.check_mode or _lock_directory.get_current().is_offer_safe()
    return {**_report(f"record the kubeconfig of {user}"), "warnings": [] if is_stored else [NOT_STORED]}


def _revoke(task: _base.Action, user: str, store: _authority.AuthorityStore) -> dict[str, Any]:
    directory = _cluster_topology.get_topology(task.variables)["directory"]
    lines = _bans.plan_lines(
        [_expulsion.USER_PREFIX + user], verb=_expulsion.REVOKED, nodes=(), directory=directory, store=store
    )
    if not task.check_mode:
        _inventory_records.add_expulsions(_expulsion.parse("\n".join(lines)), directory=directory)
        with _memory.edit() as memory:
            memory.document = dataclasses.replace(memory.document, access=_access.end(memory.document.access, user))
    _cluster_records_step.run(task, _cluster_records_step.Arguments(required=True))
    return {**_report(f"revoke all kubeconfigs of {user}"), "lines": lines}


def _plan_restore(task: _base.Action, arguments: Arguments, store: _authority.AuthorityStore) -> list[str]:
    """Plan to revoke all certificates if bans may have been lost. Return the notes of the preview."""
    # A new copy of another cluster has not issued any.
    if not store.exists(_bans.CA_NAME):
        return []
    topology = _cluster_topology.get_topology(task.variables)
    snapshot = Path(arguments.path)
    remains = _collect_remains(arguments, task.variables)
    known = _expulsion.select_unexpired(_inventory_records.read_expulsions(topology["directory"]), now=time.time())
    doubt = _lost_bans.find_doubt(remains, known=known)
    working = _select_working(store, task.variables)

    notes = []
    if doubt and (arguments.keep or arguments.has_own_authorization):
        notes = _lost_bans.describe_keeping(doubt, has_own_authorization=arguments.has_own_authorization)
    elif doubt:
        _bans.plan_revoking_everyone(task.variables, store)
        notes = _lost_bans.describe_refusal(
            doubt, unreached=_list_unreached(task.variables), has_pools=bool(topology["pools"])
        )
    if not task.check_mode:
        _run_folder.append(_run_folder.NEXT_STEPS, _list_next_steps(snapshot, store, task.variables, working=working))
    return notes


def _report(step: str) -> dict[str, Any]:
    return {"changed": True, "plan": [step], "diff": _diff.format_plan([step])}


def _list_trusted_cas() -> set[str]:
    """Return the fingerprints of the CAs that the API servers trust. pki may be outdated, so masters go first."""
    memory = _memory.read()
    reported = [report.trusted.get(_bans.CA_NAME, ()) for report in memory.reports if report.host in memory.masters]
    return set().union(*reported) or set(memory.pki.trusted.get(_bans.CA_NAME, ()))


def _select_working(store: _authority.AuthorityStore, task_vars: Mapping[str, Any]) -> dict[str, list[_access.File]]:
    return _access.select_working(
        _memory.read().document.access,
        now=time.time(),
        trusted=_list_trusted_cas(),
        revocations=_bans.find(task_vars, store).revocations_in_force,
    )


def _collect_remains(arguments: Arguments, task_vars: Mapping[str, Any]) -> _lost_bans.Remains:
    topology = _cluster_topology.get_topology(task_vars)
    memory = _memory.read()
    members = map(_survivors.load, sorted({*topology["etcd"], *topology["masters"]}))
    read_origin = _snapshot_origin.read_origin_before_replay if arguments.from_members else _snapshot_origin.read_origin
    return _lost_bans.Remains(
        masters=_observation.get_for_hosts(topology["masters"], task_vars["hostvars"], run=topology["run"]),
        with_records=memory.with_records,
        stored_bans=memory.document.records.get(_expulsion.FILE, ""),
        members=[member for member in members if member],
        has_quorum=arguments.has_quorum,
        origin=read_origin(Path(arguments.path)),
    )


def _list_unreached(task_vars: Mapping[str, Any]) -> list[str]:
    return sorted(set(_cluster_topology.get_topology(task_vars)["nodes"]).difference(task_vars["ansible_play_hosts"]))


def _list_next_steps(
    snapshot: Path,
    store: _authority.AuthorityStore,
    task_vars: Mapping[str, Any],
    *,
    working: Mapping[str, list[_access.File]],
) -> list[str]:
    """Return the commands for new files, also if an interrupted run has revoked the former ones.

    C(working) are the files that were accepted before this run.
    """
    revocations = _bans.find(task_vars, store).revocations_in_force
    if _expulsion.EVERYONE not in revocations:
        return []
    users = {name: list[str]() for name in _lost_bans.read_bound_users(snapshot) if name not in revocations}
    users.update({name: _access.list_groups(files) for name, files in working.items()})
    for name in _select_working(store, task_vars):
        del users[name]
    hosts = _cluster_topology.get_hosts(task_vars).values()
    return _lost_bans.list_commands(
        users,
        since=revocations[_expulsion.EVERYONE],
        commands=_command.read(),
        has_metrics=any("node_metrics" in host["kinds"] for host in hosts),
        unreached=_list_unreached(task_vars),
    )
