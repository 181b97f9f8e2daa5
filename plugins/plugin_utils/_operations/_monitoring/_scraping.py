# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: writes the configuration with which Prometheus reads the metrics of a cluster."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import urlsplit

from ....module_utils import _component_table
from ..._common._facts._cluster_topology import Api, Host, Topology
from ..._settings._network import _metrics_urls

METRICS_KIND = "node_metrics"
"""Kind of the hosts that give access to the metrics on their loopback address."""

SECRET = "quorate-monitoring"
"""Name of the Secret with the client certificate, for the Prometheus Operator."""

VELERO_ADDON = "velero-metrics"
"""The entry of C(addons_extra) in docs/volumes.md that lets Prometheus read VELERO_PATH at the API servers."""
VELERO_PATH = "/api/v1/namespaces/velero/services/velero:http-monitoring/proxy/metrics"

OWN_LABELS = "quorate"
KUBE_PROMETHEUS_LABELS = "kube-prometheus"

# The jobs that the queries of kube-prometheus know by another name.
_KUBE_PROMETHEUS_JOBS = {"cadvisor": "kubelet", "kube-apiserver": "apiserver"}


@dataclasses.dataclass(frozen=True)
class ScrapeTarget:
    """A component on one host. C(endpoint) is its address and port."""

    endpoint: str
    labels: Mapping[str, str]


@dataclasses.dataclass(frozen=True)
class ScrapeJob:
    """The metrics of one component on all its hosts.

    Attributes:
        name: name of the component.
        label: the label C(job) of its series.
        targets: its targets by host.
        path: path of the metrics.
        server_name: name in the certificate of the server; empty for the address of the target.
    """

    name: str
    label: str
    targets: Mapping[str, ScrapeTarget]
    path: str = "/metrics"
    server_name: str = ""


def list_jobs(topology: Topology, *, labels: str = OWN_LABELS) -> list[ScrapeJob]:
    """List all jobs of a cluster. Hosts without C(node_metrics) have only the API server and the kubelet."""
    if labels == OWN_LABELS:
        return list(_iter_jobs(topology))
    if labels == KUBE_PROMETHEUS_LABELS:
        return [_label_like_kube_prometheus(job, topology) for job in _iter_jobs(topology)]
    raise ValueError(f"labels must be {OWN_LABELS} or {KUBE_PROMETHEUS_LABELS}, not {labels!r}")


def _iter_jobs(topology: Topology) -> Iterator[ScrapeJob]:
    # A host has no address until a run has found it.
    hosts = {name: topology["hosts"][name] for name in topology["in_use"] if topology["hosts"][name]["address"]}
    urls = {name: _find_urls(host, topology["api"]) for name, host in hosts.items()}
    for component in _component_table.iter_components():
        targets = {}
        for name, host in hosts.items():
            if url := urls[name].get(component.name):
                targets[name] = _build_target(url, instance=name, address=host["address"])
        if not targets:
            continue
        # Controllers have certificates for the loopback address.
        is_controller = component.metrics.startswith("https:") and _metrics_urls.is_local(component.metrics)
        yield ScrapeJob(component.name, component.name, targets, server_name="localhost" if is_controller else "")
        if component.name == "kubelet":
            yield ScrapeJob("cadvisor", "cadvisor", targets, path="/metrics/cadvisor")
        if component.name == "kube-apiserver" and VELERO_ADDON in topology.get("addons", ()):
            yield ScrapeJob("velero", "velero", targets, path=VELERO_PATH)


def _find_urls(host: Host, api: Api) -> dict[str, str]:
    """Return the URL at which each scraped component of a host listens."""
    defaults = {}
    for component in _component_table.iter_components():
        if _metrics_urls.ADDRESS in component.metrics and component.runs_on(host["kinds"]):
            defaults[component.name] = component.metrics
    if METRICS_KIND in host["kinds"]:
        defaults |= _component_table.get_local_metrics_urls(host["kinds"], balanced=api["balanced"])
    moved = {"kube-apiserver": f"https://{_metrics_urls.ADDRESS}:{api['port']}", **host["expects"]["moved_metrics"]}
    return {name: moved.get(name, url) for name, url in defaults.items()}


