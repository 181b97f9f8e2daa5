"""The list of all checks, and how their findings are printed."""

from __future__ import annotations

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import ERROR, NOTE, WARNING, Finding
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _checks


def test_hosts_with_the_same_finding_share_a_line():
    found = [
        Finding(ERROR, "a", hosts=("w1",)),
        Finding(ERROR, "b"),
        Finding(WARNING, "a", hosts=("w2",)),
        Finding(ERROR, "a", hosts=("w3",)),
    ]
    assert [_checks.format_findings(found, severity) for severity in (ERROR, WARNING, NOTE)] == [
        ["w1, w3: a", "b"],
        ["w2: a"],
        [],
    ]


def test_errors_of_many_hosts_fit_on_a_screen_and_hide_none_of_the_cluster():
    found = [
        *(Finding(ERROR, f"It has 10.0.{number}.1", hosts=(f"w{number}",)) for number in range(200)),
        Finding(ERROR, "last"),
    ]
    assert _checks.format_findings(found, ERROR)[29:] == ["w29: It has 10.0.29.1", "... and 170 more.", "last"]
