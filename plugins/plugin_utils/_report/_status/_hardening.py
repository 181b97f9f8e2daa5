# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the hardening that an inventory turns off.

It is the user's choice, and does not change the state of the cluster.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ....module_utils import _go_flags
from ....module_utils._problem import show_hosts
from ..._common._formats._unit_arguments import format_flag_value
from ..._settings._programs import _sandbox
from ..._settings._programs._flag_checks import ADMISSION_PLUGINS
from ._model import MachineSettings

CATEGORY = "hardening"

Condition = Callable[[str], bool]
"""Judges a value as a flag would have it, in lower case. A key that the inventory removes is empty, and has the
default of upstream.
"""

_API = "masters_api_server_flags"
_KUBELET = "workers_kubelet_config"
_KUBELET_FLAGS = "workers_kubelet_flags"


def _is(*values: str) -> Condition:
    return lambda text: text in [value.lower() for value in values]


def _lists(*items: str) -> Condition:
    """Return the condition that a comma-separated list has one of these items."""
    return lambda text: any(map(_is(*items), text.split(",")))


def _lacks(*items: str) -> Condition:
    return lambda text: not _lists(*items)(text)


def _is_no_limit(text: str) -> bool:
    return text in ("", "0") or text.startswith("-")


def _is_port(text: str) -> bool:
    return text.isdecimal() and int(text) > 0


def _is_not_loopback(text: str) -> bool:
    return not text.startswith("127.")


def _has_restricting_modes(text: str) -> bool:
    return bool(text) and _lacks("AlwaysAllow")(text)


_REMOVED = _is("")
_FALSE = _is(*_go_flags.FALSE)
_TRUE = _is(*_go_flags.TRUE)
_FALSE_OR_REMOVED = _is(*_go_flags.FALSE, "")
_TRUE_OR_REMOVED = _is(*_go_flags.TRUE, "")


@dataclasses.dataclass(frozen=True)
class HardeningRule:
    """A secure default of the collection, and how an inventory can turn it off.

    A setting is a variable and its keys, joined by dots.

    Attributes:
        kind: the kind of the hosts whose variables count.
        consequence: what it means if the default is off.
        off: the settings that turn it off, each with the condition for its value.
        unless: the settings that make up for them, in the same form.
    """

    kind: str
    consequence: str
    off: Mapping[str, Condition]
    unless: Mapping[str, Condition] = dataclasses.field(default_factory=dict)


def _build_kubelet_rule(consequence: str, *, key: str, flag: str, off: Condition) -> HardeningRule:
    """Return the rule for an option that has both a key in the configuration file and a flag. The flag wins."""
    config_setting = f"{_KUBELET}.{key}"
    flag_setting = f"{_KUBELET_FLAGS}.{flag}"
    return HardeningRule(
        "node",
        consequence,
        off={config_setting: off, flag_setting: lambda text: bool(text) and off(text)},
        unless={flag_setting: lambda text: bool(text) and not off(text)},
    )