def _build_target(url: str, *, instance: str, address: str) -> ScrapeTarget:
    parts = urlsplit(url)
    labels = {"instance": instance}
    if _metrics_urls.is_local(url):
        return ScrapeTarget(f"{address}:{parts.port}", labels)
    if parts.scheme == "http":
        labels["__scheme__"] = "http"
    return ScrapeTarget(parts.netloc.replace(_metrics_urls.ADDRESS, address), labels)


def _label_like_kube_prometheus(job: ScrapeJob, topology: Topology) -> ScrapeJob:
    """Replace labels, and do not scrape twice. Queries without a job would count each container twice."""
    label = _KUBE_PROMETHEUS_JOBS.get(job.name, job.name)
    targets = {}
    for name, target in job.targets.items():
        labels = {**target.labels, "job": label}
        if label == "kubelet":
            labels["metrics_path"] = job.path
        if label in ("kubelet", "node-exporter"):
            labels["node"] = topology["hosts"][name]["name"]
        targets[name] = ScrapeTarget(target.endpoint, labels)
    return dataclasses.replace(job, label=label, targets=targets)


def build_prometheus_config(
    topology: Topology, *, labels: str = OWN_LABELS, alertmanagers: Sequence[str] = ()
) -> dict[str, Any]:
    """Build the configuration file of Prometheus. The files that it names are in the same directory."""
    config: dict[str, Any] = {
        "global": {"scrape_interval": "30s", "evaluation_interval": "30s"},
        "rule_files": ["rules.yml"],
        "scrape_configs": [_build_scrape_config(job) for job in list_jobs(topology, labels=labels)],
    }
    if topology.get("label"):
        # Without it, an Alertmanager takes the same alert of two clusters for one.
        config["global"]["external_labels"] = {"cluster": topology["label"]}
    if alertmanagers:
        config["alerting"] = {"alertmanagers": [_build_alertmanager(url) for url in alertmanagers]}
    return config


def _build_alertmanager(url: str) -> dict[str, Any]:
    parts = urlsplit(url)
    return {"scheme": parts.scheme, "path_prefix": parts.path or "/", "static_configs": [{"targets": [parts.netloc]}]}


def _build_scrape_config(job: ScrapeJob) -> dict[str, Any]:
    tls = {"ca_file": "ca.crt", "cert_file": "client.crt", "key_file": "client.key"}
    if job.server_name:
        tls["server_name"] = job.server_name
    return {
        "job_name": job.name,
        "scheme": "https",
        "metrics_path": job.path,
        "tls_config": tls,
        "static_configs": _build_static_configs(job),
    }


def build_operator_objects(
    topology: Topology, rules: Mapping[str, Any], *, labels: str = OWN_LABELS
) -> list[dict[str, Any]]:
    """Build the jobs and the alerting rules as objects of the Prometheus Operator."""
    tls = {
        "ca": {"secret": {"name": SECRET, "key": "ca.crt"}},
        "cert": {"secret": {"name": SECRET, "key": "client.crt"}},
        "keySecret": {"name": SECRET, "key": "client.key"},
    }
    scrape_configs = [_build_scrape_object(job, tls) for job in list_jobs(topology, labels=labels)]
    rule = {
        "apiVersion": "monitoring.coreos.com/v1",
        "kind": "PrometheusRule",
        "metadata": {"name": "quorate"},
        "spec": dict(rules),
    }
    return [*scrape_configs, rule]


def _build_scrape_object(job: ScrapeJob, common_tls: Mapping[str, Any]) -> dict[str, Any]:
    tls = dict(common_tls)
    if job.server_name:
        tls["serverName"] = job.server_name
    return {
        "apiVersion": "monitoring.coreos.com/v1alpha1",
        "kind": "ScrapeConfig",
        "metadata": {"name": f"quorate-{job.name}"},
        "spec": {
            "jobName": job.label,
            "scheme": "HTTPS",
            "metricsPath": job.path,
            "tlsConfig": tls,
            "staticConfigs": _build_static_configs(job),
        },
    }


def _build_static_configs(job: ScrapeJob) -> list[dict[str, Any]]:
    return [{"targets": [target.endpoint], "labels": dict(target.labels)} for target in job.targets.values()]
