# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the smoke test prints.

The texts come from a host, so they lose control characters.
"""

from __future__ import annotations

import textwrap
from collections.abc import Mapping
from typing import Any

from ....module_utils._problem import ERROR, Finding, format_count, show_hosts, strip_unprintable, to_one_line
from ....module_utils._smoke._model import CHECKS, FAILED, CheckOutcome

SHOWN_FINDINGS = 5
MAX_TEXT_LENGTH = 1000
WIDTH = 120


def parse(result: Mapping[str, Any]) -> CheckOutcome:
    """Read the outcome of a check from the result of the module. After a failure, no further check can use a node."""
    if result.get("failed") or "outcome" not in result:
        message = _sanitize(result.get("msg") or "the module returned nothing")
        advice = "Remove this cause, and run the test again. The playbook status may say more."
        return CheckOutcome([], "not completed", [Finding(ERROR, message, advice)])
    outcome = result["outcome"]
    return CheckOutcome(
        nodes=[_sanitize(name) for name in outcome["nodes"]],
        summary=_sanitize(outcome["summary"]),
        findings=[_parse_finding(finding) for finding in outcome["findings"]],
        skipped=bool(outcome["skipped"]),
        changed=bool(outcome["changed"]),
    )


def _parse_finding(finding: Mapping[str, Any]) -> Finding:
    nodes = tuple(_sanitize(name) for name in finding["nodes"])
    return Finding(ERROR, _sanitize(finding["what"]), _sanitize(finding["cause"]), nodes)


def _sanitize(value: Any) -> str:
    single_line = " ".join(str(value).split())
    return strip_unprintable(single_line)[:MAX_TEXT_LENGTH]


def format_check(check: str, outcome: CheckOutcome) -> str:
    """Format the result of a check, without its findings."""
    state = outcome.state.upper() if outcome.state == FAILED else outcome.state
    return f"{state:<8} {CHECKS[check]:<16} {outcome.summary}"


def format_report(outcomes: Mapping[str, CheckOutcome]) -> list[str]:
    """Format all checks with their findings."""
    lines = []
    for check, outcome in outcomes.items():
        lines.append(format_check(check, outcome))
        for finding in outcome.findings[:SHOWN_FINDINGS]:
            lines += _wrap(_format_headline(finding), first="  - ")
            lines += _wrap(f"Likely cause: {finding.remedy}", first="    ")
        if hidden := outcome.findings[SHOWN_FINDINGS:]:
            nodes: set[str] = set()
            for finding in hidden:
                nodes.update(finding.hosts)
            shown_nodes = show_hosts(nodes)
            place = f", on {shown_nodes}" if shown_nodes else ""
            lines.append(f"  - and {len(hidden)} more{place}")
    return lines


def format_verdict(outcomes: Mapping[str, CheckOutcome], *, cluster: str, preview: bool) -> str:
    """Format the result of the whole test in one line."""
    failed = [check for check, outcome in outcomes.items() if outcome.findings]
    if failed:
        titles = ", ".join(CHECKS[check] for check in failed)
        first_finding = outcomes[failed[0]].findings[0]
        headline = to_one_line(_format_headline(first_finding))
        return f"{cluster} has failed {format_count(len(failed), 'check')} ({titles}). First: {headline}"
    if preview:
        nodes = show_hosts(outcomes["nodes"].nodes)
        return f"Nothing was tested in check mode. A run would start pods on {nodes}, and remove them again."
    return f"{cluster} has passed the smoke test."


def _format_headline(finding: Finding) -> str:
    return f"{show_hosts(finding.hosts)}: {finding.what}" if finding.hosts else finding.what


def _wrap(text: str, *, first: str) -> list[str]:
    return textwrap.wrap(
        text, WIDTH, initial_indent=first, subsequent_indent="    ", break_long_words=False, break_on_hyphens=False
    )
