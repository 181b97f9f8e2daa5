"""What a cluster is laid out for."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _record, _scale
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._scale import Scale


@pytest.mark.parametrize(
    ("former", "numbers", "expected"),
    [
        pytest.param(Scale(), (100, 0, 0), Scale(), id="no record is needed"),
        pytest.param(Scale(), (5, 400, 0), Scale(600, 100), id="pools count"),
        pytest.param(Scale(200, 200), (3, 0, 0), Scale(200, 200), id="it does not shrink"),
        pytest.param(Scale(600, 200, "10.244.0.0/14"), (3, 0, 50), Scale(100, 100, "10.244.0.0/14"), id="chosen"),
    ],
)
def test_growth(former, numbers, expected):
    found = _scale.grown(former, **dict(zip(("nodes", "in_pools", "chosen"), numbers)))
    assert found == expected == _scale.parse(_scale.render(found))


@pytest.mark.parametrize(
    "content",
    [
        b"",
        b"[]",
        b"{}",
        b"\xff",
        *(_scale.render(one) for one in (Scale(7), Scale([]), Scale(pod_network="x"), Scale(pod_network=1))),
    ],
)
def test_damaged_record_is_refused(content):
    with pytest.raises(_record.RecordError):
        _scale.parse(content)
