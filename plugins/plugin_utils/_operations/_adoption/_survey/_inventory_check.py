# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs the checks of every inventory on the proposed one."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .....module_utils._problem import Problem
from ...._settings import _inventory_checks
from ...._settings._model import Inventory
from ...._settings._programs import _flag_checks, _schema_checks
from ...._settings._sizes import _initial_defaults
from ...._settings._values import _variables
from ...._settings._variables import _expressions, _value_checks
from ...._settings._versions import _version_checks
from . import _inventory_files, _values
from ._model import KubeadmCluster


def build_inventory(
    cluster: KubeadmCluster, variables: Mapping[str, Mapping[str, Any]]
) -> tuple[Inventory, list[Problem]]:
    """Return the inventory that a run would read from the proposed variables, and the problems that it would find."""
    known = _expressions.load_declared_variables()
    hostvars = {host: _inventory_files.add_user_choices(cluster, values) for host, values in variables.items()}
    checked = _variables.check(hostvars, known=known)
    defaults = {name: known.get_default(name) for name in known.specs}
    cluster_defaults = {name: value for name, value in defaults.items() if name.startswith("cluster_")}
    inventory = Inventory(
        groups=cluster.groups,
        variables=checked.values,
        connections={},
        defaults=cluster_defaults,
        role_flags=_expressions.map_role_flags(),
        host_defaults=_values.without_keys(defaults, *cluster_defaults),
        dns_port=_initial_defaults.DNS_PORT,
    )
    value_problems = _value_checks.find_problems(
        _value_checks.InventorySettings(values=checked.values, given=checked.values, known=known),
        pods=inventory.get_setting("cluster_pod_network"),
        versions=_version_checks.select_valid_versions(inventory),
        installs=False,
        has_template=lambda _name: True,
        tasks_problem=lambda _path: "",
    )
    schema_problems, _warnings = _schema_checks.check(inventory, pools={})
    problems = [
        *checked.problems,
        *_inventory_checks.find_problems(inventory),
        *_flag_checks.find_problems(inventory),
        *value_problems,
        *schema_problems,
    ]
    return inventory, problems
