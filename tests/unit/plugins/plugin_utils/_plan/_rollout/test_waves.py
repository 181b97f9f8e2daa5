"""The choice of the workers that change at the same time."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout import _rollout_plan, _waves
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _next_wave

HOSTS = list("abcdefg")
ALL = {host: host for host in HOSTS}


def limit(most, **uses):
    return {"name": "database", "most": most, "uses": uses}


def split(size=3, *, limits=(), drained=ALL, unguarded=(), canaries=()):
    rules = _waves.build_rules(size, limits=limits, drained=drained, unguarded=unguarded)
    return " ".join(map("".join, _rollout_plan.split_into_batches(HOSTS, "auto", waves=rules, canaries=canaries)))


@pytest.mark.parametrize(
    ("options", "waves"),
    [
        pytest.param({}, "a bcd efg", id="one worker, then full waves"),
        pytest.param({"size": 1}, "a b c d e f g", id="small cluster"),
        pytest.param({"canaries": ["e"]}, "e abc dfg", id="canary"),
        pytest.param({"limits": [limit(1, b=1, c=1, d=1)]}, "a bef cg d", id="one pod of an application"),
        pytest.param({"limits": [limit(2, b=1, c=1, d=1)]}, "a bce dfg", id="two pods"),
        pytest.param({"limits": [limit(1, b=1, c=1), limit(1, c=1, e=1)]}, "a bde cfg", id="two limits"),
        pytest.param({"limits": [limit(1, c=2, d=1)]}, "a bce dfg", id="node that exceeds a limit alone"),
        pytest.param({"limits": [limit(0, **dict.fromkeys(HOSTS, 5))]}, "a b c d e f g", id="no room at all"),
        pytest.param({"limits": [limit(1, b=1, c=1)], "drained": {}}, "a bcd efg", id="no drain moves no pod"),
        pytest.param({"limits": [limit(1, x=1, y=1)], "drained": {"b": "x", "c": "y"}}, "a bde cfg", id="node names"),
        pytest.param({"limits": None}, "a b c d e f g", id="API has not answered"),
        pytest.param({"limits": None, "drained": {"c": "c"}}, "a bde c fg", id="only drains need the API"),
        pytest.param({"drained": {}, "unguarded": ["b", "c"]}, "a b c def g", id="pods stop without a drain"),
    ],
)
def test_waves(options, waves):
    assert split(**options) == waves


def test_batch_of_the_user_wins():
    rules = _waves.build_rules(2, limits=[limit(1, b=1, c=1)], drained=ALL)
    assert _rollout_plan.split_into_batches(HOSTS, "4", waves=rules) == [["a"], list("bcde"), list("fg")]
    assert _rollout_plan.split_into_batches(HOSTS, "1", waves=rules) == [[host] for host in HOSTS]


@pytest.mark.parametrize(
    ("result", "has_seen_pending", "turns", "cause"),
    [
        pytest.param({"wave_limits": []}, False, "abcd", "", id="as planned"),
        pytest.param({"wave_limits": [limit(1, a=1, b=1, c=1)]}, False, "ad b c", "database", id="pods have moved"),
        pytest.param({"wave_limits": []}, True, "a b c d", "Pending", id="Pending pod"),
        pytest.param({"problem": "timed out"}, False, "a b c d", "timed out", id="API has not answered"),
    ],
)
def test_turns_of_a_planned_wave(result, has_seen_pending, turns, cause):
    wave = _next_wave.decide(list("abcd"), result=result, drained=ALL, has_seen_pending=has_seen_pending)
    assert " ".join(map("".join, wave.turns)) == turns
    assert [cause in line for line in _next_wave.describe(wave)] == ([True] if cause else [])


def test_names_from_the_cluster_stay_one_short_line():
    text = _waves.describe_limits([f"Kind\n{number}" for number in range(100)])
    assert "\n" not in text
    assert text.endswith("and 95 more")
