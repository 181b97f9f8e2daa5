# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module kubeadm_survey. It writes an inventory for a kubeadm cluster, or checks one. No host is contacted."""

from __future__ import annotations

import os
from collections.abc import Mapping
from typing import Any, ClassVar

from ansible_collections.quorate.kubernetes.plugins.module_utils import _diff
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _admission,
    _directory,
    _fixed,
    _given,
    _inventory_files,
    _keys,
    _propose,
    _reading,
    _report,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import Need, Proposal, Refuse
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts import _pins
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _variables
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions, _templates

DIGESTS = _templates.ROLES / "artifacts/files/digests.txt"


class ActionModule(_base.LocalAction):
    """Decide from the answers of the hosts."""

    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "directory": {"type": "path", "default": ""},
        "state": {"type": "str", "choices": ["written", "admitted"], "default": "written"},
    }
    ERRORS = (_local.LocalError, _variables.VariableError, OSError)

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        hostvars, admits = task_vars["hostvars"], arguments["state"] == "admitted"
        hosts = _cluster_topology.of(task_vars)["nodes"] if admits else sorted(task_vars["groups"]["all"])
        answers = {str(host): answer for host in hosts if (answer := _reading.answer_of(hostvars, host))}
        master: Mapping[str, Any] = next((hostvars[host] for host, answer in answers.items() if answer.get("pods")), {})
        proposal = _propose.propose(answers, _given.choices(master))
        if admits:
            return self._admit(proposal, task_vars)
        directory = arguments["directory"].strip() or _expressions.known().default("adopt_survey_directory")
        return self._write(proposal, os.path.abspath(directory), hostvars)

    def _admit(self, proposal: Proposal, task_vars: dict[str, Any]) -> dict[str, Any]:
        topology = _cluster_topology.copy_of(task_vars)
        hostvars = {host: task_vars["hostvars"][host] for host in topology["nodes"]}
        problems = _admission.problems(
            proposal, topology=topology, hostvars=hostvars, template=_templates.Templates(self, task_vars).source
        )
        if problems or proposal.cluster is None:
            raise _base.Refused("\n- ".join(["The cluster cannot be adopted with this inventory. Nothing was changed.", *problems]))
        return {
            "fixed": {host: _fixed.settings(host=host, topology=topology, variables=own) for host, own in hostvars.items()},
            "daemon_sets": _admission.daemon_sets(proposal.cluster),
            "key_holder": _keys.holder(proposal.cluster).name,
        }

    def _write(self, proposal: Proposal, directory: str, hostvars: Mapping[str, Any]) -> dict[str, Any]:
        files = _inventory(proposal, hostvars)
        commands = _report.commands(proposal, directory=directory, official=_pins.parse_official(DIGESTS.read_text(encoding="utf-8")))
        changes = _directory.changes(directory, {**files, _report.FILE: _report.markdown(proposal, commands)})
        plan = [f"{'remove' if content is None else 'write'} {os.path.join(directory, name)}" for name, content in changes.items()]
        lines = [_report.headline(proposal), *(f"- {line}" for kind in (Refuse, Need) for line in _report.sentences(proposal, kind))]
        if self._task.check_mode:
            lines.append("Check mode has written no file.")
        else:
            if copies := _directory.write(directory, changes):
                lines.append(f"Copies of the replaced files are in {copies}.")
            lines.append(f"Read {os.path.join(directory, _report.FILE)}.{' Then run:' if commands else ''}")
            lines += [f"  {command}" for command in commands]
        result = {"changed": bool(plan), "plan": plan, "diff": _diff.of_plan(plan)}
        if proposal.is_refused:
            return {**result, "failed": True, "msg": "\n".join(lines)}
        self._display.display("\n".join(lines))
        return result


def _inventory(proposal: Proposal, hostvars: Mapping[str, Any]) -> dict[str, str | None]:
    """The files of the inventory. The proposal gets the connection variables that they lack."""
    if proposal.cluster is None:
        return {}
    connections = {}
    for host in proposal.cluster.hosts:
        connections[host.given], left_out = _given.connection(_ansible.raw_variables(hostvars, host.given))
        for name in left_out:
            proposal.note(Need(name, "it is a secret or an expression in your inventory"), host.name)
    # An earlier survey may have written a file for a host that no longer differs.
    stale = dict.fromkeys(map(_inventory_files.of_host, proposal.variables))
    return {**stale, **_inventory_files.files(proposal.cluster, proposal.variables, connections)}
