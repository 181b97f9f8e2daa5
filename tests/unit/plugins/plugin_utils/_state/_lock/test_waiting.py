"""How long a run waits for a host that another run has claimed."""

from __future__ import annotations

import socket

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock import _waiting
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock._claim import Answer
from tests.clock import Clock

HELD = Answer(error="it is held", holder="upgrade of anna")
DOWN = Answer(error="it is unreachable")
FREE = Answer()


@pytest.fixture(autouse=True)
def clock(monkeypatch, tmp_path):
    monkeypatch.setattr(_run_folder, "path", lambda name: tmp_path / name)
    monkeypatch.setattr(_waiting, "time", Clock())
    monkeypatch.delenv("NOTIFY_SOCKET", raising=False)
    return _waiting.time


@pytest.mark.parametrize(
    ("answers", "end"),
    [
        pytest.param({0: HELD, 100: FREE}, 100, id="the other run ends"),
        pytest.param({0: HELD}, 3600, id="the time is over"),
        pytest.param({0: HELD, 100: DOWN, 400: FREE, 415: HELD, 900: FREE}, 900, id="it reboots the host"),
        pytest.param({0: HELD, 100: DOWN, 400: FREE}, 420, id="it ends during the reboot"),
        pytest.param({0: HELD, 100: DOWN}, 1010, id="the host is gone for good"),
    ],
)
def test_wait_for_host(clock, answers, end):
    _waiting.set_timeout(3600)
    _waiting.wait_for_host(lambda: answers[max(since for since in answers if since <= clock.monotonic())])
    assert clock.monotonic() == end


def test_all_waits_of_a_run_share_one_timeout(clock):
    assert _waiting.get_seconds_left() == 0
    _waiting.set_timeout(100)
    clock.sleep(30)
    _waiting.set_timeout(100)
    assert _waiting.get_seconds_left() == 70


def test_systemd_is_told_to_extend_the_time_limit(monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("NOTIFY_SOCKET", "notify")
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.bind("notify")
        _waiting.set_timeout(100)
        _waiting.wait_for_host(lambda: FREE)
        assert systemd.recv(100, socket.MSG_DONTWAIT) == b"EXTEND_TIMEOUT_USEC=3600000000"
