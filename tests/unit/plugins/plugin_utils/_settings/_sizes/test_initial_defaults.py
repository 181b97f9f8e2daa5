"""What a cluster is laid out for."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _record
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._sizes import _initial_defaults
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._sizes._initial_defaults import (
    InitialDefaults,
)


@pytest.mark.parametrize(
    ("former", "numbers", "expected"),
    [
        pytest.param(InitialDefaults(), (100, 0, 0), InitialDefaults(), id="no record is needed"),
        pytest.param(InitialDefaults(), (5, 400, 0), InitialDefaults(600, 100), id="pools count"),
        pytest.param(InitialDefaults(200, 200), (3, 0, 0), InitialDefaults(200, 200), id="it does not shrink"),
        pytest.param(
            InitialDefaults(600, 200, "10.244.0.0/14"),
            (3, 0, 50),
            InitialDefaults(100, 100, "10.244.0.0/14"),
            id="chosen",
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
            for one in (
                InitialDefaults(7),
                InitialDefaults([]),
                InitialDefaults(pod_network="x"),
                InitialDefaults(pod_network=1),
            )
        ),
    ],
)
def test_damaged_record_is_refused(content):
    with pytest.raises(_record.RecordError):
        _initial_defaults.parse(content)
