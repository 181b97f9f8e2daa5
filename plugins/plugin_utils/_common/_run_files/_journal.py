# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the journal of what the tasks of a run change, or would change.

The base class of all actions writes it. The plan file, the last check of a run, the history and the summary read it,
and have no list of their own.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import itertools
import json
import uuid
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from .._plain import to_plain
from . import _run_folder, _vaulted

# The phases of a run. In the first and the last one, tasks only compare.
PREVIEW = "preview"
APPLY = "apply"
VERIFY = "verify"

CLUSTER = ""
"""In place of the host, for a change that belongs to the whole cluster."""
CONTROL_NODE = "(control node)"
"""In place of the host, for files of the control node, the backup storage, and backups. They are no drift."""

TASK = "task"
"""The kind of a change that its action has not described. Its name is that of the task."""
PODS = ("node", "pods")
"""Kind and name of draining a node, ending its pods, and uncordoning it."""
PACKAGES = ("system", "packages and firewall")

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
        is_waiting: whether it waits for the answer of a module.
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
    is_waiting: bool = False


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
        implied_by: other changes. If one of them is planned, this one is a part of it.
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
    implied_by: Sequence[Key] = ()
    task: Task = Task()

    @property
    def key(self) -> Key:
        return self.host, self.kind, self.name


class Notes:
    """Collects the changes of one task, and writes them to the journal. C(run) is the token of the run."""

    def __init__(self, task: Task, *, run: str = "") -> None:
        self.task = task
        self._run = run
        self._id = uuid.uuid4().hex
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
        implied_by: Iterable[Key] = (),
    ) -> None:
        """Note a change of the host of the task, or of another one.

        C(content) is all that decides the result of the change.
        """
        content_digest = digest(to_plain(content), run=self._run) if self.task.phase == PREVIEW else ""
        change = Change(
            host=self.task.host if host is None else host,
            kind=kind,
            name=name,
            action=action,
            content=content_digest,
            details=[_vaulted.hide(str(line)) for line in details],
            reason=reason and _vaulted.hide(reason),
            downtime=downtime,
            implied_by=list(implied_by),
        )
        self.changes.append(change)

    def save(self, **state: Any) -> None:
        """Write the notes so far, with new attributes of the task.

        They replace the earlier ones, which count if the task never ends.
        """
        self.task = dataclasses.replace(self.task, **state)
        self.is_saved = True
        changes = [_serialize_change(change) for change in self.changes]
        _run_folder.append(FILE, [{"id": self._id, "task": vars(self.task), "changes": changes}])
        if changes and self.task.step and not self.only_compares:
            _run_folder.append(f"{_STEPS}/{digest(self.task.host)}", [[self.task.step, self.task.host]])


@contextlib.contextmanager
def note_waiting(task: Task) -> Iterator[None]:
    """Note that a module is at work. The note stays if the run is interrupted or killed."""
    if task.is_check:
        yield
        return
    notes = Notes(dataclasses.replace(task, has_changed=False))
    notes.save(is_waiting=True)
    try:
        yield
    except Exception:
        notes.save(is_waiting=False)
        raise
    notes.save(is_waiting=False)


def _serialize_change(change: Change) -> dict[str, Any]:
    """Leave out the task, which a line of the journal has once for all of its changes."""
    return {name: value for name, value in vars(change).items() if name != "task"}


def _parse_change(data: Mapping[str, Any], task: Task) -> Change:
    fields = dict(data)
    fields["implied_by"] = [tuple(key) for key in data["implied_by"]]
    return Change(**fields, task=task)


def get_phase(variables: Mapping[str, Any]) -> str:
    """Return the phase of the run in which a task with these variables runs."""
    phase = str(variables.get("__cluster_phase") or APPLY)
    if phase not in (PREVIEW, APPLY, VERIFY):
        raise ValueError(f"__cluster_phase is {phase}. It has to be {PREVIEW} or {VERIFY}, as plain text, or not set.")
    return phase


def digest(value: Any, *, run: str = "") -> str:
    """Hash plain data. The token of the run is left out, because the token of a new etcd cluster contains it."""
    text = json.dumps(value, sort_keys=True)
    if run:
        text = text.replace(run, "")
    return hashlib.sha256(text.encode()).hexdigest()


def ensure_file() -> Path:
    """Create the file of the journal if it is missing, and return its path."""
    path = _run_folder.path(FILE)
    path.touch()
    return path


def get_position() -> int:
    """Return the offset in the file at which the next line will begin."""
    return ensure_file().stat().st_size


def parse(lines: Iterable[bytes]) -> Iterator[tuple[str, Task, list[Change]]]:
    """Yield the ID, the task and the changes of each line. Of the lines with the same ID, the last one counts."""
    for entry in _run_folder.parse(lines):
        task = Task(**entry["task"])
        changes = [_parse_change(data, task) for data in entry["changes"]]
        yield entry["id"], task, changes


def read_changes(*, phase: str, since: int = 0) -> list[Change]:
    """Return the changes of a phase in the order of their tasks. C(since) is a result of L(get_position)."""
    with ensure_file().open("rb") as file:
        file.seek(since)
        changes_by_task = {task_id: changes for task_id, task, changes in parse(file) if task.phase == phase}
    return list(itertools.chain.from_iterable(changes_by_task.values()))


def has_changed_cluster() -> bool:
    """Return whether a task of this run has changed a host or the cluster."""
    changes = read_changes(phase=APPLY)
    return any(
        change.host != CONTROL_NODE and change.task.has_changed and not change.task.is_check for change in changes
    )


def read_changed_steps(host: str | None = None) -> set[tuple[str, str]]:
    """Return the step and the host of each task with changes in the phase L(APPLY), for one host or for all.

    Each host has a file, because thousands of them ask for their own.
    """
    file_names = [digest(host)] if host else [path.name for path in _run_folder.path(_STEPS).glob("*")]
    changed_steps = set()
    for file_name in file_names:
        for step, changed_host in _run_folder.read_entries(f"{_STEPS}/{file_name}"):
            changed_steps.add((step, changed_host))
    return changed_steps
