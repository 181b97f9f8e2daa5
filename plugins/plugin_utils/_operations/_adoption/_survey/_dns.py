# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides whether the collection takes over CoreDNS. It leaves a customised one."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ...._settings._sizes import _initial_defaults
from ...._settings._variables import _expressions
from . import _answer, _values, _workloads
from ._model import CONTROL_PLANE_ROLE, Difference, ImportedSetting, KubeadmCluster, SurveyResult

COREFILE_VARIABLE = "addons_corefile_template"
LABELS = {"k8s-app": "kube-dns"}
_OFFICIAL_IMAGE = re.compile(r"registry\.k8s\.io/coredns/coredns:v\d+\.\d+\.\d+")
_ANTI_AFFINITY_TERM = {
    "labelSelector": {"matchExpressions": [{"key": "k8s-app", "operator": "In", "values": ["kube-dns"]}]},
    "topologyKey": "kubernetes.io/hostname",
}
KUBEADM_POD_SPEC = {
    "affinity": {
        "podAntiAffinity": {
            "preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "podAffinityTerm": _ANTI_AFFINITY_TERM}]
        }
    },
    "dnsPolicy": "Default",
    "nodeSelector": {"kubernetes.io/os": "linux"},
    "priorityClassName": "system-cluster-critical",
    "restartPolicy": "Always",
    "schedulerName": "default-scheduler",
    "serviceAccount": "coredns",
    "serviceAccountName": "coredns",
    "terminationGracePeriodSeconds": 30,
    "tolerations": [
        {"key": "CriticalAddonsOnly", "operator": "Exists"},
        {"key": CONTROL_PLANE_ROLE, "effect": "NoSchedule"},
    ],
}
"""The CoreDNS pods of kubeadm, as the API returns them."""


def get_service_address(cluster: KubeadmCluster) -> str:
    """Return the tenth address of the service network, which both kubeadm and the collection use for DNS."""
    network = ipaddress.ip_network(cluster.service_networks[0], strict=False)
    return str(network[10])


def get_corefile(cluster: KubeadmCluster) -> str:
    deployment = cluster.api["dns"][0]
    return str(deployment["files"]["Corefile"]).rstrip("\n") + "\n"


def survey_coredns(cluster: KubeadmCluster) -> Iterator[SurveyResult]:
    reason = _find_reason_to_leave(cluster)
    yield ImportedSetting("addons_coredns", not reason)
    yield ImportedSetting("addons_coredns_port", _initial_defaults.DNS_PORT)
    if reason:
        yield Difference(f"DNS stays as it is, and the collection does not upgrade it: {reason}.")
        return

    deployment = cluster.api["dns"][0]
    yield ImportedSetting("addons_coredns_replicas", deployment["wanted"])
    yield ImportedSetting("addons_coredns_resources", deployment["resources"])
    image = deployment["image"]
    if _OFFICIAL_IMAGE.fullmatch(image):
        yield ImportedSetting("cluster_versions", {"coredns": _workloads.parse_image_version(image)})
    else:
        yield ImportedSetting("addons_coredns_image", image)
        yield Difference(
            "CoreDNS has an image of another registry. upgrade keeps it until you change or remove addons_coredns_image."
        )
    yield Difference("adopt_finish replaces the pods of CoreDNS, and adds a PodDisruptionBudget. The Corefile stays.")


def _find_reason_to_leave(cluster: KubeadmCluster) -> str:
    """Return why the collection must not manage DNS, or an empty string if it may."""
    if not cluster.api["dns"]:
        return "there is no Deployment coredns"
    reasons = list(_find_customisations(cluster))
    return reasons[0] if reasons else ""


def _find_customisations(cluster: KubeadmCluster) -> Iterator[str]:
    deployment = cluster.api["dns"][0]
    marks = [*deployment["marks"], *deployment["file_marks"]]
    corefile = deployment["files"].get("Corefile") or ""
    if _workloads.find_controller(marks) or _workloads.HELM_ANNOTATION in marks:
        yield "Helm or a controller manages CoreDNS"
    if any("dns-autoscaler" in name for name in cluster.api["deployments"]):
        yield "an autoscaler sets its replicas"
    if not _is_default_deployment(deployment):
        yield "its Deployment is customised"
    if deployment["sidecars"] or deployment["init"] or deployment["environment"]:
        yield "its pods have further containers or environment variables"
    if not _has_default_service(cluster):
        yield "its Service is customised"
    if corefile == _answer.SECRET_PLACEHOLDER:
        yield "its Corefile has a secret"
    if not _expressions.is_plain(corefile):
        yield "Ansible would evaluate a part of its Corefile"
    if not (_has_plugin(corefile, "health", 8080) and _has_plugin(corefile, "ready", 8181)):
        yield "its Corefile lacks the plugin health or ready, or changes its address"


def _is_default_deployment(deployment: Mapping[str, Any]) -> bool:
    return (
        deployment["flags"] == {"conf": ["/etc/coredns/Corefile"]}
        and deployment["mounts"] == {"/etc/coredns": "coredns"}
        and list(deployment["files"]) == ["Corefile"]
        and deployment["labels"] == LABELS
        and bool(deployment["wanted"])
        and not _values.without_defaults(deployment["spec"], KUBEADM_POD_SPEC)
    )


def _has_default_service(cluster: KubeadmCluster) -> bool:
    service = cluster.api["dns_service"]
    return (
        service.get("clusterIP") == get_service_address(cluster)
        and service.get("type") == "ClusterIP"
        and service.get("selector") == LABELS
        and {port["targetPort"] for port in service["ports"]} <= {53, 9153}
    )


def _has_plugin(corefile: str, plugin: str, default_port: int) -> bool:
    """Tell whether the Corefile enables a plugin on its default port."""
    return bool(re.search(rf"(?m)^\s*{plugin}( +:{default_port})? *\{{? *$", corefile))
