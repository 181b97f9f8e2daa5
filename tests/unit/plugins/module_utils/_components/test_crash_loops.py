"""A unit that systemd has restarted is in a crash loop only if its process does not stay."""

import subprocess
import threading

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _crash_loops, _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _units


def read_state(monkeypatch, *, active, restarts, pid=0):
    state = _units.UnitState(True, active, True, False, pid, "a", False, 0, restarts)
    monkeypatch.setattr(_units, "read_unit_states", lambda units: dict.fromkeys(units, state))
    return _crash_loops.read_states(["web.service"])["web.service"].active


@pytest.mark.parametrize(
    ("active", "restarts", "expected"),
    [
        pytest.param("activating", 9, _model.CRASH_LOOP, id="between two starts"),
        pytest.param("activating", 1, "activating", id="one crash"),
        pytest.param("inactive", 9, "inactive", id="stopped since"),
        pytest.param("active", 9, "active", id="oneshot that has succeeded"),
    ],
)
def test_unit_without_a_process(monkeypatch, active, restarts, expected):
    assert read_state(monkeypatch, active=active, restarts=restarts) == expected


@pytest.mark.parametrize(
    ("lifetime", "stable_after", "expected"), [(0.3, 600, _model.CRASH_LOOP), (600, 0.3, "active")]
)
def test_young_process_is_watched(monkeypatch, lifetime, stable_after, expected):
    monkeypatch.setattr(_crash_loops, "STABLE_SECONDS", stable_after)
    process = subprocess.Popen(["sleep", str(lifetime)])
    threading.Thread(target=process.wait).start()
    try:
        assert read_state(monkeypatch, active="active", restarts=9, pid=process.pid) == expected
    finally:
        process.kill()
