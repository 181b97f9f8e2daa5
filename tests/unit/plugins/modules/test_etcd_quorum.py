"""The module etcd_quorum on a host where etcd does not run."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _units
from ansible_collections.quorate.kubernetes.plugins.modules import etcd_quorum

# Nothing listens on this port, so every check that contacts etcd fails.
NO_SERVER = "https://127.0.0.1:1"


@pytest.mark.parametrize(
    ("action", "active", "check_mode", "allowed"),
    [
        pytest.param("restart", "inactive", False, True, id="restart of a stopped member"),
        pytest.param("restart", "active", False, False, id="restart of a running member"),
        pytest.param("confirm", "inactive", True, True, id="confirm a stopped member in check mode"),
        pytest.param("confirm", "active", True, False, id="confirm a running member in check mode"),
        pytest.param("confirm", "inactive", False, False, id="confirm a stopped member"),
    ],
)
def test_stopped_members_are_not_checked(
    monkeypatch: pytest.MonkeyPatch, *, action: str, active: str, check_mode: bool, allowed: bool
) -> None:
    state = _units.UnitState(True, active, True, False, 0, "", False, 0.0, 0)
    monkeypatch.setattr(_units, "read_unit_states", lambda units: dict.fromkeys(units, state))
    params: dict[str, Any] = {
        "action": action,
        "assume_healthy": [],
        "name": "m1",
        "unit": "etcd.service",
        "wait": 0,
        "endpoint": NO_SERVER,
        "endpoints": [],
        "etcdctl": "etcdctl",
        "ca": "",
        "certificate": "",
        "key": "",
    }
    assert etcd_quorum.EtcdQuorum(params, check_mode=check_mode).wait_until_allowed()["allowed"] is allowed
