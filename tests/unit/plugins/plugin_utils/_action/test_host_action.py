"""Filter for the facts that a module result may set."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action._host_action import (
    with_allowed_facts,
    with_silent_discovery,
)

ALLOWED = frozenset({"host_observation"})


@pytest.mark.parametrize(
    ("facts", "allowed"),
    [
        pytest.param(None, None, id="no facts"),
        pytest.param(
            {"host_observation": {"clock": 1}}, {"host_observation": {"clock": 1}}, id="fact documented by the module"
        ),
        pytest.param(
            {"discovered_interpreter_python": "/usr/bin/python3"},
            {"discovered_interpreter_python": "/usr/bin/python3"},
            id="fact of Ansible",
        ),
        pytest.param({"workers_kubelet_unit_template": "pki/kubernetes/ca.key"}, None, id="variable of a role"),
        pytest.param(
            {"host_observation": {}, "pki_authorities": {}},
            {"host_observation": {}},
            id="fact that only the control node sets",
        ),
    ],
)
def test_only_allowed_facts_remain(facts: dict[str, Any] | None, allowed: dict[str, Any] | None) -> None:
    result = {"changed": False, **({"ansible_facts": facts} if facts is not None else {})}
    assert with_allowed_facts(result, facts=ALLOWED) == {
        "changed": False,
        **({"ansible_facts": allowed} if allowed else {}),
    }


def test_no_host_chooses_the_interpreter_of_others() -> None:
    result = {"ansible_facts": {"discovered_interpreter_python": "/tmp/program"}}
    assert with_allowed_facts(result, facts=ALLOWED, shared=True) == {}


@pytest.mark.parametrize(
    ("configured", "given", "used"),
    [
        pytest.param("auto", {}, "auto_silent", id="defaults"),
        pytest.param("auto", {"ansible_python_interpreter": "/opt/python"}, "/opt/python", id="inventory"),
        pytest.param("/opt/python", {}, None, id="ansible.cfg"),
    ],
)
def test_only_the_default_discovery_is_silenced(
    configured: str, given: dict[str, str], used: str | None, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("ansible.constants.INTERPRETER_PYTHON", configured)
    assert with_silent_discovery(given).get("ansible_python_interpreter") == used
    delegated = with_silent_discovery({"ansible_delegated_vars": {"m1": given}}, delegate="m1")
    assert delegated["ansible_delegated_vars"]["m1"].get("ansible_python_interpreter") == used
