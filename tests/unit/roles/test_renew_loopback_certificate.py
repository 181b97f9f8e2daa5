"""When a master restarts its API server for a new loopback certificate."""

from __future__ import annotations

import itertools
from unittest import mock

import pytest

from roles.masters.files import renew_loopback_certificate as script


@pytest.mark.parametrize("masters", ["ab", "abc", "abcde"])
def test_masters_never_have_their_turn_together(masters):
    """Their timers may start at any time, also all at once after a change of the clock."""
    starts = range(1_800_000_000, 1_800_002_000, 97)
    turns = {
        own: {now + script.compute_wait(own, masters.replace(own, ""), now=now) for now in starts} for own in masters
    }
    for first, second in itertools.combinations(masters, 2):
        gaps = [abs(one - other) for one in turns[first] for other in turns[second]]
        assert min(gaps) >= script.TURN_SECONDS


@pytest.mark.parametrize(
    ("days_left", "others", "restarts"),
    [
        pytest.param([400], {"b": True}, False, id="not due"),
        pytest.param([300, 300], {"b": True, "c": True}, True, id="due"),
        pytest.param([300, 300], {}, True, id="the only master"),
        pytest.param([300, 1096], {"b": True}, False, id="restarted before its turn"),
        pytest.param([300, 300], {"b": True, "c": False}, False, id="another one is down"),
        pytest.param([20, 20], {"b": True, "c": False}, True, id="another one stays down"),
        pytest.param([-365, -365], {"b": False}, True, id="expired on all masters"),
    ],
)
def test_restart(monkeypatch, days_left, others, restarts):
    monkeypatch.setattr(script, "read_days_left", mock.Mock(side_effect=days_left))
    monkeypatch.setattr(script, "is_ready", others.get)
    monkeypatch.setattr(script.time, "sleep", mock.Mock())
    monkeypatch.setattr(script.subprocess, "run", run := mock.Mock())
    script.renew("a", list(others))
    assert run.called is restarts
