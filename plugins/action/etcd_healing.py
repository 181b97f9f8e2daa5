# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module etcd_healing. It decides whether etcd members are replaced, and records it. No host is contacted."""

from __future__ import annotations

import dataclasses
import json
import os
import time
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _diff
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _options
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._etcd import _damage_plan, _healing_plan, _rejoin_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _record, _replacement
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _files

# Ansible does not read files as inventory whose name starts with a dot.
MEMORY = ".quorate-watch.json"

ARGUMENT_SPEC: dict[str, Any] = {
    "after": {"type": "float", "default": 0},
    "directory": {"type": "path", "required": True},
    "events_views": {"type": "dict", "default": {}},
    "has_hook": {"type": "bool", "default": False},
    "key": {"type": "str", "default": ""},
    "members": {"type": "list", "elements": "str", "default": []},
    "own_group": {"type": "bool", "default": True},
    "pairs": {"type": "dict", "default": {}},
    "cooldown": {"type": "float", "default": 0, "aliases": ["pause"]},
    "per_day": {"type": "int", "default": 0},
    "rejoin": {"type": "dict", "default": {}},
    "remember": {"type": "bool", "default": False},
    "replaced": {"type": "dict", "default": {}},
    "spares": {"type": "list", "elements": "str", "default": []},
    "state": {
        "type": "str",
        "choices": ["decided", "provided", "begun", "finished", "rejoining", "rejoined", "cancelled", "forgotten"],
        "default": "decided",
    },
    "version": {"type": "str", "default": ""},
    "views": {"type": "dict", "default": {}},
}

# If two observations are further apart than this, a member may have been healthy in between.
SHORTEST_GAP = 300.0


class Watch:
    """The files in the directory of the inventory that record observations and replacements."""

    def __init__(self, directory: str, *, now: float) -> None:
        self._memory_path = os.path.join(directory, MEMORY)
        self._directory = directory
        self.now = now

    def memory(self) -> _healing_plan.Memory:
        try:
            return _healing_plan.Memory.of(json.loads(_local.read(self._memory_path) or b"null"))
        except ValueError:
            return _healing_plan.Memory()

    def keep(self, memory: _healing_plan.Memory, decision: _healing_plan.Decision | None = None) -> None:
        last = dataclasses.asdict(decision) if decision else {}
        content = json.dumps({**memory.as_data(), "decision": last}, indent=2) + "\n"
        _local.write_private(self._memory_path, content.encode())

    def record(self) -> list[_replacement.Replacement]:
        return _replacement.parse(_files.read(self._directory, _replacement.FILE))

    def write_record(self, replacements: list[_replacement.Replacement]) -> None:
        _files.write(self._directory, _replacement.FILE, _replacement.render(replacements))


