# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to propose an inventory for a kubeadm cluster.

From the answers of the module kubeadm_info, it decides what is carried over, what will differ, and what is refused.
"""

from __future__ import annotations

import dataclasses
import os
from collections import ChainMap
from collections.abc import Iterable, Mapping
from typing import Any, Literal

from .....module_utils import _diff
from .....module_utils._adoption._model import ENCRYPTION_SETTING
from .....module_utils._problem import Problem
from ...._action import _base
from ...._common import _ansible
from ...._common._arguments import LocalPath
from ...._common._facts import _cluster_topology
from ...._settings._values import _value_reader
from ...._settings._variables import _expressions, _templates
from ...._state._records import _pins
from . import (
    _comparison,
    _directory,
    _frozen_settings,
    _inventory_files,
    _keys,
    _propose,
    _reading,
    _report,
    _user_inventory,
)
from ._model import ManualSetting, Proposal

DIGESTS_FILE = _templates.ROLES / "artifacts/files/digests.txt"
ERRORS = (_value_reader.VariableError, OSError)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        state: C(written) writes the proposed inventory and the report. C(compared) writes nothing, and fails unless the
            inventory of the run has all that is proposed. It needs the fact C(cluster_topology).
        directory: where the inventory and the report are written. Copies of replaced files are kept in its directory
            C(.replaced).
    """

    state: Literal["written", "compared"] = "written"
    directory: LocalPath = ""


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    hostvars = task.variables["hostvars"]
    if arguments.state == "compared":
        nodes = _cluster_topology.get_topology(task.variables)["nodes"]
        return _compare_inventory(task, _survey_hosts(nodes, hostvars))
    proposal = _survey_hosts(sorted(task.variables["groups"]["all"]), hostvars)
    directory = arguments.directory.strip() or _expressions.load_declared_variables().get_default(
        "adopt_survey_directory"
    )
    return _write_proposal(task, proposal, os.path.abspath(directory), hostvars)


def _compare_inventory(task: _base.Action, proposal: Proposal) -> dict[str, Any]:
    """Refuse an inventory that does not describe the cluster. Otherwise, return what the adoption needs to know."""
    topology = _cluster_topology.copy_topology(task.variables)
    hostvars = {host: task.variables["hostvars"][host] for host in topology["nodes"]}
    templates = _templates.Templates(task, task.variables)
    problems = _comparison.find_problems(proposal, topology=topology, hostvars=hostvars, read_template=templates.source)
    if problems or proposal.cluster is None:
        heading = "The cluster cannot be adopted with this inventory. Nothing was changed."
        raise _base.Refused("\n- ".join([heading, *problems]))

    frozen_settings = {}
    for host, variables in hostvars.items():
        encryption = {ENCRYPTION_SETTING: proposal.variables[host].get(ENCRYPTION_SETTING)}
        frozen_settings[host] = _frozen_settings.collect_settings(
            host=host, topology=topology, variables=ChainMap(encryption, variables)
        )
    return {
        "frozen_settings": frozen_settings,
        "daemon_sets": _comparison.list_replaced_daemon_sets(proposal.cluster),
        "key_holder": _keys.choose_key_holder(proposal.cluster).name,
    }


def _write_proposal(
    task: _base.Action, proposal: Proposal, directory: str, hostvars: Mapping[str, Any]
) -> dict[str, Any]:
    """Write the inventory and the report. If the cluster is refused, the task fails afterwards."""
    files = _render_inventory(proposal, hostvars)
    official_files = _pins.parse_official(DIGESTS_FILE.read_text(encoding="utf-8"))
    commands = _report.list_next_commands(proposal, directory=directory, official_files=official_files)
    files[_report.FILE] = _report.render_markdown(proposal, commands)
    changes = _directory.find_changes(directory, files)
    plan = []
    for name, content in changes.items():
        verb = "remove" if content is None else "write"
        plan.append(f"{verb} {os.path.join(directory, name)}")

    lines = [_report.format_headline(proposal)]
    notes = _report.format_notes(proposal, Problem) + _report.format_notes(proposal, ManualSetting)
    lines += [f"- {note}" for note in notes]
    if task.check_mode:
        lines.append("Check mode has written no file.")
    else:
        copies = _directory.write(directory, changes)
        if copies:
            lines.append(f"Copies of the replaced files are in {copies}.")
        report_path = os.path.join(directory, _report.FILE)
        lines.append(f"Read {report_path}. Then run:" if commands else f"Read {report_path}.")
        lines += [f"  {command}" for command in commands]

    result = {"changed": bool(plan), "plan": plan, "diff": _diff.format_plan(plan)}
    if proposal.is_refused:
        return {**result, "failed": True, "msg": "\n".join(lines)}
    task.display.display("\n".join(lines))
    return result


def _survey_hosts(hosts: Iterable[str], hostvars: Mapping[str, Any]) -> Proposal:
    """Make the proposal. The user's choices are read from the variables of the first master."""
    answers = {}
    for host in hosts:
        answer = _reading.get_registered_answer(hostvars, host)
        if answer:
            answers[str(host)] = answer
    masters = [host for host, answer in answers.items() if answer.get("pods")]
    variables = hostvars[masters[0]] if masters else {}
    return _propose.propose(answers, _user_inventory.read_choices(variables))


def _render_inventory(proposal: Proposal, hostvars: Mapping[str, Any]) -> dict[str, str | None]:
    """Return the files of the inventory, and note in the proposal which connection variables they lack."""
    if proposal.cluster is None:
        return {}
    connections = {}
    for host in proposal.cluster.hosts:
        variables = _ansible.get_raw_variables(hostvars, host.original_name)
        copied, left_out = _user_inventory.split_connection_variables(variables)
        connections[host.original_name] = copied
        for name in left_out:
            proposal.add_note(ManualSetting(name, "it is a secret or an expression in your inventory"), host.name)
    # An earlier survey may have written a file for a host that no longer differs.
    removals = {_inventory_files.get_host_vars_path(name): None for name in proposal.variables}
    return {**removals, **_inventory_files.render_files(proposal.cluster, proposal.variables, connections)}
