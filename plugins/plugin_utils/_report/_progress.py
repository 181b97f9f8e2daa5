# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: formats progress messages before and after the restart of a component."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils._components._model import Component, ReadinessChecks
from ...module_utils._components._plan import ComponentStep, is_interrupting
from ...module_utils._problem import to_one_line

MAX_SETTINGS = 100


def describe_interruptions(
    host: str, components: Sequence[Component], plans: Sequence[Sequence[ComponentStep]]
) -> list[str]:
    """Return the messages before components are restarted or stopped."""
    return [
        f"{host}: {component.name} {_describe_interruption(component, steps)}"
        for component, steps in zip(components, plans)
        if is_interrupting(steps)
    ]


def _describe_interruption(component: Component, steps: Sequence[ComponentStep]) -> str:
    if not any(step.verb == "stop" for step in steps):
        return f"is restarted, then waited for: {_describe_readiness_checks(component.ready)}"
    if component.stop_timeout:
        return f"is stopped ({component.stop_timeout:g} s at most)"
    return "is stopped"


def _select_components(returned: Any, components: Sequence[Component]) -> dict[str, Any]:
    """Keep only what a host says about the components of its task. It may have returned anything, in any amount."""
    if not isinstance(returned, Mapping):
        return {}
    return {component.name: returned[component.name] for component in components if component.name in returned}


def parse_reasons(returned: Any, components: Sequence[Component]) -> dict[str, str]:
    """Read why each component is restarted, one short line each. Masters store these in their history."""
    return {
        name: to_one_line(str(reason)) for name, reason in _select_components(returned, components).items() if reason
    }


def parse_settings(returned: Any, components: Sequence[Component]) -> dict[str, list[str]]:
    """Read which flags and keys of each component change, one short line each."""
    return {
        name: [to_one_line(str(line)) for line in lines[:MAX_SETTINGS]]
        for name, lines in _select_components(returned, components).items()
        if isinstance(lines, list)
    }


def parse_actions(returned: Any, components: Sequence[Component]) -> dict[str, str]:
    """Read what a host says that it has done with each component."""
    return {name: to_one_line(str(action)) for name, action in _select_components(returned, components).items()}


def describe_reasons(host: str, why: Mapping[str, str]) -> list[str]:
    """Return the messages that say why components are restarted. Only the host knows which flags its units had."""
    return [f"{host}: {name} was restarted ({reason})" for name, reason in why.items()]


def describe_recoveries(
    host: str, restarts: Mapping[str, Mapping[str, Any]], components: Sequence[Component]
) -> list[str]:
    """Return the messages about components that are ready again."""
    return [
        f"{host}: {name} is ready again after {restart['seconds']:.1f} s"
        for name, restart in _select_components(restarts, components).items()
    ]


def _describe_readiness_checks(ready: ReadinessChecks) -> str:
    port = f"port {ready.port}" if ready.port else ""
    checks = [check for check in (ready.url, ready.object, port, *ready.paths) if check]
    description = ", ".join(checks) or "its process"
    return f"{description} ({ready.timeout:g} s at most)"
