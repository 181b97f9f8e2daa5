"""What a run says that it could not check."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._connections import _gaps
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._connections._answers import Answers
from tests.observations import NETWORK

STATE = {"is_running": True}
CHECKED = Answers(STATE, pod_versions=(4,))


@pytest.mark.parametrize(
    ("network", "new", "old", "expected"),
    [
        ({}, CHECKED, CHECKED, None),
        pytest.param({}, Answers(STATE), Answers(), None, id="only node so far"),
        ({}, Answers(STATE), Answers(error="timed out"), "repaired w1"),
        ({"is_own": True}, Answers(STATE), Answers(STATE), "ports of w2, but not the pod network"),
        ({}, Answers(STATE, pod_versions=(4,), pod_problem="No plugin."), CHECKED, "not from a pod: No plugin."),
        ({"pods": ["10.244.0.0/16", "fd00::/52"]}, CHECKED, CHECKED, "of w2 was not checked"),
    ],
)
def test_gaps(network, new, old, expected):
    topology = {"nodes": ["w1", "w2"], "network": {**NETWORK, **network}}
    steps = _gaps.suggest_tests(topology, {"w1": old, "w2": new}, new=["w2"], peers={"w1": ["w2"], "w2": ["w1"]})
    assert [expected in step for step in steps] == ([True] if expected else [])
