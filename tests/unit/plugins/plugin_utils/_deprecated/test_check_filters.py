"""The deprecated filters that check hosts, settings and removals."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _filters


def members(*, dead: str = "") -> list[dict[str, Any]]:
    return [
        {"name": name, "id": name, "learner": False, "healthy": name != dead, "cause": ""}
        for name in ("m1", "m2", "m3")
    ]


@pytest.mark.parametrize(
    ("present", "changes"),
    [
        pytest.param('{"Network": "b"}', ['Network from "b" to "a"'], id="changed"),
        pytest.param('{"Network": "a", "SubnetLen": 26}', [], id="allowed change"),
        pytest.param(None, [], id="no file"),
        pytest.param("{", [], id="damaged file"),
    ],
)
def test_flannel_changes(present: str | None, changes: list[str]) -> None:
    assert _filters.flannel_changes({"Network": "a"}, present) == changes


@pytest.mark.parametrize(
    ("noted", "changes"), [('{"a": 2, "c": 1}', ["a from 2 to 1"]), (None, []), ('{"a": 2', []), ("5", [])]
)
def test_setting_changes(noted: str | None, changes: list[str]) -> None:
    assert _filters.setting_changes({"a": 1, "b": 2}, noted) == changes


def test_host_problems() -> None:
    observation = {
        "platform": {"architecture": "amd64", "python": "3.11.2"},
        "clock_skew": 9.0,
        "components": {"etcd": {}},
        "strangers": [],
        "kernel": {"cgroup": 2, "modules": True, "features": {}},
    }
    arguments: dict[str, Any] = {"kinds": ["etcd", "node", "worker"], "free_space": 0, "features": ["overlay"]}
    [problem] = _filters.host_problems(observation, clock_skew=5, **arguments)
    assert "clock" in problem
    assert _filters.host_problems(observation, clock_skew=10, **arguments) == []
    [problem] = _filters.host_problems({**observation, "strangers": ["kubelet"]}, clock_skew=10, **arguments)
    assert "kubelet" in problem


@pytest.mark.parametrize(
    ("dead", "names", "refused"),
    [
        pytest.param("", [], "", id="nobody"),
        pytest.param("m3", ["m3"], "", id="the dead one"),
        pytest.param("m3", ["m2"], "m2", id="a healthy one, while another is dead"),
        pytest.param("", ["m3", "m2"], "m2", id="the second leaves one of two"),
    ],
)
def test_etcd_removal_problem(dead: str, names: list[str], refused: str) -> None:
    assert _filters.etcd_removal_problem(members(dead=dead), names).partition(" ")[0] == refused


@pytest.mark.parametrize(
    ("dead", "drained", "refused"), [("", [{"name": "m3"}], False), ("m3", [], False), ("m2", [{"name": "m3"}], True)]
)
def test_removal_plan(dead: str, drained: list[dict[str, str]], refused: bool) -> None:
    plan = _filters.removal_plan(
        {"leaving": {"m3": {"kinds": ["etcd", "master", "node"]}}},
        hosts=["m3"],
        members=[],
        inventory=["m1", "m2", "m3"],
        dead=[dead] if dead == "m3" else [],
        etcd=members(dead=dead),
        nodes=[{"name": name, "ready": name != dead} for name in ("m1", "m2", "m3")],
    )
    assert (plan["members"], plan["drained"], plan["forgotten"]) == (["m3"], drained, [{"name": "m3"}])
    assert bool(plan["problems"]) is refused
    assert "m3" in " ".join(plan["sentences"])
