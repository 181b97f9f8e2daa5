"""Settings of other installers in an inventory."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _expressions
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _other_tools
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory

INVENTORY = Inventory(groups={"masters": ["a"]}, variables={}, connections={"a": "192.0.2.1"}, defaults={"cluster_version": "1.37.1"})


@pytest.mark.parametrize(
    ("found", "given", "remedy"),
    [
        pytest.param({"kube_version": "v1.36.4"}, [], "Set cluster_version", id="Kubespray"),
        pytest.param({"SERVICE_CIDR": "10.68.0.0/16"}, [], "Set cluster_service_network", id="kubeasz"),
        pytest.param({"kube_version": "v1.37.1"}, [], "", id="same as the default"),
        pytest.param({"kube_version": "v1.36.4"}, ["cluster_version"], "", id="ours is set too"),
        pytest.param({"extra_server_args": ""}, [], "", id="empty"),
        pytest.param({"kube_network_plugin": "calico"}, [], "Remove it", id="other network"),
        pytest.param({"kube_network_plugin": "flannel"}, [], "", id="flannel"),
        pytest.param({"ip": "192.0.2.9"}, [], "Set node_address", id="other address"),
        pytest.param({"access_ip": "192.0.2.9"}, [], "Set node_address", id="other address for access"),
        pytest.param({"ip": "192.0.2.1"}, [], "", id="same address"),
        pytest.param({"ip": "dhcp"}, [], "", id="no address"),
        pytest.param({"ip": "192.0.2.9"}, ["node_address"], "", id="address is chosen"),
    ],
)
def test_problems(found: dict[str, Any], given: list[str], remedy: str) -> None:
    problems = _other_tools.problems(INVENTORY, found={"a": found}, given={"a": given})
    assert [problem.remedy[: len(remedy)] for problem in problems] == ([remedy] if remedy else [])


def test_no_name_of_another_tool_is_one_of_ours() -> None:
    assert _other_tools.NAMES.isdisjoint(_expressions.known().specs)
