"""Readiness of the components of a host, from their records and the states of their units."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Mapping

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _units
from ansible_collections.quorate.kubernetes.plugins.modules import components_info

ACTIVE = _units.UnitState(
    loaded=True,
    active="active",
    enabled=True,
    static=False,
    pid=1,
    invocation="",
    reload_needed=False,
    activated=1.0,
    restarts=0,
)
MISSING = {"ready": {"paths": ["/nonexistent"]}}


@pytest.mark.parametrize(
    ("state", "record", "causes"),
    [
        pytest.param({}, {}, {"kubelet": ""}, id="ready"),
        pytest.param(
            {"active": "activating"}, {}, {"kubelet": "the state of its unit is activating"}, id="still starting"
        ),
        pytest.param({}, MISSING, {"kubelet": "/nonexistent is not there"}, id="active, but not ready"),
        pytest.param({"active": "inactive", "enabled": False}, {}, {}, id="disabled"),
        pytest.param({"active": "inactive", "static": True}, {}, {}, id="waits for its timer"),
        pytest.param(
            {"active": "failed", "static": True},
            {},
            {"kubelet": "the state of its unit is failed"},
            id="failed after its timer started it",
        ),
    ],
)
def test_readiness(
    state: Mapping[str, object],
    record: Mapping[str, object],
    causes: Mapping[str, str],
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def unit_states(units: Iterable[str]) -> dict[str, _units.UnitState]:
        return {unit: dataclasses.replace(ACTIVE, **state) for unit in units}  # type: ignore[arg-type]

    monkeypatch.setattr(_units, "read_unit_states", unit_states)
    components = components_info.ReadinessPoller({"kubelet": record})
    assert components.are_ready() is not any(causes.values())
    assert components.causes == causes
    assert set(components.ready_at) == {name for name, cause in causes.items() if not cause}
