# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to check the inventory and compute the cluster topology.

It reads all hosts of the cluster, regardless of the play and of C(--limit), and reports all problems at once. Variables
that no role declares are not evaluated. With C(cluster_remote), it first fetches the CAs and records from there, also
in check mode.
"""

from __future__ import annotations

import uuid
from collections.abc import Collection, Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleLookupError

from ...module_utils._problem import MAX_SHOWN_PROBLEMS, NOT_CONTACTED, Problem, merge, render
from .._action import _base
from .._common import _ansible, _awx
from .._common._by_path import Context
from .._common._facts._cluster_topology import Remote, Topology
from .._common._run_files import _run_folder
from .._operations._addons import _checks as _addon_checks
from .._plan._run import _decide, _run_plan
from .._state import _checkout
from .._state._lock import _run_lock, _waiting
from .._state._records import _setting_files
from . import _inventory_checks, _topology
from ._model import GROUPS
from ._run_settings import Arguments, RunSettings
from ._values._value_reader import VariableError
from ._variables import _drain_settings, _expressions, _pool_settings, _vaulted_values
from ._versions import _trial_checks, _version_reach

SECOND_PLAYBOOK = (
    "Another playbook of the collection has run in this call of ansible-playbook. This one would use its outdated facts. Nothing was changed. Call "
    "ansible-playbook once for each playbook."
)


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    while True:
        try:
            return _check_and_begin(task, arguments)
        except _waiting.MustWait as wait:
            task.display.display(_waiting.describe(str(wait)))
            _waiting.wait_for_directory(wait.directory, process=_ansible.get_ansible_pid())


def _check_and_begin(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    hostvars = task.variables["hostvars"]
    hosts = sorted({host for group in GROUPS for host in task.variables["groups"].get(group, ())})
    if problems := _inventory_checks.check_before_reading(hosts, hostvars, takes_lock=arguments.lock):
        return _build_failure(problems, hosts=hosts, arguments=arguments)
    variables = {host: _ansible.get_raw_variables(hostvars, host) for host in hosts}
    if _is_second_playbook(variables.values(), run=arguments.run_id):
        return {"failed": True, "msg": SECOND_PLAYBOOK}
    # A later check of the same run would decrypt the same values again.
    looked_up = _vaulted_values.search(task, task.variables, hosts={} if arguments.run_id else variables)

    run = _checkout.read_settings(task, arguments, task.variables, variables=variables)
    if problems := run.problems or _check_copy(run):
        return _build_failure(problems, hosts=hosts, arguments=arguments)
    if run.playbook.waits_for_lock and not run.parsed.problems and not task.check_mode:
        _waiting.set_timeout(run.inventory.get_setting("cluster_lock_timeout"))
        # Before pki is read, which the other run may be changing.
        _waiting.give_way(run.state_directory, process=_ansible.get_ansible_pid())
    _checkout.choose_written_records(run, check_mode=task.check_mode)
    remote = _checkout.fetch_from_backup_storage(run)
    if run.problems:
        return _build_failure(run.problems, hosts=hosts, arguments=arguments)

    directory = _checkout.ClusterDirectory(run)
    directory.read()
    _inventory_checks.check_run(run)
    if run.checks_manifests:
        run.report(*_addon_checks.check(run.inventory, directory=run.inventory_directory, loader=task.loader))
    result = {"warnings": run.warnings[:MAX_SHOWN_PROBLEMS]} if run.warnings else {}
    if run.problems:
        failure = _build_failure(run.problems, hosts=hosts, arguments=arguments)
        failure["msg"] = _awx.add_advice(failure["msg"], task.variables, folder=run.inventory_directory)
        return {**result, **failure}

    if arguments.lock and run.state_directory and not task.check_mode:
        if other_run := _run_lock.acquire(Path(run.state_directory), process=_ansible.get_ansible_pid()):
            _waiting.give_way(run.state_directory, process=_ansible.get_ansible_pid())
            return {**result, "failed": True, "msg": other_run}
        directory.tidy()
    directory.remember()
    _setting_files.save(run, looked_up=looked_up)
    return {**result, **_begin_run(run, remote)}


def _is_second_playbook(variables: Iterable[Mapping[str, Any]], *, run: str) -> bool:
    """Return whether another playbook of the collection has already run in this process."""
    topologies = (host_variables.get("cluster_topology") for host_variables in variables)
    return any(isinstance(topology, Mapping) and topology.get("run") != run for topology in topologies)


def _check_copy(run: RunSettings) -> list[Problem]:
    """Check the inventory of a copy. This comes before its backup storage is read, which may be the original's."""
    if run.parsed.problems or not run.makes_copy:
        return []
    # Other runs should not pay for loading this code.
    from .._operations._copy import _checks

    return _checks.find_problems(run.inventory, directory=run.state_directory)


