"""The results of the smoke test."""

from __future__ import annotations

from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke._model import Finding, Outcome, merged


def test_equal_findings_of_several_nodes_are_one() -> None:
    findings = [Finding(("w2",), "slow", "disk"), Finding(("w3",), "slow", "network"), Finding(("w1",), "slow", "disk")]
    assert merged(findings) == [Finding(("w1", "w2"), "slow", "disk"), Finding(("w3",), "slow", "network")]


def test_a_finding_fails_a_check_whatever_else_it_says() -> None:
    outcomes = [Outcome([], ""), Outcome([], "", skipped=True), Outcome([], "", [Finding((), "a", "b")], skipped=True)]
    assert [outcome.state for outcome in outcomes] == ["passed", "skipped", "failed"]
