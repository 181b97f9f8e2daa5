"""Validation of the observation that a host returns."""

from __future__ import annotations

import copy
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._facts._observation_shape import find_problem
from tests import observations

FILE = {"digest": "00", "mode": "0600", "owner": "root", "group": "root", "changed": 1.0}
UNIT = {
    "active": "active",
    "enabled": True,
    "static": False,
    "invocation": "",
    "process": True,
    "program": "",
    "inputs": "",
    "started": 1.0,
}
COMPONENT = {
    "unit": UNIT,
    "directories": {"/etc/x": ["0755", "root", "root"], "/y": None},
    "users": {},
    "recorded": [],
    "replaced": "",
    "reloaded": "",
}
NODE = {
    "metadata": {"name": "w1", "labels": {"a": "b"}, "annotations": None},
    "spec": {"taints": [{"key": "a", "effect": "NoSchedule"}], "unschedulable": None},
    "status": {
        "conditions": [{"type": "Ready", "status": "True", "message": None}],
        "nodeInfo": {"swap": {"capacity": 0}},
    },
}
COMPLETE: dict[str, Any] = {
    **observations.ordinary("192.0.2.1"),
    "artifacts": {"/opt/a": "00"},
    "certificates": {
        "/a.crt": {"pem": None, "key": "/a.key", "key_matches": False, "public_key": "", "authority": "etcd"}
    },
    "clock": 1.5,
    "commands": {"haproxy": None},
    "components": {"kubelet": COMPONENT},
    "contents": {"/etc/x": None},
    "etcd": {"free": 1, "trouble": None, "quorum": False, "member": None, "cluster": None, "sd_card": False},
    "files": {"/etc/x": FILE, "/etc/y": None},
    "kernel": {
        "features": {"overlay": True},
        "modules": True,
        "cgroup": 2,
        "swap": False,
        "memory": 1,
        "memory_cgroup": True,
        "memory_class": 8,
        "cpus": 4,
    },
    "node": NODE,
    "objects": {"access": None},
    "compressions": ["zlib"],
    "platform": {"architecture": "amd64", "kernel": "6.1", "python": "3.11", "hostname": "w1", "system": "debian 12"},
    "probes": {"/a": "absent"},
    "reboot": {"reasons": ["a new kernel"], "planned": False, "rebooted": False, "boot": "1 2"},
    "space": {"/opt": 1},
    "unmanaged_services": [],
}


def test_complete_observation_is_valid() -> None:
    assert find_problem(COMPLETE, whole=True) == ""


@pytest.mark.parametrize(
    ("path", "value", "expected"),
    [
        pytest.param(["clock"], float("nan"), "observation.clock is not a number", id="NaN as a number"),
        pytest.param(["clock"], 10**400, "observation.clock is not a number", id="number that is too large"),
        pytest.param(["kernel", "memory"], 1.5, "observation.kernel.memory is not a whole number", id="fraction"),
        pytest.param(["clock"], True, "observation.clock is not a number", id="Boolean as a number"),
        pytest.param(
            ["components"], ["kubelet"], "observation.components is not a mapping of names", id="list as a mapping"
        ),
        pytest.param(
            ["components", "kubelet", "unit"],
            {},
            "observation.components['kubelet'].active is missing",
            id="empty unit",
        ),
        pytest.param(
            ["files", "/etc/x", "digest"],
            {"a": 1},
            "observation.files['/etc/x'].digest is not a string",
            id="mapping as text",
        ),
        pytest.param(["compressions"], "zlib", "observation.compressions is not a list", id="text as a list"),
        pytest.param(["node"], {"metadata": {}}, "observation.node.spec is missing", id="incomplete node"),
        pytest.param(
            ["node", "metadata", "labels"],
            {"a": {"b": "c"}},
            "observation.node.metadata.labels['a'] is not a string",
            id="mapping as a label",
        ),
        pytest.param(["contents"], {"/a": "x" * 5_000_000}, "observation has more than 4 MiB", id="too large"),
        pytest.param(
            ["run"], "another run", "observation.run is unknown", id="section that only the control node sets"
        ),
    ],
)
def test_problem_names_the_invalid_value(path: list[str], value: Any, expected: str) -> None:
    observation = copy.deepcopy(COMPLETE)
    parent = observation
    for name in path[:-1]:
        parent = parent[name]
    parent[path[-1]] = value
    assert find_problem(observation, whole=True) == expected.replace("['kubelet'].active", "['kubelet'].unit.active")


@pytest.mark.parametrize("name", sorted(COMPLETE))
def test_missing_section_is_a_problem(name: str) -> None:
    assert (
        find_problem({key: value for key, value in COMPLETE.items() if key != name}, whole=True)
        == f"observation.{name} is missing"
    )


def test_whole_observation_may_have_optional_sections_but_no_restarts() -> None:
    assert find_problem({**COMPLETE, "lost_address": "192.0.2.1", "trusted_cas": {}}, whole=True) == ""
    assert find_problem({**COMPLETE, "lost_address": 1}, whole=True) == "observation.lost_address is not a string"
    assert find_problem({**COMPLETE, "restarts": {}}, whole=True) == "observation.restarts is unknown"


def test_update_from_a_module_may_have_only_some_sections() -> None:
    assert find_problem({"files": {"/a": FILE}, "restarts": {"kubelet": {"at": 1, "seconds": 2.5}}}, whole=False) == ""
    assert find_problem({"files": {"/a": FILE}, "other": 1}, whole=False) == "observation.other is unknown"
