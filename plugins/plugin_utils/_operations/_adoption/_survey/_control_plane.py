# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: imports the flags of the API server, the controller manager and the scheduler."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from typing import Any

from .....module_utils import _merge
from .....module_utils._adoption import _survey_model
from .....module_utils._adoption._survey_model import API_SERVER, CONTROLLERS, DIRECTORY, PKI, SCHEDULER
from .....module_utils._problem import Problem, show_name
from ...._settings._programs import _host_settings
from . import _flags, _values, _workloads
from ._model import ImportedSetting, KubeadmCluster, KubeadmHost, SurveyResult

API_SERVER_PKI_FILES = {
    "client-ca-file": "ca.crt",
    "etcd-cafile": "etcd/ca.crt",
    "etcd-certfile": "apiserver-etcd-client.crt",
    "etcd-keyfile": "apiserver-etcd-client.key",
    "kubelet-client-certificate": "apiserver-kubelet-client.crt",
    "kubelet-client-key": "apiserver-kubelet-client.key",
    "proxy-client-cert-file": "front-proxy-client.crt",
    "proxy-client-key-file": "front-proxy-client.key",
    "requestheader-client-ca-file": "front-proxy-ca.crt",
    "service-account-key-file": "sa.pub",
    "service-account-signing-key-file": "sa.key",
    "tls-cert-file": "apiserver.crt",
    "tls-private-key-file": "apiserver.key",
}
API_SERVER_DEFAULTS = {
    "allow-privileged": "true",
    "kubelet-certificate-authority": f"{PKI}/ca.crt",
    "kubelet-preferred-address-types": "InternalIP,ExternalIP,Hostname",
    "requestheader-allowed-names": "front-proxy-client",
    "requestheader-extra-headers-prefix": "X-Remote-Extra-",
    "requestheader-group-headers": "X-Remote-Group",
    "requestheader-username-headers": "X-Remote-User",
}
API_SERVER_HANDLED_FLAGS = (
    *_survey_model.FILE_FLAGS[API_SERVER],
    "anonymous-auth",
    "audit-log-path",
    "authorization-mode",
    "enable-admission-plugins",
    "enable-bootstrap-token-auth",
    "etcd-servers",
    "oidc-.*",
    "secure-port",
    "service-cluster-ip-range",
)
CONTROLLER_MANAGER_PKI_FILES = {
    "client-ca-file": "ca.crt",
    "requestheader-client-ca-file": "front-proxy-ca.crt",
    "root-ca-file": "ca.crt",
    "service-account-private-key-file": "sa.key",
}
KUBECONFIG_FLAGS = ("kubeconfig", "authentication-kubeconfig", "authorization-kubeconfig")
CONTROLLER_DEFAULTS = {
    "bind-address": "127.0.0.1",
    "leader-elect": "true",
    "allocate-node-cidrs": "true",
    "use-service-account-credentials": "true",
}
"""kubeadm's flags for the controller manager and the scheduler."""

BOOTSTRAP_TOKEN_CONTROLLERS = ("bootstrapsigner", "tokencleaner")
SCHEDULER_CLIENT_FLAGS = (
    ("kube-api-qps", "qps", float),
    ("kube-api-burst", "burst", int),
    ("kube-api-content-type", "contentType", str),
)
"""Flags with their key and type in clientConnection. The scheduler ignores them once it has a configuration file."""


