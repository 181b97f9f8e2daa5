"""The steps and actions that are planned for a component."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model, _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._components._model import (
    Component,
    ComponentFacts,
    Directory,
    File,
    ReadinessChecks,
    Unit,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._components._plan import ComponentStep

CONFIG = "/etc/web/config"
NO_RESTART = "/etc/web/no-restart"
KEY = "/etc/web/key"
WATCHED = "/etc/pki/ca.crt"

WEB = Component(
    name="web",
    unit="[Service]\nExecStart=/bin/web\n",
    user="web",
    directories=(Directory("/var/lib/web", mode="0700", owner="web", group="web"),),
    files=(
        File(CONFIG, "port 80\n"),
        File(NO_RESTART, "a\n", restart=False),
        File(KEY, "hush", mode="0600", owner="web", secret=True),
    ),
    watch=(WATCHED,),
)
STARTED_AT, BEFORE, AFTER = 1000.0, 900.0, 1100.0


def observed_file(file: File, *, changed: float = BEFORE, **attributes: Any) -> dict[str, Any]:
    """Observed state of a file; by default it matches the definition."""
    return {
        "digest": file.digest,
        "mode": file.mode,
        "owner": file.owner,
        "group": file.group,
        "changed": changed,
        **attributes,
    }


def up_to_date(component: Component = WEB) -> ComponentFacts:
    """Observed state of a component that runs with its defined inputs."""
    files: dict[str, Mapping[str, Any] | None] = {
        file.path: observed_file(file) for file in component.list_written_files()
    }
    files.update({path: observed_file(File(path, "authority")) for path in component.watch})
    digest = _model.compute_inputs_digest(component, files)
    inputs = _model.build_inputs_file(component, digest)
    files[inputs.path] = observed_file(inputs)
    return ComponentFacts(
        unit=Unit(active="active", enabled=True, process=True, inputs=digest, started=STARTED_AT, invocation="abc"),
        files=files,
        directories={one.path: (one.mode, one.owner, one.group) for one in component.directories},
        recorded=(*(file.path for file in component.list_written_files()), inputs.path),
    )


def with_unit(facts: ComponentFacts, **changes: Any) -> ComponentFacts:
    return dataclasses.replace(facts, unit=dataclasses.replace(facts.unit, **changes))


def with_files(facts: ComponentFacts, changes: Mapping[str, Mapping[str, Any] | None]) -> ComponentFacts:
    """Facts with changed file attributes. The value None marks a file as absent."""
    merged = {
        path: (None if state is None else {**(facts.files.get(path) or {}), **state}) for path, state in changes.items()
    }
    return dataclasses.replace(facts, files={**facts.files, **merged})


def planned_steps(component: Component, facts: ComponentFacts) -> list[str]:
    return [f"{step.verb} {step.target}" for step in _plan.plan(component, facts)]


CHANGED_AFTER_START = {"digest": "other", "changed": AFTER}
CHANGED_BEFORE_START = {"digest": "other", "changed": BEFORE}
WRITE_ALL = [f"write {CONFIG}", f"write {NO_RESTART}", f"write {KEY}", f"write {WEB.unit_path}"]
FRESH_HOST = ComponentFacts(unit=Unit(), files={}, directories={}, user=False)
ONESHOT = with_unit(up_to_date(), process=False)


# --- plan --------------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("facts", "steps"),
    [
        pytest.param(up_to_date(), [], id="up to date"),
        pytest.param(ONESHOT, [], id="oneshot unit has finished"),
        pytest.param(
            FRESH_HOST,
            [
                "user web",
                "directory /var/lib/web",
                *WRITE_ALL,
                f"inputs {WEB.inputs_path}",
                "enable web.service",
                "start web.service",
            ],
            id="fresh host",
        ),
        pytest.param(with_unit(up_to_date(), active="failed"), ["start web.service"], id="unit failed"),
        pytest.param(with_unit(up_to_date(), active="inactive"), ["start web.service"], id="stopped manually"),
        pytest.param(with_unit(up_to_date(), active="activating"), [], id="starting with the defined inputs"),
        pytest.param(
            with_unit(up_to_date(), active="activating", process=False, inputs=""),
            ["start web.service"],
            id="waiting for an automatic restart",
        ),
        pytest.param(with_unit(up_to_date(), enabled=False), ["enable web.service"], id="unit disabled"),
        pytest.param(
            with_unit(up_to_date(), inputs="older"), ["restart web.service"], id="run interrupted before the restart"
        ),
        pytest.param(with_unit(up_to_date(), inputs=""), ["restart web.service"], id="started without the drop-in"),
        pytest.param(
            with_unit(ONESHOT, inputs="older"), ["start web.service"], id="oneshot unit finished with old inputs"
        ),
        pytest.param(
            dataclasses.replace(up_to_date(), replaced="abc"),
            ["restart web.service"],
            id="run interrupted after it corrected a file",
        ),
        pytest.param(
            dataclasses.replace(up_to_date(), replaced="former"), [], id="restarted since the file was corrected"
        ),
        pytest.param(
            with_unit(dataclasses.replace(up_to_date(), replaced=""), invocation=""), [], id="no invocation ID"
        ),
        pytest.param(
            with_files(up_to_date(), {CONFIG: CHANGED_AFTER_START}),
            [f"write {CONFIG}"],
            id="file changed after the start",
        ),
        pytest.param(
            with_files(up_to_date(), {CONFIG: CHANGED_BEFORE_START}),
            [f"write {CONFIG}", "restart web.service"],
            id="file changed before the start",
        ),
        pytest.param(
            with_files(ONESHOT, {CONFIG: CHANGED_BEFORE_START}),
            [f"write {CONFIG}", "start web.service"],
            id="file changed before a oneshot unit ran",
        ),
        pytest.param(
            with_files(up_to_date(), {NO_RESTART: CHANGED_BEFORE_START}),
            [f"write {NO_RESTART}"],
            id="changed file that needs no restart",
        ),
        pytest.param(with_files(up_to_date(), {CONFIG: {"mode": "0666"}}), [f"attributes {CONFIG}"], id="mode"),
        pytest.param(with_files(up_to_date(), {KEY: {"owner": "root"}}), [f"attributes {KEY}"], id="owner"),
        pytest.param(with_files(up_to_date(), {KEY: {"group": "users"}}), [f"attributes {KEY}"], id="group"),
        pytest.param(with_files(up_to_date(), {CONFIG: None}), [f"write {CONFIG}"], id="deleted"),
        pytest.param(
            with_files(up_to_date(), {CONFIG: {"digest": "link:/tmp/x", "changed": AFTER}}),
            [f"write {CONFIG}"],
            id="replaced by a symbolic link",
        ),
        pytest.param(
            with_files(up_to_date(), {WEB.unit_path: CHANGED_AFTER_START}),
            [f"write {WEB.unit_path}"],
            id="unit file changed",
        ),
        pytest.param(
            with_files(up_to_date(), {WEB.inputs_path: None}), [f"inputs {WEB.inputs_path}"], id="drop-in deleted"
        ),
        pytest.param(
            with_files(up_to_date(), {WATCHED: {"digest": "renewed"}}),
            [f"inputs {WEB.inputs_path}", "restart web.service"],
            id="watched file changed",
        ),
        pytest.param(
            with_files(up_to_date(), {WATCHED: None}),
            [f"inputs {WEB.inputs_path}", "restart web.service"],
            id="watched file deleted",
        ),
        pytest.param(
            dataclasses.replace(up_to_date(), directories={}), ["directory /var/lib/web"], id="directory missing"
        ),
        pytest.param(
            dataclasses.replace(up_to_date(), directories={"/var/lib/web": ["0755", "web", "web"]}),
            ["directory /var/lib/web"],
            id="directory mode",
        ),
        pytest.param(
            dataclasses.replace(up_to_date(), directories={"/var/lib/web": ["0700", "web", "web"]}),
            [],
            id="directory state as a JSON list",
        ),
        pytest.param(dataclasses.replace(up_to_date(), user=False), ["user web"], id="user missing"),
        pytest.param(
            dataclasses.replace(
                with_files(up_to_date(), {"/etc/web/old": CHANGED_AFTER_START}), recorded=("/etc/web/old", CONFIG)
            ),
            ["remove /etc/web/old"],
            id="recorded file no longer defined",
        ),
        pytest.param(
            dataclasses.replace(up_to_date(), recorded=("/etc/web/old",)),
            [],
            id="recorded file no longer defined, already deleted",
        ),
    ],
)
def test_plan(facts: ComponentFacts, steps: list[str]) -> None:
    assert planned_steps(WEB, facts) == steps


@pytest.mark.parametrize(
    ("changes", "steps"),
    [
        pytest.param(
            {"/etc/web/old.key": CHANGED_AFTER_START}, ["remove /etc/web/old.key"], id="present, although not recorded"
        ),
        pytest.param({"/etc/web/old.key": None}, [], id="already deleted"),
    ],
)
def test_obsolete_files_are_removed(changes: Mapping[str, Mapping[str, Any] | None], steps: list[str]) -> None:
    assert (
        planned_steps(dataclasses.replace(WEB, obsolete=("/etc/web/old.key",)), with_files(up_to_date(), changes))
        == steps
    )


RELOADING = dataclasses.replace(
    WEB, files=(File(CONFIG, "port 80\n"), File(NO_RESTART, "a\n", restart=False, reload=True))
)
RELOADED = dataclasses.replace(up_to_date(RELOADING), reloaded=_model.compute_reload_digest(RELOADING))


@pytest.mark.parametrize(
    ("facts", "steps"),
    [
        pytest.param(RELOADED, [], id="up to date"),
        pytest.param(
            with_files(RELOADED, {NO_RESTART: CHANGED_AFTER_START}),
            [f"write {NO_RESTART}", "reload web.service"],
            id="file changed",
        ),
        pytest.param(
            dataclasses.replace(RELOADED, reloaded="former"),
            ["reload web.service"],
            id="run interrupted before the reload",
        ),
        pytest.param(
            with_files(RELOADED, {NO_RESTART: {"mode": "0666"}}),
            [f"attributes {NO_RESTART}"],
            id="only its mode changed",
        ),
        pytest.param(
            with_files(RELOADED, {NO_RESTART: CHANGED_AFTER_START, CONFIG: CHANGED_BEFORE_START}),
            [f"write {CONFIG}", f"write {NO_RESTART}", "restart web.service"],
            id="one restart covers both files",
        ),
        pytest.param(with_unit(RELOADED, active="failed"), ["start web.service"], id="unit failed"),
        pytest.param(
            with_unit(dataclasses.replace(RELOADED, reloaded="former"), active="activating"),
            ["restart web.service"],
            id="unit is starting",
        ),
    ],
)
def test_plan_reloads_files_that_need_no_restart(facts: ComponentFacts, steps: list[str]) -> None:
    assert planned_steps(RELOADING, facts) == steps
    assert _plan.is_interrupting(_plan.plan(RELOADING, facts)) is any(step.startswith("restart") for step in steps)


@pytest.mark.parametrize(
    ("change", "steps"),
    [
        pytest.param({"unit": "[Service]\nExecStart=/bin/web -v\n"}, [f"write {WEB.unit_path}"], id="unit file"),
        pytest.param({"files": (File(CONFIG, "port 81\n"), *WEB.files[1:])}, [f"write {CONFIG}"], id="content"),
        pytest.param({"files": (*WEB.files, File("/etc/web/more", ""))}, ["write /etc/web/more"], id="file added"),
        pytest.param({"files": (*WEB.files[:2],)}, [f"remove {KEY}"], id="file removed"),
        pytest.param({"watch": ()}, [], id="file no longer watched"),
    ],
)
def test_changed_definition_restarts(change: dict[str, Any], steps: list[str]) -> None:
    wanted = dataclasses.replace(WEB, **change)
    assert planned_steps(wanted, up_to_date()) == [*steps, f"inputs {WEB.inputs_path}", "restart web.service"]


@pytest.mark.parametrize(
    ("change", "steps"),
    [
        pytest.param(
            {"files": (WEB.files[0], File(NO_RESTART, "b\n", restart=False), WEB.files[2])},
            [f"write {NO_RESTART}"],
            id="file that needs no restart",
        ),
        pytest.param(
            {"files": (File(CONFIG, "port 80\n", mode="0600"), *WEB.files[1:])}, [f"attributes {CONFIG}"], id="mode"
        ),
        pytest.param({"directories": ()}, [], id="directory is never removed"),
        pytest.param({"ready": ReadinessChecks(port=80)}, [], id="readiness check"),
        pytest.param({"user": ""}, [], id="user is never removed"),
    ],
)
def test_changed_definition_does_not_restart(change: dict[str, Any], steps: list[str]) -> None:
    assert planned_steps(dataclasses.replace(WEB, **change), up_to_date()) == steps


STATIC = {"static": True}


@pytest.mark.parametrize(
    ("state", "facts", "steps"),
    [
        pytest.param("stopped", up_to_date(), ["disable web.service", "stop web.service"], id="stop"),
        pytest.param("stopped", with_unit(up_to_date(), active="inactive", enabled=False), [], id="already stopped"),
        pytest.param(
            "stopped",
            with_unit(up_to_date(), active="failed", enabled=False, inputs=""),
            [],
            id="stopped unit that had failed",
        ),
        pytest.param(
            "stopped",
            with_unit(up_to_date(), **STATIC, active="inactive"),
            [],
            id="stopped unit of the operating system",
        ),
        pytest.param(
            "stopped",
            FRESH_HOST,
            ["user web", "directory /var/lib/web", *WRITE_ALL, f"inputs {WEB.inputs_path}"],
            id="stopped on a fresh host",
        ),
        pytest.param(
            "absent",
            up_to_date(),
            [
                "stop web.service",
                "disable web.service",
                *(f"remove {path}" for path in (CONFIG, NO_RESTART, KEY, WEB.unit_path, WEB.inputs_path)),
            ],
            id="absent",
        ),
        pytest.param("absent", FRESH_HOST, [], id="absent on a fresh host"),
        pytest.param(
            "absent",
            ComponentFacts(unit=Unit(), files=dict.fromkeys(up_to_date().files), directories={}),
            [],
            id="already absent",
        ),
        pytest.param(
            "absent",
            with_unit(dataclasses.replace(up_to_date(), recorded=()), active="inactive", **STATIC),
            [f"remove {WEB.inputs_path}"],
            id="absent unit of the operating system",
        ),
    ],
)
def test_plan_of_other_states(state: str, facts: ComponentFacts, steps: list[str]) -> None:
    assert planned_steps(dataclasses.replace(WEB, state=state), facts) == steps


def test_watched_files_are_never_removed() -> None:
    assert f"remove {WATCHED}" not in planned_steps(dataclasses.replace(WEB, state="absent"), up_to_date())


def test_steps_state_their_reason() -> None:
    facts = with_unit(
        with_files(up_to_date(), {CONFIG: CHANGED_AFTER_START, KEY: {"mode": "0666", "owner": "nobody"}}),
        inputs="older",
    )
    assert [str(step) for step in _plan.plan(WEB, facts)] == [
        f"write {CONFIG} (content)",
        f"set owner and mode of {KEY} (mode 0666, owner nobody)",
        f"restart web.service (changed: {CONFIG})",
    ]


def unit(*flags: str, program: str = "/opt/1/web", more: str = "") -> str:
    return f"[Service]\nExecStart={program} \\\n" + " \\\n".join(f"  {flag}" for flag in flags) + f"\n{more}"


@pytest.mark.parametrize(
    ("before", "changed"),
    [
        pytest.param(unit("--port=80", '"--token=old secret"'), "flag --token", id="value"),
        pytest.param(unit("--port=80"), "flag --token", id="new last flag"),
        pytest.param(unit("--a=1", "--port=81", "--token=secret"), "flag --a, flag --port", id="removed and changed"),
        pytest.param(unit("--port=80", "--token=secret", program="/opt/0/web"), "program", id="version"),
        pytest.param(
            unit("--port=80", "--token=secret", more="Environment=KEY=secret\n"), WEB.unit_path, id="other line"
        ),
        pytest.param(unit("--token=secret", "--port=80"), WEB.unit_path, id="order"),
        pytest.param("", WEB.unit_path, id="on the control node"),
    ],
)
def test_reason_names_flags_without_their_values(before: str, changed: str) -> None:
    facts = dataclasses.replace(up_to_date(), unit_text=before)
    steps = _plan.plan(dataclasses.replace(WEB, unit=unit("--port=80", "--token=secret")), facts)
    assert _plan.get_restart_reason(steps) == f"changed: {changed}"


@pytest.mark.parametrize(
    ("component", "files", "changed"),
    [
        pytest.param(WEB, {WATCHED: CHANGED_AFTER_START, NO_RESTART: CHANGED_AFTER_START}, WATCHED, id="watched"),
        pytest.param(WEB, {CONFIG: {"changed": AFTER}}, CONFIG, id="written by an interrupted run"),
        pytest.param(dataclasses.replace(WEB, files=WEB.files[1:]), {}, CONFIG, id="dropped"),
    ],
)
def test_reason_names_files(component: Component, files: Mapping[str, Any], changed: str) -> None:
    facts = with_unit(with_files(up_to_date(), files), inputs="older")
    assert _plan.get_restart_reason(_plan.plan(component, facts)) == f"changed: {changed}"


# --- digest of the inputs ----------------------------------------------------------------------------------------------


def test_digest_ignores_the_order_of_files() -> None:
    reordered = dataclasses.replace(WEB, files=WEB.files[::-1])
    assert _model.compute_inputs_digest(reordered, up_to_date().files) == _model.compute_inputs_digest(
        WEB, up_to_date().files
    )


def test_digest_depends_on_which_file_has_which_content() -> None:
    one = Component(name="x", files=(File("/a", "1"), File("/b", "2")))
    other = Component(name="x", files=(File("/a", "2"), File("/b", "1")))
    assert _model.compute_inputs_digest(one, {}) != _model.compute_inputs_digest(other, {})


def test_drop_in_passes_the_digest_to_the_process() -> None:
    file = _model.build_inputs_file(WEB, "0123abcd")
    assert file.path == "/etc/systemd/system/web.service.d/50-inputs.conf"
    assert file.content == "[Service]\nEnvironment=QUORATE_INPUTS=0123abcd\n"


# --- actions -----------------------------------------------------------------------------------------------------------

WRITE, RESTART, START = (
    ComponentStep("write", CONFIG),
    ComponentStep("restart", "web.service"),
    ComponentStep("start", "web.service"),
)


@pytest.mark.parametrize(
    ("steps", "action"),
    [
        pytest.param([], None, id="no steps"),
        pytest.param([WRITE], "update", id="only files"),
        pytest.param([WRITE, START], "start", id="start"),
        pytest.param([WRITE, RESTART], "restart", id="restart"),
        pytest.param([ComponentStep("stop", "web.service")], "stop", id="stop"),
        pytest.param([WRITE, ComponentStep("reload", "web.service")], "reload", id="reload"),
    ],
)
def test_action_of_a_component(steps: Sequence[ComponentStep], action: str | None) -> None:
    assert _plan.summarize_actions([Component("web")], [steps]) == ({"web": action} if action else {})


@pytest.mark.parametrize(
    ("actions", "action"),
    [
        pytest.param([], "unchanged", id="no steps"),
        pytest.param(["update", "reload"], "start", id="no restart"),
        pytest.param(["start", "restart"], "restart", id="restart"),
        pytest.param(["stop"], "restart", id="stop"),
    ],
)
def test_action_of_a_host(actions: Sequence[str], action: str) -> None:
    assert _plan.choose_host_action({str(number): one for number, one in enumerate(actions)}) == action


# --- observation -------------------------------------------------------------------------------------------------------


def test_facts_from_observation() -> None:
    expected = up_to_date()
    observation = {
        "files": expected.files,
        "components": {
            "web": {
                "unit": dataclasses.asdict(expected.unit),
                "directories": {path: list(state) for path, state in expected.directories.items() if state},
                "users": {"web": True},
                "recorded": list(expected.recorded),
                "replaced": "former",
            }
        },
    }
    facts = _model.extract_facts(WEB, observation)
    assert facts.unit == expected.unit
    assert (facts.user, facts.recorded, facts.replaced) == (True, expected.recorded, "former")
    assert _plan.plan(WEB, facts) == []


@pytest.mark.parametrize("observation", [{}, {"files": None, "components": None}, {"components": {"other": {}}}])
def test_missing_parts_of_an_observation_count_as_absent(observation: dict[str, Any]) -> None:
    assert _plan.plan(WEB, _model.extract_facts(WEB, observation)) == _plan.plan(WEB, FRESH_HOST)


@pytest.mark.parametrize(("process", "verb"), [(True, "restart"), (False, "start")])
def test_drift_starts_the_component_again(process: bool, verb: str) -> None:
    facts = up_to_date()
    facts = dataclasses.replace(facts, unit=dataclasses.replace(facts.unit, process=process), drift=("swap is on",))
    assert _plan.plan(WEB, facts) == [ComponentStep(verb, "web.service", "swap is on")]


def test_unit_in_a_crash_loop_is_started_and_can_be_stopped():
    facts = with_unit(up_to_date(), active=_model.CRASH_LOOP, process=False, inputs="")
    assert planned_steps(WEB, facts) == ["start web.service"]
    assert "stop web.service" in planned_steps(dataclasses.replace(WEB, state=_model.STOPPED), facts)
