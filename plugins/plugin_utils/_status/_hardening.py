# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the hardening that an inventory turns off. It is the user's choice, and does not change the state of the cluster."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _go_flags
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats._unit_arguments import flag_value
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._flag_checks import ADMISSION_PLUGINS
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Machine

CATEGORY = "hardening"

# Patterns for a value as a flag would have it. A key that the inventory removes is empty, and has the default of upstream.
_REMOVED = ""
_FALSE = "|".join(_go_flags.FALSE)
_TRUE = "|".join(_go_flags.TRUE)
_NOT_TRUE, _NOT_FALSE, _NO_LIMIT, _PORT = f"{_FALSE}|", f"{_TRUE}|", r"-\d+|0|", r"[1-9]\d*"
_NOT_LOOPBACK = r"(?!127\.).*"

_API, _KUBELET, _KUBELET_FLAGS = "masters_api_server_flags", "workers_kubelet_config", "workers_kubelet_flags"


def _with(item: str) -> str:
    return f"(.*,)?({item})(,.*)?"


def _without(item: str) -> str:
    return f"(?!{_with(item)}$).*"


@dataclasses.dataclass(frozen=True)
class Hardening:
    """A default of the collection. A setting is a variable and its keys, joined by dots.

    Attributes:
        kind: of the hosts whose variables count.
        lack: what holds without it.
        off: the settings that turn it off, each with the pattern of such values.
        unless: likewise those that make up for them.
    """

    kind: str
    lack: str
    off: Mapping[str, str]
    unless: Mapping[str, str] = dataclasses.field(default_factory=dict)


def _of_kubelet(lack: str, *, key: str, flag: str, off: str) -> Hardening:
    """A flag wins over the configuration file."""
    flag = f"{_KUBELET_FLAGS}.{flag}"
    return Hardening("node", lack, {f"{_KUBELET}.{key}": off, flag: f"(?=.)({off})"}, unless={flag: f"(?!({off})$).+"})


