"""Settings of other installers in an inventory."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _other_tools
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions

DEFAULTS = {"cluster_version": "1.37.1", "cluster_domain": "cluster.local"}
INVENTORY = Inventory(groups={"masters": ["a"]}, variables={}, connections={"a": "192.0.2.1"}, defaults=DEFAULTS)


@pytest.mark.parametrize(
    ("found", "given", "remedy"),
    [
        pytest.param({"kube_version": "v1.36.4"}, [], "Set cluster_version", id="Kubespray"),
        pytest.param({"SERVICE_CIDR": "10.68.0.0/16"}, [], "Set cluster_service_network", id="kubeasz"),
        pytest.param({"kube_version": "v1.37.1"}, [], "", id="same as the default"),
        pytest.param({"kube_version": "v1.36.4"}, ["cluster_version"], "", id="ours is set too"),
        pytest.param(
            {"CLUSTER_DNS_DOMAIN": "cluster.local.", "MAX_PODS": 110, "ipv6_stack": False},
            [],
            "",
            id="what is built anyway",
        ),
        pytest.param({"MAX_PODS": 250}, [], "Set workers_kubelet_config", id="more pods"),
        pytest.param({"ipv6_stack": True}, [], "Set cluster_pod_network_ipv6", id="IPv6"),
        pytest.param({"k8s_nodename": "master-01"}, [], "Remove it", id="other name of the node"),
        pytest.param({"k8s_nodename": "a"}, [], "", id="same name of the node"),
        pytest.param({"api_endpoint": "192.0.2.100"}, [], "Set cluster_api_endpoint", id="virtual address"),
        pytest.param({"api_endpoint": "192.0.2.1"}, [], "", id="endpoint is a master"),
        pytest.param({"container_runtime": "podman"}, [], "", id="no runtime of Kubernetes"),
        pytest.param({"extra_server_args": ""}, [], "", id="empty"),
        pytest.param({"kube_network_plugin": "calico"}, [], "Set cluster_network ", id="other network"),
        pytest.param({"kube_network_plugin": "flannel"}, [], "", id="flannel"),
        pytest.param({"ip": "192.0.2.9"}, [], "Set node_address", id="other address"),
        pytest.param({"access_ip": "192.0.2.9"}, [], "Set node_address", id="other address for access"),
        pytest.param({"ip": "192.0.2.1"}, [], "", id="same address"),
        pytest.param({"ip": "dhcp"}, [], "", id="no address"),
        pytest.param({"ip": "192.0.2.9"}, ["node_address"], "", id="address is chosen"),
    ],
)
def test_problems(found: dict[str, Any], given: list[str], remedy: str) -> None:
    problems = _other_tools.find_problems(INVENTORY, found={"a": found}, given={"a": given})
    assert [problem.remedy[: len(remedy)] for problem in problems] == ([remedy] if remedy else [])


def test_no_name_of_another_tool_is_one_of_ours() -> None:
    assert {*_other_tools.NAMES, *_other_tools.COMMON_VARIABLES}.isdisjoint(
        _expressions.load_declared_variables().specs
    )


def test_ours_may_be_set_only_for_the_hosts_that_need_it() -> None:
    given = {"a": [], "e": ["etcd_data_directory"]}
    assert list(_other_tools.find_problems(INVENTORY, found={"a": {"etcd_data_dir": "/srv/etcd"}}, given=given)) == []


def test_common_names_count_only_in_the_groups_of_an_installer() -> None:
    assert [_other_tools.is_setting("dns_domain", groups=[group]) for group in ("kube_node", "workers")] == [
        True,
        False,
    ]


@pytest.mark.parametrize(
    ("name", "value", "given", "equivalent"),
    [
        ("kube_memory_reserved", "512Mi", [], "workers_kubelet_config"),
        ("system_reserved", True, [], "workers_kubelet_config"),
        ("kubelet_shutdown_grace_period", "60s", [], "workers_kubelet_config"),
        ("eviction_hard", {"memory.available": "1Gi"}, [], "workers_kubelet_config"),
        ("kubelet_node_custom_flags", ["--v=2"], [], "workers_kubelet_flags"),
        ("kube_proxy_strict_arp", True, [], "workers_kube_proxy_config"),
        ("metrics_server_enabled", True, [], "addons_metrics_server"),
        ("kube_memory_reserved", "512Mi", ["workers_kubelet_config"], ""),
        ("kube_reserved", False, [], ""),
        ("KUBE_RESERVED_ENABLED", "no", [], ""),
        ("kubelet_max_pods", 110, [], ""),
    ],
)
def test_setting_of_a_family_gives_a_warning(name: str, value: Any, given: list[str], equivalent: str) -> None:
    settings: dict[str, Any] = {"found": {"a": {name: value}}, "given": {"a": given}}
    assert _other_tools.is_setting(name, groups=[])
    assert list(_other_tools.find_problems(INVENTORY, **settings)) == []
    warnings = _other_tools.find_warnings(**settings)
    assert [name in text and f"Set {equivalent} " in text for text in warnings] == ([True] if equivalent else [])


def test_each_family_has_a_variable_of_ours() -> None:
    assert set(_other_tools.FAMILIES.values()) <= _expressions.load_declared_variables().specs.keys()
