# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the base classes of all action plugins. Each change passes them on its way into the journal."""

from __future__ import annotations

import gc
from collections.abc import Mapping
from typing import Any, ClassVar

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _arguments, _journal, _means, _new_hosts, _short_diff
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation

MOST_DETAILS = 100
"""A host may return a plan of any length."""


class Refused(Exception):
    """The run must stop. The message says why, and what to do."""


class Action(ActionBase):
    """Notes what a task changes. An action describes its changes with C(self.notes.add), in check mode and in a real run alike.

    Attributes:
        ERRORS: exceptions whose message is that of the failed task, besides L(Refused).
        PLACE: where a change is that the action has not described. None for the host of the task.
    """

    ERRORS: ClassVar[tuple[type[Exception], ...]] = ()
    PLACE: ClassVar[str | None] = None

    notes: _journal.Notes

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """The result of the task."""
        raise NotImplementedError

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        # The process of a task is a fork. A full collection of garbage would copy the memory that it shares with Ansible.
        gc.freeze()
        task_vars = task_vars or {}
        if (phase := _journal.phase_of(task_vars)) != _journal.APPLY:
            # These phases hide changes from the output, so they must not be able to make one.
            self._task.check_mode, self._task.diff = True, False
        result: dict[str, Any] = super().run(tmp, task_vars)
        self.notes = _journal.Notes(self._journal_task(phase, task_vars), run=_observation.run_of(task_vars))
        errors: tuple[type[Exception], ...] = (Refused, *self.ERRORS)
        try:
            result.update(self.perform(task_vars))
        except errors as error:
            result.update(failed=True, msg=str(error))
        except AnsibleActionFail:
            self._note({"failed": True}, task_vars)
            raise
        self._note(result, task_vars)
        if self.notes.only_compares:
            # A run that refuses its plan must not report changes that it has not made.
            return {**{key: value for key, value in result.items() if key != "diff"}, "changed": False}
        if self._task.diff and result.get("diff") and self._shortens(task_vars):
            result["diff"] = _short_diff.shortened(result["diff"], self.notes, _cluster_topology.of(task_vars))
        return result

    def perform_other(self, module: str, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """The result of another action of the collection, as a part of this task."""
        other: Action = _ansible.other_action(self, module, module=module, arguments=arguments)
        other.notes = self.notes
        return other.perform(task_vars)

    def _shortens(self, task_vars: Mapping[str, Any]) -> bool:
        """Not with -v, and not for tasks of users, who may read the diff."""
        is_own = task_vars.get("ansible_collection_name") == "quorate.kubernetes" and not self.notes.task.is_hook
        return is_own and bool(_cluster_topology.find(task_vars)) and _new_hosts.are_known() and not self._display.verbosity

    def _journal_task(self, phase: str, task_vars: Mapping[str, Any]) -> _journal.Task:
        module, step = str(self._task.action).rpartition(".")[2], task_vars.get("__cluster_step")
        return _journal.Task(
            host=str(task_vars.get("inventory_hostname", "")),
            module=module,
            name=str(self._task.name or module),
            phase=phase,
            step=str(step["name"]) if step else "",
            is_check=bool(self._task.check_mode),
            is_local=not self._requires_connection,
            is_hook="__cluster_hook" in task_vars,
        )

    def _note(self, result: Mapping[str, Any], task_vars: Mapping[str, Any]) -> None:
        notes, has_failed = self.notes, bool(result.get("failed"))
        reports_none = _ansible.never_changes(self._task)
        # Such a task asks what a module would do. That is not what the run would do.
        if notes.task.is_check and not notes.only_compares and (reports_none or not task_vars.get("ansible_check_mode")):
            return
        if result.get("changed") and not (notes.changes or has_failed or reports_none):
            plan = result.get("plan")
            notes.add(
                kind=_journal.TASK,
                name=notes.task.name,
                action=notes.task.module,
                content=self._task.args,
                details=plan[:MOST_DETAILS] if isinstance(plan, list) else (),
                host=_journal.CLUSTER if self.PLACE is None and self._task.run_once else self.PLACE,
                serves=_means.served(notes.task.module, self._task.args, host=notes.task.host),
            )
        if notes.changes or has_failed or notes.is_saved:
            notes.save(has_changed=notes.task.has_changed or bool(result.get("changed")), has_failed=has_failed)


class LocalAction(Action):
    """Works on the control node, from the arguments of its task, the topology and the facts. No host is contacted."""

    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {}
    PLACE = _journal.CONTROL_NODE

    _requires_connection = False

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """The return values of the module. Raises L(Refused) if the run must stop."""
        raise NotImplementedError

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        return {"changed": False, **self.work(_arguments.validated(self, self.ARGUMENT_SPEC), task_vars)}
