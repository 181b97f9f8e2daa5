# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the base class of all action plugins.

Each change passes it on its way into the journal.
"""

from __future__ import annotations

import gc
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from .._common import _ansible, _local, _plain
from .._common._facts import _cluster_topology, _observation
from .._common._run_files import _journal, _new_hosts, _vaulted
from .._settings._variables import _templates, _vaulted_values
from . import _contact, _printed_result, _short_diff

MAX_DETAILS = 100
"""A host may return a plan of any length."""

NOTHING_CHANGED = {
    "Nothing was changed": "This step has changed nothing",
    "nothing was changed": "this step has changed nothing",
}
"""Errors say this of their own step. It is reworded if the journal shows that it is not true of the run."""


class Refused(Exception):
    """The run must stop. The message says why, and what to do."""


def _match_journal(message: str) -> str:
    """Let an error say that nothing was changed only if that is true of the whole run."""
    for claim, narrower_claim in NOTHING_CHANGED.items():
        if claim in message and _journal.has_changed_cluster():
            message = message.replace(claim, narrower_claim)
    return message


def is_in_own_file(task: Any) -> bool:
    """Return whether a task is written in a role or a playbook of the collection."""
    path = Path(str(task.get_path())).resolve()
    root = _templates.ROLES.resolve().parent
    return path.is_relative_to(root / "roles") or path.is_relative_to(root / "playbooks")


class Action(ActionBase):
    """A running task. Steps and the functions of actions get it as their parameter C(task).

    They describe their changes with C(task.notes.add), in check mode and in a real run alike.

    Attributes:
        errors: exceptions whose message is that of the failed task, besides L(Refused) and LocalError.
        place: where a change is that the action has not described. None for the host of the task.
        is_local: whether the task contacts no host.
        variables: those of the task, not evaluated.
    """

    errors: tuple[type[Exception], ...] = ()
    place: str | None = _journal.CONTROL_NODE
    is_local = True
    notes: _journal.Notes
    variables: dict[str, Any]

    def __init__(self, *arguments: Any, **options: Any) -> None:
        super().__init__(*arguments, **options)
        self._display = _vaulted.HidingDisplay()

    @property
    def name(self) -> str:
        """The name of the module or the step, in the journal and in the history."""
        return str(self._task.action).rpartition(".")[2]

    @property
    def arguments(self) -> dict[str, Any]:
        return self._task.args

    @property
    def check_mode(self) -> bool:
        return bool(self._task.check_mode)

    @property
    def diff_mode(self) -> bool:
        return bool(self._task.diff)

    @property
    def tags(self) -> list[str]:
        return self._task.tags

    @property
    def display(self) -> _vaulted.HidingDisplay:
        return self._display

    @property
    def templar(self) -> Any:
        return self._templar

    @property
    def loader(self) -> Any:
        return self._loader

    def perform(self) -> dict[str, Any]:
        """Do the work of the task, and return its result. Subclasses implement this instead of C(run)."""
        raise NotImplementedError

    def list_causes(self, _host: str) -> list[_journal.Key]:
        """Return the planned changes that imply a change of this task which the action has not described.

        A module that cannot run in the preview needs them, so that an approved plan covers it.
        """
        return []

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Call L(perform), turn expected errors into a failed task, and write the changes to the journal."""
        # The process of a task is a fork. A full garbage collection would copy the memory that it shares with Ansible.
        gc.freeze()
        self.variables = task_vars = task_vars or {}
        phase = _journal.get_phase(task_vars)
        if phase != _journal.APPLY:
            # These phases hide changes from the output, so they must not be able to make one.
            _ansible.force_check_mode(self)
            _ansible.turn_off_diff(self)
        result: dict[str, Any] = super().run(tmp, task_vars)
        self.notes = _journal.Notes(self._describe_task(phase), run=_observation.get_run_id(task_vars))
        if not (is_in_own_file(self._task) and _cluster_topology.find_topology(task_vars)):
            # The check of the inventory has not seen the variables of this task.
            _vaulted_values.search(self, task_vars, hosts={})

        expected_errors: tuple[type[Exception], ...] = (Refused, _local.LocalError, *self.errors)
        with _printed_result.hide_in_errors():
            try:
                result.update(self.perform())
            except expected_errors as error:
                result.update(failed=True, msg=str(error))
            except AnsibleActionFail:
                self._write_journal({"failed": True})
                raise
        self._write_journal(result)
        if result.get("failed") and result.get("msg"):
            result["msg"] = _match_journal(str(result["msg"]))
            if self.is_local:
                result["msg"] = _contact.add_report(result["msg"])

        if self.notes.only_compares:
            # A run that refuses its plan must not report changes that it has not made.
            result.pop("diff", None)
            result["changed"] = False
        elif self.diff_mode and result.get("diff") and self._should_shorten_diff():
            result["diff"] = _short_diff.shorten(result["diff"], self.notes, _cluster_topology.get_topology(task_vars))
        return _printed_result.hide_vaulted(result, is_verbose=self.is_verbose)

    def load_other(self, name: str, arguments: Mapping[str, Any]) -> Action:
        """Return the action of a module of the collection, whose L(perform) works as a part of this task."""
        module = f"quorate.kubernetes.{name}"
        other: Action = _ansible.load_action(self, module, module=module, arguments=arguments)
        other.notes = self.notes
        other.variables = self.variables
        return other

    @property
    def is_verbose(self) -> bool:
        """Whether the user has asked for complete output with -v."""
        return bool(self._display.verbosity)

    @property
    def is_of_collection(self) -> bool:
        return self.variables.get("ansible_collection_name") == "quorate.kubernetes" and not self.notes.task.is_hook

    def _should_shorten_diff(self) -> bool:
        """Diffs stay complete with -v, and in the tasks of users, who may read them from the result."""
        if not self.is_of_collection:
            return False
        if not _cluster_topology.find_topology(self.variables) or not _new_hosts.are_known():
            return False
        return not self.is_verbose

    def _describe_task(self, phase: str) -> _journal.Task:
        step = self.variables.get("__cluster_step")
        return _journal.Task(
            host=str(self.variables.get("inventory_hostname", "")),
            module=self.name,
            name=str(self._task.name or self.name),
            phase=phase,
            step=str(step["name"]) if step else "",
            is_check=self.check_mode,
            is_local=self.is_local,
            is_hook="__cluster_hook" in self.variables,
        )

    def _write_journal(self, result: Mapping[str, Any]) -> None:
        notes = self.notes
        has_failed = bool(result.get("failed"))
        has_changed = bool(result.get("changed"))
        never_changes = _ansible.never_changes(self._task)
        is_check_in_real_stage = notes.task.is_check and not notes.only_compares
        if is_check_in_real_stage and (never_changes or not self.variables.get("ansible_check_mode")):
            # Such a task asks what a module would do. That is not what the run would do.
            return
        if has_changed and not (notes.changes or has_failed or never_changes):
            self._add_undescribed_change(result)
        if notes.changes or has_failed or notes.is_saved:
            notes.save(has_changed=notes.task.has_changed or has_changed, has_failed=has_failed)

    def _add_undescribed_change(self, result: Mapping[str, Any]) -> None:
        """Note the task itself as the change, because its action has not said what it changes."""
        task = self.notes.task
        plan = result.get("plan")
        host = self.place
        if host is None and self._task.run_once:
            host = _journal.CLUSTER
        self.notes.add(
            kind=_journal.TASK,
            name=task.name,
            action=task.module,
            content=_plain.to_plain(self.arguments),
            details=plan[:MAX_DETAILS] if isinstance(plan, list) else (),
            host=host,
            implied_by=self.list_causes(task.host),
        )
