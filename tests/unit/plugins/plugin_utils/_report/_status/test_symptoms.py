"""How the symptoms of the API become findings. tests/integration/api/test_status.py finds them in a real API server."""

from __future__ import annotations

import dataclasses
import re

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._status import _observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._status._model import ProbeResult, Symptom
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._command import Commands
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import (
    _checks,
    _findings,
    _model,
    _page,
    _parse,
    _report,
    _status_step,
    _symptoms,
    _text,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status._terms import get_state
from tests.observations import NETWORK

from .examples import MASTERS, facts, host

CONTROL_PLANE = {"taints": ("node-role.kubernetes.io/control-plane",)}
SANDBOX = Symptom("shop/web", "no address", True, "pod", "shop", "web", "w1")
SCHEDULER = Symptom("kube-scheduler", "nobody takes its Lease", True)
SILENT = Symptom("coredns-1", "does not answer", True, "pod", "kube-system", "coredns-1", "w1")
CRASH = Symptom("Deployment shop/web", "CrashLoopBackOff", False, "pod", "shop", "web-1")
REFUSAL = Symptom("m2", "timeout", True)
WITHOUT_SCHEDULER = {"units": {**host(["etcd", "master", "node", "containerd"]).units, "kube-scheduler": "failed"}}


def checks(symptoms, **changes):
    found = _findings.run_checks(
        facts(api={"symptoms": {key: ProbeResult(tuple(value)) for key, value in symptoms.items()}}, **changes)
    )
    return [f"{get_state(one)[0]} {one.name}" for one in found]


def test_each_question_is_asked_and_has_a_category():
    assert set(_observe.PROBES) == set(_symptoms.PROBE_TOPICS)
    assert len({one.name for one in _checks.CHECKS}) == len(_checks.CHECKS)


@pytest.mark.parametrize(
    ("symptoms", "changes", "expected"),
    [
        pytest.param({"sandboxes": [SANDBOX]}, {}, ["b sandboxes"], id="sandbox"),
        pytest.param(
            {"sandboxes": [SANDBOX]},
            {"nodes": {"w1": {"ready": False}}},
            ["b nodes_ready"],
            id="sandbox on a broken node",
        ),
        pytest.param({"leaders": [SCHEDULER], "scheduling": [SANDBOX]}, {}, ["b leaders"], id="pods wait for a leader"),
        pytest.param(
            {"leaders": [SCHEDULER]},
            {"hosts": dict.fromkeys(MASTERS, WITHOUT_SCHEDULER)},
            ["b components"],
            id="none runs",
        ),
        pytest.param(
            {"leaders": [SCHEDULER]},
            {"hosts": {"m1": WITHOUT_SCHEDULER}},
            ["b components", "b leaders"],
            id="others run",
        ),
        pytest.param(
            {"leaders": [SCHEDULER]},
            {"settings": _model.StatusSettings(without_election=("kube-scheduler",))},
            [],
            id="no election",
        ),
        pytest.param(
            {"leaders": [Symptom("cloud-controller-manager", "", True)]}, {}, [], id="Lease of a former cloud"
        ),
        pytest.param({"applications": [CRASH]}, {}, ["w applications"], id="application"),
        pytest.param(
            {"applications": [CRASH], "controllers": [Symptom(CRASH.subject, "exceeded quota")]},
            {},
            ["w controllers"],
            id="application whose pods are refused",
        ),
        pytest.param(
            {"applications": [CRASH], "addons": [Symptom("shop", "0 of 1", True, "deployment", "shop", "web")]},
            {},
            ["b addons"],
            id="application that is an add-on",
        ),
        pytest.param({"dns": [SILENT]}, {}, ["b dns"], id="silent DNS"),
        pytest.param({"dns": [SILENT]}, {"settings": _model.StatusSettings(coredns=False)}, [], id="DNS of the user"),
        pytest.param(
            {"dns": [SILENT]}, {"wanted": {"network": {**NETWORK, "is_own": True}}}, ["w dns"], id="CNI of the user"
        ),
        pytest.param({}, {"workers": 0, "nodes": dict.fromkeys(MASTERS, CONTROL_PLANE)}, [], id="no workers by design"),
        pytest.param(
            {},
            {"workers": 1, "nodes": {**dict.fromkeys(MASTERS, CONTROL_PLANE), "w1": {"cordoned": True}}},
            ["b nodes_schedulable"],
            id="only worker is cordoned",
        ),
        pytest.param(
            {},
            {
                "workers": 1,
                "wanted": {
                    "pools": {"gpu": {"maximum": 0, "taints": ["gpu=yes:NoSchedule"]}},
                    "nodes": [*MASTERS, "w1", "gpu-1"],
                },
                "nodes": {
                    **dict.fromkeys(MASTERS, CONTROL_PLANE),
                    "w1": {"cordoned": True},
                    "gpu-1": {"pool": "gpu", "taints": ("gpu",)},
                },
            },
            ["w nodes_schedulable"],
            id="taint of the inventory",
        ),
    ],
)
def test_problem_is_reported_once_and_only_where_it_is_one(symptoms, changes, expected):
    assert checks(symptoms, **changes) == expected


def test_api_server_that_alone_refuses_pods_is_named():
    [found] = _findings.run_checks(facts(api={"symptoms": {"pod_creation": ProbeResult((REFUSAL,))}}))
    assert (found.what, found.hosts) == ("no pod can be created through m2: timeout", ("m2",))


def test_thousands_of_symptoms_are_few_findings():
    alike = [
        dataclasses.replace(SANDBOX, node=f"w{number}", cause=f"no address in 10.0.{number}.0")
        for number in range(2000)
    ]
    assert checks({"sandboxes": alike}) == ["b sandboxes"]
    different = [dataclasses.replace(SANDBOX, cause="x" * number) for number in range(200)]
    assert len(checks({"sandboxes": different})) == _symptoms.MAX_GROUPS + 1


@pytest.mark.parametrize(("surplus", "is_marked"), [(1, False), (2, True)])
def test_last_finding_does_not_give_one_cause_for_several(surplus, is_marked):
    symptoms = [dataclasses.replace(SANDBOX, cause="x" * number) for number in range(_symptoms.MAX_GROUPS + surplus)]
    last = _symptoms.group_symptoms(symptoms)[-1]
    assert (len(last), "other causes" in last[0].cause) == (surplus, is_marked)


@pytest.mark.parametrize("value", ["--token=$(id); <script>\x1b[2J\n{0}", 1e18, ["x"], None])
def test_symptoms_are_not_trusted(value):
    symptom = {one.name: value for one in dataclasses.fields(Symptom)}
    answers = {
        question: {"symptoms": [symptom, {**symptom, "kind": "pod"}, value], "limits": [value]}
        for question in _observe.PROBES
    }
    nodes = [{"name": "w1", "ready": True, "taints": [{"key": value}]}]
    api = _parse.parse_api({"servers": {"m1": {"version": "1.37.1"}}, "nodes": nodes, "symptoms": answers}, hosts={})
    report = _report.build_report(dataclasses.replace(facts(), api=api))
    assert all(
        re.fullmatch(r"[\w ./:=@-]+", one["command"]) and " --token" not in one["command"] for one in report["findings"]
    )
    assert all(line.isprintable() for _state, line in _text.format_lines(report, commands=Commands()))
    assert "<script>" not in _page.render_page(report)


def test_missing_answer_is_not_healthy():
    api = _parse.parse_api({"servers": {"m1": {"version": "1.37.1"}}, "addons": [{"name": "coredns"}]}, hosts={})
    report = _report.build_report(dataclasses.replace(facts(), api=api))
    assert (report["state"], report["categories"]["workloads"]) == ("broken", "unknown")


def test_election_that_is_turned_off():
    variables = {
        "masters_controller_manager_flags": {"leader-elect": "false"},
        "masters_scheduler_config": "{{ other }}",
    }
    assert _status_step.find_disabled_elections(variables) == ("kube-controller-manager",)
    assert _status_step.find_disabled_elections(
        {"masters_scheduler_config": {"leaderElection": {"leaderElect": False}}}
    ) == ("kube-scheduler",)
