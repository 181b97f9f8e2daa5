"""The targets of Prometheus for a cluster."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats import _scraping


def topology(*, metrics: bool = True, balanced: bool = True) -> dict[str, Any]:
    kinds = {"e1": ["etcd"], "m1": ["master", "node"], "w1": ["node", "worker"]}
    hosts = {
        name: {"address": f"192.0.2.{number}", "kinds": [*kinds[name], *(["node_metrics"] if metrics else [])]}
        for number, name in enumerate(kinds, 1)
    }
    return {
        "api": {"port": 8443, "balanced": balanced},
        "hosts": {**hosts, "spare": {"address": "", "kinds": []}},
        "in_use": [*hosts],
    }


def targets(**settings: bool) -> dict[str, list[str]]:
    return {job.name: [*job.targets.values()] for job in _scraping.list_jobs(topology(**settings))}


def test_targets_of_each_component() -> None:
    assert targets() == {
        "kube-apiserver": ["192.0.2.2:8443"],
        "kube-controller-manager": ["192.0.2.2:10257"],
        "kube-scheduler": ["192.0.2.2:10259"],
        "kubelet": ["192.0.2.2:10250", "192.0.2.3:10250"],
        "cadvisor": ["192.0.2.2:10250", "192.0.2.3:10250"],
        "kube-proxy": ["192.0.2.2:10249", "192.0.2.3:10249"],
        "etcd": ["192.0.2.1:2381"],
        "node-exporter": ["192.0.2.1:9100", "192.0.2.2:9100", "192.0.2.3:9100"],
        "api-load-balancer": ["192.0.2.2:8405", "192.0.2.3:8405"],
    }


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        pytest.param({"balanced": False}, {*targets()} - {"api-load-balancer"}, id="no load balancer"),
        pytest.param(
            {"metrics": False}, {"kube-apiserver", "kubelet", "cadvisor"}, id="no access to the loopback address"
        ),
    ],
)
def test_components_without_metrics_have_no_targets(settings: dict[str, bool], expected: set[str]) -> None:
    assert {*targets(**settings)} == expected


def test_only_controllers_have_another_name_in_their_certificate() -> None:
    names = {
        entry["job_name"]
        for entry in _scraping.build_prometheus_config(topology())["scrape_configs"]
        if "server_name" in entry["tls_config"]
    }
    assert names == {"kube-controller-manager", "kube-scheduler"}


def test_objects_of_the_operator_have_the_same_targets() -> None:
    *scraping, rule = _scraping.build_operator_objects(topology(), {"groups": []})
    configuration = _scraping.build_prometheus_config(topology())["scrape_configs"]
    assert [entry["spec"]["staticConfigs"] for entry in scraping] == [
        entry["static_configs"] for entry in configuration
    ]
    assert rule["spec"] == {"groups": []}
