# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to store the records of a cluster on its masters and etcd members.

These are the replaced members, expelled hosts, hosts in maintenance, found addresses, versions and pinned checksums,
the stage of a rotation, a copy of pki, and the times of the last backup and drill. They go to the hosts on which the run holds the run
lock. The step cluster_lock reads them at the start of a run. The versions of the run are recorded once it has fetched
all binaries.

It reports a change only for a new ban, because the task that has changed another record does. In check mode it stores
nothing.
"""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Mapping, Sequence
from typing import Any, Literal

from ....module_utils import _diff
from ....module_utils._host._host import wait_until
from ....module_utils._names import to_node_name
from ....module_utils._problem import show_hosts
from ..._action import _base
from ..._common._arguments import LocalPath
from ..._common._facts import _cluster_topology
from ..._define import _bans
from ..._plan._run import _model, _run_plan
from ..._settings import _record
from ..._settings._hosts import _expulsion
from .._lock import _lock_directory, _renewer
from .._pki import _authority, _key_copy, _key_sources
from .._witness import _former_cluster
from . import _applied, _document, _files, _inventory_records, _memory, _version_record, _volume_times

WAIT_SECONDS = 15
ERRORS = (_record.RecordError, _authority.AuthorityError)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        backup: what this run has saved. C(whole) is a snapshot with the CAs and keys.
        ban: names of nodes that leave, whose certificates are banned in C(expelled_hosts.txt) first. The result
            C(lines) has the new lines.
        compromised: whether C(ban) is also for all later certificates with these names.
        drill: how far the drill of this run is. One that has C(begun) counts as failed until it has C(passed).
        drill_snapshot: with C(drill=passed), the name of its snapshot.
        finished: whether the run has finished. If it has built or restored the cluster, empty hosts count as a loss
            from now on.
        nodes: with C(ban), the names of the Nodes in the API. Such a node has joined since any earlier ban, so it gets
            another one.
        required: whether to fail unless most masters and members have stored the records, or all that answer.
        volume_probe: with C(backup), what the module cluster_info has found about the backups of volumes. Without a
            result, the former one stays.
    """

    backup: Literal["none", "snapshot", "whole"] = "none"
    ban: Sequence[str] = ()
    compromised: bool = False
    drill: Literal["none", "begun", "passed"] = "none"
    drill_snapshot: str = ""
    finished: bool = False
    nodes: Sequence[str] = ()
    pki_directory: LocalPath = ""
    required: bool = False
    volume_probe: Mapping[str, Any] = dataclasses.field(default_factory=dict)


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    result = _record_bans(task, arguments) if arguments.ban else {}
    return {**result, "records": _store(task, arguments)}


