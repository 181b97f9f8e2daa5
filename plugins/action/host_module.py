# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of all modules that need no data from the control node. meta/runtime.yml lists them."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import _host_action
from ..plugin_utils._common._facts import _observation
from ..plugin_utils._common._run_files import _journal


class ActionModule(_host_action.HostAction):
    """Run the module of the task."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        result = self._execute_module(task_vars=task_vars)
        module = self.notes.task.module
        if result.get("changed") and not result.get("failed"):
            if module in ("etcd_access", "flannel_network"):
                self._note_etcd_change(module, result)
            elif module == "trust_store":
                self.notes.add(
                    kind="system",
                    name="trusted CAs",
                    action="change",
                    content=self._task.args,
                    details=result.get("plan") or (),
                )
            elif module == "host_reset" and self._task.args.get("pods_only"):
                self._note_ended_pods()
                result = _observation.with_updated_facts(result, task_vars)
        return result

    def list_causes(self, host: str) -> list[_journal.Key]:
        module, arguments = self.notes.task.module, self._task.args
        if module in ("etcd_member", "etcd_quorum", "etcd_version"):
            return [(host, kind, name) for kind in ("member", "component") for name in ("etcd", "etcd-events")]
        if module == "images":
            return [(host, *_journal.PODS)]
        if module == "timer":
            units = [f"/etc/systemd/system/{arguments.get('name')}.{suffix}" for suffix in ("service", "timer")]
            return [(host, "file", str(path)) for path in (*units, *(arguments.get("files") or ()))]
        return []

    def _note_etcd_change(self, module: str, result: dict[str, Any]) -> None:
        details = result.get("plan") or ()
        self.notes.add(
            kind="etcd", name=module, action="set", content=self._task.args, details=details, host=_journal.CLUSTER
        )

    def _note_ended_pods(self) -> None:
        self.notes.add(kind="node", name="pods", action="end_pods")
        if self._task.args.get("rebuild_runtime"):
            self.notes.add(kind="node", name="container runtime", action="rebuild")
