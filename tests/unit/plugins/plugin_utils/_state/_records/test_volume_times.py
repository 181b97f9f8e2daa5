"""What the records keep of the backups of volumes."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._status._model import LAST_BACKUP
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _volume_times

CLAIM = {"subject": "shop/data", "cause": LAST_BACKUP, "name": "daily", "since": 100.5}


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        pytest.param({}, {"shop/data": 100}, id="saved"),
        pytest.param({"since": 0.0}, {"shop/data": 0}, id="never"),
        pytest.param({"since": float("inf")}, {"shop/data": 1000}, id="future"),
        pytest.param({"name": ""}, {}, id="no schedule"),
        pytest.param({"cause": "has failed"}, {}, id="other symptom"),
        pytest.param({"subject": 'a/b"} 1\nup{a="'}, {}, id="no name of a claim"),
        pytest.param({"since": float("nan")}, {}, id="no time"),
    ],
)
def test_symptom(change, expected):
    assert _volume_times.select_oldest({"symptoms": [{**CLAIM, **change}]}, now=1000) == expected


@pytest.mark.parametrize("result", [{}, {"symptoms": [], "failure": "timed out"}, {"symptoms": "text"}])
def test_failed_probe_is_no_answer(result):
    assert _volume_times.select_oldest(result, now=1000) is None


def test_many_claims_hide_none_that_was_never_saved():
    symptoms = [{**CLAIM, "subject": f"shop/data-{number}"} for number in range(100)]
    times = _volume_times.select_oldest({"symptoms": [*symptoms, {**CLAIM, "subject": "z/z", "since": 0}]}, now=1000)
    assert (len(times), times["z/z"]) == (_volume_times.MAX_CLAIMS, 0)
