# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to decide whether spares replace etcd members, and record it.

The decision needs reports of a majority of the members. All states but C(decided) write files, and need the run lock.
Before C(cancelled), query the members under the lock, or the record of a running replacement could be lost.
"""

from __future__ import annotations

import dataclasses
import functools
import json
import os
import time
from collections.abc import Collection, Mapping, Sequence
from typing import Any, Literal

from ....module_utils import _diff
from ..._action import _base
from ..._common import _git, _local
from ..._common._arguments import LocalPath
from ..._plan._etcd import _damage_plan
from ..._settings import _record
from ..._settings._hosts import _maintenance, _replacement
from ..._state._records import _files
from . import _healing_plan, _rejoin_plan

# Ansible does not read files as inventory whose name starts with a dot.
MEMORY_FILE = ".quorate-watch.json"


# If two observations are further apart than this, a member may have been healthy in between.
MIN_GAP_SECONDS = 300.0


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        state: C(begun) comes before the first change, so that an interrupted replacement can be resumed. Until
            C(finished), the decision stays C(heal), also if the spare votes already.
        after: seconds that a member must have been dead before it is replaced.
        events_views: like C(views), for the etcd for Events. Only damaged data of its members leads to a decision.
        has_hook: whether the hook C(new_spare) can make spares. If so, a lack of spares is not an error, and
            C(machines) says which to make.
        key: with C(state=provided), the key of the machine, from C(machines).
        pairs: with C(state=begun), the spare that replaces each member.
        per_day: maximum number of replacements in 24 hours. C(0) means no limit.
        remember: with C(state=decided), record this observation. Only recorded observations count towards C(after).
        spares: names of the available spares, as in the topology. With C(state=begun) and C(state=finished), the spares
            that join in this run.
        version: etcd version that a spare would install. A member is replaced only if a running member has the same
            minor version.
        views: results of the module etcd_info from the host of each member. Each must query only the endpoint of its
            own member.
    """

    state: Literal["decided", "provided", "begun", "finished", "rejoining", "rejoined", "cancelled"] = "decided"
    directory: LocalPath
    after: float = 0
    events_views: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    has_hook: bool = False
    in_maintenance: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    key: str = ""
    members: Sequence[str] = ()
    own_group: bool = True
    pairs: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    cooldown: float = 0
    per_day: int = 0
    rejoin: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    remember: bool = False
    replaced: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    spares: Sequence[str] = ()
    version: str = ""
    views: Mapping[str, Any] = dataclasses.field(default_factory=dict)


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    store = HealingStore(arguments.directory, now=time.time())
    handlers = {
        "decided": _decide,
        "provided": _note_machine,
        "begun": _begin,
        "finished": _finish,
        "rejoining": _note_rejoin,
        "rejoined": _note_rejoin,
        "cancelled": _cancel,
    }
    try:
        handler = handlers[arguments.state]
        result = handler(task, store, arguments)
    except (_local.LocalError, _record.RecordError) as error:
        return {"failed": True, "msg": f"Healing etcd failed on the control node: {error}"}
    plan = result["plan"]
    return {"changed": bool(plan), "diff": _diff.format_plan(plan), **result}