def survey_api_server(cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    issuer = host.get_flag(API_SERVER, "service-account-issuer")
    default_issuer = f"https://kubernetes.default.svc.{cluster.domain}"
    # The collection changes these defaults of Kubernetes. The flags of the cluster are imported later, and win.
    upstream_defaults: dict[str, Any] = {"service-account-extend-token-expiration": True}
    if issuer != default_issuer:
        upstream_defaults["api-audiences"] = issuer
    yield ImportedSetting(_host_settings.API_SERVER, upstream_defaults)

    files = {flag: f"{PKI}/{name}" for flag, name in API_SERVER_PKI_FILES.items()}
    yield from _check_static_pod(host, API_SERVER, host_paths=files.values())
    yield from _flags.import_flags(
        API_SERVER,
        host.get_flags(API_SERVER),
        variable=_host_settings.API_SERVER,
        required={**files, "advertise-address": host.address, "etcd-servers-overrides": ""},
        defaults={**API_SERVER_DEFAULTS, "service-account-issuer": default_issuer},
        handled="|".join(API_SERVER_HANDLED_FLAGS),
    )


def check_proxy(cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    """Refuse to take the proxy from an API server that calls servers outside the cluster."""
    if not _workloads.list_proxy_variables(host.answer["pods"][API_SERVER]):
        return
    authentication = host.get_file(API_SERVER, "authentication-config") or {}
    has_issuer = host.get_flag(API_SERVER, "oidc-issuer-url") or authentication.get("jwt")
    if (has_issuer or cluster.api["has_webhook_urls"]) and not host.answer["system"]["has_proxy_drop_in"]:
        yield Problem(
            "The API server may need its proxy for an OIDC issuer or a webhook",
            f"Set its proxy variables with Environment in {_survey_model.PROXY_DROP_IN}, or remove them from the pod",
        )


def survey_controller_manager(cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    flags = host.get_flags(CONTROLLERS)
    enabled = ",".join(flags.get("controllers", ["*"])).split(",")
    controllers = [name for name in enabled if name not in BOOTSTRAP_TOKEN_CONTROLLERS]
    if controllers != ["*"]:
        yield ImportedSetting("masters_controllers", controllers)
    if "allocate-node-cidrs" not in flags:
        yield ImportedSetting(_host_settings.CONTROLLERS, {"allocate-node-cidrs": False})
    if not cluster.pod_networks:
        yield ImportedSetting(_host_settings.CONTROLLERS, {"cluster-cidr": None})

    files = {flag: f"{PKI}/{name}" for flag, name in CONTROLLER_MANAGER_PKI_FILES.items()}
    for flag in KUBECONFIG_FLAGS:
        files[flag] = f"{DIRECTORY}/controller-manager.conf"
    host_paths = list(files.values())
    if "flex-volume-plugin-dir" in flags:
        host_paths.append(host.get_flag(CONTROLLERS, "flex-volume-plugin-dir").rstrip("/"))
        yield ImportedSetting(_host_settings.CONTROLLERS, {"flex-volume-plugin-dir": host_paths[-1]})
    yield from _check_static_pod(host, CONTROLLERS, host_paths=host_paths)
    yield from _flags.import_flags(
        CONTROLLERS,
        flags,
        variable=_host_settings.CONTROLLERS,
        required=files,
        defaults=CONTROLLER_DEFAULTS,
        handled=r"cluster-(cidr|name|signing-(cert-file|key-file|duration))|controllers|service-cluster-ip-range"
        r"|flex-volume-plugin-dir",
    )


def survey_scheduler(_cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    config = _build_scheduler_config(host)
    overrides = {name: value for name, value in config.items() if value != {}}
    if any(text.endswith("File") or text == "keyData" for text in _values.iter_strings(config)):
        yield Problem(
            "The configuration of the scheduler has a key, or names a file",
            "Remove that part, and add it again after the adoption",
        )
    elif overrides:
        yield ImportedSetting("masters_scheduler_config", overrides)

    kubeconfig = f"{DIRECTORY}/scheduler.conf"
    yield from _check_static_pod(host, SCHEDULER, host_paths=[kubeconfig])
    yield from _flags.import_flags(
        SCHEDULER,
        host.get_flags(SCHEDULER),
        variable=_host_settings.SCHEDULER,
        defaults=CONTROLLER_DEFAULTS | dict.fromkeys(KUBECONFIG_FLAGS, kubeconfig),
        handled=r"config|(contention-)?profiling|kube-api-.*",
    )


def _build_scheduler_config(host: KubeadmHost) -> dict[str, Any]:
    """Return the settings for the scheduler's configuration file, which the collection always uses."""
    flags = host.get_flags(SCHEDULER)
    document = host.get_file(SCHEDULER, "config")
    removals = {"apiVersion": None, "kind": None, "clientConnection": {"kubeconfig": None}}
    config = _merge.merge(document or {}, removals)
    for flag, key, convert in SCHEDULER_CLIENT_FLAGS:
        if flag in flags and not document:
            config["clientConnection"][key] = convert(flags[flag][-1])
    return config


def _check_static_pod(host: KubeadmHost, name: str, *, host_paths: Collection[str]) -> Iterator[SurveyResult]:
    pod = host.answer["pods"][name]
    for flag, content in pod["files"].items():
        if not content:
            yield Problem(
                f"The file of --{show_name(flag)} of {name} is missing or empty in its pod",
                "Restore it as a regular file",
            )
    imported_paths = [host.get_flag(name, flag) for flag in (*pod["files"], "audit-log-path")]
    yield from _workloads.check_pod(name, pod, host_paths=host_paths, imported_paths=imported_paths)