def _begin_run(run: RunSettings, remote: Remote) -> dict[str, Any]:
    """Build the topology, begin the plan, and return the result of the task."""
    playbook = run.playbook
    pool_kinds = _pool_settings.list_pool_kinds(run)
    topology = _topology.build_topology(
        run.inventory,
        # Cached facts of earlier runs have another ID and are ignored.
        run=run.arguments.run_id or uuid.uuid4().hex,
        directory=run.state_directory,
        inventory_directory=run.inventory_directory,
        remote=remote,
        pool_kinds=pool_kinds,
        trial_refusals=_trial_checks.find_refusals(
            run.inventory, read_template=run.templates.source, restores=playbook.replaces_etcd
        ),
    )
    reach = _version_reach.Reach(run.inventory, topology, pool_kinds)
    if playbook.upgrades and (problems := reach.check_upgrade_only(run.play_hosts)):
        return _build_failure(problems, hosts=run.inventory.hosts, arguments=run.arguments)
    if playbook.name:
        _run_folder.write(_version_reach.GAPS, reach.describe_gaps(upgrades=playbook.upgrades))
    _run_plan.save(_decide.begin_plan(topology, run.parsed.inventory.groups, playbook))
    play_variables = sorted(_ansible.get_play_variable_names(run.action))
    _run_folder.write(_drain_settings.PLAY_VARIABLES, play_variables)
    return {"topology": topology, "converted": _list_variables_to_convert(run), "play_variables": play_variables}


def _list_variables_to_convert(run: RunSettings) -> dict[str, list[str]]:
    """Return the names of the variables that the role cluster has to replace, by host."""
    names_by_host = {}
    for host, host_variables in run.variables.items():
        if host_variables.get("inventory_dir") != run.inventory_directory:
            names_by_host[host] = ["inventory_dir"]
    for host, names in run.parsed.converted.items():
        names_by_host.setdefault(host, []).extend(names)
    return dict(sorted(names_by_host.items()))


def _build_failure(problems: list[Problem], *, hosts: list[str], arguments: Arguments) -> dict[str, Any]:
    """Build the result of a task that refuses the inventory."""
    if not arguments.run_id:
        so_far = NOT_CONTACTED
    elif arguments.addresses:
        so_far = "The hosts have only been read, nothing has been changed."
    else:
        so_far = "The run stops here."
    entries = merge(problems, all_hosts=hosts)
    return {
        "failed": True,
        "msg": render(entries, so_far=so_far),
        "failure": {"problems": entries[:MAX_SHOWN_PROBLEMS]},
    }


def convert_variable(context: Context, name: str, *, topology: Topology, play_variables: Collection[str]) -> Any:
    """Return a variable that the result C(converted) names, as the roles need it. The result has no value, as it may be secret."""
    directory = topology["inventory_directory"]
    if name == "inventory_dir":
        return directory
    given = _expressions.without_defaults(context.variables, of_play=play_variables)
    evaluator = _expressions.Evaluator(
        context.templar, {**given, "cluster_topology": topology, "inventory_dir": directory}
    )
    try:
        return evaluator.evaluate_for_roles(str(name))
    except (_expressions.ExpressionError, VariableError, KeyError) as error:
        raise AnsibleLookupError(
            f"{name} cannot be computed: {str(error).rstrip('.')}. Set it to a value, or leave it out."
        ) from None