class ActionModule(_base.LocalAction):
    """Return a decision, or record a replacement."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC = ARGUMENT_SPEC

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        deprecated = _options.Healing.read(self._task.args)
        result = super().perform(task_vars)
        return result if result.get("failed") else deprecated.result(result)

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:  # noqa: ARG002 - the interface
        watch = Watch(arguments["directory"], now=time.time())
        states = {
            "decided": self._decide,
            "provided": self._note_machine,
            "begun": self._begin,
            "finished": self._finish,
            "rejoining": self._note_rejoin,
            "rejoined": self._note_rejoin,
            "cancelled": self._cancel,
            "forgotten": self._cancel,
        }
        try:
            found = states[arguments["state"]](watch, arguments)
        except (_local.LocalError, _record.RecordError) as error:
            return {"failed": True, "msg": f"Healing etcd failed on the control node: {error}"}
        plan = found["plan"]
        return {"changed": bool(plan), "diff": _diff.of_plan(plan), **found}

    def _decide(self, watch: Watch, arguments: Mapping[str, Any]) -> dict[str, Any]:
        limits = _healing_plan.Limits(
            after=arguments["after"], cooldown=arguments["cooldown"], per_day=arguments["per_day"]
        )
        memory, triages = watch.memory(), []
        for component, answers in (
            (_damage_plan.OBJECTS, arguments["views"]),
            (_damage_plan.EVENTS, arguments["events_views"]),
        ):
            views = {str(name): _healing_plan.view_of(answer) for name, answer in answers.items()}
            state = _healing_plan.state(views)
            triages.append(
                _rejoin_plan.triage(component, state, views, memory=memory, members=arguments["members"], now=watch.now)
            )
        seen, damaged = triages[0].seen, [key for one in triages for key in one.keys]
        memory = _healing_plan.remember(
            memory, seen, now=watch.now, gap=max(limits.after, SHORTEST_GAP), damaged=damaged
        )
        decision = _healing_plan.decide(
            seen,
            memory=memory,
            limits=limits,
            now=watch.now,
            members=arguments["members"],
            spares=arguments["spares"],
            replaced=arguments["replaced"],
            has_hook=arguments["has_hook"],
        )
        replaced = decision.members
        decision, rejoining = _rejoin_plan.decide(decision, triages, memory=memory, after=limits.after, now=watch.now)
        problem = (
            _healing_plan.version_problem(seen, arguments["version"])
            if arguments["version"] and decision.action == _healing_plan.HEAL
            else ""
        )
        if problem:
            decision = _healing_plan.Decision(_healing_plan.REFUSE, f"{decision.reason} {problem}", decision.members)
        if arguments["remember"] and not self._task.check_mode:
            watch.keep(memory, decision)
        # A host whose etcd is down can still be reachable, such as a spare that is joining.
        unreachable = sorted(name for name, answer in arguments["views"].items() if "reachable" not in (answer or {}))
        voters = sorted(name for name, one in seen.entries.items() if one.voter)
        promoted = _healing_plan.promoted(seen, memory=memory, replaced=arguments["replaced"])
        return {
            "plan": [],
            "decision": dataclasses.asdict(decision),
            "dead": list(replaced),
            "rejoin": {one.component: list(one.rejoin) for one in rejoining},
            "unreachable_members": unreachable,
            "voters": voters,
            "machines": [{"member": name, "key": seen.key(name)} for name in decision.need_machine],
            "promoted": sorted(spare for member, spare in promoted.items() if member in decision.members),
        }

    def _cancel(self, watch: Watch, arguments: Mapping[str, Any]) -> dict[str, Any]:
        """Remove replacements from the record whose old members are running again. Decide again first, because a replacement may just have ended."""
        found = self._decide(watch, arguments)
        running = found["decision"]["members"] if found["decision"]["action"] == _healing_plan.CANCEL else ()
        record = watch.record()
        kept = [one for one in record if one.member not in running]
        if kept != record and not self._task.check_mode:
            watch.write_record(kept)
        return {**found, "plan": [f"take from the record: {one}" for one in record if one not in kept]}

    def _note_machine(self, watch: Watch, arguments: Mapping[str, Any]) -> dict[str, Any]:
        memory, key = watch.memory(), arguments["key"]
        if key in memory.provided:
            return {"plan": []}
        if not self._task.check_mode:
            watch.keep(dataclasses.replace(memory, provided=(*memory.provided, key)))
        return {"plan": [f"record that the machine {key} was made"]}

    def _note_rejoin(self, watch: Watch, arguments: Mapping[str, Any]) -> dict[str, Any]:
        keys = [_rejoin_plan.key(component, name) for component, names in arguments["rejoin"].items() for name in names]
        begins = arguments["state"] == "rejoining"
        if keys and not self._task.check_mode:
            watch.keep(
                _rejoin_plan.begin(watch.memory(), keys, now=watch.now)
                if begins
                else _rejoin_plan.finish(watch.memory(), keys)
            )
        return {"plan": [f"record that {key} {'joins' if begins else 'has joined'} again" for key in keys]}

    def _begin(self, watch: Watch, arguments: Mapping[str, Any]) -> dict[str, Any]:
        record, stamp = watch.record(), time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(watch.now))
        recorded = {(one.member, one.spare) for one in record}
        new = [
            _replacement.Replacement(str(member), str(spare), stamp)
            for member, spare in arguments["pairs"].items()
            if (member, spare) not in recorded
        ]
        if not self._task.check_mode:
            replaced = [
                _rejoin_plan.key(one, name)
                for one in (_damage_plan.OBJECTS, _damage_plan.EVENTS)
                for name in arguments["pairs"]
            ]
            memory = _rejoin_plan.finish(watch.memory(), replaced)
            unfinished = tuple(sorted({*memory.unfinished, *arguments["spares"]}))
            watch.keep(dataclasses.replace(memory, attempts=(*memory.attempts, watch.now), unfinished=unfinished))
            if new:
                watch.write_record([*record, *new])
        known = _replacement.Effective(members=tuple(arguments["members"]), spares=(), replaced=arguments["replaced"])
        return {
            "plan": [f"record: {one}" for one in new],
            "advice": _replacement.advice(known, own_group=arguments["own_group"]),
        }

    def _finish(self, watch: Watch, arguments: Mapping[str, Any]) -> dict[str, Any]:
        memory = watch.memory()
        done = [name for name in memory.unfinished if name in arguments["spares"]]
        if done and not self._task.check_mode:
            watch.keep(
                dataclasses.replace(memory, unfinished=tuple(name for name in memory.unfinished if name not in done))
            )
        return {"plan": [f"record that the replacement by {name} is finished" for name in done]}
