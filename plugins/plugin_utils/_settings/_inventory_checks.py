# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the list of the checks of an inventory.

Write a new check in the file of its subject, and add a line here. Most belong in L(find_problems) or L(_find_warnings).
"""

from __future__ import annotations

import functools
from collections.abc import Iterator, Mapping
from typing import Any

from ...module_utils._problem import Problem
from .._common._run_files import _run_folder
from . import _addon_table, _application_checks, _cluster_checks, _playbook
from ._hosts import (
    _cloud_names,
    _expulsion,
    _group_checks,
    _host_checks,
    _host_values,
    _label_checks,
    _other_tools,
    _partial_answers,
    _pool_checks,
    _runtime_rebuild,
)
from ._manifests import _manifest_variables
from ._model import Inventory
from ._network import _isolation, _network_checks
from ._programs import _flag_checks, _ineffective_settings, _partial_values, _schema_checks
from ._run_settings import RunSettings
from ._variables import _pool_settings, _shadowing_facts, _unread_files, _value_checks
from ._versions import _trial_checks, _version_checks


def find_problems(inventory: Inventory) -> Iterator[Problem]:
    """Run the checks that need only the inventory. They also judge one that adopt_survey proposes."""
    yield from _group_checks.find_problems(inventory)
    yield from _host_checks.find_problems(inventory)
    yield from _expulsion.find_problems(inventory.hosts, inventory.expulsions)
    yield from _label_checks.find_problems(inventory)
    yield from _cluster_checks.find_problems(inventory)
    yield from _network_checks.find_problems(inventory)
    yield from _isolation.find_problems(inventory)
    yield from _pool_checks.find_problems(inventory)
    yield from _version_checks.check_package_names(inventory, addons=_addon_table.list_node_kinds(inventory))


def _find_warnings(inventory: Inventory) -> Iterator[str]:
    yield from _version_checks.find_warnings(inventory)
    yield from _flag_checks.find_warnings(inventory)
    yield from _partial_answers.find_warnings(inventory)
    yield from _partial_values.find_warnings(inventory)
    yield from _network_checks.find_warnings(inventory)
    yield from _cloud_names.find_warnings(inventory)
    yield from _pool_checks.find_warnings(inventory)
    yield from _application_checks.find_warnings(inventory)


def check_before_reading(hosts: list[str], hostvars: Mapping[str, Any], *, takes_lock: bool) -> list[Problem]:
    """Return the first problem of those that have to be ruled out before any variable is read."""
    return (
        _group_checks.check_host_count(hosts)
        or (_playbook.check_limit() if takes_lock else [])
        # All other checks would read such facts in place of the variables.
        or _shadowing_facts.find_problems(hostvars, dict.fromkeys([*hosts, "localhost"]))
    )


def check_run(run: RunSettings) -> None:
    """Run all checks, also those that depend on the playbook, the command line or the files of the control node."""
    inventory, parsed, playbook = run.inventory, run.parsed, run.playbook
    run.report([*parsed.problems, *parsed.ineffective], parsed.warnings)
    if run.is_first_check:
        _unread_files.check(run)
    # After a provisional check, the records of the cluster may still supply these addresses.
    if run.arguments.needs_addresses and not run.arguments.provisional:
        run.report(_host_checks.check_addresses_are_known(inventory))
    run.report(find_problems(inventory))
    run.report(_flag_checks.find_problems(inventory))
    run.report(_ineffective_settings.find_problems(inventory))
    run.report(_network_checks.find_ineffective(inventory))
    run.report(_cloud_names.find_problems(inventory))
    # Only site and upgrade have a name, and only they add hosts. A cluster that already has such a problem
    # still needs the other playbooks.
    if playbook.name:
        run.report(_host_values.find_problems(inventory))
        run.report(_group_checks.check_member_count(inventory))
    run.report(_playbook.check_window(playbook, inventory, extra=run.extra_names))
    run.report(_runtime_rebuild.check(run.variables.values(), nodes=inventory.nodes, extra=run.extra_names))
    run.report(_trial_checks.check_variable(inventory, upgrades=playbook.upgrades, extra=run.extra_names))
    run.report(
        _other_tools.find_problems(inventory, found=parsed.other_installer_settings, given=parsed.settings.given),
        _other_tools.find_warnings(found=parsed.other_installer_settings, given=parsed.settings.given),
    )
    run.warnings += _find_warnings(inventory)
    _check_values(run)
    _check_schemas(run)
    if run.checks_manifests:
        run.report(*_manifest_variables.check(inventory, directory=run.inventory_directory, loader=run.action._loader))


def _check_values(run: RunSettings) -> None:
    """Check the values of the hosts. Those of pools are checked only if all else is valid."""
    check = functools.partial(
        _value_checks.find_problems,
        pods=run.inventory.get_setting("cluster_pod_network"),
        versions=_version_checks.select_valid_versions(run.inventory),
        installs=run.arguments.installs,
        has_template=run.templates.has,
        tasks_problem=functools.partial(_value_checks.check_tasks_file, loader=run.action._loader),
    )
    run.report(check(run.parsed.settings))
    if not run.problems:
        run.report(_pool_settings.find_problems(run, check=check))


def _check_schemas(run: RunSettings) -> None:
    pools = {} if run.problems else _pool_settings.read_variables(run, _schema_checks.POOL_VARIABLES)
    dropped = []
    if run.playbook.upgrades and not run.problems:
        dropped = list(_schema_checks.find_dropped_settings(run.inventory, pools=pools))
        _run_folder.write(_schema_checks.DROPPED_SETTINGS, dropped)
    run.report(*_schema_checks.check(run.inventory, pools=pools, dropped={setting["name"] for setting in dropped}))
