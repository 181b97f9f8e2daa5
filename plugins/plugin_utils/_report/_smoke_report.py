# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the smoke test prints. The texts come from a host, so they lose control characters."""

from __future__ import annotations

import textwrap
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, printable, show_hosts
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke._model import CHECKS, FAILED, Finding, Outcome, count

SHOWN_FINDINGS = 5
WIDTH = 120


def parse(result: Mapping[str, Any]) -> Outcome:
    """The outcome in the result of the module. If the module has failed, no further check can use a node."""
    if result.get("failed") or "outcome" not in result:
        what = _text(result.get("msg") or "the module returned nothing")
        return Outcome(
            [], "not completed", [Finding((), what, "Remove this cause, and run the test again. The playbook status may say more.")]
        )
    given = result["outcome"]
    return Outcome(
        nodes=[_text(name) for name in given["nodes"]],
        summary=_text(given["summary"]),
        findings=[Finding(tuple(map(_text, one["nodes"])), _text(one["what"]), _text(one["cause"])) for one in given["findings"]],
        skipped=bool(given["skipped"]),
        changed=bool(given["changed"]),
    )


def _text(value: Any) -> str:
    return printable(" ".join(str(value).split()))[:1000]


def line(check: str, outcome: Outcome) -> str:
    """The result of a check, without its findings."""
    state = outcome.state.upper() if outcome.state == FAILED else outcome.state
    return f"{state:<8} {CHECKS[check]:<16} {outcome.summary}"


def report(outcomes: Mapping[str, Outcome]) -> list[str]:
    """All checks with their findings."""
    lines = []
    for check, outcome in outcomes.items():
        lines.append(line(check, outcome))
        for finding in outcome.findings[:SHOWN_FINDINGS]:
            lines += _wrapped(_headline(finding), first="  - ") + _wrapped(f"Likely cause: {finding.cause}", first="    ")
        if rest := outcome.findings[SHOWN_FINDINGS:]:
            nodes = show_hosts({node for finding in rest for node in finding.nodes})
            lines.append(f"  - and {len(rest)} more" + (f", on {nodes}" if nodes else ""))
    return lines


def verdict(outcomes: Mapping[str, Outcome], *, cluster: str, preview: bool) -> str:
    """The result in one sentence."""
    failed = {check: outcome for check, outcome in outcomes.items() if outcome.findings}
    if failed:
        titles, first = ", ".join(CHECKS[check] for check in failed), next(iter(failed.values())).findings[0]
        return f"{cluster} has failed {count(len(failed), 'check')} ({titles}). First: {one_line(_headline(first))}"
    if preview:
        return f"Nothing was tested in check mode. A run would start pods on {show_hosts(outcomes['nodes'].nodes)}, and remove them again."
    return f"{cluster} has passed the smoke test."


def _headline(finding: Finding) -> str:
    return f"{show_hosts(finding.nodes)}: {finding.what}" if finding.nodes else finding.what


def _wrapped(text: str, *, first: str) -> list[str]:
    return textwrap.wrap(text, WIDTH, initial_indent=first, subsequent_indent="    ", break_long_words=False, break_on_hyphens=False)
