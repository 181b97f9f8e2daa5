# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: formats progress messages before and after the restart of a component."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._components._model import Component, Ready
from ansible_collections.quorate.kubernetes.plugins.module_utils._components._plan import ComponentStep, interrupts
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line


def before(host: str, components: Sequence[Component], plans: Sequence[Sequence[ComponentStep]]) -> list[str]:
    """Messages before components are restarted or stopped."""
    return [
        f"{host}: {component.name} {_describe_interruption(component, steps)}"
        for component, steps in zip(components, plans)
        if interrupts(steps)
    ]


def _describe_interruption(component: Component, steps: Sequence[ComponentStep]) -> str:
    if any(step.verb == "stop" for step in steps):
        return "is stopped" + (f" ({component.stop_timeout:g} s at most)" if component.stop_timeout else "")
    return f"is restarted, then waited for: {_readiness_checks(component.ready)}"


def _of_components(found: Any, components: Sequence[Component]) -> dict[str, Any]:
    """What a host says about the components of its task. It may have returned anything, and any amount of it."""
    return {one.name: found[one.name] for one in components if one.name in found} if isinstance(found, Mapping) else {}


def reasons(found: Any, components: Sequence[Component]) -> dict[str, str]:
    """Why each component is restarted, one short line each. Masters store these in their history."""
    return {name: one_line(str(reason)) for name, reason in _of_components(found, components).items() if reason}


def actions(found: Any, components: Sequence[Component]) -> dict[str, str]:
    """What a host says that it has done with each component."""
    return {name: one_line(str(action)) for name, action in _of_components(found, components).items()}


def explanations(host: str, why: Mapping[str, str]) -> list[str]:
    """Messages that say why components are restarted. Only the host knows which flags its units had."""
    return [f"{host}: {name} was restarted ({reason})" for name, reason in why.items()]


def after(host: str, restarts: Mapping[str, Mapping[str, Any]], components: Sequence[Component]) -> list[str]:
    """Messages about components that are ready again."""
    return [f"{host}: {name} is ready again after {one['seconds']:.1f} s" for name, one in _of_components(restarts, components).items()]


def _readiness_checks(ready: Ready) -> str:
    checks = [ready.url, ready.object, f"port {ready.port}" if ready.port else "", *ready.paths]
    return f"{', '.join(filter(None, checks)) or 'its process'} ({ready.timeout:g} s at most)"
