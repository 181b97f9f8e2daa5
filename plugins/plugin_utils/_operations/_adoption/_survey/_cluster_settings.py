# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: imports the settings of the whole cluster: name, versions, networks and endpoint."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator

from .....module_utils._adoption._survey_model import API_SERVER, CONTROLLERS, SCHEDULER
from .....module_utils._problem import Problem, show, show_hosts
from ...._settings._versions import _versions
from . import _containerd, _keys, _workloads
from ._model import Difference, ImportedSetting, KubeadmCluster, SurveyResult

DOWNTIME_VARIABLE = "adopt_accept_downtime"
SHARED_FLAGS = {
    API_SERVER: ("service-cluster-ip-range", "secure-port", "service-account-issuer", "etcd-prefix"),
    CONTROLLERS: ("cluster-cidr", "cluster-name"),
}
"""The flags that must have the same value on all masters."""


def survey_identity(cluster: KubeadmCluster) -> Iterator[SurveyResult]:
    if not cluster.api["has_kubeadm_config"]:
        yield Problem(
            "The ConfigMap kubeadm-config is missing, so the endpoint is unknown",
            "Restore it with kubeadm init phase upload-config",
        )
    for pod, flags in SHARED_FLAGS.items():
        for flag in flags:
            values = {host.get_flag(pod, flag) for host in cluster.masters}
            if len(values) > 1:
                yield Problem(f"The masters differ in --{flag} of {pod}", "Give all of them the same value")
    if any("v1.kubeone.io/operating-system" in host.node["labels"] for host in cluster.masters):
        yield Difference(
            "KubeOne has built the cluster. Do not run it again. Its add-ons stay, but nothing upgrades them, "
            "and machines of its machine-controller can no longer join."
        )
    yield ImportedSetting("cluster_name", cluster.masters[0].get_flag(CONTROLLERS, "cluster-name", "kubernetes"))
    yield ImportedSetting("cluster_domain", cluster.domain)


def survey_versions(cluster: KubeadmCluster) -> Iterator[SurveyResult]:
    running = {
        "kubernetes": _find_kubernetes_versions(cluster),
        "etcd": {host.answer["etcd"]["version"] for host in cluster.masters},
        "containerd": {_containerd.get_version(host) for host in cluster.hosts} - {""},
    }
    for package, versions in running.items():
        if not versions:
            continue
        newest = max(versions, key=_versions.make_sort_key)
        is_one_minor = all(_versions.parse_minor(version) == _versions.parse_minor(newest) for version in versions)
        if len(versions) > 1 and package == "containerd" and is_one_minor:
            yield Difference(f"The nodes have several patch versions of containerd. All of them get {newest}.")
        elif len(versions) > 1:
            yield Problem(
                f"The cluster has several versions of {package}: {show_hosts(sorted(versions))}",
                "Finish its upgrade first",
            )
        if package == "kubernetes":
            yield ImportedSetting("cluster_version", newest)
        else:
            yield ImportedSetting("cluster_versions", {package: newest})


def _find_kubernetes_versions(cluster: KubeadmCluster) -> set[str]:
    """Collect the versions that API servers and kubelets report, and the image tags of the other components."""
    pods = []
    for host in cluster.masters:
        pods.append(host.answer["pods"][CONTROLLERS])
        pods.append(host.answer["pods"][SCHEDULER])
    pods.extend(cluster.api["proxy"])

    reported = [host.answer["api"]["version"] for host in cluster.masters]
    reported += [host.node["version"] for host in cluster.hosts]
    versions = {version.removeprefix("v") for version in reported}
    image_versions = {_workloads.parse_image_version(pod["image"]) for pod in pods} - {""}
    return versions | image_versions


def survey_cloud(cluster: KubeadmCluster) -> Iterator[SurveyResult]:
    uses_cloud = [host.answer["kubelet"]["flags"].get("cloud-provider") == ["external"] for host in cluster.hosts]
    if all(uses_cloud):
        yield ImportedSetting("cluster_cloud_provider", "external")
    elif any(uses_cloud):
        yield Problem("Only some kubelets have --cloud-provider=external", "Give the flag to all of them, or to none")


def survey_endpoint(cluster: KubeadmCluster) -> Iterator[SurveyResult]:
    """Import how clients reach the API, and find out whether they lose it while a master is converted."""
    api_port = int(cluster.masters[0].get_flag(API_SERVER, "secure-port", "6443"))
    endpoint_name, _colon, explicit_port = cluster.api["endpoint"].lower().partition(":")
    endpoint_port = explicit_port or api_port
    yield ImportedSetting("cluster_api_port", api_port)
    if endpoint_name:
        yield ImportedSetting("cluster_api_endpoint", f"{endpoint_name}:{endpoint_port}")
    extra_names = _find_extra_api_names(cluster, endpoint_name)
    if extra_names:
        yield ImportedSetting("cluster_api_names", extra_names)

    if not endpoint_name:
        is_one_master = True
    elif int(endpoint_port) != api_port:
        # Even at the address of a master, another port belongs to a load balancer.
        is_one_master = False
    else:
        # Debian resolves the name of a host to 127.0.1.1 on that host.
        resolved = cluster.api["endpoint_addresses"]
        addresses = {cluster.masters[0].address if address.startswith("127.") else address for address in resolved}
        is_one_master = any(addresses == {host.address} for host in cluster.masters)
    if len(cluster.masters) < 3:
        yield _explain_downtime(cluster, "The cluster has fewer than three masters")
    elif is_one_master:
        yield _explain_downtime(cluster, "The endpoint of the cluster is one master")


def _find_extra_api_names(cluster: KubeadmCluster, endpoint_name: str) -> list[str]:
    """Return the names in the certificates of the API servers that the collection would not add by itself."""
    service_network = ipaddress.ip_network(cluster.service_networks[0], strict=False)
    default_names = {
        endpoint_name,
        "localhost",
        "127.0.0.1",
        str(service_network[1]),
        "kubernetes",
        "kubernetes.default",
        "kubernetes.default.svc",
        f"kubernetes.default.svc.{cluster.domain}",
    }
    names: set[str] = set()
    for host in cluster.masters:
        certified_names = _keys.read_alternative_names(host.answer["public"]["apiserver.crt"])
        names |= certified_names - {host.name, host.address}
    return sorted(names - default_names)


def _explain_downtime(cluster: KubeadmCluster, cause: str) -> Difference | Problem:
    outage = f"{cause}, so the API is down while a master is converted"
    if cluster.user_choices.get(DOWNTIME_VARIABLE):
        return Difference(f"{outage}.")
    return Problem(outage, f"Set {DOWNTIME_VARIABLE} to true if you accept that")


def check_signing_requests(cluster: KubeadmCluster) -> Iterator[SurveyResult]:
    """Warn of users other than kubelets who get certificates from the controller manager, which loses the CA key."""
    for signer, user in cluster.api["requests"]:
        if signer.startswith("kubernetes.io/") and not user.startswith(("system:node:", "system:bootstrap:")):
            yield Difference(
                f"{show(user)} has a CertificateSigningRequest for {show(signer)}. Nothing will sign its next one."
            )
