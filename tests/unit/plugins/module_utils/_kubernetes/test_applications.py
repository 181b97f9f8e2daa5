"""When an application runs as well as before. tests/integration/api/test_drain.py has the waits."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _applications

from .test_replicas import owned_by, pod


@pytest.mark.parametrize(
    ("before", "now", "is_back"),
    [
        pytest.param((2, 2), (2, 2), True, id="as before"),
        pytest.param((2, 2), (1, 2), False, id="lost a pod"),
        pytest.param((1, 2), (1, 2), True, id="lacked a pod before"),
        pytest.param((1, 2), (0, 2), False, id="lost its last pod"),
        pytest.param((2, 2), (2, 5), True, id="scaled up"),
        pytest.param((5, 5), (2, 2), True, id="scaled down"),
        pytest.param((2, 2), (0, 0), True, id="scaled to zero"),
        pytest.param((9, 10), (8, 9), True, id="DaemonSet with a dead node, after a removal"),
        pytest.param((3, 5), (0, 2), False, id="scaled down, and down"),
        pytest.param((3, 2), (2, 2), True, id="in a rollout before"),
    ],
)
def test_whether_an_application_is_back(before: Any, now: Any, is_back: bool) -> None:
    assert _applications.is_back(before, now) == is_back


@pytest.mark.parametrize(
    ("owner", "policy", "name"),
    [
        (owned_by("StatefulSet", "db"), "Always", "StatefulSet shop/db"),
        (owned_by("StatefulSet", "db", apiVersion="example.com/v1"), "Always", "StatefulSet.example.com shop/db"),
        (owned_by("Job", "report", apiVersion="batch/v1"), "OnFailure", "None"),
        (owned_by("Node", "w1", apiVersion="v1"), "Always", "None"),
        ({}, "Always", "None"),
    ],
)
def test_application_of_a_pod(owner: dict[str, Any], policy: str, name: str) -> None:
    assert str(_applications.find_application(pod(spec={"restartPolicy": policy}, **owner))) == name
