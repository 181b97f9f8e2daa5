# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module topology. It does all the work on the control node. No host is contacted."""

from __future__ import annotations

import uuid
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, merge, render
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import (
    _arguments,
    _authority_check,
    _facts,
    _inventory_files,
    _inventory_reader,
    _inventory_records,
    _run_lock,
    _setting_checks,
    _templates,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _variables as _deprecated_variables
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import GROUPS
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._topology import problems, topology

ARGUMENT_SPEC: dict[str, Any] = {
    "expelled": {"type": "list", "elements": "str", "default": []},
    "installs": {"type": "bool", "default": False},
    "lock": {"type": "bool", "default": True},
    "replaced": {"type": "dict", "default": {}},
    "run": {"type": "str", "default": ""},
}

SECOND_PLAYBOOK = (
    "Another playbook of the collection has run in this call of ansible-playbook. This one would use its outdated facts. Nothing was changed. Call "
    "ansible-playbook once for each playbook."
)


def _refusal(found: list[Problem], *, hosts: list[str]) -> dict[str, Any]:
    entries = merge(found, all_hosts=hosts)
    return {"failed": True, "msg": render(entries), "failure": {"problems": entries}}


def _is_second(hosts: Iterable[str], hostvars: Any, *, run: str) -> bool:
    """Whether another playbook of the collection has already run in this process."""
    topologies = (_ansible.raw_variables(hostvars, host).get("cluster_topology") for host in hosts)
    return any(isinstance(topology, Mapping) and topology.get("run") != run for topology in topologies)


class ActionModule(ActionBase):
    """Check the inventory and all variables, and return the topology of the cluster."""

    BYPASS_HOST_LOOP = True
    TRANSFERS_FILES = False
    _requires_connection = False
    _supports_check_mode = True
    _supports_async = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        task_vars = task_vars or {}
        result: dict[str, Any] = super().run(tmp, task_vars)
        arguments = _arguments.validated(self, ARGUMENT_SPEC)
        groups = {name: list(hosts) for name, hosts in task_vars["groups"].items()}
        hosts = sorted({host for name in GROUPS for host in groups.get(name, ())})
        # First, because all other checks would read the facts in place of the variables.
        if shadowing := _facts.problems(task_vars["hostvars"], dict.fromkeys([*hosts, "localhost"])):
            return {**result, **_refusal(shadowing, hosts=hosts)}
        if _is_second(hosts, task_vars["hostvars"], run=arguments["run"]):
            return {**result, "failed": True, "msg": SECOND_PLAYBOOK}
        folders = {host: _ansible.raw_variables(task_vars["hostvars"], host).get("inventory_dir") or "" for host in hosts}
        folder = next(iter(folders.values()), "")
        inventory, settings, found = _inventory_reader.read(
            groups, hosts=hosts, templar=self._templar, task_vars=task_vars, again=bool(arguments["run"])
        )
        inventory, replacement_problems = _inventory_records.with_replacements(inventory, folder=folder, further=arguments["replaced"])
        inventory, expulsion_problems = _inventory_records.with_expulsions(inventory, folder=folder, further=arguments["expelled"])
        found += [
            *replacement_problems,
            *expulsion_problems,
            *_inventory_files.folder_problems(folders),
            *_inventory_files.ignored_file_problems(folder),
            *_authority_check.problems(settings, folder=folder),
            *problems(inventory),
        ]
        found += _setting_checks.problems(
            settings,
            pods=inventory.setting("cluster_pod_network"),
            installs=arguments["installs"],
            has_template=_templates.Templates(self, task_vars).has,
            tasks_problem=self._tasks_problem,
        )
        _deprecated_variables.warn(settings.given.values())
        if found:
            return {**result, **_refusal(found, hosts=hosts)}
        if arguments["lock"] and folder and not self._task.check_mode:
            lock_problem = _run_lock.acquire(Path(folder), process=_run_lock.this_run())
            if lock_problem:
                return {**result, "failed": True, "msg": lock_problem}
            _inventory_records.forget_replacements(inventory, folder=folder)
            _inventory_records.forget_expulsions(folder=folder)
        # Cached facts of earlier runs have another ID and are ignored.
        return {**result, "changed": False, "topology": {**topology(inventory).as_fact(), "run": arguments["run"] or uuid.uuid4().hex}}

    def _tasks_problem(self, path: str) -> str:
        """Why a path is no tasks file; empty if it is one."""
        if not Path(path).is_absolute():
            return "this path is not absolute"
        try:
            tasks = self._loader.load_from_file(path)
        except AnsibleError as error:
            return f"it cannot be read: {' '.join(str(error).split())}"
        return "" if isinstance(tasks, list) else "the file has no list of tasks"
