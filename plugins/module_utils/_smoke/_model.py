# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the checks of the smoke test, and what they return."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Sequence
from typing import Any

from .._component_table import ADDONS
from .._problem import ERROR, Finding

CHECKS = {
    "nodes": "Nodes are Ready",
    "pods": "Pods start",
    "logs": "Logs and exec",
    "scheduler": "Scheduler",
    "network": "Pod to pod",
    "services": "Services",
    "dns": "DNS",
    "rolling_update": "Rolling update",
    "storage": "Volumes",
    "load_balancer_addresses": "LoadBalancer",
    "ingress": "Ingress",
    "cleanup": "Cleanup",
}
"""The title of each check, in the order of a run. The check of an add-on is named like the kind of its hosts."""

PASSED = "passed"
FAILED = "failed"
SKIPPED = "skipped"

TCP = "TCP"
UDP = "UDP"
LARGE = "large TCP packets"
"""Kinds of requests. A large one has an answer of several full packets, which a wrong MTU drops."""


@dataclasses.dataclass(frozen=True)
class CheckOutcome:
    """The result of a check.

    Attributes:
        nodes: the nodes that the next checks use. A broken node is left out, so that it is reported once.
        summary: what was tested, or why nothing was.
        findings: what does not work. The remedy of each names the likely cause.
        skipped: whether nothing was tested.
        changed: whether objects of an earlier test were removed.
    """

    nodes: Sequence[str]
    summary: str
    findings: Sequence[Finding] = ()
    skipped: bool = False
    changed: bool = False

    @property
    def state(self) -> str:
        if self.findings:
            return FAILED
        return SKIPPED if self.skipped else PASSED

    def to_dict(self) -> dict[str, Any]:
        """Return the outcome as the module returns it."""
        findings = [
            {"nodes": list(finding.hosts), "what": finding.what, "cause": finding.remedy} for finding in self.findings
        ]
        return {**dataclasses.asdict(self), "findings": findings}


def select_checks(kinds: Collection[str]) -> dict[str, str]:
    """Return the checks for a cluster whose nodes have these kinds."""
    return {check: title for check, title in CHECKS.items() if check in kinds or check not in ADDONS}


def merge_findings(findings: Iterable[Finding]) -> list[Finding]:
    """Merge the findings of all nodes with the same observation and cause."""
    nodes: dict[tuple[str, str], set[str]] = {}
    for finding in findings:
        nodes.setdefault((finding.what, finding.remedy), set()).update(finding.hosts)
    return [Finding(ERROR, what, cause, tuple(sorted(names))) for (what, cause), names in nodes.items()]
