# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides whether the collection takes over CoreDNS. A customised one stays with its owner."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _answer,
    _values,
    _workloads,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    CONTROL_PLANE,
    Carry,
    Cluster,
    Differ,
    Finding,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _scale,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions

VARIABLE = "addons_corefile_template"
LABELS = {"k8s-app": "kube-dns"}
_OFFICIAL = re.compile(r"registry\.k8s\.io/coredns/coredns:v\d+\.\d+\.\d+")
_SPREAD = {
    "labelSelector": {"matchExpressions": [{"key": "k8s-app", "operator": "In", "values": ["kube-dns"]}]},
    "topologyKey": "kubernetes.io/hostname",
}
SPEC = {
    "affinity": {"podAntiAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "podAffinityTerm": _SPREAD}]}},
    "dnsPolicy": "Default",
    "nodeSelector": {"kubernetes.io/os": "linux"},
    "priorityClassName": "system-cluster-critical",
    "restartPolicy": "Always",
    "schedulerName": "default-scheduler",
    "serviceAccount": "coredns",
    "serviceAccountName": "coredns",
    "terminationGracePeriodSeconds": 30,
    "tolerations": [{"key": "CriticalAddonsOnly", "operator": "Exists"}, {"key": CONTROL_PLANE, "effect": "NoSchedule"}],
}
"""The pods of kubeadm, as the API returns them."""


def address(cluster: Cluster) -> str:
    return str(ipaddress.ip_network(cluster.services[0], strict=False)[10])


def corefile(cluster: Cluster) -> str:
    return str(cluster.api["dns"][0]["files"]["Corefile"]).rstrip("\n") + "\n"


def settings(cluster: Cluster) -> Iterator[Finding]:
    reason = _customised(cluster) if cluster.api["dns"] else "there is no Deployment coredns"
    yield Carry("addons_coredns", not reason)
    yield Carry("addons_coredns_port", _scale.DNS_PORT)
    if reason:
        yield Differ(f"DNS stays as it is, and the collection does not upgrade it: {reason}.")
        return
    pod = cluster.api["dns"][0]
    yield Carry("addons_coredns_replicas", pod["wanted"])
    yield Carry("addons_coredns_resources", pod["resources"])
    if _OFFICIAL.fullmatch(pod["image"]):
        yield Carry("cluster_versions", {"coredns": _workloads.tag(pod["image"])})
    else:
        yield Carry("addons_coredns_image", pod["image"])
    yield Differ("adopt_finish replaces the pods of CoreDNS, and adds a PodDisruptionBudget. The Corefile stays.")


def _customised(cluster: Cluster) -> str:
    pod, service = cluster.api["dns"][0], cluster.api["dns_service"]
    marks, text = [*pod["marks"], *pod["file_marks"]], pod["files"].get("Corefile") or ""
    container = (pod["flags"], pod["mounts"], list(pod["files"]), pod["labels"])
    usual = ({"conf": ["/etc/coredns/Corefile"]}, {"/etc/coredns": "coredns"}, ["Corefile"], LABELS)
    reasons = {
        "Helm or a controller manages CoreDNS": _workloads.controller(marks) or _workloads.HELM in marks,
        "an autoscaler sets its replicas": any("dns-autoscaler" in name for name in cluster.api["deployments"]),
        "its Deployment is customised": container != usual or not pod["wanted"] or _values.beyond(pod["spec"], SPEC),
        "its pods have further containers or environment variables": pod["sidecars"] or pod["init"] or pod["environment"],
        "its Service is customised": [service.get(key) for key in ("clusterIP", "type", "selector")]
        != [address(cluster), "ClusterIP", LABELS]
        or {port["targetPort"] for port in service["ports"]} - {53, 9153},
        "its Corefile has a secret": text == _answer.SECRET,
        "Ansible would evaluate a part of its Corefile": _expressions.EXPRESSION.search(text),
        "its Corefile moves or lacks health or ready": not all(
            re.search(rf"(?m)^\s*{plugin}( +:{port})? *\{{? *$", text) for plugin, port in (("health", 8080), ("ready", 8181))
        ),
    }
    return next((reason for reason, holds in reasons.items() if holds), "")
