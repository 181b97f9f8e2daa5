"""Deprecated options and return values, with the real action plugins and the answer of a host."""

from __future__ import annotations

import importlib
from typing import Any
from unittest import mock

import pytest
from ansible.errors import AnsibleActionFail

WEB = {"name": "web", "files": [{"path": "/etc/web", "content": "x"}]}


class Task:
    """A task on a host that was not observed, and whose module returns this answer."""

    def __init__(self, module: str, answer: dict[str, Any], *, action: str = "", **arguments: Any) -> None:
        self._task = mock.MagicMock(
            check_mode=False, async_val=0, diff=False, action=f"quorate.kubernetes.{module}", args=arguments
        )
        plugin = importlib.import_module(f"ansible_collections.quorate.kubernetes.plugins.action.{action or module}")
        self._plugin = plugin.ActionModule(self._task, mock.MagicMock(), mock.MagicMock(), None, None, None)
        self._plugin._execute_module = self._execute
        self._plugin.identity = lambda _variables: {}
        self._answer = answer
        self.sent: list[tuple[dict[str, Any], bool]] = []

    def _execute(self, *_name: str, module_args: Any = None, **_others: Any) -> dict[str, Any]:
        self.sent.append((module_args, self._task.check_mode))
        return dict(self._answer)

    def run(self) -> dict[str, Any]:
        return dict(self._plugin.run(None, {"inventory_hostname": "m1"}))


@pytest.mark.parametrize(
    ("module", "action", "arguments", "name", "former", "value"),
    [
        ("cluster_info", "", {}, "blocked_pods", "held", [{"pod": "a/b"}]),
        ("etcd_quorum", "host_module", {}, "counts", "sum", {"voters": 3}),
        ("etcd_quorum", "host_module", {}, "new_leader", "handed_over_to", "m2"),
        ("host_reset", "host_module", {}, "backed_up", "moved_aside", {"/a": "/b"}),
        ("node", "", {"nodes": [{"name": "w1"}], "state": "drained"}, "daemonset_pods", "stayed", ["a/b"]),
    ],
)
def test_value_is_returned_under_both_names(
    *, module: str, action: str, arguments: dict[str, Any], name: str, former: str, value: Any
) -> None:
    result = Task(module, {name: value}, action=action, **arguments).run()
    assert (result[name], result[former]) == (value, value)


def test_value_that_is_not_returned_has_no_former_name() -> None:
    assert "handed_over_to" not in Task("etcd_quorum", {"counts": {}}, action="host_module").run()


def test_failure_of_a_component_says_whether_it_was_put_back() -> None:
    result = Task(
        "components", {"failed": True, "failure": {"rolled_back": True}}, components=[WEB], group="web", step="build"
    ).run()
    assert result == {"failed": True, "failure": {"rolled_back": True, "put_back": True}}


@pytest.mark.parametrize(
    ("actions", "step"),
    [({}, "keep"), ({"web": "start"}, "build"), ({"web": "update"}, "build"), ({"web": "stop"}, "change")],
)
def test_step_of_components(actions: dict[str, str], step: str) -> None:
    assert Task("components", {"actions": actions}, components=[WEB]).run()["step"] == step


def test_disturb_reaches_the_host_as_allow_restart() -> None:
    task = Task("components", {}, components=[WEB], disturb=False, refusals=[], apply=True)
    task.run()
    assert task.sent == [({"components": [WEB], "allow_restart": False}, False)]


@pytest.mark.parametrize("apply", [False, "no"])
def test_components_that_are_not_applied_run_in_check_mode_also_in_a_retry(apply: bool | str) -> None:
    task = Task("components", {"changed": True, "actions": {"web": "restart"}}, components=[WEB], apply=apply)
    assert [(result["changed"], result["step"]) for result in (task.run(), task.run())] == [(False, "change")] * 2
    assert task.sent == [({"components": [WEB]}, True)] * 2


def test_refused_components_are_not_touched_also_in_a_retry() -> None:
    task = Task("components", {}, components=[WEB], refusals=["One.", "Two."])
    assert [task.run(), task.run()] == [{"failed": True, "msg": "One.\nTwo."}] * 2
    assert task.sent == []


def test_invalid_value_of_a_deprecated_option_fails() -> None:
    with pytest.raises(AnsibleActionFail, match="apply"):
        Task("components", {}, components=[WEB], apply="perhaps").run()