TABLE = (
    Hardening(
        "master",
        "Secrets are not encrypted in etcd",
        {
            "masters_encryption": _FALSE,
            "masters_encrypted_resources": _without(r"secrets|\*\.\*?"),
            f"{_API}.encryption-provider-config": _REMOVED,
        },
    ),
    Hardening(
        "master",
        "Pod Security admits privileged pods",
        {
            "masters_pod_security_level": "privileged",
            "masters_admission_config.PodSecurity.defaults.enforce": "privileged|",
            f"{_API}.admission-control-config-file": _REMOVED,
            f"{_API}.disable-admission-plugins": _with("PodSecurity"),
        },
    ),
    *(
        Hardening(
            "master", f"the admission plugin {name} does not run", {f"{_API}.enable-admission-plugins": _without(name)}
        )
        for name in ADMISSION_PLUGINS
    ),
    Hardening(
        "master",
        "anonymous requests are not limited to the health endpoints",
        {"masters_authentication_config.anonymous.conditions": _REMOVED, f"{_API}.authentication-config": _REMOVED},
        unless={"masters_authentication_config.anonymous.enabled": _FALSE, f"{_API}.anonymous-auth": _FALSE},
    ),
    Hardening(
        "master",
        "API servers authorize every request",
        {f"{_API}.authorization-config": _REMOVED},
        unless={f"{_API}.authorization-mode": f"(?=.){_without('AlwaysAllow')}"},
    ),
    Hardening(
        "master",
        "the tokens of pods are valid for a year",
        {f"{_API}.service-account-extend-token-expiration": _NOT_FALSE},
    ),
    Hardening("master", "the tokens of deleted Secrets stay valid", {f"{_API}.service-account-lookup": _FALSE}),
    Hardening("master", "API servers do not verify kubelets", {f"{_API}.kubelet-certificate-authority": _REMOVED}),
    Hardening(
        "master",
        "API servers write no audit log",
        {
            f"{_API}.audit-log-path": _REMOVED,
            f"{_API}.audit-policy-file": _REMOVED,
            "masters_audit_policy.rules": "level=None",
        },
    ),
    Hardening(
        "master",
        "the control plane serves profiling data",
        dict.fromkeys(
            (
                f"{_API}.profiling",
                "masters_controller_manager_flags.profiling",
                "masters_scheduler_config.enableProfiling",
            ),
            _NOT_FALSE,
        ),
    ),
    Hardening(
        "master",
        "the controller manager or the scheduler listens on the network",
        dict.fromkeys(
            ("masters_controller_manager_flags.bind-address", "masters_scheduler_flags.bind-address"), _NOT_LOOPBACK
        ),
    ),
    Hardening(
        "master",
        "all controllers share one user",
        {"masters_controller_manager_flags.use-service-account-credentials": _NOT_TRUE},
    ),
    Hardening("etcd", "etcd accepts client certificates as peers", {"etcd_flags.peer-cert-allowed-cn": _REMOVED}),
    _of_kubelet(
        "containers get no default seccomp profile", key="seccompDefault", flag="seccomp-default", off=_NOT_TRUE
    ),
    _of_kubelet("pods have no process limit", key="podPidsLimit", flag="pod-max-pids", off=_NO_LIMIT),
    _of_kubelet(
        "kubelet accepts anonymous requests", key="authentication.anonymous.enabled", flag="anonymous-auth", off=_TRUE
    ),
    _of_kubelet(
        "kubelet authorizes every request", key="authorization.mode", flag="authorization-mode", off="AlwaysAllow"
    ),
    _of_kubelet("kubelet has a port without authentication", key="readOnlyPort", flag="read-only-port", off=_PORT),
    Hardening(
        "node",
        "NetworkPolicies are not enforced",
        {"cluster_network_policy": "none", "node_ignores_network_policy": _TRUE},
        # A CNI of the user may enforce them.
        unless={"cluster_network": "none", "cluster_network_policy": "external"},
    ),
    Hardening("node", "NetworkPolicies fail open", {"cluster_network_policy_failure": "open"}),
)

VARIABLES = tuple(dict.fromkeys(setting.partition(".")[0] for row in TABLE for setting in (*row.off, *row.unless)))


def notes(machines: Mapping[str, Machine]) -> Iterator[dict[str, str]]:
    """One for each setting that turns something off. None has a value, which may be a secret."""
    for row in TABLE:
        concerned = {name: one.values for name, one in machines.items() if row.kind in one.kinds}
        found = {
            name: off
            for name, values in concerned.items()
            if (off := _matching(row.off, values)) and not _matching(row.unless, values)
        }
        for setting in row.off:
            if names := [name for name, off in found.items() if setting in off]:
                where = f" on {show_hosts(names)}" if len(names) < len(concerned) else ""
                yield _note(f"hardening is off{where}: {row.lack}, because of {setting}", setting)
    for variable in VARIABLES:
        if names := [name for name, one in machines.items() if variable in one.unknown]:
            yield _note(
                f"hardening is not checked on {show_hosts(names)}, because {variable} cannot be computed", variable
            )


def _note(what: str, setting: str) -> dict[str, str]:
    return {"category": CATEGORY, "what": what, "setting": setting}


def _matching(patterns: Mapping[str, str], values: Mapping[str, Any]) -> list[str]:
    return [
        setting
        for setting, pattern in patterns.items()
        if (text := _text(setting, values)) is not None and re.fullmatch(pattern, text, re.IGNORECASE)
    ]


def _text(setting: str, value: Any) -> str | None:
    """None if the inventory leaves the setting to the collection."""
    for key in setting.split("."):
        if not isinstance(value, Mapping) or key not in value:
            return None
        if (value := value[key]) is None:
            return _REMOVED
        if key.endswith("_flags") and isinstance(value, Mapping):
            value = _go_flags.normalize(value)
    return flag_value(value)
