"""The list of all checks, and how their findings are printed."""

from __future__ import annotations

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight._model import (
    ERROR,
    NOTE,
    WARNING,
    PreflightFinding,
)


def test_hosts_with_the_same_finding_share_a_line():
    found = [
        PreflightFinding("a", ERROR, ("w1",)),
        PreflightFinding("b", ERROR),
        PreflightFinding("a", WARNING, ("w2",)),
        PreflightFinding("a", ERROR, ("w3",)),
    ]
    assert [_checks.format_findings(found, severity) for severity in (ERROR, WARNING, NOTE)] == [
        ["w1, w3: a", "b"],
        ["w2: a"],
        [],
    ]


def test_errors_of_many_hosts_fit_on_a_screen_and_hide_none_of_the_cluster():
    found = [
        *(PreflightFinding(f"It has 10.0.{number}.1", ERROR, (f"w{number}",)) for number in range(200)),
        PreflightFinding("last", ERROR),
    ]
    assert _checks.format_findings(found, ERROR)[29:] == ["w29: It has 10.0.29.1", "... and 170 more.", "last"]
