"""The lines that name volumes."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout import _volume_report


@pytest.mark.parametrize(
    ("volumes", "last"),
    [
        pytest.param([{"name": "v", "claim": "a/b", "path": "/srv"}], "volume v of the PVC a/b, in /srv", id="whole"),
        pytest.param([{"name": "v\x1b\nw"}], "volume v w", id="control characters"),
        pytest.param(7, "volume without a name", id="nonsense"),
        pytest.param([{"name": "v"}] * 53, "and 3 more", id="many"),
    ],
)
def test_lines(volumes, last):
    assert _volume_report.format_lines({"w-1": volumes, "w2": volumes}, ["W_1", "w3"])[-1] == f"  W_1: {last}"
