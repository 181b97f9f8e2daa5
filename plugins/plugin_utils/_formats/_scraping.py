# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: writes the configuration with which Prometheus reads the metrics of a cluster."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Mapping
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology

METRICS = "node_metrics"
"""Kind of the hosts that give access to the metrics on their loopback address."""

SECRET = "quorate-monitoring"
"""Name of the Secret with the client certificate, for the Prometheus Operator."""


@dataclasses.dataclass(frozen=True)
class Job:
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


def jobs(topology: Topology) -> Iterator[Job]:
    """All jobs of a cluster. Hosts without C(node_metrics) have only those that need no proxy."""
    hosts = {name: topology["hosts"][name] for name in topology["in_use"]}
    local = {
        name: _component_table.local_metrics(host["kinds"], balanced=topology["api"]["balanced"])
        if METRICS in host["kinds"]
        else {}
        for name, host in hosts.items()
    }
    for component in _component_table.components():
        url = urlsplit(component.metrics)
        port = topology["api"]["port"] if component.name == "kube-apiserver" else url.port
        remote = url.hostname == "address"
        targets = {
            name: f"{host['address']}:{port}"
            for name, host in hosts.items()
            # A host has no address until a run has found it.
            if host["address"]
            and (component.name in local[name] or (remote and set(component.kinds) & set(host["kinds"])))
        }
        if not targets:
            continue
        # Controllers have certificates for the loopback address.
        yield Job(component.name, targets, server_name="localhost" if url.scheme == "https" and not remote else "")
        if component.name == "kubelet":
            yield Job("cadvisor", targets, path="/metrics/cadvisor")


def prometheus(topology: Topology) -> dict[str, Any]:
    """The configuration file of Prometheus. The files that it names are in the same folder."""
    tls = {"ca_file": "ca.crt", "cert_file": "client.crt", "key_file": "client.key"}
    return {
        "global": {"scrape_interval": "30s", "evaluation_interval": "30s"},
        "rule_files": ["rules.yml"],
        "scrape_configs": [
            {
                "job_name": job.name,
                "scheme": "https",
                "metrics_path": job.path,
                "tls_config": tls | ({"server_name": job.server_name} if job.server_name else {}),
                "static_configs": _static(job),
            }
            for job in jobs(topology)
        ],
    }


def operator(topology: Topology, rules: Mapping[str, Any]) -> list[dict[str, Any]]:
    """The same as objects of the Prometheus Operator. The client certificate is in the Secret C(SECRET)."""

    def secret(key: str) -> dict[str, Any]:
        return {"secret": {"name": SECRET, "key": key}}

    tls: dict[str, Any] = {
        "ca": secret("ca.crt"),
        "cert": secret("client.crt"),
        "keySecret": {"name": SECRET, "key": "client.key"},
    }
    scraping = [
        {
            "apiVersion": "monitoring.coreos.com/v1alpha1",
            "kind": "ScrapeConfig",
            "metadata": {"name": f"quorate-{job.name}"},
            "spec": {
                "jobName": job.name,
                "scheme": "HTTPS",
                "metricsPath": job.path,
                "tlsConfig": tls | ({"serverName": job.server_name} if job.server_name else {}),
                "staticConfigs": _static(job),
            },
        }
        for job in jobs(topology)
    ]
    rule = {
        "apiVersion": "monitoring.coreos.com/v1",
        "kind": "PrometheusRule",
        "metadata": {"name": "quorate"},
        "spec": dict(rules),
    }
    return [*scraping, rule]


def _static(job: Job) -> list[dict[str, Any]]:
    return [{"targets": [target], "labels": {"instance": host}} for host, target in job.targets.items()]
