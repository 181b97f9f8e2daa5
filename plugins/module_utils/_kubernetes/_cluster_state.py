# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: summarises objects and metrics of a cluster for the checks before an upgrade."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from . import _drain_plan, _node_plan

CONTROLLERS = ("kube-controller-manager", "kube-scheduler")
"""Components with leader election. Each uses a Lease of its own name."""

LEASE_NAMESPACE = "kube-system"

_DEPRECATED = re.compile(r"^apiserver_requested_deprecated_apis\{(?P<labels>[^}]*)\} (?P<value>\S+)", re.MULTILINE)
_LABEL = re.compile(r'(\w+)="([^"]*)"')


def find_lease_holders(leases: Mapping[str, Mapping[str, Any]]) -> dict[str, str]:
    """Return the host of the leader of each component, from its Lease. Components without a leader are left out."""
    leaders = {}
    for name, lease in leases.items():
        # The host name, an underscore, and a random ID of the process.
        identity = str((lease.get("spec") or {}).get("holderIdentity") or "")
        if identity:
            leaders[name] = identity.rsplit("_", 1)[0]
    return leaders


def parse_deprecated_apis(metrics: str) -> list[dict[str, str]]:
    """Return the deprecated APIs that clients have requested, from the metrics of an API server."""
    apis = []
    for match in _DEPRECATED.finditer(metrics):
        labels = dict(_LABEL.findall(match["labels"]))
        if float(match["value"]) > 0:
            parts = (labels.get("group"), labels.get("version"), labels.get("resource"))
            api = "/".join(part for part in parts if part)
            apis.append({"api": api, "removed_release": labels.get("removed_release", "")})
    return apis


def find_fail_closed_webhooks(configurations: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the admission webhooks with the failure policy C(Fail): API requests fail while the webhook does not
    answer.
    """
    descriptions = []
    for configuration in configurations:
        for webhook in configuration.get("webhooks") or []:
            if webhook.get("failurePolicy", "Fail") == "Fail":
                target = _describe_target(webhook.get("clientConfig") or {})
                descriptions.append(f"{webhook['name']} of {configuration['metadata']['name']} ({target})")
    return sorted(descriptions)


def _describe_target(client: Mapping[str, Any]) -> str:
    service = client.get("service")
    return f"Service {service['namespace']}/{service['name']}" if service else str(client.get("url") or "nothing")


def find_exhausted_namespaces(budgets: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the namespaces where a PodDisruptionBudget may block an eviction: one has pods and allows no disruption,
    or two may cover the same pod.
    """
    exhausted = set()
    seen = set()
    for budget in budgets:
        namespace = str(budget["metadata"]["namespace"])
        status = budget.get("status") or {}
        if namespace in seen or (status.get("expectedPods", 0) > 0 and status.get("disruptionsAllowed", 0) == 0):
            exhausted.add(namespace)
        seen.add(namespace)
    return sorted(exhausted)


def find_blocked_pods(pods: Iterable[Mapping[str, Any]], budgets: Iterable[Mapping[str, Any]]) -> list[dict[str, str]]:
    """Return the pods that cannot be evicted now, each with its node and the cause."""
    all_budgets = list(budgets)
    blocked = []
    for pod in pods:
        causes = _drain_plan.describe_blocking_budgets(pod, all_budgets)
        node = (pod.get("spec") or {}).get("nodeName", "")
        if causes and node and (pod.get("status") or {}).get("phase") == "Running":
            blocked.append({"node": node, "pod": _drain_plan.format_pod_name(pod), "cause": "; ".join(causes)})
    return blocked


def describe_nodes(nodes: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return what the module cluster_info says about these Nodes."""
    subnets = [(node.get("spec") or {}).get("podCIDR") for node in nodes]
    return {
        "nodes": _node_plan.summarize_nodes(nodes),
        "canaries": [node["metadata"]["name"] for node in nodes if _node_plan.is_canary(node)],
        "pod_subnets": [subnet for subnet in subnets if subnet],
    }
