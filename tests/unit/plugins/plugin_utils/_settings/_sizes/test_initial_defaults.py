"""What a cluster is laid out for."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _record
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._sizes import _initial_defaults
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._sizes._initial_defaults import ScaleRecord


@pytest.mark.parametrize(
    ("former", "numbers", "expected"),
    [
        pytest.param(ScaleRecord(), (100, 0, 0), ScaleRecord(), id="no record is needed"),
        pytest.param(ScaleRecord(), (5, 400, 0), ScaleRecord(600, 100), id="pools count"),
        pytest.param(ScaleRecord(200, 200), (3, 0, 0), ScaleRecord(200, 200), id="it does not shrink"),
        pytest.param(
            ScaleRecord(600, 200, "10.244.0.0/14"), (3, 0, 50), ScaleRecord(100, 100, "10.244.0.0/14"), id="chosen"
        ),
    ],
)
def test_growth(former, numbers, expected):
    found = _initial_defaults.grow(former, **dict(zip(("nodes", "in_pools", "chosen"), numbers)))
    assert found == expected == _initial_defaults.parse(_initial_defaults.render(found))


@pytest.mark.parametrize(
    "content",
    [
        b"",
        b"[]",
        b"{}",
        b"\xff",
        *(
            _initial_defaults.render(one)
            for one in (ScaleRecord(7), ScaleRecord([]), ScaleRecord(pod_network="x"), ScaleRecord(pod_network=1))
        ),
    ],
)
def test_damaged_record_is_refused(content):
    with pytest.raises(_record.RecordError):
        _initial_defaults.parse(content)
