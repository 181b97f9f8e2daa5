"""The rules and dashboards of kube-prometheus-stack find the series of the cluster.

The pods of the chart do not run. The API server validates operator.yml, and Prometheus reads the same targets from
prometheus.yml. So the series of kube-state-metrics are missing.
"""

from __future__ import annotations

import base64
import functools
import json
import re
import shutil

import pytest
import yaml

from tests.cluster.lab_command import ROOT
from tests.cluster.servers import run_prometheus
from tests.cluster.upstream_charts import render_chart
from tests.cluster.wait import wait_until_empty
from tests.manual.reader import blocks

OUR_JOB = re.compile(
    r'job=~?"(apiserver|kubelet|kube-(controller-manager|proxy|scheduler)|node-exporter|\.\*etcd\.\*)"'
)
TARGET_LABEL = re.compile(r'\b(?:instance|job|metrics_path|node)=~?"[^"]*"')
# What is not a selector comes first: texts, ranges, lists of labels, and functions.
SELECTOR = re.compile(
    r'"[^"]*"|#.*|\[[^]]*\]|\b(?i:by|without|on|ignoring|group_left|group_right)\b(?:\s*\([^)]*\))?|\w+\s*\('
    r'|([\w:]+\s*\{(?:"[^"]*"|[^"}])*\}|\w*[_:][\w:]+)'
)
# Metrics that no component of this cluster serves.
NOT_SERVED = (
    # Only after a failure.
    "aggregator_unavailable_apiservice_total",
    "apiserver_request_terminations_total",
    "etcd_network_peer_sent_failures_total",
    "kubelet_evictions",
    "kubelet_runtime_operations_errors_total",
    # Only with CPU limits, volumes of a CSI driver, bonds, or RAID.
    "container_cpu_cfs_",
    "kubelet_volume_stats_",
    "node_bonding_",
    "node_md_",
    # With cgroup v1, the kernel of the lab may count no I/O.
    "container_fs_reads_bytes_total",
    "container_fs_writes_bytes_total",
    # Off by default: the systemd collector of node-exporter, and the extensive metrics of etcd.
    "node_systemd_",
    "grpc_server_handling_seconds_",
    # Kubernetes has removed them.
    "kubelet_node_config_error",
    "scheduler_volume_scheduling_duration_seconds_",
    "storage_operation_errors_total",
)
DASHBOARDS = ("apiserver", "controller-manager", "etcd", "kubelet", "nodes", "node-rsrc-use", "proxy", "scheduler")


@pytest.fixture(scope="module")
def settings():
    return yaml.safe_load(blocks("stack")[0].text.replace("{{ vault_alert_url }}", "https://hooks.example.com"))


@pytest.fixture(scope="module")
def chart(settings, tmp_path_factory):
    directory = tmp_path_factory.mktemp("values")
    shutil.copy(ROOT / "docs/examples/kube-prometheus-stack.yml", directory / "prometheus-values.yml")
    return render_chart("prometheus", settings["addons_extra"]["prometheus"], inventory=directory)


@pytest.fixture(scope="module")
def rule_groups(chart):
    return [group for one in chart if one["kind"] == "PrometheusRule" for group in one["spec"]["groups"]]


@pytest.fixture(scope="module")
def queries(chart, rule_groups):
    """The queries of each dashboard, of the recording rules and of the alerts."""
    rules = [rule for group in rule_groups for rule in group["rules"]]
    found = {kind: {rule["expr"] for rule in rules if kind in rule} for kind in ("alert", "record")}
    for one in chart:
        if "grafana_dashboard" in (one["metadata"].get("labels") or {}):
            [(name, text)] = one["data"].items()
            found[name.removesuffix(".json")] = {fill_variables(query) for query in iter_queries(json.loads(text))}
    return found


def iter_queries(panel):
    yield from (target["expr"] for target in panel.get("targets", []) if target.get("expr"))
    for child in panel.get("panels", []):
        yield from iter_queries(child)


def fill_variables(query):
    """Choose the host m1, and all values of the other variables."""
    query = re.sub(r"\$(instance|node)\b", "m1", query)
    query = re.sub(r'=~?"\$\w+"', '=~".*"', query)
    return query.replace("$__rate_interval", "5m")


def list_selectors(query):
    return [selector for selector in SELECTOR.findall(query) if selector]


@pytest.fixture(scope="module")
def files(reader, inventory, kubectl, settings, chart):
    """The files of the playbook monitoring, after the step of the page that applies them."""
    names = ("prometheusrules.monitoring.coreos.com", "scrapeconfigs.monitoring.coreos.com")
    objects = [one for one in chart if one["metadata"]["name"] in names]
    objects.append({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "monitoring"}})
    kubectl("apply", "--server-side", "--filename=-", stdin="\n".join(map(json.dumps, objects)))
    kubectl("wait", "--for=condition=Established", "customresourcedefinition", *names)
    reader.set(monitoring_label_scheme=settings["monitoring_label_scheme"], monitoring_alertmanager_urls=[])
    try:
        reader.follow("stack-targets")
    finally:
        reader.set(monitoring_label_scheme="quorate")
    return inventory / "monitoring"


