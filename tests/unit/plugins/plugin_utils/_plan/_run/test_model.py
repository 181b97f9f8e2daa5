"""The plan of a run as data."""

from __future__ import annotations

import dataclasses
import json

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout import _rollout_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _decide, _model


def test_plan_is_the_same_after_ansible_has_stored_it():
    hosts = {"w1": _rollout_plan.HostPlan(node={"kubelet": "restart"}, drain=True)}
    steps = _rollout_plan.plan_steps(hosts, _rollout_plan.RolloutContext(masters=["m1"]))
    plan = _model.Plan(
        changes=_model.Changes(hosts=hosts), order=_decide.plan_order(steps, nodes=["w1"], starts_masters=False)
    )
    parsed = _model.parse(json.loads(json.dumps(dataclasses.asdict(plan))))
    assert parsed.changes.hosts == hosts
    assert parsed.order.restart_nodes == _model.Stage(["w1"], [1])
    assert json.dumps(dataclasses.asdict(parsed)) == json.dumps(dataclasses.asdict(plan))
