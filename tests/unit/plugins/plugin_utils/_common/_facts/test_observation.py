"""The fact host_observation: how it is read and updated during a run."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._facts import _observation

CURRENT = {"run": "7", "files": {"/a": 1}}
OLD = {"run": "6", "files": {"/a": 1}}
RUN = {"cluster_topology": {"run": "7"}}


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        pytest.param({}, {}, id="not observed"),
        pytest.param({**RUN}, {}, id="not observed in this run"),
        pytest.param({**RUN, "ansible_facts": {"host_observation": CURRENT}}, CURRENT, id="fact"),
        pytest.param({**RUN, "host_observation": CURRENT}, CURRENT, id="injected fact"),
        pytest.param(
            {**RUN, "ansible_facts": {"host_observation": CURRENT}, "host_observation": OLD},
            CURRENT,
            id="fact takes precedence over the injected fact",
        ),
        pytest.param({**RUN, "ansible_facts": {"host_observation": OLD}}, {}, id="cached fact of an earlier run"),
        pytest.param(
            {"ansible_facts": {"host_observation": {"run": "", "files": {}}}},
            {"run": "", "files": {}},
            id="without a topology",
        ),
        pytest.param({"ansible_facts": {"host_observation": {"files": {}}}}, {}, id="incomplete observation"),
        pytest.param({**RUN, "ansible_facts": None}, {}, id="no facts"),
    ],
)
def test_current_observation(variables: dict[str, Any], expected: dict[str, Any]) -> None:
    assert _observation.get_current(variables) == expected


def test_observations_of_hosts() -> None:
    hostvars = {
        "m1": {"ansible_facts": {"host_observation": CURRENT}},
        "m2": {"ansible_facts": {"host_observation": OLD}},
    }
    assert _observation.get_for_hosts(["m1", "m2", "m3"], hostvars, run="7") == {"m1": CURRENT, "m2": {}, "m3": {}}


@pytest.mark.parametrize(
    ("part", "merged"),
    [
        pytest.param({}, {"a": {"x": 1, "y": 1}, "b": 2}, id="no update"),
        pytest.param({"a": {"y": 2, "z": 3}}, {"a": {"x": 1, "y": 2, "z": 3}, "b": 2}, id="entries of a section"),
        pytest.param({"a": {"x": None}}, {"a": {"x": None, "y": 1}, "b": 2}, id="null marks a deleted file"),
        pytest.param(
            {"a": {"x": {"deep": 1}}}, {"a": {"x": {"deep": 1}, "y": 1}, "b": 2}, id="entries are replaced, not merged"
        ),
        pytest.param(
            {"b": 3, "c": {"n": 1}}, {"a": {"x": 1, "y": 1}, "b": 3, "c": {"n": 1}}, id="values and new sections"
        ),
    ],
)
def test_update_is_merged(part: dict[str, Any], merged: dict[str, Any]) -> None:
    observation = {"a": {"x": 1, "y": 1}, "b": 2}
    assert _observation.merge(observation, part) == merged
    assert observation == {"a": {"x": 1, "y": 1}, "b": 2}, "the fact of the host must not change in place"


def test_module_result_updates_the_fact() -> None:
    result = _observation.with_updated_facts(
        {"changed": True, "observation": {"files": {"/b": 2}}}, {**RUN, "ansible_facts": {"host_observation": CURRENT}}
    )
    assert result["ansible_facts"] == {"host_observation": {"run": "7", "files": {"/a": 1, "/b": 2}}}
    assert result["changed"] is True


def test_module_result_without_an_observation_does_not_update_the_fact() -> None:
    assert _observation.with_updated_facts({"failed": True}, {"ansible_facts": {"host_observation": CURRENT}}) == {
        "failed": True
    }


def test_observations_of_the_cluster_have_only_observed_hosts() -> None:
    hostvars = {"m1": {"ansible_facts": {"host_observation": CURRENT}}, "m2": {}}
    assert _observation.get_for_cluster({"hosts": {"m1": {}, "m2": {}, "m3": {}}, "run": "7"}, hostvars) == {
        "m1": CURRENT
    }