def _decide(task: _base.Action, store: HealingStore, arguments: Arguments) -> dict[str, Any]:
    """Decide from the views of the members which of them are replaced, and which rejoin."""
    now = store.now
    limits = _healing_plan.HealingLimits(after=arguments.after, cooldown=arguments.cooldown, per_day=arguments.per_day)
    memory = store.read_memory()
    members = arguments.members
    out = {name: since for name, since in arguments.in_maintenance.items() if name in members}
    sort_members = functools.partial(_triage, memory=memory, members=members, in_maintenance=out, now=now)
    main = sort_members(_damage_plan.MAIN_ETCD, arguments.views)
    events = sort_members(_damage_plan.EVENTS_ETCD, arguments.events_views)
    cluster = main.cluster

    damaged = _rejoin_plan.list_memory_keys([main, events])
    gap = max(limits.after, MIN_GAP_SECONDS)
    memory = _healing_plan.update_memory(memory, cluster, now=now, gap=gap, damaged=damaged)

    replacement = _healing_plan.decide(
        cluster,
        memory=memory,
        limits=limits,
        now=now,
        members=members,
        spares=arguments.spares,
        replaced=arguments.replaced,
        has_hook=arguments.has_hook,
    )
    decision, rejoins = _rejoin_plan.decide(replacement, [main, events], memory=memory, after=limits.after, now=now)
    decision = _refuse_other_version(decision, cluster, arguments.version)
    decision = _respect_maintenance(decision, out)
    if arguments.remember and not task.check_mode:
        store.write_memory(memory, decision)

    # A host whose etcd is down can still be reachable, such as a spare that is joining.
    unreachable = sorted(name for name, answer in arguments.views.items() if "reachable" not in (answer or {}))
    promoted = _healing_plan.find_promoted_spares(cluster, memory=memory, replaced=arguments.replaced)
    return {
        "plan": [],
        "decision": dataclasses.asdict(decision),
        "dead": list(replacement.members),
        "rejoin": {triage.component: list(triage.rejoin) for triage in rejoins},
        "unreachable_members": unreachable,
        "voters": sorted(name for name, entry in cluster.entries.items() if entry.voter),
        "machines": [{"member": name, "key": cluster.compute_machine_key(name)} for name in decision.need_machine],
        "promoted": sorted(spare for member, spare in promoted.items() if member in decision.members),
    }


def _cancel(task: _base.Action, store: HealingStore, arguments: Arguments) -> dict[str, Any]:
    """Remove the replacements from the record whose old members are running again."""
    # Decide again first, because a replacement may just have ended.
    result = _decide(task, store, arguments)
    decision = result["decision"]
    recovered = decision["members"] if decision["action"] == _healing_plan.CANCEL else ()

    record = store.read_record()
    cancelled = [replacement for replacement in record if replacement.member in recovered]
    kept = [replacement for replacement in record if replacement.member not in recovered]
    if cancelled and not task.check_mode:
        store.write_record(kept)
    result["plan"] = [f"remove from the record: {replacement}" for replacement in cancelled]
    return result


def _note_machine(task: _base.Action, store: HealingStore, arguments: Arguments) -> dict[str, Any]:
    """Remember that the hook new_spare has made a machine, so that it does not run again."""
    memory = store.read_memory()
    key = arguments.key
    if key in memory.provided:
        return {"plan": []}
    if not task.check_mode:
        store.write_memory(dataclasses.replace(memory, provided=(*memory.provided, key)))
    return {"plan": [f"record that the machine {key} was made"]}


def _note_rejoin(task: _base.Action, store: HealingStore, arguments: Arguments) -> dict[str, Any]:
    """Remember that members start to rejoin, or have finished."""
    keys: list[str] = []
    for component, names in arguments.rejoin.items():
        keys.extend(_rejoin_plan.make_memory_key(component, name) for name in names)

    is_start = arguments.state == "rejoining"
    if keys and not task.check_mode:
        memory = store.read_memory()
        if is_start:
            store.write_memory(_rejoin_plan.record_start(memory, keys, now=store.now))
        else:
            store.write_memory(_rejoin_plan.record_finish(memory, keys))
    verb = "joins" if is_start else "has joined"
    return {"plan": [f"record that {key} {verb} again" for key in keys]}


def _begin(task: _base.Action, store: HealingStore, arguments: Arguments) -> dict[str, Any]:
    """Count a healing, and add its replacements to the record."""
    record = store.read_record()
    recorded_pairs = {(replacement.member, replacement.spare) for replacement in record}
    timestamp = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(store.now))
    additions = []
    for member, spare in arguments.pairs.items():
        if (member, spare) not in recorded_pairs:
            additions.append(_replacement.Replacement(str(member), str(spare), timestamp))

    if not task.check_mode:
        _remember_healing(store, members=arguments.pairs, spares=arguments.spares)
        if additions:
            store.write_record([*record, *additions])

    effective = _replacement.EtcdMembership(members=tuple(arguments.members), spares=(), replaced=arguments.replaced)
    return {
        "plan": [f"record: {replacement}" for replacement in additions],
        "advice": _replacement.describe_inventory_changes(effective, own_group=arguments.own_group),
    }


