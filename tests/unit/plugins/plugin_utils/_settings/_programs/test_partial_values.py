"""Values that replace more than they name."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._programs import _partial_values
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions
from tests.defaults import DEFAULTS

DNS = "addons_coredns_resources"


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({DNS: {"limits": {"memory": "1Gi"}}}, "requests.cpu: 100m, requests.memory: 70Mi"),
        ({DNS: {"limits": {}, "requests": {"memory": "1Gi"}}}, "drops requests.cpu: 100m."),
        ({DNS: {"limits": {"memory": "1Gi", "cpu": "500m"}, "requests": {}}}, ""),
        ({DNS: {}}, ""),
        ({"masters_controllers": ["-ttl-controller"]}, "masters_controllers"),
        ({"masters_controller_manager_flags": {"controllers": "tokencleaner"}}, "masters_controller_manager_flags"),
        ({"masters_controllers": ["*", "-ttl-controller"]}, ""),
        ({"masters_admission_config": {"PodSecurity": {"exemptions": {"namespaces": []}}}}, "out kube-system"),
        ({"masters_admission_config": {"PodSecurity": {"exemptions": {"namespaces": ["kube-system", "a"]}}}}, ""),
        ({"masters_admission_config": {"PodSecurity": {"exemptions": {"usernames": []}}}}, ""),
    ],
)
def test_warning(variables: dict[str, Any], expected: str) -> None:
    known = _expressions.load_declared_variables()
    inventory = Inventory(
        groups={"masters": ["a", "b"]},
        variables={"a": variables, "b": variables},
        connections={},
        defaults=DEFAULTS,
        host_defaults={name: known.get_default(name) for name in known.specs},
    )
    warnings = _partial_values.find_warnings(inventory)
    assert [expected in warning for warning in warnings] == ([True] if expected else [])
