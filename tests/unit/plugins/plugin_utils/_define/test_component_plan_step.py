"""The step component_plan: its result for a host, and the groups that the host joins."""

from __future__ import annotations

import hashlib
from typing import Any
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _component_plan_step, _host_definition
from tests import tasks

from .test_components_action import WEB, observation


def run(observed: dict[str, Any] | None, **arguments: Any) -> dict[str, Any]:
    task = mock.MagicMock(check_mode=False, async_val=0, diff=False, args={"part": "node"})
    plugin = tasks.load_step(_component_plan_step, task)
    topology = {"inventory_hostname": "m1", "cluster_topology": {"run": "7"}}
    with mock.patch.object(_host_definition, "read_part", return_value={"components": [WEB], **arguments}):
        return plugin.run(None, {**topology, "ansible_facts": {"host_observation": observed}})


@pytest.mark.parametrize(
    ("active", "action_of_host", "actions", "plan"),
    [
        pytest.param("active", "unchanged", {}, [], id="up to date"),
        pytest.param("failed", "start", {"web": "start"}, ["start web.service (it is failed)"], id="failed component"),
    ],
)
def test_plan(active: str, action_of_host: str, actions: dict[str, str], plan: list[str]) -> None:
    result = run(observation(active=active))
    assert [result["changed"], result["action"], result["actions"], result["plan"]] == [
        False,
        action_of_host,
        actions,
        plan,
    ]


@pytest.mark.parametrize(
    ("observed", "arguments", "words"),
    [
        pytest.param(None, {}, "was not observed in this run", id="host not observed"),
        pytest.param(observation(run="6"), {}, "was not observed in this run", id="observed by another run"),
        pytest.param(
            observation(), {"components": [{"name": "web.service"}]}, "is not a component name", id="invalid definition"
        ),
    ],
)
def test_failures(observed: dict[str, Any] | None, arguments: dict[str, Any], words: str) -> None:
    result = run(observed, **arguments)
    assert result["failed"]
    assert words in result["msg"]


def test_playbook_can_give_the_action() -> None:
    assert run(observation(active="failed"), action="join")["action"] == "join"


@pytest.mark.parametrize(
    ("on_host", "wanted", "differs"),
    [
        ("daily", "daily", False),
        ("daily", "hourly", True),
        (None, "daily", True),
        ("daily", None, True),
        (None, None, False),
    ],
)
def test_files_without_a_component(on_host, wanted, differs):
    observed = observation()
    file = on_host and {"digest": hashlib.sha256(on_host.encode()).hexdigest()}
    result = run(
        {**observed, "files": {**observed["files"], "/etc/timer": file}},
        files=[{"path": "/etc/timer", "content": wanted}],
    )
    assert result["differing_files"] == (["/etc/timer"] if differs else [])


def test_override_stops_a_change_of_files_but_not_a_start() -> None:
    observed = {
        **observation(active="failed"),
        "overrides": {"web": {"blocking": ["/a.conf replaces it."], "settings": {}}},
    }
    assert run(observed)["actions"] == {"web": "start"}
    assert "/a.conf replaces it." in run(observed, components=[{**WEB, "unit": "[Service]\nExecStart=/new\n"}])["msg"]


def test_process_that_deviates_is_restarted() -> None:
    observed = observation()
    observed["components"]["web"]["unit"]["process"] = True
    observed["components"]["web"]["deviations"] = ["it runs with another flag"]
    assert run(observed)["plan"] == ["restart web.service (it runs with another flag)"]