def _record_bans(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    """Add the lines that the record lacks. The result has them for the masters, which keep them in any case."""
    directory = _cluster_topology.get_topology(task.variables)["directory"]
    lines = _bans.plan_lines(
        arguments.ban,
        verb=_expulsion.EXPELLED if arguments.compromised else _expulsion.REMOVED,
        nodes=[*arguments.nodes, *_document.list_rejoined(_memory.read().document)],
        directory=directory,
        store=_authority.AuthorityStore(arguments.pki_directory),
    )
    bans = _expulsion.parse("\n".join(lines))
    if bans and not task.check_mode:
        _inventory_records.add_expulsions(bans, directory=directory)
    plan = [f"ban the certificates of {ban.host}" for ban in bans]
    diff = _diff.format_plan(plan)
    return {"changed": bool(plan), "plan": plan, "diff": diff, "lines": lines}


def _store(task: _base.Action, arguments: Arguments) -> list[str]:
    """Return the names of the records that were stored."""
    lock = _lock_directory.get_current()
    if task.check_mode or not lock.read_claim() or not _memory.read().secrets:
        return []
    topology = _cluster_topology.get_topology(task.variables)
    _update_build_permit(topology["directory"], is_finished=arguments.finished)
    records = _collect_records(topology)
    has_binaries = _has_binaries(_run_plan.load())
    with _memory.edit() as memory:
        document = _document.merge(memory.document, _document.Document(records=records))
        # The rotations in pki count for the cluster only if masters have confirmed pki.
        if memory.checked and memory.pki.stages != document.rotation["stages"]:
            rotation = _document.RotationStatus(number=document.rotation["number"] + 1, stages=memory.pki.stages)
            document = dataclasses.replace(document, rotation=rotation)
        if memory.checked and memory.pki.scale not in ("", document.scale["record"]):
            scale = _document.ScaleCopy(number=document.scale["number"] + 1, record=memory.pki.scale)
            document = dataclasses.replace(document, scale=scale)
        if has_binaries:
            # Certificates come next.
            document = _document.with_rejoined(document, map(to_node_name, topology["hosts"]))
        if memory.checkout and has_binaries:
            applied = _applied.apply(memory.checkout, over=document.applied, secrets=memory.setting_secrets)
            document = dataclasses.replace(document, applied=applied)
        if memory.checked:
            key_copy = _key_copy.update(
                document.key_copy,
                _key_sources.KeySources(task.templar, task.variables, masters=topology["masters"]),
                pki=memory.pki.directory,
                passphrase_change=document.passphrases["change"],
                renews=arguments.backup != "none",
            )
            document = dataclasses.replace(document, key_copy=key_copy)
        memory.document = _with_backup_and_drill(document, arguments)

    lock.offer(memory.sign_document(), replaces_foreign=memory.checked)
    hosts = lock.find_held_hosts()
    wait_until(lambda: all(map(lock.has_seen_offer, hosts)), timeout=WAIT_SECONDS, poll=_renewer.POLL_SECONDS)
    if arguments.required:
        _require_stored(lock)
    return sorted(memory.document.records)


def _has_binaries(plan: _model.Plan) -> bool:
    """Return whether the run has passed its checks, and has fetched all binaries that its hosts lack.

    Only then are its versions those of the cluster.
    """
    return "programs" in plan.decided or ("unchanged" in plan.decided and not plan.survey.to_compare)


def _require_stored(lock: _lock_directory.LockDirectory) -> None:
    """Fail unless other runs will read the records. A renewer that has failed tries again with its next renewal."""
    if not wait_until(lock.is_offer_safe, timeout=WAIT_SECONDS, poll=_renewer.POLL_SECONDS):
        lacking = [host for host in lock.read_hosts() if not lock.has_stored_offer(host)]
        raise _base.Refused(
            f"The records could not be stored on {show_hosts(lacking)}, so other control nodes may not know of this "
            "change. Check the connection and the free space in /var/lib there, and run the same command again."
        )


def _update_build_permit(directory: str, *, is_finished: bool) -> None:
    """Until a build has finished, its records must not keep the next run from resuming it."""
    if not directory or not _has_binaries(_run_plan.load()):
        return
    if is_finished:
        _former_cluster.end_build(directory)
    elif _memory.read().builds:
        _former_cluster.permit_build(directory)


def _collect_records(topology: _cluster_topology.Topology) -> dict[str, str]:
    """Record the versions of this run, and return the text of each record of the control node."""
    plan = _run_plan.load()
    if _has_binaries(plan):
        _version_record.record(topology, hosts=set(plan.survey.hosts))
    return _files.advance(topology["directory"])


def _with_backup_and_drill(document: _document.Document, arguments: Arguments) -> _document.Document:
    """Add the backup or the drill that the task reports."""
    now = int(time.time())
    if arguments.backup != "none":
        backup = _document.BackupStatus(time=now, keys=arguments.backup == "whole")
        volumes = _volume_times.select_oldest(arguments.volume_probe, now=now)
        if volumes is None:
            # The former times grow old, so an alert also reports a probe that keeps failing.
            volumes = document.backup.get("volumes")
        if volumes:
            backup["volumes"] = volumes
        document = dataclasses.replace(document, backup=backup)
    if arguments.drill == "begun":
        return _document.with_drill_begun(document, now=now)
    if arguments.drill == "passed":
        return _document.with_drill_passed(document, snapshot=arguments.drill_snapshot, now=now)
    return document
