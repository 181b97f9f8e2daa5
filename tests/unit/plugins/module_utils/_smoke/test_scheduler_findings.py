"""Where the pods for the scheduler may run. The integration tests give them to a real scheduler."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke import _scheduler_findings

ALLOWED = _scheduler_findings.SchedulingCase("a", "fits", ["w1"], {})
FORBIDDEN = _scheduler_findings.SchedulingCase("b", "does not fit", [], {})
REFUSED = {
    "spec": {},
    "status": {"conditions": [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}]},
}
UNSEEN = {"spec": {}, "status": {}}


@pytest.mark.parametrize(
    ("case", "pod", "decided", "named"),
    [
        pytest.param(ALLOWED, {"spec": {"nodeName": "w1"}}, True, [], id="placed"),
        pytest.param(ALLOWED, {"spec": {"nodeName": "w2"}}, True, [("w2",)], id="wrong node"),
        pytest.param(ALLOWED, REFUSED, False, [("w1",)], id="wrongly refused"),
        pytest.param(FORBIDDEN, REFUSED, True, [], id="refused"),
        pytest.param(FORBIDDEN, {"spec": {"nodeName": "w1"}}, True, [("w1",)], id="wrongly placed"),
        pytest.param(FORBIDDEN, UNSEEN, False, [()], id="Pending without a scheduler proves nothing"),
    ],
)
def test_verdict(
    case: _scheduler_findings.SchedulingCase, pod: dict[str, Any], decided: bool, named: list[tuple[str, ...]]
) -> None:
    assert _scheduler_findings.is_decided(case, pod) == decided
    assert [finding.hosts for finding in _scheduler_findings.judge_placement(case, pod)] == named


@pytest.mark.parametrize(
    ("key", "effect", "tested"),
    [
        ("gpu", "NoSchedule", True),
        ("gpu", "NoExecute", True),
        ("gpu", "PreferNoSchedule", False),
        ("node.kubernetes.io/not-ready", "NoExecute", False),
    ],
)
def test_taints_are_tested_only_with_one_that_keeps_pods_away(key: str, effect: str, tested: bool) -> None:
    cases = _scheduler_findings.build_cases(
        {"w1": {"metadata": {}, "spec": {"taints": [{"key": key, "effect": effect}]}}}
    )
    assert any(case.spec.get("tolerations") == [] for case in cases) == tested
