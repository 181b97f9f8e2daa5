"""Which canaries of the API a run reports as untested."""

from __future__ import annotations

import pytest
from ansible import constants

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._by_path import Context
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _model, _run_plan

HOSTS = {"W1": {"name": "w1"}, "W2": {"name": "w2"}, "W3": {"name": "w3"}}


@pytest.mark.parametrize(
    ("nodes", "planned", "left_out", "untested"),
    [
        pytest.param([], [], [], [], id="no canary"),
        pytest.param(["w1"], ["W1"], [], [], id="the plan tests it"),
        pytest.param(["w1", "w2"], ["W1"], [], ["W2"], id="the plan tests only one"),
        pytest.param(["w1"], ["W1"], ["W1"], ["W1"], id="left out after the plan"),
        pytest.param(["w3"], [], [], [], id="outside of the limit"),
        pytest.param(["pool-1"], [], [], [], id="node of a pool"),
    ],
)
def test_untested_canaries(nodes, planned, left_out, untested, tmp_path, monkeypatch):
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    plan = _model.Plan(
        cluster=_model.ClusterHosts(only_workers=list(HOSTS), may_leave_out=1),
        survey=_model.Survey(maybe_canaries=["W1", "W2"]),
        changes=_model.Changes(canaries=planned),
    )
    _run_plan.save(plan)
    variables = {"cluster_topology": {"hosts": HOSTS}, "groups": {_run_plan.FAILED: left_out}}
    assert _run_plan.list_untested_canaries(Context(None, variables), nodes) == untested
