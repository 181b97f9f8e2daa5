"""The step reboot_plan: why a host reboots."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _processes
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout import _reboot_plan_step
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _model, _run_plan
from tests import tasks

KERNEL = "kernel 99.1 was installed after the last boot"
STATE: Mapping[str, Any] = {"reasons": [], "planned": False, "rebooted": False, "boot": "1"}


def plan(
    state: Mapping[str, Any] | None,
    **arguments: Any,
) -> dict[str, Any]:
    task = mock.MagicMock(check_mode=False, async_val=0, diff=False, args=arguments)
    plugin = tasks.load_step(_reboot_plan_step, task)
    variables = {
        "inventory_hostname": "m1",
        "cluster_topology": {"run": "7", "hosts": {"m1": {"kinds": []}}},
        "ansible_facts": {"host_observation": {"run": "7", "reboot": state}},
    }
    return plugin.run(None, variables)


@pytest.mark.parametrize(
    ("state", "arguments", "reasons"),
    [
        pytest.param({}, {}, [], id="no reason"),
        pytest.param({"reasons": [KERNEL]}, {}, [KERNEL], id="new kernel"),
        pytest.param(
            {"reasons": ["a\n2. m1: \x1b[2Krun this"]}, {}, ["a 2. m1: [2Krun this"], id="text that is not a reason"
        ),
        pytest.param({}, {"all": True}, ["reboot_all is set"], id="all hosts"),
        pytest.param({}, {"packages": ["libc6"]}, ["packages will be upgraded: libc6"], id="packages to upgrade"),
        pytest.param(
            {"planned": True}, {}, ["an interrupted run has not finished its reboot"], id="left by an interrupted run"
        ),
    ],
)
def test_reasons(state: dict[str, Any], arguments: dict[str, Any], reasons: list[str]) -> None:
    assert plan({**STATE, **state}, **arguments)["reasons"] == reasons


def test_run_with_all_hosts_continues_after_an_interruption() -> None:
    """Only the hosts that are left reboot, and those that need it for another reason."""
    _run_plan.save(_model.Plan(survey=_model.Survey(reboot_interrupted=["w1"])))
    assert plan(STATE, all=True)["reasons"] == []
    assert plan({**STATE, "planned": True}, all=True)["reasons"] == ["an interrupted run has not finished its reboot"]


def test_control_node_does_not_reboot_itself() -> None:
    state = {**STATE, "boot": _processes.read_boot_id()}
    assert plan(state)["reasons"] == []
    refused = plan({**state, "reasons": [KERNEL]})
    assert refused["failed"]
    assert "this run works on m1 itself" in refused["msg"]


def test_host_that_was_not_observed() -> None:
    assert "it was not observed" in plan(None)["msg"]
