# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the hardening that an inventory turns off.

It is the user's choice, and does not change the state of the cluster.
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _go_flags
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats._unit_arguments import format_flag_value
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._flag_checks import ADMISSION_PLUGINS
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import MachineSettings

CATEGORY = "hardening"

# Patterns for a value as a flag would have it. A key that the inventory removes is empty, and has the default of upstream.
_REMOVED = ""
_FALSE = "|".join(_go_flags.FALSE)
_TRUE = "|".join(_go_flags.TRUE)
_NOT_TRUE = f"{_FALSE}|"
_NOT_FALSE = f"{_TRUE}|"
_NO_LIMIT = r"-\d+|0|"
_PORT = r"[1-9]\d*"
_NOT_LOOPBACK = r"(?!127\.).*"

_API = "masters_api_server_flags"
_KUBELET = "workers_kubelet_config"
_KUBELET_FLAGS = "workers_kubelet_flags"


def _match_list_with(item: str) -> str:
    """Return a pattern for a comma-separated list that has the item."""
    return f"(.*,)?({item})(,.*)?"


def _match_list_without(item: str) -> str:
    return f"(?!{_match_list_with(item)}$).*"


@dataclasses.dataclass(frozen=True)
class HardeningRule:
    """A secure default of the collection, and how an inventory can turn it off.

    A setting is a variable and its keys, joined by dots.

    Attributes:
        kind: the kind of the hosts whose variables count.
        consequence: what it means if the default is off.
        off: the settings that turn it off, each with the pattern of such values.
        unless: the settings that make up for them, in the same form.
    """

    kind: str
    consequence: str
    off: Mapping[str, str]
    unless: Mapping[str, str] = dataclasses.field(default_factory=dict)


def _build_kubelet_rule(consequence: str, *, key: str, flag: str, off: str) -> HardeningRule:
    """Return the rule for an option that has both a key in the configuration file and a flag. The flag wins."""
    config_setting = f"{_KUBELET}.{key}"
    flag_setting = f"{_KUBELET_FLAGS}.{flag}"
    set_and_off = f"(?=.)({off})"
    set_and_not_off = f"(?!({off})$).+"
    return HardeningRule(
        "node",
        consequence,
        off={config_setting: off, flag_setting: set_and_off},
        unless={flag_setting: set_and_not_off},
    )


RULES = (
    HardeningRule(
        "master",
        "Secrets are not encrypted in etcd",
        {
            "masters_encryption": _FALSE,
            "masters_encrypted_resources": _match_list_without(r"secrets|\*\.\*?"),
            f"{_API}.encryption-provider-config": _REMOVED,
        },
    ),
    HardeningRule(
        "master",
        "Pod Security admits privileged pods",
        {
            "masters_pod_security_level": "privileged",
            "masters_admission_config.PodSecurity.defaults.enforce": "privileged|",
            f"{_API}.admission-control-config-file": _REMOVED,
            f"{_API}.disable-admission-plugins": _match_list_with("PodSecurity"),
        },
    ),
    *(
        HardeningRule(
            "master",
            f"the admission plugin {name} does not run",
            {f"{_API}.enable-admission-plugins": _match_list_without(name)},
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
        unless={f"{_API}.authorization-mode": f"(?=.){_match_list_without('AlwaysAllow')}"},
    ),
    HardeningRule(
        "master",
        "the tokens of pods are valid for a year",
        {f"{_API}.service-account-extend-token-expiration": _NOT_FALSE},
    ),
    HardeningRule("master", "the tokens of deleted Secrets stay valid", {f"{_API}.service-account-lookup": _FALSE}),
    HardeningRule("master", "API servers do not verify kubelets", {f"{_API}.kubelet-certificate-authority": _REMOVED}),
    HardeningRule(
        "master",
        "API servers write no audit log",
        {
            f"{_API}.audit-log-path": _REMOVED,
            f"{_API}.audit-policy-file": _REMOVED,
            "masters_audit_policy.rules": "level=None",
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
            _NOT_FALSE,
        ),
    ),
    HardeningRule(
        "master",
        "the controller manager or the scheduler listens on the network",
        dict.fromkeys(
            ("masters_controller_manager_flags.bind-address", "masters_scheduler_flags.bind-address"), _NOT_LOOPBACK
        ),
    ),
    HardeningRule(
        "master",
        "all controllers share one user",
        {"masters_controller_manager_flags.use-service-account-credentials": _NOT_TRUE},
    ),
    HardeningRule("etcd", "etcd accepts client certificates as peers", {"etcd_flags.peer-cert-allowed-cn": _REMOVED}),
    _build_kubelet_rule(
        "containers get no default seccomp profile", key="seccompDefault", flag="seccomp-default", off=_NOT_TRUE
    ),
    _build_kubelet_rule("pods have no process limit", key="podPidsLimit", flag="pod-max-pids", off=_NO_LIMIT),
    _build_kubelet_rule(
        "kubelet accepts anonymous requests", key="authentication.anonymous.enabled", flag="anonymous-auth", off=_TRUE
    ),
    _build_kubelet_rule(
        "kubelet authorizes every request", key="authorization.mode", flag="authorization-mode", off="AlwaysAllow"
    ),
    _build_kubelet_rule(
        "kubelet has a port without authentication", key="readOnlyPort", flag="read-only-port", off=_PORT
    ),
    HardeningRule(
        "node",
        "NetworkPolicies are not enforced",
        {"cluster_network_policy": "none", "node_ignores_network_policy": _TRUE},
        # A CNI of the user may enforce them.
        unless={"cluster_network": "none", "cluster_network_policy": "external"},
    ),
    HardeningRule("node", "NetworkPolicies fail open", {"cluster_network_policy_failure": "open"}),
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


def _find_matches(patterns: Mapping[str, str], variables: Mapping[str, Any]) -> list[str]:
    """Return the settings whose value matches their pattern."""
    settings = []
    for setting, pattern in patterns.items():
        text = _read_setting(setting, variables)
        if text is not None and re.fullmatch(pattern, text, re.IGNORECASE):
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
            return _REMOVED
        if key.endswith("_flags") and isinstance(value, Mapping):
            value = _go_flags.normalize(value)
    return format_flag_value(value)


def _build_note(what: str, setting: str) -> dict[str, str]:
    return {"category": CATEGORY, "what": what, "setting": setting}
