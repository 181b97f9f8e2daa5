# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans the steps after which a component runs with its defined inputs."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING

from ._model import (
    ABSENT,
    CRASH_LOOP,
    STOPPED,
    Component,
    ComponentFacts,
    File,
    build_inputs_file,
    compute_inputs_digest,
    compute_reload_digest,
    extract_facts,
)

if TYPE_CHECKING:
    from .. import _host_observation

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
        text = f"{words.get(self.verb, self.verb)} {self.target}"
        return f"{text} ({self.reason})" if self.reason else text


def plan(component: Component, facts: ComponentFacts) -> list[ComponentStep]:
    """Return the steps from the observed state of a component to its definition; none if nothing differs."""
    if component.state == ABSENT:
        return _plan_absent(component, facts)
    steps = _plan_files(component, facts)
    digest = compute_inputs_digest(component, facts.files)
    inputs = build_inputs_file(component, digest)
    if _compare_file(inputs, facts.files.get(inputs.path)):
        steps.append(ComponentStep("inputs", inputs.path))
    if component.state == STOPPED:
        return steps + _plan_stopped_unit(component, facts)
    return steps + _plan_started_unit(component, facts, digest)


def plan_all(components: Iterable[Component], observation: _host_observation.Observation) -> list[list[ComponentStep]]:
    """Plan the steps for each component from the fact host_observation of its host."""
    return [plan(component, extract_facts(component, observation)) for component in components]


def _plan_files(component: Component, facts: ComponentFacts) -> list[ComponentStep]:
    steps = []
    if component.user and not facts.user:
        steps.append(ComponentStep("user", component.user))
    for directory in component.directories:
        observed = facts.directories.get(directory.path)
        if observed is None or tuple(observed) != (directory.mode, directory.owner, directory.group):
            steps.append(ComponentStep("directory", directory.path, f"mode {directory.mode}, owner {directory.owner}"))
    for file in component.list_written_files():
        reason = _compare_file(file, facts.files.get(file.path))
        if reason in ("absent", "content"):
            steps.append(ComponentStep("write", file.path, reason))
        elif reason:
            steps.append(ComponentStep("attributes", file.path, reason))
    unwanted = _select_unwanted(component, [*facts.recorded, *component.obsolete])
    dropped = [path for path in unwanted if facts.files.get(path)]
    steps += [ComponentStep("remove", path, "no longer part of " + component.name) for path in dropped]
    return steps


def _select_unwanted(component: Component, paths: Sequence[str]) -> list[str]:
    wanted = {file.path for file in component.list_written_files()} | {component.inputs_path}
    return [path for path in dict.fromkeys(paths) if path not in wanted]


def _plan_started_unit(component: Component, facts: ComponentFacts, digest: str) -> list[ComponentStep]:
    unit = facts.unit
    steps = []
    if not unit.enabled:
        steps.append(ComponentStep("enable", component.service))
    if not unit.running:
        steps.append(ComponentStep("start", component.service, "it is " + unit.active))
    elif unit.active == CRASH_LOOP:
        steps.append(ComponentStep("start", component.service, "it is in a crash loop"))
    elif reason := _find_restart_reason(component, facts, digest):
        steps.append(ComponentStep("restart" if unit.process else "start", component.service, reason))
    elif reason := _find_reload_reason(component, facts):
        # A unit that is still starting cannot be reloaded, and may have read the old files.
        steps.append(ComponentStep("reload" if unit.active == "active" else "restart", component.service, reason))
    if facts.repairs:
        steps.append(ComponentStep(REPAIR, component.service, "; ".join(facts.repairs)))
    return steps


def _plan_stopped_unit(component: Component, facts: ComponentFacts) -> list[ComponentStep]:
    steps = []
    if facts.unit.enabled and not facts.unit.static:
        steps.append(ComponentStep("disable", component.service))
    if facts.unit.running:
        steps.append(ComponentStep("stop", component.service))
    return steps


def _find_reload_reason(component: Component, facts: ComponentFacts) -> str:
    """Return why a running component has to be reloaded, or an empty string."""
    changed = [file.path for file in component.files if file.reload and _needs_write(file, facts)]
    if changed:
        return f"changed: {', '.join(changed)}"
    if facts.reloaded != compute_reload_digest(component):
        return "an earlier run was interrupted before it reloaded it"
    return ""


def _find_restart_reason(component: Component, facts: ComponentFacts, digest: str) -> str:
    """Return why a running component has to be restarted, or an empty string."""
    unit = facts.unit
    if unit.inputs != digest:
        changed = _list_changed_inputs(component, facts)
        if changed:
            return f"changed: {', '.join(changed)}"
        return "a file that it watches has changed, or a run was interrupted before its restart"
    altered = [
        file.path for file in component.list_written_files() if file.restart and _was_altered_before_start(file, facts)
    ]
    if altered:
        return f"it was started with an altered {', '.join(altered)}"
    if unit.invocation and unit.invocation == facts.replaced:
        return "an earlier run was interrupted before it restarted it"
    return "; ".join([*facts.deviations, *facts.drift])