RULES = (
    HardeningRule(
        "master",
        "Secrets are not encrypted in etcd",
        {
            "masters_encryption": _FALSE,
            "masters_encrypted_resources": _lacks("secrets", "*.", "*.*"),
            f"{_API}.encryption-provider-config": _REMOVED,
        },
    ),
    HardeningRule(
        "master",
        "Pod Security admits privileged pods",
        {
            "masters_pod_security_level": _is("privileged"),
            "masters_admission_config.PodSecurity.defaults.enforce": _is("privileged", ""),
            f"{_API}.admission-control-config-file": _REMOVED,
            f"{_API}.disable-admission-plugins": _lists("PodSecurity"),
        },
    ),
    *(
        HardeningRule(
            "master",
            f"the admission plugin {name} does not run",
            {f"{_API}.enable-admission-plugins": _lacks(name)},
        )
        for name in ADMISSION_PLUGINS
    ),
    HardeningRule(
        "master",
        "anonymous requests are not limited to the health endpoints",
        {"masters_authentication_config.anonymous.conditions": _REMOVED, f"{_API}.authentication-config": _REMOVED},
        unless={"masters_authentication_config.anonymous.enabled": _FALSE, f"{_API}.anonymous-auth": _FALSE},
    ),
    HardeningRule(
        "master",
        "API servers authorize every request",
        {f"{_API}.authorization-config": _REMOVED},
        unless={f"{_API}.authorization-mode": _has_restricting_modes},
    ),
    HardeningRule(
        "master",
        "the tokens of pods are valid for a year",
        {f"{_API}.service-account-extend-token-expiration": _TRUE_OR_REMOVED},
    ),
    HardeningRule("master", "the tokens of deleted Secrets stay valid", {f"{_API}.service-account-lookup": _FALSE}),
    HardeningRule("master", "API servers do not verify kubelets", {f"{_API}.kubelet-certificate-authority": _REMOVED}),
    HardeningRule(
        "master",
        "API servers write no audit log",
        {
            f"{_API}.audit-log-path": _REMOVED,
            f"{_API}.audit-policy-file": _REMOVED,
            "masters_audit_policy.rules": _is("level=None"),
        },
    ),
    HardeningRule(
        "master",
        "the control plane serves profiling data",
        dict.fromkeys(
            (
                f"{_API}.profiling",
                "masters_controller_manager_flags.profiling",
                "masters_scheduler_config.enableProfiling",
            ),
            _TRUE_OR_REMOVED,
        ),
    ),
    HardeningRule(
        "master",
        "the controller manager or the scheduler listens on the network",
        dict.fromkeys(
            ("masters_controller_manager_flags.bind-address", "masters_scheduler_flags.bind-address"), _is_not_loopback
        ),
    ),
    HardeningRule(
        "master",
        "all controllers share one user",
        {"masters_controller_manager_flags.use-service-account-credentials": _FALSE_OR_REMOVED},
    ),
    HardeningRule("etcd", "etcd accepts client certificates as peers", {"etcd_flags.peer-cert-allowed-cn": _REMOVED}),
    _build_kubelet_rule(
        "containers get no default seccomp profile", key="seccompDefault", flag="seccomp-default", off=_FALSE_OR_REMOVED
    ),
    _build_kubelet_rule("pods have no process limit", key="podPidsLimit", flag="pod-max-pids", off=_is_no_limit),
    _build_kubelet_rule(
        "kubelet accepts anonymous requests", key="authentication.anonymous.enabled", flag="anonymous-auth", off=_TRUE
    ),
    _build_kubelet_rule(
        "kubelet authorizes every request", key="authorization.mode", flag="authorization-mode", off=_is("AlwaysAllow")
    ),
    _build_kubelet_rule(
        "kubelet has a port without authentication", key="readOnlyPort", flag="read-only-port", off=_is_port
    ),
    HardeningRule(
        "node",
        "NetworkPolicies are not enforced",
        {"cluster_network_policy": _is("none"), "node_ignores_network_policy": _TRUE},
        # A CNI of the user may enforce them.
        unless={"cluster_network": _is("none"), "cluster_network_policy": _is("external")},
    ),
    HardeningRule("node", "NetworkPolicies fail open", {"cluster_network_policy_failure": _is("open")}),
    HardeningRule("node", "any machine can send VXLAN to pods", {"flannel_peer_networks": _lists("0.0.0.0/0")}),
    HardeningRule("node", "any pod can send in the name of another", {"flannel_exempt_namespaces": _lists("*")}),
)


def _list_variables() -> Iterator[str]:
    for rule in RULES:
        for setting in (*rule.off, *rule.unless):
            yield setting.partition(".")[0]


VARIABLES = tuple(dict.fromkeys(_list_variables()))


def build_notes(machines: Mapping[str, MachineSettings]) -> Iterator[dict[str, str]]:
    """Yield a note for each setting that turns hardening off. No note has a value, which may be a secret."""
    for rule in RULES:
        yield from _check_rule(rule, machines)
    for variable in VARIABLES:
        names = [name for name, machine in machines.items() if variable in machine.unknown]
        if names:
            what = f"hardening is not checked on {show_hosts(names)}, because {variable} cannot be computed"
            yield _build_note(what, variable)


def build_sandbox_notes(*, is_strict: bool) -> Iterator[dict[str, str]]:
    """Yield a note for the basic sandbox. It is a setting of the whole cluster, so it is no rule of hosts."""
    if not is_strict:
        what = (
            "hardening is off: kube-proxy and flanneld have all rights of root, and other units only the basic sandbox. "
            f"Remove {_sandbox.SETTING}; see docs/security.md#the-sandbox-of-units"
        )
        yield _build_note(what, _sandbox.SETTING)


def _check_rule(rule: HardeningRule, machines: Mapping[str, MachineSettings]) -> Iterator[dict[str, str]]:
    relevant = {name: machine for name, machine in machines.items() if rule.kind in machine.kinds}
    names_by_setting: dict[str, list[str]] = {setting: [] for setting in rule.off}
    for name, machine in relevant.items():
        settings = _find_matches(rule.off, machine.values)
        if settings and not _find_matches(rule.unless, machine.values):
            for setting in settings:
                names_by_setting[setting].append(name)
    for setting, names in names_by_setting.items():
        if names:
            where = f" on {show_hosts(names)}" if len(names) < len(relevant) else ""
            yield _build_note(f"hardening is off{where}: {rule.consequence}, because of {setting}", setting)


def _find_matches(conditions: Mapping[str, Condition], variables: Mapping[str, Any]) -> list[str]:
    """Return the settings whose value meets their condition."""
    settings = []
    for setting, condition in conditions.items():
        text = _read_setting(setting, variables)
        if text is not None and condition(text.lower()):
            settings.append(setting)
    return settings


def _read_setting(setting: str, variables: Mapping[str, Any]) -> str | None:
    """Return the value as a flag would have it. None if the inventory leaves the setting to the collection."""
    value: Any = variables
    for key in setting.split("."):
        if not isinstance(value, Mapping) or key not in value:
            return None
        value = value[key]
        if value is None:
            return ""
        if key.endswith("_flags") and isinstance(value, Mapping):
            value = _go_flags.normalize(value)
    return format_flag_value(value)


def _build_note(what: str, setting: str) -> dict[str, str]:
    return {"category": CATEGORY, "what": what, "setting": setting}
