"""Requests to the Kubernetes API: long waits in several module runs, and client certificates."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any
from unittest import mock

import pytest
from ansible.errors import AnsibleActionFail, AnsibleConnectionFailure

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _api, _host_action
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _executions


@pytest.mark.parametrize(
    ("total", "parts"),
    [
        pytest.param(0, [0], id="no wait"),
        pytest.param(5, [5], id="short wait"),
        pytest.param(14, [14], id="short remainder is merged"),
        pytest.param(16, [10, 6], id="two parts"),
        pytest.param(60, [10, 20, 30], id="one minute"),
        pytest.param(300, [10, 20, 40, 60, 60, 60, 50], id="five minutes"),
    ],
)
def test_wait_parts(total: float, parts: list[float]) -> None:
    slices = list(_api.split_wait(total))
    assert [seconds for seconds, _last in slices] == parts
    assert [last for _seconds, last in slices] == [False] * (len(parts) - 1) + [True]


def test_one_hour_needs_few_module_runs() -> None:
    assert len(list(_api.split_wait(3600))) < 65


@pytest.mark.parametrize("rounds", [1, 3])
def test_each_further_round_of_a_wait_is_counted_as_a_repeat(rounds: int) -> None:
    action = mock.MagicMock()
    action.run_module.side_effect = [*[{"waiting": ["a pod"]}] * (rounds - 1), {"waiting": []}]
    with mock.patch.object(_executions, "record") as note:
        result = _api.ApiAction.poll(action, {}, timeout=300, merge=_api.merge_wait_status)
    assert (result["executions"], [call.kwargs["kind"] for call in note.call_args_list]) == (
        rounds,
        [_executions.REPEAT] * (rounds - 1),
    )


def test_changes_come_from_the_first_run_and_the_wait_from_the_last() -> None:
    first = {"changed": True, "diff": ["d"], "objects": ["o"], "waiting": ["a"]}
    last = {"changed": False, "diff": [], "objects": ["p"], "waiting": [], "failed": True, "msg": "no"}
    merged = _api.merge_wait_status(first, last)
    assert merged == {"changed": True, "diff": ["d"], "objects": ["o"], "waiting": [], "failed": True, "msg": "no"}


TOPOLOGY = {
    "hosts": {"m1": {"kinds": ["master", "node"]}, "w1": {"kinds": ["node", "worker"]}, "e1": {"kinds": ["etcd"]}},
    "leaving": {"w2": {"kinds": ["worker"]}},
}


@pytest.mark.parametrize(
    ("host", "refused"),
    [
        pytest.param("m1", False, id="master"),
        pytest.param("w1", True, id="worker"),
        pytest.param("w2", True, id="worker that is being removed"),
        pytest.param("e1", True, id="etcd host"),
        pytest.param("localhost", False, id="control node, which has the CAs"),
    ],
)
def test_only_masters_and_the_control_node_get_an_admin_certificate(host: str, *, refused: bool) -> None:
    assert bool(_api.find_identity_problem(host, TOPOLOGY)) is refused


@pytest.mark.parametrize(
    ("delegate_to", "error", "words"),
    [
        pytest.param(
            "m1",
            AnsibleActionFail,
            "m1, the master from which this run changes nodes, does not answer: no route",
            id="master",
        ),
        pytest.param(None, AnsibleConnectionFailure, "no route", id="host itself"),
    ],
)
def test_unreachable_master_is_not_reported_as_an_unreachable_host(
    delegate_to: str | None, error: type[Exception], words: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    def fail(*_arguments: Any, **_options: Any) -> None:
        raise AnsibleConnectionFailure("no route")

    monkeypatch.setattr(_host_action.HostAction, "_execute_module", fail)
    action = object.__new__(_api.ApiAction)
    action._task = SimpleNamespace(delegate_to=delegate_to)
    with pytest.raises(error, match=words):
        action._execute_module()
