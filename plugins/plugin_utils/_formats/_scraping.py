# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: writes the configuration with which Prometheus reads the metrics of a cluster."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterator, Mapping
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology

METRICS_KIND = "node_metrics"
"""Kind of the hosts that give access to the metrics on their loopback address."""

SECRET = "quorate-monitoring"
"""Name of the Secret with the client certificate, for the Prometheus Operator."""


@dataclasses.dataclass(frozen=True)
class ScrapeJob:
    """The metrics of one component on all its hosts.

    Attributes:
        name: name of the component.
        targets: address and port by host.
        path: path of the metrics.
        server_name: name in the certificate of the server; empty for the address of the target.
    """

    name: str
    targets: Mapping[str, str]
    path: str = "/metrics"
    server_name: str = ""


def list_jobs(topology: Topology) -> Iterator[ScrapeJob]:
    """Yield all jobs of a cluster. Hosts without C(node_metrics) have only those that need no proxy."""
    hosts = {name: topology["hosts"][name] for name in topology["in_use"]}
    proxied = {name: _list_proxied_components(host["kinds"], topology) for name, host in hosts.items()}
    for component in _component_table.iter_components():
        url = urlsplit(component.metrics)
        port = topology["api"]["port"] if component.name == "kube-apiserver" else url.port
        # The table has ADDRESS for the address of the host.
        is_exposed = url.hostname == "address"
        targets = {}
        for name, host in hosts.items():
            is_direct = is_exposed and any(kind in host["kinds"] for kind in component.kinds)
            # A host has no address until a run has found it.
            if host["address"] and (is_direct or component.name in proxied[name]):
                targets[name] = f"{host['address']}:{port}"
        if not targets:
            continue
        # Controllers have certificates for the loopback address.
        server_name = "localhost" if url.scheme == "https" and not is_exposed else ""
        yield ScrapeJob(component.name, targets, server_name=server_name)
        if component.name == "kubelet":
            yield ScrapeJob("cadvisor", targets, path="/metrics/cadvisor")


def _list_proxied_components(kinds: Collection[str], topology: Topology) -> list[str]:
    if METRICS_KIND not in kinds:
        return []
    return list(_component_table.get_local_metrics_urls(kinds, balanced=topology["api"]["balanced"]))


def build_prometheus_config(topology: Topology) -> dict[str, Any]:
    """Build the configuration file of Prometheus. The files that it names are in the same directory."""
    return {
        "global": {"scrape_interval": "30s", "evaluation_interval": "30s"},
        "rule_files": ["rules.yml"],
        "scrape_configs": [_build_scrape_config(job) for job in list_jobs(topology)],
    }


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


def build_operator_objects(topology: Topology, rules: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Build the jobs and the alerting rules as objects of the Prometheus Operator."""
    tls = {
        "ca": {"secret": {"name": SECRET, "key": "ca.crt"}},
        "cert": {"secret": {"name": SECRET, "key": "client.crt"}},
        "keySecret": {"name": SECRET, "key": "client.key"},
    }
    scrape_configs = [_build_scrape_object(job, tls) for job in list_jobs(topology)]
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
            "jobName": job.name,
            "scheme": "HTTPS",
            "metricsPath": job.path,
            "tlsConfig": tls,
            "staticConfigs": _build_static_configs(job),
        },
    }


def _build_static_configs(job: ScrapeJob) -> list[dict[str, Any]]:
    return [{"targets": [target], "labels": {"instance": host}} for host, target in job.targets.items()]
