"""A drain waits for a leading controller manager. The scenario adopt probes a Service during such a drain."""

from __future__ import annotations

import time
import types

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _controllers
from tests.clock import Clock


@pytest.mark.parametrize(
    ("acquired", "last_renewal", "waits"),
    [
        pytest.param(-100, 0, 2, id="steady leader"),
        pytest.param(20, -1, 26, id="leader was restarted"),
        pytest.param(999, -1, 45, id="no successor"),
        pytest.param(999, -90, 0, id="none for long"),
    ],
)
def test_wait(acquired, last_renewal, waits, monkeypatch):
    clock = Clock()
    clock.strptime = time.strptime
    monkeypatch.setattr(_controllers, "time", clock)

    def request(_method, _path):
        times = (acquired, clock.time() // 2 * 2) if clock.time() >= acquired else (-500, last_renewal)
        since, renewed = (time.strftime("%Y-%m-%dT%H:%M:%S.000000Z", time.gmtime(one)) for one in times)
        return {"spec": {"acquireTime": since, "renewTime": renewed, "leaseDurationSeconds": 20}}

    _controllers.await_leader(types.SimpleNamespace(request=request))
    assert clock.time() == waits
