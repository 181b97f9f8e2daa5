"""What the smoke test prints."""

from __future__ import annotations

import dataclasses

from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke._model import CheckOutcome, SmokeFinding
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report import _smoke_report


def test_texts_of_a_host_cannot_control_the_terminal() -> None:
    text = "a\x1b[2J\npassed"
    outcome = _smoke_report.parse(
        {"outcome": dataclasses.asdict(CheckOutcome([text], text, [SmokeFinding((text,), text, text)]))}
    )
    assert all(line.isprintable() for line in _smoke_report.format_report({"network": outcome}))


def test_failed_module_fails_its_check_and_leaves_no_node() -> None:
    outcome = _smoke_report.parse({"failed": True, "msg": "a policy denies it"})
    assert (outcome.state, outcome.nodes) == ("failed", [])
    assert "a policy denies it" in _smoke_report.format_verdict({"pods": outcome}, cluster="shop", preview=False)


def test_report_of_a_thousand_findings_fits_on_a_screen() -> None:
    findings = [SmokeFinding((f"w{number}", "m1"), f"error {number}", "cause") for number in range(1000)]
    lines = _smoke_report.format_report({"network": CheckOutcome([], "", findings)})
    assert len(lines) < 20
    assert "995 more" in lines[-1]


def test_check_mode_does_not_claim_a_pass() -> None:
    verdict = _smoke_report.format_verdict({"nodes": CheckOutcome(["m1", "w1"], "")}, cluster="shop", preview=True)
    assert "passed" not in verdict
    assert "m1, w1" in verdict
