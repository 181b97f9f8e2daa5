from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._model import POOL
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout import _rollout_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _decide, _model, _postpone, _window
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report import _window_report

NODE = _rollout_plan.HostPlan(node={"kubelet": "restart"})
MASTER = dataclasses.replace(NODE, control_plane={"kube-apiserver": "restart"})
REBOOT = _rollout_plan.HostPlan(reboot="reboot_all is set")
WORKERS = ["w1", "w2", "w3", "w4"]


def build_plan(m1, m2, worker):
    hosts = {"m1": m1, "m2": m2, **dict.fromkeys(WORKERS, worker)}
    steps = _rollout_plan.plan_steps(hosts, _rollout_plan.RolloutContext(masters=["m1", "m2"], batch="2"))
    order = _decide.plan_order(steps, nodes=list(hosts), starts_masters=False)
    return _model.Plan(changes=_model.Changes(hosts=hosts, verify=list(hosts)), order=order)


@pytest.mark.parametrize(
    ("plans", "batch", "left", "batches"),
    [
        pytest.param((MASTER, MASTER, NODE), ["m2"], [], 0, id="master that is begun"),
        pytest.param((NODE, MASTER, NODE), ["m1"], [], 0, id="master before one that is begun"),
        pytest.param((NODE, NODE, NODE), ["m2"], ["m2", *WORKERS], 4, id="master without a control plane"),
        pytest.param((MASTER, MASTER, NODE), ["w1"], WORKERS, 3, id="first worker"),
        pytest.param((MASTER, MASTER, NODE), ["w2", "w3"], WORKERS[1:], 2, id="batch"),
        pytest.param((REBOOT, REBOOT, REBOOT), ["m2"], ["m2", *WORKERS], 4, id="reboot"),
    ],
)
def test_hosts_that_are_not_begun_are_left_and_the_others_verified(plans, batch, left, batches):
    plan = _postpone.postpone_nodes(build_plan(*plans), batch)
    assert (list(plan.postponed.hosts), plan.postponed.batches) == (left, batches)
    assert [*plan.changes.verify, *left] == ["m1", "m2", *WORKERS]


def test_estimate_counts_batches_and_not_the_control_plane():
    turns = [
        _window.Turn(["m1"], 600, is_control_plane=True),
        _window.Turn(["m1"], 30),
        _window.Turn(["w1", "w2"], 90),
    ]
    assert _window_report.describe_rest(["w3", "w4", "w5"], batches=2, turns=turns)[1:] == [
        "  etcd and the control plane took 10 min 0 s.",
        "  A batch took 1 min 0 s on average, and at most 1 min 30 s (w1, w2).",
        "  At this pace, the hosts that are left take 2 min 0 s.",
    ]


def node(name, label=POOL, *, version="v1.36.7", ready=True):
    return {"name": name, "labels": {label: "web"}, "annotations": {}, "version": version, "ready": ready}


def plan_removal(given):
    topology = {
        "leaving": {"gone": {"kinds": given.get("kinds", ["node", "worker"])}},
        "versions": {"kubernetes": "1.37.3"},
        "recorded_versions": {"kubernetes": given.get("recorded", "1.37.3")},
        "packages": ["kubernetes"],
        "pools": {"web": {}},
    }
    survey = _model.Survey(hosts=["m1", "w2"], to_compare=["m1", "w2"])
    return _postpone.postpone_upgrade(
        _model.Plan(survey=survey, removal=_model.Removal(dead=given.get("dead", []))),
        topology,
        outdated=given.get("old", []),
        nodes=given.get("nodes", []),
        removal={"deleted": [{"name": "gone"}], "members": given.get("members", [])},
    )


@pytest.mark.parametrize(
    ("given", "left"),
    [
        pytest.param({"old": ["w2"]}, ["w2"], id="old worker"),
        pytest.param({"old": ["w2"], "dead": ["gone"]}, ["w2"], id="dead worker leaves"),
        pytest.param({"nodes": [node("web-1"), node("web-2", version="v1.37.3")]}, ["web-1"], id="old pool node"),
        pytest.param({"nodes": [node("web-1", ready=False), node("gone")]}, [], id="dead or leaving pool node"),
        pytest.param({"old": ["w2"], "recorded": "1.36.7"}, [], id="only the inventory has changed"),
        pytest.param({"old": ["w2"], "kinds": ["master", "node"]}, [], id="master leaves"),
        pytest.param({"old": ["w2"], "kinds": ["etcd"]}, [], id="etcd node leaves"),
        pytest.param({"old": ["w2"], "members": ["m3"]}, [], id="member leaves"),
        pytest.param({"old": ["w2"], "nodes": [node("gone", _postpone.MASTER_LABEL)]}, [], id="unlisted master"),
    ],
)
def test_removal_of_a_worker_leaves_an_unfinished_upgrade_alone(given, left):
    plan = plan_removal(given)
    assert list(plan.postponed.hosts) == left
    assert plan.survey.to_compare == ([] if left else ["m1", "w2"])
    assert not plan.cluster.playbook.drains


DEAD_MASTER = {"kinds": ["master", "node"], "dead": ["gone"]}


@pytest.mark.parametrize(
    ("given", "drains"),
    [
        pytest.param({**DEAD_MASTER, "old": ["w2"]}, True, id="dead master"),
        pytest.param(
            {"old": ["w2"], "nodes": [node("gone", _postpone.MASTER_LABEL, ready=False)]}, True, id="unlisted"
        ),
        pytest.param(DEAD_MASTER, False, id="no upgrade"),
        pytest.param({**DEAD_MASTER, "old": ["w2"], "recorded": "1.36.7"}, False, id="only the inventory has changed"),
    ],
)
def test_removal_of_a_dead_master_goes_on_with_an_unfinished_upgrade(given, drains):
    plan = plan_removal(given)
    assert (plan.cluster.playbook.drains, list(plan.postponed.hosts)) == (drains, [])