def _needs_write(file: File, facts: ComponentFacts) -> bool:
    return _compare_file(file, facts.files.get(file.path)) in ("absent", "content")


def _was_altered_before_start(file: File, facts: ComponentFacts) -> bool:
    """Whether the process has read other content than the definition has."""
    observed = facts.files.get(file.path)
    if not observed:
        return False
    return observed["digest"] != file.digest and observed["changed"] < facts.unit.started


def _was_changed_after_start(path: str, facts: ComponentFacts) -> bool:
    observed = facts.files.get(path)
    return bool(observed and observed["changed"] > facts.unit.started)


def _list_changed_inputs(component: Component, facts: ComponentFacts) -> list[str]:
    """List the inputs that this run changes, and those that were changed after the start of the process."""
    changed = []
    for file in component.list_written_files():
        if not file.restart:
            continue
        needs_write = _needs_write(file, facts)
        if needs_write and file.path == component.unit_path:
            changed += _list_unit_changes(component, facts.unit_text)
        elif needs_write or _was_changed_after_start(file.path, facts):
            changed.append(file.path)
    changed += [path for path in component.watch if _was_changed_after_start(path, facts)]
    return changed + _select_unwanted(component, facts.recorded)


def _list_unit_changes(component: Component, old_unit: str) -> list[str]:
    """Name the flags that differ between two texts of a unit, without their values.

    Any other difference is named by the path of the unit.
    """
    if not old_unit:
        return [component.unit_path]
    names = set()
    for line in _split_unit(old_unit) ^ _split_unit(component.unit):
        flag = FLAG_LINE.match(line)
        if flag:
            names.add(f"flag {flag[1]}")
        elif PROGRAM_LINE.fullmatch(line):
            names.add("program")
        else:
            names.add(component.unit_path)
    return sorted(names) or [component.unit_path]


def _split_unit(text: str) -> set[str]:
    return {line.strip().rstrip(" \\") for line in text.splitlines()}


def _plan_absent(component: Component, facts: ComponentFacts) -> list[ComponentStep]:
    steps = []
    if facts.unit.running:
        steps.append(ComponentStep("stop", component.service))
    if facts.unit.enabled and not facts.unit.static:
        steps.append(ComponentStep("disable", component.service))
    paths = dict.fromkeys([*facts.recorded, component.inputs_path])
    return steps + [ComponentStep("remove", path) for path in paths if facts.files.get(path)]


def _compare_file(file: File, observed: _host_observation.File | None) -> str:
    """Return how a file differs from its definition: C(absent), C(content), its wrong attributes, or nothing."""
    if not observed:
        return "absent"
    if observed["digest"] != file.digest:
        return "content"
    attributes = {"mode": observed["mode"], "owner": observed["owner"], "group": observed["group"]}
    wrong = [f"{name} {value}" for name, value in attributes.items() if value != getattr(file, name)]
    return ", ".join(wrong)


def is_interrupting(steps: Iterable[ComponentStep]) -> bool:
    """Whether the steps stop or restart a running unit."""
    return any(step.verb in ("restart", "stop") for step in steps)


def get_restart_reason(steps: Iterable[ComponentStep]) -> str:
    """Return why the steps restart a running unit; empty if they do not."""
    return next((step.reason for step in steps if step.verb == RESTART), "")


def get_repair_reason(steps: Iterable[ComponentStep]) -> str:
    """Return what the steps repair in place; empty if nothing."""
    return next((step.reason for step in steps if step.verb == REPAIR), "")


def summarize_actions(components: Iterable[Component], plans: Iterable[Sequence[ComponentStep]]) -> dict[str, str]:
    """Sum up the plan of each component that has steps in one word."""
    return {component.name: _choose_action(steps) for component, steps in zip(components, plans) if steps}


def _choose_action(steps: Iterable[ComponentStep]) -> str:
    """Return the most disruptive verb of a plan, or C(update) if only files change."""
    verbs = {step.verb for step in steps}
    for verb in (RESTART, "stop", START, "reload", REPAIR):
        if verb in verbs:
            return verb
    return "update"


def choose_host_action(actions_by_component: Mapping[str, str]) -> str:
    """Return C(restart) if a component is restarted or stopped, C(start) for any other change, or C(unchanged)."""
    if any(action in (RESTART, "stop") for action in actions_by_component.values()):
        return RESTART
    return START if actions_by_component else UNCHANGED
