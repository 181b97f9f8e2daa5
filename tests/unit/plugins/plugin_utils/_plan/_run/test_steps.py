"""Which hosts take which step."""

from __future__ import annotations

import dataclasses
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout._rollout_plan import HostPlan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import (
    _host_plans,
    _model,
    _run_plan,
    _steps,
)

ROLES = Path(__file__).resolve().parents[6] / "roles"
STEPS = [step for steps in _steps.load_table().values() for step in steps]
MASTERS = ["m1", "m2", "m3"]
CLUSTER, SURVEY = (
    _model.ClusterHosts(masters=MASTERS),
    _model.Survey(hosts=["m2", "m3", "w1"], nodes=["m2", "m3", "w1"]),
)


def view(*, failed=(), **parts):
    plan = _run_plan.serialize(_model.Plan(**{"cluster": CLUSTER, "survey": SURVEY, **parts}))
    return {**plan, "run": _run_plan.build_view({"groups": {_run_plan.FAILED: failed}})["run"]}


def taken(stage, plan, **options):
    return [(turn.step.run, *turn.hosts) for turn in _steps.plan_turns(stage, plan, **options)]


@pytest.mark.parametrize("step", STEPS, ids=lambda step: step.name)
def test_step_names_tasks_and_fields_that_exist(step):
    """A syntax check does not open the tasks of a step."""
    for role, _slash, tasks in (one.run.partition("/") for one in (step, step.as_comparison())):
        assert (ROLES / role / f"tasks/{tasks}.yml").is_file()
    assert sum(map(bool, (step.hosts, step.each, step.once))) == 1
    assert _steps.select_hosts(step, view(cluster=_model.ClusterHosts(), survey=_model.Survey())) == []
    assert set(step.plans) <= {field.name for field in dataclasses.fields(HostPlan)}


@pytest.mark.parametrize("step", _steps.list_planning_steps(), ids=lambda step: step.name)
def test_result_of_a_comparison_reaches_the_fields_that_it_plans_and_no_others(step):
    result = {"action": "restart", "actions": {"x": "restart"}, "differing_files": ["x"], "plan": ["x"]}
    plan = _host_plans.build_plan({step.registers: result}, {}, kinds=["etcd_events"])
    assert {name for name, value in vars(plan).items() if value != getattr(HostPlan(), name)} == set(step.plans)


def test_step_for_the_cluster_takes_the_first_host_that_has_answered_and_has_not_failed():
    assert taken("control_plane", view()) == [("addons/access", "m2")]
    assert taken("control_plane", view(failed=["m2"])) == [("addons/access", "m3")]
    assert taken("control_plane", view(failed=["m2", "m3"])) == []


def test_hosts_of_a_restart_take_turns():
    turns = _steps.plan_turns("etcd", view(order=_model.Order(join_etcd=_model.Stage(["m3", "m2"]))))
    assert [(turn.hosts, turn.queue, turn.title) for turn in turns] == [
        (["m3"], ["m3", "m2"], "Join etcd on m3, 1 of 2"),
        (["m2"], ["m3", "m2"], "Join etcd on m2, 2 of 2"),
    ]


@pytest.mark.parametrize(
    ("run", "expected"),
    [
        pytest.param({}, [("roll_api_server", ["m3"]), ("roll_api_server", ["m2"])], id="real run"),
        pytest.param({"is_check": True}, [("preview_api_server", ["m3", "m2"])], id="check mode"),
        pytest.param(
            {"is_check": True, "has_after_host_hook": True},
            [("roll_api_server", ["m3"]), ("roll_api_server", ["m2"])],
            id="hooks keep their order in check mode",
        ),
    ],
)
def test_only_a_check_without_hooks_takes_the_api_servers_together(run, expected):
    plan = view(order=_model.Order(restart_api_servers=_model.Stage(["m3", "m2"])))
    turns = _steps.plan_turns("control_plane", {**plan, "run": {**plan["run"], **run}})
    assert [(turn.step.tasks, turn.hosts) for turn in turns if turn.step.each] == expected


def test_preview_has_the_steps_that_compare_and_only_with_plan_files():
    compared = {f"{part}_to_compare": ["w1"] for part in ("binaries", "certificates", "nodes")}
    survey = dataclasses.replace(SURVEY, to_compare=["w1"], pool_master=["m2"], **compared)
    plan = view(survey=survey, preview=_model.Preview(CLUSTER, survey))
    assert taken(_steps.PREVIEW_HOSTS, plan) == [
        ("artifacts/fetch", "w1"),
        ("pki/certificates", "w1"),
        ("workers/plan", "w1"),
    ]
    assert {("addons/access", "m2"), ("pools/preview", "m2"), ("addons/nodes", "m2")} < set(
        taken(_steps.PREVIEW_CLUSTER, plan)
    )
    assert taken(_steps.PREVIEW_HOSTS, view(survey=survey)) + taken(_steps.PREVIEW_CLUSTER, view(survey=survey)) == []


def test_last_check_repeats_the_steps_that_have_found_a_change():
    hosts = {"m2": HostPlan(certificates=True), "w1": HostPlan(cordoned=True)}
    plan = view(changes=_model.Changes(hosts=hosts, verify=list(hosts)))
    assert taken(_steps.VERIFY, plan) == [("cluster/observe", "m2", "w1"), ("cluster/compare", "m2")]
    assert taken(_steps.VERIFY_STEPS, plan, changed={("Label the nodes", "m3")}) == [
        ("pki/certificates", "m2"),
        ("addons/nodes", "m3"),
    ]


@pytest.mark.parametrize(("has_planned", "hosts"), [(True, []), (False, ["m2"])])
def test_last_check_has_a_host_to_report_a_run_without_a_plan(has_planned, hosts):
    plan = view()
    assert (
        _steps.select_play_hosts([_steps.VERIFY], {**plan, "run": {**plan["run"], "has_planned": has_planned}}, [])
        == hosts
    )


def test_wrong_names_are_errors():
    with pytest.raises(_steps.PlanError, match="no stage ectd"):
        _steps.plan_turns("ectd", view())
    with pytest.raises(_steps.PlanError, match=r"no field survey\.ectd"):
        _steps.select_hosts(_steps.Step("x", "x/y", hosts="cluster.hosts", unless="survey.ectd"), view())
