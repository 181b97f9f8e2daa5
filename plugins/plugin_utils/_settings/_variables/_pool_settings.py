# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the variables of the machines of a pool.

They are those of the group all, and the settings of the pool.
"""

from __future__ import annotations

import contextlib
import dataclasses
import itertools
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from ....module_utils import _component_table
from ....module_utils._problem import Problem, show
from ..._common import _ansible
from ..._common._plain import to_plain
from .._hosts import _pool_checks
from .._network import _network
from .._run_settings import RunSettings
from .._values import _empty_values, _text_values, _variables
from . import _expressions, _value_checks, _visible_roles

MACHINE_VARIABLE = re.compile(
    rf"(artifacts|container_runtime|load_balancer|log_shipper|node|workers|{'|'.join(_network.PLUGINS)})_\w+"
)

_SET_FOR_ALL_NODES = "Set it in group_vars/all.yml, for all nodes"
_NETWORK_WIDE = tuple(itertools.chain.from_iterable(plugin.common for plugin in _network.PLUGINS.values()))

# Variables of workers that a pool cannot set, each with the remedy.
NOT_FOR_POOLS = {
    **dict.fromkeys(("node_labels", "node_zone", "node_region"), "Use labels of the pool"),
    "node_taints": "Use taints of the pool",
    "node_address": "Use network of the pool",
    "node_address_ipv6": "Pools have no IPv6",
    "node_ignores_network_policy": "Use an image whose kernel can enforce policies",
    "node_metrics": "Run a DaemonSet for the metrics of its machines",
    **dict.fromkeys(_NETWORK_WIDE, _SET_FOR_ALL_NODES),
    **dict.fromkeys(("workers_batch", "workers_drain"), _SET_FOR_ALL_NODES),
}


def make_evaluator(templar: Any, task_vars: Mapping[str, Any], own: Mapping[str, Any]) -> _expressions.Evaluator:
    """Create an evaluator for a machine with these variables of its own.

    The implicit localhost has the variables of the group all.
    """
    hostvars = task_vars["hostvars"]
    common = _ansible.get_raw_variables(hostvars, "localhost")
    extra = {name: common[name] for name in _ansible.get_extra_variable_names(hostvars) if name in common}
    return _expressions.Evaluator(templar, {**common, "hostvars": hostvars, **own, **extra})


def read_settings(templar: Any, task_vars: Mapping[str, Any]) -> dict[str, Mapping[str, Any]]:
    """Return the settings of each pool."""
    given = _expressions.Evaluator(templar, task_vars).evaluate_for_roles(_pool_checks.VARIABLE)
    return _pool_checks.extract_settings(to_plain(given))


def _list_pools(run: RunSettings) -> Iterator[tuple[str, Mapping[str, Any], _expressions.Evaluator]]:
    """Yield the name and the settings of each pool, and an evaluator for its machines."""
    for pool, settings in _pool_checks.extract_settings(run.inventory.get_setting(_pool_checks.VARIABLE)).items():
        variables = {**settings, "inventory_dir": run.inventory_directory, "inventory_hostname": pool}
        yield pool, settings, make_evaluator(run.action._templar, run.task_vars, variables)


def list_pool_kinds(run: RunSettings) -> list[list[str]]:
    """Return the kinds of the machines of each pool. A pool is left out if its kinds can be computed only later."""
    pool_kinds = []
    for _pool, _settings, machine in _list_pools(run):
        with contextlib.suppress(_expressions.ExpressionError):
            pool_kinds.append(list_machine_kinds(machine, ()))
    return pool_kinds


def read_variables(run: RunSettings, names: Sequence[str]) -> dict[str, dict[str, Any]]:
    """Return for each pool, those of these variables that are set, and that can be computed before a machine exists."""
    variables: dict[str, dict[str, Any]] = {}
    for pool, _settings, machine in _list_pools(run):
        variables[pool] = {}
        for name in names:
            if name not in machine.given():
                continue
            with contextlib.suppress(_expressions.ExpressionError):
                value = machine.evaluate_for_roles(name)
                if isinstance(value, (Mapping, bool)):
                    variables[pool][name] = value
    return variables


def find_problems(
    run: RunSettings, *, check: Callable[[_value_checks.InventorySettings], Iterator[Problem]]
) -> Iterator[Problem]:
    """Yield the errors in the variables of each pool. C(check) finds those that a host with them would have."""
    known = _expressions.load_declared_variables()
    for pool, settings, machine in _list_pools(run):
        if misplaced := list(_check_setting_names(settings)):
            for what, remedy in misplaced:
                yield _pool_checks.make_problem(pool, what, remedy)
            continue
        values, errors = _evaluate_variables(machine)
        checked = _variables.check({pool: values}, known=known)
        as_host = _value_checks.InventorySettings(values=checked.values, given={pool: set(values)}, known=known)
        for problem in [*checked.problems, *check(as_host)]:
            yield dataclasses.replace(problem, hosts=(), place=f"pool {pool}")
        for name, reason in errors.items():
            yield _pool_checks.make_problem(
                pool, f"{name} cannot be computed for its machines: {reason}", "Give it a value in settings of the pool"
            )
        for what, remedy in _check_required_urls(checked.values[pool]):
            yield _pool_checks.make_problem(pool, what, remedy)


def _check_required_urls(values: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Check that the machines have a source for their binaries, and a destination for their logs."""
    has_mirror = str(values.get("artifacts_mirror", "")).startswith(("http://", "https://"))
    if values.get("artifacts_bundle") and not has_mirror:
        what = "artifacts_bundle is set, but its machines download their binaries themselves"
        yield what, "Serve the directory artifacts of the bundle by HTTP, and set artifacts_mirror to its URL"
    elif values.get("artifacts_source") == "directory" and not has_mirror:
        what = "artifacts_source is directory, but its machines download their binaries themselves"
        yield what, "Serve artifacts_directory by HTTP, and set artifacts_mirror to its URL"
    if values.get("node_logs") and not values.get("log_shipper_endpoint"):
        yield "node_logs is true, but log_shipper_endpoint is empty", "Set log_shipper_endpoint"


