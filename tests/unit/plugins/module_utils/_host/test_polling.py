"""Waiting that returns the last state."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host, _polling
from tests.clock import Clock


@pytest.mark.parametrize(
    ("timeout", "expected", "unread"),
    [
        pytest.param(-1, ["a", "b"], 3, id="a deadline in the past"),
        pytest.param(1, ["b"], 2, id="the time is over"),
        pytest.param(60, [], 1, id="nothing is pending any more"),
    ],
)
def test_wait_for_pending(monkeypatch: pytest.MonkeyPatch, timeout: float, expected: list[str], unread: int) -> None:
    monkeypatch.setattr(_host, "time", Clock())
    states = iter([["a", "b"], ["b"], [], ["c"]])
    assert _polling.wait_for_pending(lambda: next(states), timeout=timeout, poll=1) == expected
    assert len(list(states)) == unread
