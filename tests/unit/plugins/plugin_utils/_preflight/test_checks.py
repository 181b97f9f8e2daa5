"""The list of all checks, and how their findings are printed."""

from __future__ import annotations

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import _checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight._model import ERROR, NOTE, WARNING, Finding


def test_hosts_with_the_same_finding_share_a_line():
    found = [
        Finding("a", ERROR, ("w1",)),
        Finding("b", ERROR),
        Finding("a", WARNING, ("w2",)),
        Finding("a", ERROR, ("w3",)),
    ]
    assert [_checks.lines(found, severity) for severity in (ERROR, WARNING, NOTE)] == [
        ["w1, w3: a", "b"],
        ["w2: a"],
        [],
    ]


def test_errors_of_many_hosts_fit_on_a_screen_and_hide_none_of_the_cluster():
    found = [
        *(Finding(f"It has 10.0.{number}.1", ERROR, (f"w{number}",)) for number in range(200)),
        Finding("last", ERROR),
    ]
    assert _checks.lines(found, ERROR)[29:] == ["w29: It has 10.0.29.1", "... and 170 more.", "last"]
