# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: carries over the flags of the API server, the controller manager and the scheduler."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils import _settings
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _survey_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._survey_model import (
    API_SERVER,
    CONTROLLERS,
    DIRECTORY,
    PKI,
    SCHEDULER,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _flags,
    _values,
    _workloads,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Carry,
    Cluster,
    Finding,
    Host,
    Refuse,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _flag_checks,
)

API_FILES = {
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
API_USUAL = {
    "allow-privileged": "true",
    "kubelet-certificate-authority": f"{PKI}/ca.crt",
    "kubelet-preferred-address-types": "InternalIP,ExternalIP,Hostname",
    "requestheader-allowed-names": "front-proxy-client",
    "requestheader-extra-headers-prefix": "X-Remote-Extra-",
    "requestheader-group-headers": "X-Remote-Group",
    "requestheader-username-headers": "X-Remote-User",
}
API_HANDLED = (
    *_survey_model.FILE_FLAGS[API_SERVER],
    *("anonymous-auth", "audit-log-path", "authorization-mode", "enable-admission-plugins", "enable-bootstrap-token-auth"),
    *("etcd-servers", "oidc-.*", "secure-port", "service-cluster-ip-range"),
)
CONTROLLER_FILES = {
    "client-ca-file": "ca.crt",
    "requestheader-client-ca-file": "front-proxy-ca.crt",
    "root-ca-file": "ca.crt",
    "service-account-private-key-file": "sa.key",
}
KUBECONFIGS = ("kubeconfig", "authentication-kubeconfig", "authorization-kubeconfig")
USUAL = {"bind-address": "127.0.0.1", "leader-elect": "true", "allocate-node-cidrs": "true", "use-service-account-credentials": "true"}
OF_BOOTSTRAP_TOKENS = ("bootstrapsigner", "tokencleaner")


def api_server(cluster: Cluster, host: Host) -> Iterator[Finding]:
    variable, files = _flag_checks.API_SERVER, {flag: f"{PKI}/{name}" for flag, name in API_FILES.items()}
    issuer, usual_issuer = host.flag(API_SERVER, "service-account-issuer"), f"https://kubernetes.default.svc.{cluster.domain}"
    # Defaults of Kubernetes that the collection changes. The flags of the cluster come later, and win.
    yield Carry(
        variable, {"service-account-extend-token-expiration": True, **({"api-audiences": issuer} if issuer != usual_issuer else {})}
    )
    yield from _pod(host, API_SERVER, in_place=files.values())
    yield from _flags.carried(
        API_SERVER,
        host.answer["pods"][API_SERVER]["flags"],
        variable=variable,
        required={**files, "advertise-address": host.address, "etcd-servers-overrides": ""},
        usual={**API_USUAL, "service-account-issuer": usual_issuer},
        handled="|".join(API_HANDLED),
    )


def controller_manager(cluster: Cluster, host: Host) -> Iterator[Finding]:
    variable, flags = _flag_checks.CONTROLLERS, host.answer["pods"][CONTROLLERS]["flags"]
    files = {flag: f"{PKI}/{name}" for flag, name in CONTROLLER_FILES.items()} | dict.fromkeys(
        KUBECONFIGS, f"{DIRECTORY}/controller-manager.conf"
    )
    controllers = [name for name in ",".join(flags.get("controllers", ["*"])).split(",") if name not in OF_BOOTSTRAP_TOKENS]
    if controllers != ["*"]:
        yield Carry("masters_controllers", controllers)
    if "allocate-node-cidrs" not in flags:
        yield Carry(variable, {"allocate-node-cidrs": False})
    if not cluster.pods:
        yield Carry(variable, {"cluster-cidr": None})
    yield from _pod(host, CONTROLLERS, in_place=files.values())
    handled = r"cluster-(cidr|name|signing-(cert-file|key-file|duration))|controllers|service-cluster-ip-range"
    yield from _flags.carried(CONTROLLERS, flags, variable=variable, required=files, usual=USUAL, handled=handled)


def scheduler(_cluster: Cluster, host: Host) -> Iterator[Finding]:
    flags, kubeconfig = host.answer["pods"][SCHEDULER]["flags"], f"{DIRECTORY}/scheduler.conf"
    given = host.file(SCHEDULER, "config")
    config = _settings.merge(given or {}, {"apiVersion": None, "kind": None, "clientConnection": {"kubeconfig": None}})
    # The collection uses a configuration file, with which the scheduler ignores these flags.
    for flag, key, kind in (
        ("kube-api-qps", "qps", float),
        ("kube-api-burst", "burst", int),
        ("kube-api-content-type", "contentType", str),
    ):
        if flag in flags and not given:
            config["clientConnection"][key] = kind(flags[flag][-1])
    if any(text.endswith("File") or text == "keyData" for text in _values.texts(config)):
        yield Refuse(
            "The configuration of the scheduler has a key, or names a file", "Remove that part, and add it again after the adoption"
        )
    elif config := {name: value for name, value in config.items() if value != {}}:
        yield Carry("masters_scheduler_config", config)
    yield from _pod(host, SCHEDULER, in_place=[kubeconfig])
    usual, handled = USUAL | dict.fromkeys(KUBECONFIGS, kubeconfig), r"config|(contention-)?profiling|kube-api-.*"
    yield from _flags.carried(SCHEDULER, flags, variable=_flag_checks.SCHEDULER, usual=usual, handled=handled)


def _pod(host: Host, name: str, *, in_place: Collection[str]) -> Iterator[Finding]:
    pod = host.answer["pods"][name]
    for flag in (flag for flag, content in pod["files"].items() if not content):
        yield Refuse(f"The file of --{show_name(flag)} of {name} is missing or empty in its pod", "Restore it as a regular file")
    yield from _workloads.extras(name, pod, in_place=in_place, copied=[host.flag(name, flag) for flag in (*pod["files"], "audit-log-path")])
