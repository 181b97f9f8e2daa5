"""Which pod of DNS a restore restarts next."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _restored_plan


def pod(words):
    name, *states = words.split()
    about = {"name": name, "creationTimestamp": f"1970-01-01T00:0{2 if 'new' in states else 0}:00Z"}
    status = {"conditions": [{"type": "Ready", "status": str("unready" not in states)}]}
    return {"metadata": {**about, **({"deletionTimestamp": "now"} if "ending" in states else {})}, "status": status}


@pytest.mark.parametrize(
    ("pods", "replicas", "expected"),
    [
        pytest.param(["a", "b lags"], 2, "b", id="only one that lags"),
        pytest.param(["a lags", "b lags"], 2, "a", id="one at a time"),
        pytest.param(["a ending", "b lags", "c lags"], 3, None, id="no replacement yet"),
        pytest.param(["a new unready", "b lags", "c lags"], 3, None, id="replacement does not start"),
        pytest.param(["a ending", "b lags", "c new"], 2, "b", id="former pod never ends"),
        pytest.param(["a unready", "b lags"], 2, None, id="last ready one"),
        pytest.param(["a unready", "b lags", "c lags"], 3, "b", id="another one is broken"),
        pytest.param(["a lags"], 1, "a", id="single replica"),
        pytest.param(["a new lags", "b"], 2, None, id="never twice"),
    ],
)
def test_next_restart(pods, replicas, expected):
    lagging = [words.split()[0] for words in pods if "lags" in words]
    found = _restored_plan.choose_next_restart(
        [pod(words) for words in pods], lagging=lagging, replicas=replicas, since=60
    )
    assert (found and found["metadata"]["name"]) == expected
