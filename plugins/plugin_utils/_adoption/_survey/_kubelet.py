# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: carries over the settings of kubelet. It keeps its version and runs as root, so each setting keeps its meaning."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _survey_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._survey_model import (
    DIRECTORY,
    MANIFESTS,
    PKI,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _containerd,
    _dns,
    _flags,
    _keys,
    _values,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Carry,
    Cluster,
    Differ,
    Finding,
    Host,
    Refuse,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats._unit_arguments import scalar
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _flag_checks,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _x509

CONFIG = "workers_kubelet_config"
ROOT = "/var/lib/kubelet"
SERVING = (f"{ROOT}/pki/kubelet.crt", f"{ROOT}/pki/kubelet.key")
REPLACED = (
    *("apiVersion", "kind", "cgroupDriver", "containerRuntimeEndpoint", "registerWithTaints", "rotateCertificates", "serverTLSBootstrap"),
    *("staticPodPath", "tlsCertFile", "tlsPrivateKeyFile"),
)
REPLACED_FLAGS = (
    r"(bootstrap-)?kubeconfig|cert-dir|cgroup-driver|cloud-provider|config|container-runtime-endpoint|hostname-override|node-ip|pod-manifest-path"
    r"|register-with-taints|root-dir|rotate-(server-)?certificates|tls-(cert|private-key)-file"
)
NESTED: Mapping[str, Mapping[str, Any]] = {
    "authentication": {"anonymous": {"enabled": False}, "webhook": {"enabled": True}, "x509": {"clientCAFile": f"{PKI}/ca.crt"}},
    "authorization": {"mode": "Webhook"},
    "crashLoopBackOff": {},
    "logging": {},
    "memorySwap": {},
}
"""Sections that kubeadm fills with zeros, each with what the collection has there too."""

OF_KUBERNETES = {"podPidsLimit": -1, "seccompDefault": False, "resolvConf": "/etc/resolv.conf"}
"""Defaults that the collection changes."""

_DELETED = re.compile(rf"{PKI}(/etcd)?(/|/[\w-]*ca\.key)?")
"""adopt_finish keeps other files of kubeadm that a container mounts by their names."""

_EXPIRING = re.compile(rf"{DIRECTORY}/([\w-]+\.conf|pki/.+\.key)")


def settings(cluster: Cluster, host: Host) -> Iterator[Finding]:
    kubelet = host.answer["kubelet"]
    if not kubelet["config"]:
        yield Refuse("kubelet has no configuration file", "Restore it with kubeadm upgrade node phase kubelet-config")
    if kubelet["flags"].get("root-dir", [ROOT])[-1].rstrip("/") != ROOT:
        yield Refuse(f"The directory of kubelet is not {ROOT}", "Drain the node, and mount the directory there")
    if host.kubelet_setting("cgroup-driver", "cgroupDriver") == "cgroupfs":
        yield _containerd.CGROUPFS
    usual = {
        "clusterDNS": [_dns.address(cluster)],
        "clusterDomain": cluster.domain,
        "healthzBindAddress": "127.0.0.1",
        "healthzPort": 10248,
        "resolvConf": host.answer["system"]["resolver"],
    }
    for name, value in _values.without({**OF_KUBERNETES, **kubelet["config"]}, *REPLACED).items():
        own = _values.beyond(_values.without_zeros(value or {}, meant=["enabled"]), NESTED[name]) or None if name in NESTED else value
        if own not in (None, "0s", usual.get(name)):
            yield Carry(CONFIG, {name: own})
    # Files in config-dir would override those of the collection.
    yield from _flags.carried(
        "kubelet", kubelet["flags"], variable=_flag_checks.KUBELET, required={"config-dir": ""}, handled=REPLACED_FLAGS, sees_host=True
    )


def serving_certificate(cluster: Cluster, host: Host) -> Iterator[Finding]:
    """The new API servers verify the old kubelets. The adoption can replace only the certificate at the usual path."""
    folder = host.answer["kubelet"]["flags"].get("cert-dir", [f"{ROOT}/pki"])[-1].rstrip("/")
    certificate = host.kubelet_setting("tls-cert-file", "tlsCertFile") or f"{folder}/kubelet.crt"
    key = host.kubelet_setting("tls-private-key-file", "tlsPrivateKeyFile") or f"{folder}/kubelet.key"
    if (certificate, key) == SERVING and scalar(host.kubelet_setting("rotate-server-certificates", "serverTLSBootstrap")) != "true":
        return
    served, authority = host.answer["kubelet"]["serving"], _x509.read_bundle(cluster.masters[0].answer["public"]["ca.crt"])[0]
    if not (served and _x509.issued(_x509.read_bundle(served)[0], authority) and host.address in _keys.names(served)):
        yield Refuse(
            f"The serving certificate of kubelet is neither {SERVING[0]} nor signed by the CA of the cluster for the address of the node",
            "Approve its CertificateSigningRequest, or remove tlsCertFile and serverTLSBootstrap",
        )


def static_pods(_cluster: Cluster, host: Host) -> Iterator[Finding]:
    path = (host.kubelet_setting("pod-manifest-path", "staticPodPath") or "").rstrip("/")
    if path not in ("", MANIFESTS):
        yield Refuse(f"kubelet reads static pods from {show(path)}", f"Move them to {MANIFESTS}")
    for file, pod in host.answer["other_pods"].items() if path == MANIFESTS else ():
        yield Carry(CONFIG, {"staticPodPath": MANIFESTS})
        if pod["name"] in _survey_model.STATIC_PODS:
            yield Refuse(
                f"{show(file)} is another manifest of {pod['name']}, which would start beside the unit", f"Move it out of {MANIFESTS}"
            )
        elif deleted := next(filter(_DELETED.fullmatch, pod["paths"]), ""):
            yield Refuse(
                f"The static pod {show(pod['name'])} mounts {show(deleted)}, but adopt_finish deletes the keys there",
                f"Give it {DIRECTORY}/admin.conf, or credentials of its own",
            )
        elif expiring := next(filter(_EXPIRING.fullmatch, pod["paths"]), ""):
            yield Differ(
                f"The static pod {show(pod['name'])} uses {show(expiring)}, which nothing renews. Replace it before it expires, and before rotate_ca."
            )
