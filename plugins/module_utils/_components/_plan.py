# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans the steps after which a component runs with its defined inputs."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING

from ansible_collections.quorate.kubernetes.plugins.module_utils._components._former_units import keep_installed_unit
from ansible_collections.quorate.kubernetes.plugins.module_utils._components._model import (
    ABSENT,
    CRASH_LOOP,
    STOPPED,
    Component,
    Facts,
    File,
    facts_from_observation,
    inputs_digest,
    inputs_file,
    reload_digest,
)

if TYPE_CHECKING:
    from ansible_collections.quorate.kubernetes.plugins.module_utils import _host_observation

UNCHANGED = "unchanged"
START = "start"
RESTART = "restart"
REPAIR = "repair"

FLAG_LINE = re.compile(r'"?(--[\w.-]+)=')
PROGRAM_LINE = re.compile(r"ExecStart=\S+")


@dataclasses.dataclass(frozen=True)
class ComponentStep:
    """One step of the plan of a component.

    Attributes:
        verb: C(user), C(directory), C(write), C(attributes), C(remove), C(inputs), C(enable), C(disable), C(start),
            C(reload), C(repair), C(restart) or C(stop).
        target: path, user or unit.
        reason: why it is necessary, for people.
    """

    verb: str
    target: str
    reason: str = ""

    def __str__(self) -> str:
        words = {
            "user": "make user",
            "directory": "make directory",
            "attributes": "set owner and mode of",
            "inputs": "record inputs in",
        }
        return f"{words.get(self.verb, self.verb)} {self.target}" + (f" ({self.reason})" if self.reason else "")


def plan(component: Component, facts: Facts) -> list[ComponentStep]:
    """Steps from the observed state of a component to its definition, in order; empty if nothing differs."""
    if component.state == ABSENT:
        return _plan_absent(component, facts)
    component = keep_installed_unit(component, facts.files)
    steps = _plan_files(component, facts)
    digest = inputs_digest(component, facts.files)
    inputs = inputs_file(component, digest)
    if _differs(inputs, facts.files.get(inputs.path)):
        steps.append(ComponentStep("inputs", inputs.path))
    return steps + _plan_unit(component, facts, digest)


def plans(components: Iterable[Component], observation: _host_observation.Observation) -> list[list[ComponentStep]]:
    """The steps for each component, planned from the fact host_observation of its host."""
    return [plan(component, facts_from_observation(component, observation)) for component in components]


def _plan_files(component: Component, facts: Facts) -> list[ComponentStep]:
    steps = []
    if component.user and not facts.user:
        steps.append(ComponentStep("user", component.user))
    for directory in component.directories:
        found = facts.directories.get(directory.path)
        if found is None or tuple(found) != (directory.mode, directory.owner, directory.group):
            steps.append(ComponentStep("directory", directory.path, f"mode {directory.mode}, owner {directory.owner}"))
    for file in component.written():
        reason = _differs(file, facts.files.get(file.path))
        if reason in ("absent", "content"):
            steps.append(ComponentStep("write", file.path, reason))
        elif reason:
            steps.append(ComponentStep("attributes", file.path, reason))
    dropped = filter(facts.files.get, _unwanted(component, [*facts.recorded, *component.obsolete]))
    steps += [ComponentStep("remove", path, "no longer part of " + component.name) for path in dropped]
    return steps


def _unwanted(component: Component, paths: Sequence[str]) -> list[str]:
    wanted = {*(file.path for file in component.written()), component.inputs_path}
    return [path for path in dict.fromkeys(paths) if path not in wanted]


def _plan_unit(component: Component, facts: Facts, digest: str) -> list[ComponentStep]:
    unit = facts.unit
    steps = []
    if component.state == STOPPED:
        if unit.enabled and not unit.static:
            steps.append(ComponentStep("disable", component.service))
        return steps + ([ComponentStep("stop", component.service)] if unit.running else [])
    if not unit.enabled:
        steps.append(ComponentStep("enable", component.service))
    if not unit.running:
        steps.append(ComponentStep("start", component.service, "it is " + unit.active))
    elif unit.active == CRASH_LOOP:
        steps.append(ComponentStep("start", component.service, "it is in a crash loop"))
    elif reason := _why_restart(component, facts, digest):
        steps.append(ComponentStep("restart" if unit.process else "start", component.service, reason))
    elif reason := _why_reload(component, facts):
        # A unit that is still starting cannot be reloaded, and may have read the old files.
        steps.append(ComponentStep("reload" if unit.active == "active" else "restart", component.service, reason))
    if facts.repairs:
        steps.append(ComponentStep(REPAIR, component.service, "; ".join(facts.repairs)))
    return steps