def _finish(task: _base.Action, store: HealingStore, arguments: Arguments) -> dict[str, Any]:
    """Remember that the healing with these spares has come to its last step."""
    memory = store.read_memory()
    finished = [name for name in memory.unfinished if name in arguments.spares]
    if finished and not task.check_mode:
        unfinished = tuple(name for name in memory.unfinished if name not in finished)
        store.write_memory(dataclasses.replace(memory, unfinished=unfinished))
    return {"plan": [f"record that the replacement by {name} is finished" for name in finished]}


class HealingStore:
    """The two files of the playbook heal beside the inventory: its memory of checks, and the record of replacements."""

    def __init__(self, directory: str, *, now: float) -> None:
        self._memory_path = os.path.join(directory, MEMORY_FILE)
        self._directory = directory
        self.now = now

    def read_memory(self) -> _healing_plan.HealingMemory:
        try:
            data = json.loads(_local.read(self._memory_path) or b"null")
        except ValueError:
            return _healing_plan.HealingMemory()
        return _healing_plan.HealingMemory.from_dict(data)

    def write_memory(
        self, memory: _healing_plan.HealingMemory, decision: _healing_plan.HealingDecision | None = None
    ) -> None:
        data = memory.to_dict()
        data["decision"] = dataclasses.asdict(decision) if decision else {}
        content = json.dumps(data, indent=2) + "\n"
        _git.ignore_file(self._memory_path)
        _local.write_private(self._memory_path, content.encode())

    def read_record(self) -> list[_replacement.Replacement]:
        return _replacement.parse(_files.read(self._directory, _replacement.FILE))

    def write_record(self, replacements: list[_replacement.Replacement]) -> None:
        _files.write(self._directory, _replacement.FILE, _replacement.render(replacements))


def _triage(
    component: str,
    answers: Mapping[str, Any],
    *,
    memory: _healing_plan.HealingMemory,
    members: Sequence[str],
    in_maintenance: Collection[str],
    now: float,
) -> _rejoin_plan.Triage:
    """Find the dead and the damaged members of one etcd cluster, from the result of etcd_info on each host."""
    views = {str(name): _healing_plan.parse_view(answer) for name, answer in answers.items()}
    cluster = _healing_plan.set_aside(_healing_plan.merge_views(views), in_maintenance)
    in_service = [name for name in members if name not in in_maintenance]
    return _rejoin_plan.triage_members(component, cluster, views, memory=memory, members=in_service, now=now)


def _refuse_other_version(
    decision: _healing_plan.HealingDecision, cluster: _healing_plan.MajorityView, version: str
) -> _healing_plan.HealingDecision:
    """Turn a healing into a refusal if it would install another minor version than the members run."""
    if not version or decision.action != _healing_plan.HEAL:
        return decision
    problem = _healing_plan.find_version_problem(cluster, version)
    if not problem:
        return decision
    return _healing_plan.HealingDecision(_healing_plan.REFUSE, f"{decision.reason} {problem}", decision.members)


def _respect_maintenance(
    decision: _healing_plan.HealingDecision, in_maintenance: Mapping[str, str]
) -> _healing_plan.HealingDecision:
    """Refuse each healing while a member is out, because etcd adds a member only while all others are healthy."""
    if not in_maintenance:
        return decision
    if decision.action in (_healing_plan.HEAL, _healing_plan.REFUSE):
        conflict = _maintenance.describe_conflict(in_maintenance, "no member is replaced meanwhile")
        return _healing_plan.HealingDecision(_healing_plan.REFUSE, f"{decision.reason} {conflict}", decision.members)
    states = [f"{_maintenance.describe(name, since)}, and is left alone." for name, since in in_maintenance.items()]
    return dataclasses.replace(decision, reason=" ".join([decision.reason, *states]))


def _remember_healing(store: HealingStore, *, members: Collection[str], spares: Collection[str]) -> None:
    """Remember that spares start to replace these members, which ends their attempts to rejoin."""
    keys: list[str] = []
    for component in (_damage_plan.MAIN_ETCD, _damage_plan.EVENTS_ETCD):
        keys.extend(_rejoin_plan.make_memory_key(component, name) for name in members)
    memory = _rejoin_plan.record_finish(store.read_memory(), keys)
    attempts = (*memory.attempts, store.now)
    unfinished = tuple(sorted({*memory.unfinished, *spares}))
    store.write_memory(dataclasses.replace(memory, attempts=attempts, unfinished=unfinished))
