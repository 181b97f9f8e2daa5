# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the journal of what the tasks of a run change, or would change.

The base class of all actions writes it. The plan file, the last check of a run, the history and the summary read it, and have no list of their own.
"""

from __future__ import annotations

import dataclasses
import hashlib
import json
import uuid
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain

PREVIEW, APPLY, VERIFY = "preview", "apply", "verify"
"""The phases. In the first and the last one, tasks only compare."""

CLUSTER = ""
"""In place of the host, for a change that belongs to the whole cluster."""
CONTROL_NODE = "(control node)"
"""In place of the host, for files of the control node, the remote, and backups. They are no drift."""

TASK = "task"
"""The kind of a change that its action has not described. Its name is that of the task."""

FILE = "journal"
_STEPS = "changed_steps"

Key = tuple[str, str, str]
"""Host, kind and name: what tells one change from another."""


@dataclasses.dataclass(frozen=True)
class Task:
    """One task on one host.

    Attributes:
        host: the host of the task, and not its delegate.
        module: without the collection.
        name: the name of the task.
        phase: L(PREVIEW), L(APPLY) or L(VERIFY).
        step: the name of its step, if it has one.
        is_check: whether it runs in check mode.
        is_local: whether it contacts no host.
        is_hook: whether it is a task of the user.
        has_changed: whether a module has reported a change so far.
        has_failed: whether the task has failed.
    """

    host: str = ""
    module: str = ""
    name: str = ""
    phase: str = APPLY
    step: str = ""
    is_check: bool = False
    is_local: bool = False
    is_hook: bool = False
    has_changed: bool = False
    has_failed: bool = False


@dataclasses.dataclass(frozen=True)
class Change:
    """One thing that a run changes, or would change.

    Attributes:
        host: its name in the inventory, L(CLUSTER) or L(CONTROL_NODE).
        kind: such as C(component) or C(certificate).
        name: which one of this kind.
        action: what happens to it.
        content: L(digest) of what it is afterwards. Only the preview has it, and it never reaches a plan file.
        details: lines for people, which are not compared.
        reason: why a component restarts.
        downtime: start and length of this restart in seconds, by the clock of the control node. Empty if it is unknown.
        serves: other changes. If one of them is planned, this one is a part of it.
        task: the task that has noted it.
    """

    host: str
    kind: str
    name: str
    action: str
    content: str = ""
    details: Sequence[str] = ()
    reason: str = ""
    downtime: Sequence[float] = ()
    serves: Sequence[Key] = ()
    task: Task = Task()

    @property
    def key(self) -> Key:
        return self.host, self.kind, self.name


class Notes:
    """What one task tells the journal. C(run) is the token of the run."""

    def __init__(self, task: Task, *, run: str = "") -> None:
        self.task, self._run, self._id = task, run, uuid.uuid4().hex
        self.changes: list[Change] = []
        self.is_saved = False

    @property
    def only_compares(self) -> bool:
        return self.task.phase != APPLY

    def add(
        self,
        *,
        kind: str,
        name: str,
        action: str,
        content: Any = None,
        details: Iterable[object] = (),
        host: str | None = None,
        reason: str = "",
        downtime: Sequence[float] = (),
        serves: Iterable[Key] = (),
    ) -> None:
        """Note a change of the host of the task, or of another one. C(content) is all that decides the result of the change."""
        digested = digest(plain(content), run=self._run) if self.task.phase == PREVIEW else ""
        place = self.task.host if host is None else host
        self.changes.append(Change(place, kind, name, action, digested, [*map(str, details)], reason, downtime, [*serves]))

    def save(self, **state: Any) -> None:
        """Write the notes so far, with new attributes of the task. They replace the earlier ones, which count if the task never ends."""
        self.task, self.is_saved = dataclasses.replace(self.task, **state), True
        changes = [{name: value for name, value in vars(one).items() if name != "task"} for one in self.changes]
        _run_folder.append(FILE, [{"id": self._id, "task": vars(self.task), "changes": changes}])
        if changes and self.task.step and not self.only_compares:
            _run_folder.append(f"{_STEPS}/{digest(self.task.host)}", [[self.task.step, self.task.host]])


def phase_of(variables: Mapping[str, Any]) -> str:
    """The phase of a task."""
    if (phase := str(variables.get("__cluster_phase") or APPLY)) not in (PREVIEW, APPLY, VERIFY):
        raise ValueError(f"__cluster_phase is {phase}. It has to be {PREVIEW} or {VERIFY}, as plain text, or not set.")
    return phase


def digest(value: Any, *, run: str = "") -> str:
    """The digest of plain data, without the token of the run. The token of a new etcd cluster contains it."""
    text = json.dumps(value, sort_keys=True)
    return hashlib.sha256((text.replace(run, "") if run else text).encode()).hexdigest()


def path() -> Path:
    (found := _run_folder.path(FILE)).touch()
    return found


def position() -> int:
    """Where the next note will begin."""
    return path().stat().st_size


def parse(lines: Iterable[bytes]) -> Iterator[tuple[str, Task, list[Change]]]:
    """ID, task and changes of each line. Of the lines with the same ID, the last one counts."""
    for entry in _run_folder.parse(lines):
        task = Task(**entry["task"])
        yield entry["id"], task, [Change(**{**one, "serves": [*map(tuple, one["serves"])]}, task=task) for one in entry["changes"]]


def changes(*, phase: str, since: int = 0) -> list[Change]:
    """The changes of a phase in the order of their tasks, from a L(position) on."""
    with path().open("rb") as file:
        file.seek(since)
        latest = {identity: found for identity, task, found in parse(file) if task.phase == phase}
    return [change for found in latest.values() for change in found]


def changed_steps(host: str | None = None) -> set[tuple[str, str]]:
    """Step and host of the tasks with changes in the real stages. Each host has a file, because thousands of them ask for their own."""
    names = [digest(host)] if host else [one.name for one in _run_folder.path(_STEPS).glob("*")]
    return {(step, name) for file in names for step, name in _run_folder.entries(f"{_STEPS}/{file}")}