def _why_reload(component: Component, facts: Facts) -> str:
    """Why a running component has to be reloaded; empty if it does not."""
    written = [
        file.path
        for file in component.files
        if file.reload and _differs(file, facts.files.get(file.path)) in ("absent", "content")
    ]
    if written:
        return f"changed: {', '.join(written)}"
    return "an earlier run was interrupted before it reloaded it" if facts.reloaded != reload_digest(component) else ""


def _why_restart(component: Component, facts: Facts, digest: str) -> str:
    """Why a running component has to be restarted; empty if it does not."""
    unit = facts.unit
    if unit.inputs != digest:
        changed = _changed_inputs(component, facts)
        return (
            f"changed: {', '.join(changed)}"
            if changed
            else "a file that it watches has changed, or a run was interrupted before its restart"
        )
    # These files were modified before the process was started, so it runs with the modified content.
    altered = [
        file.path
        for file in component.written()
        if file.restart
        and (found := facts.files.get(file.path))
        and _differs(file, found) == "content"
        and found["changed"] < unit.started
    ]
    if altered:
        return f"it was started with an altered {', '.join(altered)}"
    if unit.invocation and unit.invocation == facts.replaced:
        return "an earlier run was interrupted before it restarted it"
    return "; ".join([*facts.deviations, *facts.drift])


def _changed_inputs(component: Component, facts: Facts) -> list[str]:
    """The inputs that this run changes, and those that were changed after the start of the process."""

    def is_newer(path: str) -> bool:
        return bool((found := facts.files.get(path)) and found["changed"] > facts.unit.started)

    changed = []
    for file in (one for one in component.written() if one.restart):
        if _differs(file, facts.files.get(file.path)) in ("absent", "content"):
            changed += _unit_changes(component, facts.unit_text) if file.path == component.unit_path else [file.path]
        elif is_newer(file.path):
            changed.append(file.path)
    return [*changed, *filter(is_newer, component.watch), *_unwanted(component, facts.recorded)]


def _unit_changes(component: Component, before: str) -> list[str]:
    """The flags that differ between two texts of a unit, without their values. Any other difference is named by the path of the unit."""
    old, new = ({line.strip().rstrip(" \\") for line in text.splitlines()} for text in (before, component.unit))
    names = set()
    for line in old ^ new if before else ():
        flag = FLAG_LINE.match(line)
        names.add(f"flag {flag[1]}" if flag else "program" if PROGRAM_LINE.fullmatch(line) else component.unit_path)
    return sorted(names) or [component.unit_path]


def _plan_absent(component: Component, facts: Facts) -> list[ComponentStep]:
    steps = []
    if facts.unit.running:
        steps.append(ComponentStep("stop", component.service))
    if facts.unit.enabled and not facts.unit.static:
        steps.append(ComponentStep("disable", component.service))
    paths = dict.fromkeys([*facts.recorded, component.inputs_path])
    return steps + [ComponentStep("remove", path) for path in paths if facts.files.get(path)]


def _differs(file: File, found: _host_observation.File | None) -> str:
    """How a file differs from its definition: C(absent), C(content) or its wrong attributes; empty if it does not."""
    if not found:
        return "absent"
    if found["digest"] != file.digest:
        return "content"
    attributes = {"mode": found["mode"], "owner": found["owner"], "group": found["group"]}
    wrong = [f"{name} {value}" for name, value in attributes.items() if value != getattr(file, name)]
    return ", ".join(wrong)


def interrupts(steps: Iterable[ComponentStep]) -> bool:
    """Whether the steps stop or restart a running unit."""
    return any(step.verb in ("restart", "stop") for step in steps)


def restart_reason(steps: Iterable[ComponentStep]) -> str:
    """Why the steps restart a running unit; empty if they do not."""
    return next((step.reason for step in steps if step.verb == RESTART), "")


def repair_reason(steps: Iterable[ComponentStep]) -> str:
    """What the steps repair in place; empty if nothing."""
    return next((step.reason for step in steps if step.verb == REPAIR), "")


def actions(components: Iterable[Component], plans: Iterable[Sequence[ComponentStep]]) -> dict[str, str]:
    """Action for each component that has steps: C(restart), C(stop), C(start), C(reload), C(repair), or C(update) if only its files change."""
    found = {component.name: {step.verb for step in steps} for component, steps in zip(components, plans) if steps}
    return {
        name: next((verb for verb in ("restart", "stop", "start", "reload", REPAIR) if verb in verbs), "update")
        for name, verbs in found.items()
    }


def host_action(actions_by_component: Mapping[str, str]) -> str:
    """Action for a host: C(restart) if a component is restarted or stopped, C(start) for any other change, or C(unchanged)."""
    found = set(actions_by_component.values())
    return RESTART if found & {"restart", "stop"} else START if found else UNCHANGED
