"""Report of a failed change."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report import _failure

NOT_READY = {
    "component": "kube-apiserver",
    "cause": "the state of its unit is failed",
    "journal": "unknown flag: --no-such",
    "rolled_back": True,
}


@pytest.mark.parametrize(
    ("result", "words"),
    [
        pytest.param(
            {"failure": NOT_READY},
            [
                "m2: kube-apiserver did not become ready: the state of its unit is failed; it was rolled back",
                "  unknown flag",
            ],
            id="rolled back",
        ),
        pytest.param({"failure": {**NOT_READY, "rolled_back": False}}, ["IT IS NOT READY"], id="not rolled back"),
        pytest.param({"failure": {**NOT_READY, "journal": ""}}, ["Its journal is empty."], id="empty journal"),
        pytest.param(
            {"msg": "The nodes could not be drained"},
            ["m2: The nodes could not be drained"],
            id="error of another task",
        ),
        pytest.param({}, ["m2: it became unreachable"], id="unreachable"),
    ],
)
def test_report(result: dict[str, Any], words: list[str]) -> None:
    text = _failure.format_report({"m2": result})
    assert [word for word in words if word not in text] == []
    assert text.splitlines()[-1].startswith("  ansible-playbook")


@pytest.mark.parametrize(
    ("restarted", "lines"),
    [
        pytest.param([], [], id="no restart"),
        pytest.param(
            ["etcd: restarted on m1"],
            ["This run restarted these components, which are ready again:", "  etcd: restarted on m1"],
            id="one restart",
        ),
    ],
)
def test_report_lists_restarted_components_after_the_failures(restarted: list[str], lines: list[str]) -> None:
    lines_of_report = _failure.format_report({"m2": {"msg": "no"}}, restarted=restarted).splitlines()
    assert lines_of_report[:-3] == ["m2: no", *lines]
    assert lines_of_report[-3].startswith("Hosts that were not reached yet")


def test_hosts_with_the_same_failure_share_one_journal() -> None:
    failures = {f"w{number}": {"failure": {**NOT_READY, "journal": f"pid {number}: no flag"}} for number in range(20)}
    text = _failure.format_report({**failures, "m1": {"msg": "no space"}})
    assert text.count("no flag") == text.count("no space") == 1
    assert "w0, w1, w10, w11 and 16 more: " in text
