# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs the checks of every inventory on the proposed one."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _inventory_files,
    _values,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Cluster,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _flag_checks,
    _scale,
    _topology,
    _variables,
    _version_checks,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions, _value_checks


def inventory(cluster: Cluster, variables: Mapping[str, Mapping[str, Any]]) -> tuple[Inventory, list[Problem]]:
    known = _expressions.known()
    checked = _variables.check({host: _inventory_files.with_given(cluster, own) for host, own in variables.items()}, known=known)
    defaults = {name: known.default(name) for name in known.specs}
    of_cluster = {name: value for name, value in defaults.items() if name.startswith("cluster_")}
    found = Inventory(
        groups=cluster.groups,
        variables=checked.values,
        connections={},
        defaults=of_cluster,
        host_defaults=_values.without(defaults, *of_cluster),
        dns_port=_scale.DNS_PORT,
    )
    of_values = _value_checks.problems(
        _value_checks.Settings(values=checked.values, given=checked.values, known=known),
        pods=found.setting("cluster_pod_network"),
        versions=_version_checks.valid_versions(found),
        installs=False,
        has_template=lambda _name: True,
        tasks_problem=lambda _path: "",
    )
    return found, [*checked.problems, *_topology.problems(found), *_flag_checks.problems(found), *of_values]
