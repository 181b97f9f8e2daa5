"""The targets of Prometheus for a cluster."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._monitoring import _scraping
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._network import _metrics_urls


def topology(*, metrics: bool = True, balanced: bool = True) -> dict[str, Any]:
    kinds = {"e1": ["etcd"], "m1": ["master", "node"], "w1": ["node", "worker"]}
    hosts = {
        name: {
            "name": f"node-{name}",
            "expects": {"moved_metrics": {}},
            "address": f"192.0.2.{number}",
            "kinds": [*kinds[name], *(["node_metrics"] if metrics else [])],
        }
        for number, name in enumerate(kinds, 1)
    }
    return {
        "addons": ["velero"],
        "api": {"port": 8443, "balanced": balanced},
        "hosts": {**hosts, "spare": {"address": "", "kinds": []}},
        "in_use": [*hosts],
    }


def targets(**settings: bool) -> dict[str, list[str]]:
    return {
        job.name: [one.endpoint for one in job.targets.values()] for job in _scraping.list_jobs(topology(**settings))
    }


@pytest.mark.parametrize(("label", "expected"), [("", None), ("staging", {"cluster": "staging"})])
def test_alerts_name_a_cluster_that_has_a_label(label: str, expected: object) -> None:
    config = _scraping.build_prometheus_config({**topology(), "label": label})
    assert config["global"].get("external_labels") == expected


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


def test_velero_is_read_through_the_api_servers_once_an_addon_allows_it() -> None:
    jobs = {job.name: job for job in _scraping.list_jobs({**topology(), "addons": ["velero", "velero-metrics"]})}
    assert jobs["velero"].targets == jobs["kube-apiserver"].targets
    assert jobs["velero"].path.endswith("/proxy/metrics")
    assert "velero" not in targets()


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


def find_static_config(cluster: dict[str, Any], job: str, **options: Any) -> dict[str, Any]:
    configs = _scraping.build_prometheus_config(cluster, **options)["scrape_configs"]
    return next(config["static_configs"][0] for config in configs if config["job_name"] == job)


@pytest.mark.parametrize(
    ("component", "setting", "target", "backend"),
    [
        ("kubelet", 11250, "https://192.0.2.2:11250", None),
        ("kube-proxy", "127.0.0.1:11249", "https://192.0.2.2:11249", "127.0.0.1:11249"),
        ("kube-proxy", "[::1]:11249", "https://192.0.2.2:11249", "[::1]:11249"),
        ("kube-proxy", "0.0.0.0:11249", "http://192.0.2.2:11249", None),
        ("kube-proxy", "::", "http://192.0.2.2:10249", None),
        ("kube-proxy", "198.51.100.1", "http://198.51.100.1:10249", None),
        ("etcd", "http://localhost:12381", "https://192.0.2.1:12381", "127.0.0.1:12381"),
        ("etcd", "https://0.0.0.0:2381", "https://192.0.2.1:2381", None),
        ("etcd", "https://0.0.0.0:1,http://0.0.0.0:2", "http://192.0.2.1:2", None),
        ("etcd", "http://0.0.0.0:2381", "http://192.0.2.1:2381", None),
        ("etcd", "http://127.0.0.1:2381,http://192.0.2.1:2381", "http://192.0.2.1:2381", None),
        ("etcd", ["http://192.0.2.1:1", "http://127.0.0.1:2"], "https://192.0.2.1:2", "127.0.0.1:2"),
        ("etcd", "https://127.0.0.1:1, http://127.0.0.1:2", "https://192.0.2.1:2", "127.0.0.1:2"),
    ],
)
def test_target_and_proxy_follow_a_moved_port(component: str, setting: Any, target: str, backend: str | None) -> None:
    cluster = topology()
    host = cluster["hosts"]["e1" if component == "etcd" else "m1"]
    moved = {component: _metrics_urls.parse_setting(component, setting, default_port=10249)}
    host["expects"]["moved_metrics"] = moved
    config = find_static_config(cluster, component)
    assert f"{config['labels'].get('__scheme__', 'https')}://{config['targets'][0]}" == target
    proxied = _metrics_urls.get_local(host["kinds"], balanced=True, moved=moved)
    assert proxied.get(component) == (backend and f"http://{backend}/metrics")


@pytest.mark.parametrize("setting", [None, "", "https://127.0.0.1:2381", "unix://metrics", "http://[", "http://a:b", 1])
def test_setting_without_a_readable_address_moves_nothing(setting: Any) -> None:
    assert _metrics_urls.parse_setting("etcd", setting, default_port=2381) == ""


@pytest.mark.parametrize(
    ("job", "added"),
    [
        ("cadvisor", {"job": "kubelet", "metrics_path": "/metrics/cadvisor", "node": "node-m1"}),
        ("kubelet", {"job": "kubelet", "metrics_path": "/metrics", "node": "node-m1"}),
        ("kube-apiserver", {"job": "apiserver"}),
    ],
)
def test_labels_of_kube_prometheus_are_only_set_on_request(job: str, added: dict[str, str]) -> None:
    assert find_static_config(topology(), job)["labels"] == {"instance": "m1"}
    assert find_static_config(topology(), job, labels="kube-prometheus")["labels"] == {"instance": "m1", **added}
    # An object keeps its name, so that kubectl apply leaves no second one. Its jobName replaces the label.
    objects = _scraping.build_operator_objects(topology(), {}, labels="kube-prometheus")
    assert [one["spec"]["jobName"] for one in objects if one["metadata"]["name"] == f"quorate-{job}"] == [added["job"]]


def test_unknown_labels_are_refused() -> None:
    with pytest.raises(ValueError, match="kube-prometheus"):
        _scraping.list_jobs(topology(), labels="stack")


def test_alertmanager_keeps_its_scheme_and_path() -> None:
    config = _scraping.build_prometheus_config(topology(), alertmanagers=["https://example.com/alerts"])
    assert config["alerting"]["alertmanagers"] == [
        {"scheme": "https", "path_prefix": "/alerts", "static_configs": [{"targets": ["example.com"]}]}
    ]
