"""The results of the smoke test."""

from __future__ import annotations

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import ERROR, Finding
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke._model import CheckOutcome, merge_findings


def test_equal_findings_of_several_nodes_are_one() -> None:
    findings = [
        Finding(ERROR, "slow", "disk", ("w2",)),
        Finding(ERROR, "slow", "network", ("w3",)),
        Finding(ERROR, "slow", "disk", ("w1",)),
    ]
    assert merge_findings(findings) == [
        Finding(ERROR, "slow", "disk", ("w1", "w2")),
        Finding(ERROR, "slow", "network", ("w3",)),
    ]


def test_a_finding_fails_a_check_whatever_else_it_says() -> None:
    outcomes = [
        CheckOutcome([], ""),
        CheckOutcome([], "", skipped=True),
        CheckOutcome([], "", [Finding(ERROR, "a", "b")], skipped=True),
    ]
    assert [outcome.state for outcome in outcomes] == ["passed", "skipped", "failed"]