@pytest.fixture(scope="module")
def prometheus(files, rule_groups, tmp_path_factory):
    directory = tmp_path_factory.mktemp("stack")
    shutil.copytree(files, directory, dirs_exist_ok=True)
    # Rules build on each other, so shorter intervals make the test shorter.
    groups = [{"name": group["name"], "rules": group["rules"]} for group in rule_groups]
    (directory / "chart.yml").write_text(yaml.safe_dump({"groups": groups}), encoding="utf-8")
    config = yaml.safe_load((files / "prometheus.yml").read_text(encoding="utf-8"))
    config["global"] = {"scrape_interval": "15s", "evaluation_interval": "15s"}
    config["rule_files"].append("chart.yml")
    (directory / "prometheus.yml").write_text(yaml.safe_dump(config), encoding="utf-8")
    with run_prometheus("prometheus --config.file=prometheus.yml", directory=directory) as client:
        yield client


def test_operator_gets_the_targets_that_prometheus_reads(prometheus, api):
    stored = api.get("/apis/monitoring.coreos.com/v1alpha1/namespaces/monitoring/scrapeconfigs")["items"]
    targets = {}
    for spec in (one["spec"] for one in stored):
        for static in spec["staticConfigs"]:
            labels = static["labels"] | {"job": spec["jobName"]}
            scheme = labels.pop("__scheme__", spec["scheme"].lower())
            targets[f"{scheme}://{static['targets'][0]}{spec['metricsPath']}"] = labels
    assert targets == {one["scrapeUrl"]: one["labels"] for one in prometheus.list_targets()}


def test_containers_are_scraped_once_and_have_their_node(prometheus):
    found = prometheus.query('count by (job, metrics_path, node) (container_cpu_usage_seconds_total{image!=""})')
    assert [one["metric"] for one in found] == [{"job": "kubelet", "metrics_path": "/metrics/cadvisor", "node": "m1"}]


def test_each_metric_has_the_target_labels_that_queries_select(prometheus, queries, report):
    wanted = set()
    for query in set().union(*queries.values()):
        for selector in filter(OUR_JOB.search, list_selectors(query)):
            metric = selector.partition("{")[0]
            wanted.add(f"{metric}{{{','.join(sorted(TARGET_LABEL.findall(selector)))}}}")
    served = sorted(selector for selector in wanted if not selector.startswith(NOT_SERVED))
    assert len(served) > 100
    wait_until_empty(
        "each selector finds series",
        lambda: [selector for selector in served if not prometheus.query(f"count({selector})")],
        within=90,
        every=15,
    )
    report(f"selectors for the jobs of the cluster: {len(served)} of {len(wanted)} must find series, and do")


def test_panels_and_recording_rules_have_results(prometheus, queries, report):
    """A query whose selectors all find series is empty if their labels do not fit together."""
    exists = functools.cache(lambda selector: bool(prometheus.query(f"count({selector})")))
    everything = set().union(*(found for source, found in queries.items() if source != "alert"))
    complete = {query for query in everything if all(map(exists, list_selectors(query)))}
    assert [name for name in DASHBOARDS if len(queries[name] & complete) < len(queries[name]) / 2] == []
    # Some queries hide hosts that are idle, or targets that are up.
    unfiltered = [re.sub(r"[!=]= 0\b", "", query) for query in complete]
    wait_until_empty(
        "each query has a result",
        lambda: [query for query in unfiltered if not prometheus.query(query)],
        within=90,
        every=15,
    )
    report(f"panels and recording rules with results: {len(complete)} of {len(everything)}")


def test_no_rule_fails_or_misses_a_component(prometheus):
    def list_problems():
        rules = [rule for group in prometheus.get("rules")["groups"] for rule in group["rules"]]
        down = {rule["name"]: rule["state"] for rule in rules if re.fullmatch(r"(Kube|etcd).*Down", rule["name"])}
        assert {"KubeAPIDown", "KubeletDown", "KubeSchedulerDown", "etcdMembersDown"} <= down.keys()
        failed = [(rule["name"], rule.get("lastError")) for rule in rules if rule["health"] != "ok"]
        return failed + [name for name, state in down.items() if state != "inactive"]

    wait_until_empty("all rules are evaluated", list_problems, within=60, every=5)


def test_alertmanager_of_the_chart_routes_our_alerts_to_the_receiver(reader, chart):
    [config] = [one["data"]["alertmanager.yaml"] for one in chart if "alertmanager.yaml" in (one.get("data") or {})]
    reader.write("routes.yml", base64.b64decode(config).decode())
    for alert, receiver in {"EtcdMemberDown": "team", "Watchdog": "null"}.items():
        run = reader.type(f"amtool config routes test --config.file=routes.yml alertname={alert}")
        assert run.output.split()[-1] == receiver
