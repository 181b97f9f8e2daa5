# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the drain settings of nodes, for tasks that run on a master and not on these nodes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.utils.display import Display

from ..._common._by_path import Context
from ..._common._facts import _cluster_topology
from ..._common._plain import to_plain
from ..._common._run_files import _run_folder
from ..._settings._values._value_reader import VariableError
from ..._settings._variables import _drain_settings, _expressions
from .._rollout import _drain_reasons
from . import _run_plan

Nodes = Sequence[Mapping[str, Any]]
"""As the module nodes_info lists them."""


def describe_batches(
    context: Context, batches: Sequence[Sequence[str]], *, nodes: Nodes, removes: bool = False
) -> list[dict[str, Any]]:
    """Return the options for each batch of names. With C(removes), the variables remove_drain_* apply."""
    settings = _read_settings(context, nodes=nodes, removes=removes)
    try:
        described = [_describe_batch(settings, names) for names in batches]
    except (_expressions.ExpressionError, VariableError) as error:
        raise AnsibleLookupError(
            f"A drain setting cannot be computed: {str(error).rstrip('.')}. Set it to a value, or leave it out."
        ) from None
    _print_warnings(settings)
    return described


def select_pool_nodes(context: Context, nodes: Nodes) -> dict[str, str]:
    """Return the reason for each node of a pool that is drained. It is empty if upgrade_drain or workers_drain ask for it."""
    settings = _read_settings(context)
    upgrades = _run_plan.load().cluster.playbook.drains
    drains = _drain_reasons.select_pool_nodes(
        to_plain(nodes),
        setting=_drain_reasons.read_setting(settings.read_for_all_pools(), playbook_drains=upgrades),
        upgrades=upgrades,
        versions=_cluster_topology.get_topology(context.variables)["versions"],
    )
    _print_warnings(settings)
    return drains


def _read_settings(context: Context, **options: Any) -> _drain_settings.DrainSettings:
    of_play = _run_folder.read(_drain_settings.PLAY_VARIABLES, [])
    return _drain_settings.DrainSettings(context.templar, context.variables, play_variables=of_play, **options)


def _describe_batch(settings: _drain_settings.DrainSettings, names: Sequence[str]) -> dict[str, Any]:
    timeouts = [settings.read(name, "workers_drain_timeout") for name in names]
    return {"nodes": [settings.describe(name) for name in names], "timeout": max(timeouts, default=0)}


def _print_warnings(settings: _drain_settings.DrainSettings) -> None:
    for warning in settings.warnings:
        Display().warning(warning)
