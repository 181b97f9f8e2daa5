"""Summary of the restarts of a run: how long each component was not ready, and how many at once."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report import _restarts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._restarts import Restart


@pytest.mark.parametrize(
    ("spans", "most"),
    [
        pytest.param([], 0, id="none"),
        pytest.param([(0, 5), (5, 5), (10, 5)], 1, id="one after another"),
        pytest.param([(0, 5), (4, 5), (20, 1)], 2, id="overlapping"),
        pytest.param([(0, 10), (1, 1), (3, 1)], 2, id="a long one overlaps short ones"),
    ],
)
def test_most_at_once(spans: list[tuple[float, float]], most: int) -> None:
    assert _restarts.count_max_concurrent(Restart("m1", "etcd", at, seconds) for at, seconds in spans) == most


@pytest.mark.parametrize(
    ("skews", "most"),
    [
        pytest.param({}, 2, id="clock skew unknown"),
        pytest.param({"m1": 3.0, "m2": -4.0}, 1, id="one after another, with different clock skews"),
        pytest.param({"m1": 0.5, "m2": 0.5}, 2, id="overlapping, with the same clock skew"),
    ],
)
def test_clock_skew_is_corrected(skews: dict[str, float], most: int) -> None:
    at = {"m1": 100.0, "m2": 98.0}
    restarts = _restarts.collect_restarts(
        {
            host: {
                "restarts": {"etcd": {"at": moment, "seconds": 4.0}},
                **({"clock_skew": skews[host]} if skews else {}),
            }
            for host, moment in at.items()
        }
    )
    assert _restarts.count_max_concurrent(restarts) == most


def test_summary() -> None:
    observations = {
        "m1": {"restarts": {"etcd": {"at": 20.0, "seconds": 1.0}, "kubelet": {"at": 50.0, "seconds": 2.0}}},
        "m2": {"restarts": {"etcd": {"at": 10.0, "seconds": 3.5}}},
        "w1": {},
    }
    restarts = _restarts.collect_restarts(observations)
    assert [(restart.host, restart.component) for restart in restarts] == [
        ("m2", "etcd"),
        ("m1", "etcd"),
        ("m1", "kubelet"),
    ]
    assert _restarts.summarize(restarts) == [
        "etcd: restarted on m2, m1; not ready for 3.5 s at most (m2), 1 at a time",
        "kubelet: restarted on m1; not ready for 2.0 s at most (m1), 1 at a time",
    ]