def _check_setting_names(settings: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    known = _expressions.load_declared_variables()
    for name, value in settings.items():
        if name not in known.specs:
            intended = _variables.suggest(name, known=known)
            yield (
                f"settings has {show(name)}, which is not a variable of quorate.kubernetes",
                f"Did you mean {intended}?" if intended else "Use variables of workers, such as workers_kubelet_config",
            )
        elif name in NOT_FOR_POOLS or not MACHINE_VARIABLE.fullmatch(name):
            yield (
                f"settings has {name}, which would have no effect there",
                NOT_FOR_POOLS.get(name, "Set it in group_vars/all.yml"),
            )
        elif problem := _empty_values.check_value(name, value, spec=known.specs[name], is_literal=False):
            yield problem


def list_machine_kinds(machine: _expressions.Evaluator, of_cluster: Sequence[str]) -> list[str]:
    """Return the kinds of a machine, like those of a host in the topology."""
    options = [
        name
        for name in _component_table.list_option_variables()
        if name not in NOT_FOR_POOLS and machine.evaluate_for_roles(name)
    ]
    if machine.evaluate_for_roles("container_runtime_static"):
        options.append(_component_table.STATIC_CONTAINERD)
    if _text_values.as_list(machine.evaluate_for_roles("node_metadata_addresses")):
        options.append(_component_table.METADATA_FILTER)
    peer_networks = _text_values.as_list(machine.evaluate_for_roles(_network.PEER_NETWORKS))
    namespaces = _text_values.as_list(machine.evaluate_for_roles(_network.EXEMPT_NAMESPACES))
    options += _network.apply_exemptions(of_cluster, peer_networks=peer_networks, namespaces=namespaces)
    return ["node", "worker", machine.evaluate_for_roles("container_runtime_name"), *options]


def list_set_variables(machine: _expressions.Evaluator) -> list[str]:
    """Return the variables of the roles of a worker that are set for a machine."""
    specs = _expressions.load_declared_variables().specs
    return [
        name
        for name in machine.given()
        if name in specs and MACHINE_VARIABLE.fullmatch(name) and name not in NOT_FOR_POOLS
    ]


def list_replaced_variables(machine: _expressions.Evaluator) -> list[str]:
    """Return the settings whose value depends on the defaults that a task has. The role cluster replaces these on hosts."""
    names = []
    for name in _expressions.list_expression_settings(machine.given()):
        with contextlib.suppress(_expressions.ExpressionError):
            result = machine.examine_setting(name)
            if (result.differs or result.varies) and not _visible_roles.IN_TOPOLOGY.fullmatch(name):
                names.append(name)
    return names


def _evaluate_variables(machine: _expressions.Evaluator) -> tuple[dict[str, Any], dict[str, str]]:
    """Return the values of a machine's variables that are not empty, and why others cannot be computed."""
    values = {}
    errors = {}
    for name in list_set_variables(machine):
        try:
            value = machine.evaluate_setting(name).value
        except _expressions.ExpressionError as error:
            if not any(fact in str(error) for fact in ("cluster_topology", "host_observation")):
                errors[name] = str(error)
            continue
        if value != _expressions.OMIT and not _expressions.load_declared_variables().means_default(name, value):
            values[name] = value
    return values, errors
