"""What the smoke test prints."""

from __future__ import annotations

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import ERROR, Finding
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke._model import CheckOutcome
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._smoke import _smoke_report


def test_texts_of_a_host_cannot_control_the_terminal() -> None:
    text = "a\x1b[2J\npassed"
    outcome = _smoke_report.parse(
        {"outcome": CheckOutcome([text], text, [Finding(ERROR, text, text, (text,))]).to_dict()}
    )
    assert all(line.isprintable() for line in _smoke_report.format_report({"network": outcome}))


def test_failed_module_fails_its_check_and_leaves_no_node() -> None:
    outcome = _smoke_report.parse({"failed": True, "msg": "a policy denies it"})
    assert (outcome.state, outcome.nodes) == ("failed", [])
    assert "a policy denies it" in _smoke_report.format_verdict({"pods": outcome}, cluster="shop", preview=False)


def test_report_of_a_thousand_findings_fits_on_a_screen() -> None:
    findings = [Finding(ERROR, f"error {number}", "cause", (f"w{number}", "m1")) for number in range(1000)]
    lines = _smoke_report.format_report({"network": CheckOutcome([], "", findings)})
    assert len(lines) < 20
    assert "995 more" in lines[-1]


def test_check_mode_does_not_claim_a_pass() -> None:
    verdict = _smoke_report.format_verdict({"nodes": CheckOutcome(["m1", "w1"], "")}, cluster="shop", preview=True)
    assert "passed" not in verdict
    assert "m1, w1" in verdict
