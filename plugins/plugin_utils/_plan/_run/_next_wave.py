# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides how the next wave is taken, because pods have moved since it was planned."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ....module_utils._problem import show_hosts, to_one_line
from .._rollout import _waves
from . import _model

RESULT = "__workers_limits"
"""The variable in which roles/workers/tasks/read_limits.yml registers the result of the module nodes_info."""


def decide(
    hosts: Sequence[str], *, result: Mapping[str, Any], drained: Mapping[str, str], has_seen_pending: bool
) -> _model.Wave:
    """Choose the hosts of a planned wave that still change together.

    Args:
        hosts: the planned wave.
        result: of the module nodes_info.
        drained: the name of the Node of each host that is drained.
        has_seen_pending: whether the replacement of an evicted pod has found no node in this run.
    """
    if has_seen_pending:
        return _build_wave(hosts, together=[], reason="an evicted pod was Pending")
    if "wave_limits" not in result:
        return _build_wave(hosts, together=[], reason=_describe_problem(result))
    rules = _waves.build_rules(len(hosts), limits=result["wave_limits"], drained=drained)
    parts, limits = _waves.split(hosts, rules)
    return _build_wave(hosts, together=parts[0], reason=_waves.describe_limits(limits))


def explain_plan(hosts: Sequence[str], rules: _waves.Rules, *, result: Mapping[str, Any]) -> str:
    """Return what keeps the drained workers of a run apart. Empty if only the size of the waves does."""
    if "wave_limits" not in result:
        return _describe_problem(result)
    # The first one goes alone.
    _parts, limits = _waves.split(hosts[1:], rules)
    return _waves.describe_limits(limits)


def _build_wave(hosts: Sequence[str], *, together: Sequence[str], reason: str) -> _model.Wave:
    """The other hosts follow one at a time, because the first turn moves pods again."""
    others = [[host] for host in hosts if host not in together]
    return _model.Wave([together, *others] if together else others, reason)


def _describe_problem(result: Mapping[str, Any]) -> str:
    return f"the pods could not be read ({to_one_line(str(result.get('problem'))).rstrip('.')})"


def describe(wave: _model.Wave) -> list[str]:
    """Return what a run prints about a decision."""
    if len(wave.turns) == 1:
        return []
    later = [host for turn in wave.turns[1:] for host in turn]
    return [f"{show_hosts(wave.turns[0])} first, and then {show_hosts(later)} one at a time: {wave.reason}."]
