"""The results of the smoke test."""

from __future__ import annotations

from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke._model import (
    CheckOutcome,
    SmokeFinding,
    merge_findings,
)


def test_equal_findings_of_several_nodes_are_one() -> None:
    findings = [
        SmokeFinding(("w2",), "slow", "disk"),
        SmokeFinding(("w3",), "slow", "network"),
        SmokeFinding(("w1",), "slow", "disk"),
    ]
    assert merge_findings(findings) == [
        SmokeFinding(("w1", "w2"), "slow", "disk"),
        SmokeFinding(("w3",), "slow", "network"),
    ]


def test_a_finding_fails_a_check_whatever_else_it_says() -> None:
    outcomes = [
        CheckOutcome([], ""),
        CheckOutcome([], "", skipped=True),
        CheckOutcome([], "", [SmokeFinding((), "a", "b")], skipped=True),
    ]
    assert [outcome.state for outcome in outcomes] == ["passed", "skipped", "failed"]
