# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: imports the settings of kubelet.

kubelet keeps its version and still runs as root, so each setting keeps its meaning.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from .....module_utils import _go_flags
from .....module_utils._adoption import _survey_model
from .....module_utils._adoption._survey_model import MANIFESTS, PKI
from .....module_utils._problem import Problem, show
from ...._common._formats import _x509
from ...._common._formats._unit_arguments import format_scalar
from ...._settings._programs import _host_settings
from . import _containerd, _dns, _flags, _keys, _values
from ._model import ImportedSetting, KubeadmCluster, KubeadmHost, SurveyResult

CONFIG_VARIABLE = "workers_kubelet_config"
ROOT_DIRECTORY = "/var/lib/kubelet"
SERVING_CERTIFICATE = f"{ROOT_DIRECTORY}/pki/kubelet.crt"
SERVING_KEY = f"{ROOT_DIRECTORY}/pki/kubelet.key"
REPLACED_KEYS = (
    "apiVersion",
    "kind",
    "cgroupDriver",
    "containerRuntimeEndpoint",
    "registerWithTaints",
    "rotateCertificates",
    "serverTLSBootstrap",
    "staticPodPath",
    "tlsCertFile",
    "tlsPrivateKeyFile",
)
REPLACED_FLAGS = (
    r"(bootstrap-)?kubeconfig|cert-dir|cgroup-driver|cloud-provider|config|container-runtime-endpoint"
    r"|hostname-override|node-ip|pod-manifest-path"
    r"|register-with-taints|root-dir|rotate-(server-)?certificates|tls-(cert|private-key)-file"
)
SECTION_DEFAULTS: Mapping[str, Mapping[str, Any]] = {
    "authentication": {
        "anonymous": {"enabled": False},
        "webhook": {"enabled": True},
        "x509": {"clientCAFile": f"{PKI}/ca.crt"},
    },
    "authorization": {"mode": "Webhook"},
    "crashLoopBackOff": {},
    "logging": {},
    "memorySwap": {},
}
"""Sections that kubeadm fills with zeros, each with what the collection has there too."""

UPSTREAM_DEFAULTS = {"podPidsLimit": -1, "seccompDefault": False, "resolvConf": "/etc/resolv.conf"}
"""Defaults of Kubernetes that the collection changes. C(test_defaults.py) finds a key of the role that is missing."""


def survey_kubelet(cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    kubelet = host.answer["kubelet"]
    if not kubelet["config"]:
        yield Problem("kubelet has no configuration file", "Restore it with kubeadm upgrade node phase kubelet-config")
    if host.get_kubelet_flag("root-dir", ROOT_DIRECTORY).rstrip("/") != ROOT_DIRECTORY:
        yield Problem(
            f"The directory of kubelet is not {ROOT_DIRECTORY}", "Drain the node, and mount the directory there"
        )
    if host.get_kubelet_setting("cgroup-driver", "cgroupDriver") == "cgroupfs":
        yield _containerd.CGROUPFS_REFUSAL
    yield from _import_config(cluster, host)
    yield from _flags.import_flags(
        "kubelet",
        kubelet["flags"],
        variable=_host_settings.KUBELET,
        # Files in config-dir would override those of the collection.
        required={"config-dir": ""},
        handled=REPLACED_FLAGS,
        runs_on_host=True,
    )


def _import_config(cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[ImportedSetting]:
    collection_defaults = {
        "clusterDNS": [_dns.get_service_address(cluster)],
        "clusterDomain": cluster.domain,
        "healthzBindAddress": "127.0.0.1",
        "healthzPort": 10248,
        "resolvConf": host.answer["system"]["resolver"],
    }
    effective_config = {**UPSTREAM_DEFAULTS, **host.answer["kubelet"]["config"]}
    for name, value in _values.without_keys(effective_config, *REPLACED_KEYS).items():
        if name in SECTION_DEFAULTS:
            section = _values.without_zeros(value or {}, zero_is_explicit=["enabled"])
            overrides = _values.without_defaults(section, SECTION_DEFAULTS[name])
            if overrides:
                yield ImportedSetting(CONFIG_VARIABLE, {name: overrides})
        elif value not in (None, "0s", collection_defaults.get(name)):
            yield ImportedSetting(CONFIG_VARIABLE, {name: value})


def check_serving_certificate(cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    """Check that the new API servers will be able to verify the old kubelet."""
    if not _has_replaceable_certificate(host) and not _has_trusted_certificate(cluster, host):
        yield Problem(
            f"The serving certificate of kubelet is neither {SERVING_CERTIFICATE} "
            "nor signed by the CA of the cluster for the address of the node",
            "Approve its CertificateSigningRequest, or remove tlsCertFile and serverTLSBootstrap",
        )


def _has_replaceable_certificate(host: KubeadmHost) -> bool:
    """Tell whether kubelet serves the certificate at the default path, the only one that the adoption can replace."""
    directory = host.get_kubelet_flag("cert-dir", f"{ROOT_DIRECTORY}/pki").rstrip("/")
    certificate = host.get_kubelet_setting("tls-cert-file", "tlsCertFile") or f"{directory}/kubelet.crt"
    key = host.get_kubelet_setting("tls-private-key-file", "tlsPrivateKeyFile") or f"{directory}/kubelet.key"
    if certificate != SERVING_CERTIFICATE or key != SERVING_KEY:
        return False
    bootstraps = host.get_kubelet_setting("rotate-server-certificates", "serverTLSBootstrap")
    return format_scalar(bootstraps) not in _go_flags.TRUE


def _has_trusted_certificate(cluster: KubeadmCluster, host: KubeadmHost) -> bool:
    pem = host.answer["kubelet"]["serving"]
    ca = _x509.read_bundle(cluster.masters[0].answer["public"]["ca.crt"])[0]
    if not pem:
        return False
    certificate = _x509.read_bundle(pem)[0]
    return _x509.is_issued_by(certificate, ca) and host.address in _keys.read_alternative_names(pem)


def survey_static_pods(_cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    """Keep the user's own static pods running."""
    setting = host.get_kubelet_setting("pod-manifest-path", "staticPodPath") or ""
    directory = setting.rstrip("/")
    if directory == MANIFESTS:
        for file, pod in host.answer["other_pods"].items():
            yield ImportedSetting(CONFIG_VARIABLE, {"staticPodPath": MANIFESTS})
            yield from _check_static_pod(file, pod)
    elif directory:
        yield Problem(f"kubelet reads static pods from {show(directory)}", f"Move them to {MANIFESTS}")


def _check_static_pod(file: str, pod: Mapping[str, Any]) -> Iterator[SurveyResult]:
    name = pod["name"]
    if name in _survey_model.STATIC_PODS:
        yield Problem(
            f"{show(file)} is another manifest of {name}, which would start beside the unit",
            f"Move it out of {MANIFESTS}",
        )
