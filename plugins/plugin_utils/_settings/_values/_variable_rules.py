# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: rules for the values of variables. An argument specification only defines their type.

Without these rules, a wrong value would cause an error only on the first host, or no error at all.
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Iterator, Mapping
from typing import Any, Callable

from ....module_utils import _duration, _version
from ....module_utils._components._timer_plan import is_calendar
from ....module_utils._names import is_domain, is_path, parse_ipv4_address, parse_ipv4_network, parse_ipv6_network
from ....module_utils._pki import _model as _pki_model
from ....module_utils._problem import show
from . import _further_images, _window_end

# Variables with a path on hosts. Other paths are derived from it, and systemd units contain it without quotes.
HOST_PATHS = (
    "addons_storage_directory",
    "cluster_binaries_directory",
    "container_runtime_archives",
    "etcd_data_directory",
    "etcd_events_directory",
    "etcd_log_directory",
    "etcd_restore_path",
    "etcd_snapshot_directory",
    "masters_audit_directory",
    "reset_runtime_directories",
    "restore_path",
    "workers_network_ready_path",
)
MAY_BE_EMPTY = (
    "cluster_window_end",
    "cluster_window_timezone",
    "etcd_log_directory",
    "node_firewall_networks",
    "restore_objects_namespace",
    "workers_network_ready_path",
)

_MAX_NUMBER = 2**63 - 1
_WEEK = 7 * 24 * 3600
_BATCH_SIZE = re.compile(r"auto|[1-9]\d*|(?:[1-9]\d?|100)%", re.ASCII)
_KERNEL_MODULE = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_-]*")
# Some names contain the name of a network interface, which may have nearly any character.
_SYSCTL = re.compile(r"[A-Za-z0-9_*][^\s=]*")
_JOURNALD_SETTING = re.compile(r"[A-Z][A-Za-z]*")
_SUBJECT = re.compile(r"[^\x00-\x1f\x7f]{1,64}")
_UNIT = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.@-]*")
# It is also the name of a file.
_USER = re.compile(r"|[A-Za-z0-9][A-Za-z0-9.@+_-]{0,63}")
_LINE = re.compile(r".*\S.*")
_LOG_ENDPOINT = re.compile(r"|https?://[^\s/]+(/\S*)?|syslog\+(tls|tcp)://[^\s/:]+:\d+")
_ALERTMANAGER = re.compile(r"https?://([\w.-]+|\[[0-9A-Fa-f]*:[0-9A-Fa-f:]+\])(:[0-9]{1,5})?(/[^\s?#]*)?")
_ADMISSION_PLUGIN = re.compile(r"[A-Z][A-Za-z]*")
_MINOR_VERSION = re.compile(r"(kubernetes|etcd)=[0-9]+\.[0-9]+")
_TRAEFIK_FLAG = re.compile(r"[a-z][^\sA-Z=]*")
_OBJECT = re.compile(r"[A-Za-z][A-Za-z0-9.-]*/[^/\n]+")
_NAMESPACE = re.compile(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")


@dataclasses.dataclass(frozen=True)
class ValueRule:
    """A rule for the value of a variable.

    Attributes:
        description: what a valid value is, for messages.
        is_valid: checks a value.
        per_item: whether the rule applies to each item of a list or mapping, and not to the whole value.
        secret: whether messages must not contain the value.
    """

    description: str
    is_valid: Callable[[Any], bool]
    per_item: bool = True
    secret: bool = False


def _require_range(description: str, minimum: float, maximum: float = _MAX_NUMBER) -> ValueRule:
    upper_bound = "up" if maximum == _MAX_NUMBER else f"to {maximum}"
    # This also rejects NaN, which YAML allows.
    return ValueRule(f"{description} from {minimum} {upper_bound}", lambda value: minimum <= value <= maximum)


def _require_pattern(description: str, pattern: re.Pattern[str]) -> ValueRule:
    return ValueRule(description, lambda value: pattern.fullmatch(value) is not None)


def _is_batch_size(value: Any) -> bool:
    return not isinstance(value, bool) and _BATCH_SIZE.fullmatch(str(value).strip()) is not None


def _is_package(item: Mapping[str, Any]) -> bool:
    [names] = item.items()
    return all(isinstance(name, str) and re.fullmatch(r"[\w/][\w./+:=~-]*", name) for name in names)


def _is_sysctl(item: Mapping[str, Any]) -> bool:
    """Return whether a name and its value are a valid line of sysctl.d. Without a value no line is written."""
    [(name, value)] = item.items()
    return _SYSCTL.fullmatch(name) is not None and (value is None or _is_line(value))


def _is_journald_setting(item: Mapping[str, Any]) -> bool:
    [(name, value)] = item.items()
    return _JOURNALD_SETTING.fullmatch(name) is not None and (isinstance(value, bool) or _is_line(value))


def _is_plugin_config(item: Mapping[str, Any]) -> bool:
    [(name, value)] = item.items()
    return _ADMISSION_PLUGIN.fullmatch(name) is not None and (value is None or isinstance(value, Mapping))


def _is_traefik_flag(item: Mapping[str, Any]) -> bool:
    [(name, value)] = item.items()
    return _TRAEFIK_FLAG.fullmatch(name) is not None and not isinstance(value, Mapping)


def _are_scopes(value: list[str]) -> bool:
    """Without a scope, Headlamp offers no login by OIDC."""
    return bool(value) and all(re.fullmatch(r"[^\s,]+", scope) for scope in value)


def _are_renewable(value: Any) -> bool:
    names = [name.strip() for name in str(value).split(",")]
    return set(names) <= {"", _pki_model.ALL, *_pki_model.COMPONENTS}


def _is_release(value: str) -> bool:
    """Refuse the words that would seem to accept every package, and accept none."""
    return value.lower() not in ("true", "yes", "on", "1", "all", "*")


def _is_line(value: Any) -> bool:
    return (
        isinstance(value, (int, float, str)) and not isinstance(value, bool) and _LINE.fullmatch(str(value)) is not None
    )


_TIMEOUT = _require_range("a number of seconds", 1, _WEEK)
_SECONDS = _require_range("a number of seconds", 0)
_RETENTION = _require_range("a number (0 keeps all)", 0)
_BYTES = _require_range("a number of bytes", 0)
_DAYS = _require_range("a number of days", 1, _pki_model.MAX_DAYS)
_NETWORK = ValueRule(
    "an IPv4 network, such as 192.0.2.0/24, or an IPv6 network",
    lambda value: bool(parse_ipv4_network(value) or parse_ipv6_network(value)),
)
# Ansible treats 0 as all hosts at once.
_BATCH = ValueRule(
    "auto, a number of hosts (1 or more), or a percentage from 1% to 100%,", _is_batch_size, per_item=False
)

# Long passphrases prevent brute-force attacks on a copy of the file, because ansible-vault uses only 10,000 rounds of
# key derivation.
_PASSPHRASE = ValueRule("a text of at least 16 characters", lambda value: value == "" or len(value) >= 16, secret=True)

RULES: Mapping[str, ValueRule] = {
    "addons_coredns_replicas": _require_range("a number of pods", 1),
    "addons_headlamp_host": ValueRule(
        "a DNS name in lower case, such as dashboard.example.com,", lambda value: value == "" or is_domain(value)
    ),
    "addons_headlamp_oidc_scopes": ValueRule("a list of scopes, such as [email, groups],", _are_scopes, per_item=False),
    "addons_ingress_certificate": ValueRule(
        "the name of a Secret in kube-system", lambda value: value == "" or is_domain(value)
    ),
    "addons_ingress_flags": ValueRule("a flag, such as log.level, with a value or a list", _is_traefik_flag),
    "addons_ingress_replicas": _require_range("a number of pods", 1),
    "artifacts_accept_unpinned": ValueRule("PACKAGE or PACKAGE=VERSION, such as flannel,", _is_release),
    "bundle_architectures": ValueRule("a list with amd64, arm64 or both", bool, per_item=False),
    "bundle_control_architecture": _require_pattern("amd64 or arm64", re.compile(r"|amd64|arm64")),
    "bundle_images": _require_pattern(
        "an image with a tag, as NAME:TAG or NAME:TAG@DIGEST,", _further_images.REFERENCE
    ),
    "bundle_python": _require_pattern(
        'a version of Python (3.11 or later), such as "3.13",', re.compile(r"|3\.(1[1-9]|[2-9]\d)")
    ),
    "bundle_versions": _require_pattern(
        "a version of Kubernetes, as MAJOR.MINOR.PATCH,", re.compile(f"v?{_version.PATTERN.pattern}")
    ),
    "cluster_accept_unsupported": _require_pattern(
        "kubernetes or etcd with one minor version, such as kubernetes=1.39,", _MINOR_VERSION
    ),
    "upgrade_accept": _require_pattern(
        "the name of a finding of the preview, such as release:shop/web,",
        re.compile(r"(api|client|pod|release|setting):.+"),
    ),
    "cluster_accept_downtime": _require_pattern(
        "NAMESPACE/NAME of an application, such as shop/web or shop/*,", re.compile(r"[a-z0-9*-]+/[a-z0-9*.-]+")
    ),
    "cluster_api_virtual_router_id": _require_range("a number", 0, 255),
    "cluster_history_length": _require_range("a number of runs", 1),
    "cluster_lock_timeout": _require_range("a number of seconds", 0),
    "cluster_remote_keep": _RETENTION,
    "cluster_size": _require_range("a number of nodes", 0),
    "cluster_window_end": ValueRule(_window_end.FORMS, _window_end.is_time),
    "cluster_window_timezone": ValueRule(
        "a time zone that the control node knows, such as Europe/Berlin or UTC,", _window_end.is_timezone
    ),
    "addons_metrics_server_replicas": _require_range("a number of pods", 1),
    "addons_ready_timeout": _TIMEOUT,
    "adopt_timeout": _TIMEOUT,
    "diagnose_lines": _require_range("a number of lines", 1, 10_000),
    "drill_schedule": ValueRule("a systemd OnCalendar expression, such as weekly,", is_calendar),
    "drill_snapshot": _require_pattern("latest, or the path of a snapshot,", _LINE),
    "drill_timeout": _TIMEOUT,
    "drill_unit": _require_pattern("a name of a unit, such as quorate-drill,", _UNIT),
    "etcd_defragment_minimum": _BYTES,
    "etcd_defragment_threshold": _require_range("a percentage", 1, 100),
    "etcd_ready_timeout": _TIMEOUT,
    "etcd_snapshot_destination_keep": _RETENTION,
    "etcd_snapshot_keep": _RETENTION,
    "etcd_snapshot_schedule": ValueRule(
        "a systemd OnCalendar expression, such as daily or *-*-* 02:00,",
        lambda value: value == "" or is_calendar(value),
    ),
    "etcd_snapshot_randomized_delay": _SECONDS,
    "flannel_etcd_prefix": ValueRule("a path of plain names, such as /coreos.com/network,", is_path),
    "flannel_exempt_namespaces": _require_pattern(
        "a name of a namespace, or *", re.compile(rf"\*|{_NAMESPACE.pattern}")
    ),
    "flannel_peer_networks": _NETWORK,
    "heal_after": _SECONDS,
    "heal_every": _require_range("a number of seconds", 1),
    "heal_cooldown": _SECONDS,
    "heal_per_day": _require_range("a number (0 is any)", 0),
    "heal_watcher_unit": _require_pattern("a name of a unit, such as quorate-watch,", _UNIT),
    "load_balancer_check_interval": _require_range("a number of milliseconds", 1, 60000),
    "log_shipper_endpoint": _require_pattern(
        "https://HOST:PORT or http://HOST:PORT (OTLP), or syslog+tls://HOST:PORT or syslog+tcp://HOST:PORT",
        _LOG_ENDPOINT,
    ),
    "log_shipper_queue_size": _BYTES,
    "masters_admission_config": ValueRule(
        "the name of an admission plugin and a mapping of its settings", _is_plugin_config
    ),
    "masters_admission_plugins": _require_pattern(
        "a name of an admission plugin, such as AlwaysPullImages,", _ADMISSION_PLUGIN
    ),
    "masters_pod_security_exempt_namespaces": _require_pattern("a name of a namespace", _NAMESPACE),
    "masters_ready_timeout": _TIMEOUT,
    "masters_shutdown_delay": _require_pattern("a duration, such as 3s or 1m30s,", _duration.PATTERN),
    "monitoring_alertmanager_urls": _require_pattern(
        "a URL without a login, such as http://localhost:9093,", _ALERTMANAGER
    ),
    "monitoring_certificate_days": _DAYS,
    "node_answer_timeout": _require_range("a number of seconds", 1),
    "node_package_lock_timeout": _require_range("a number of seconds", 1),
    "node_clock_skew": _require_range("a number of seconds", 0.1),
    "node_firewall_networks": _NETWORK,
    "node_free_space": _BYTES,
    "node_journald_config": ValueRule(
        "a name of a setting of journald and its value on one line", _is_journald_setting
    ),
    "node_extra_packages": ValueRule("a name of a binary and the name of its package", _is_package),
    "node_metadata_addresses": ValueRule("an IPv4 address", lambda value: bool(parse_ipv4_address(value))),
    "node_modules": _require_pattern("a name of a kernel module, such as br_netfilter,", _KERNEL_MODULE),
    "node_sysctls": ValueRule("a name of a kernel setting and a text or a number on one line", _is_sysctl),
    "pki_admin_groups": _require_pattern("a text of 1 to 64 characters", _SUBJECT),
    "pki_admin_name": _require_pattern("a text of 1 to 64 characters", _SUBJECT),
    "pki_archive_keep": _RETENTION,
    "pki_archive_passphrase": _PASSPHRASE,
    "pki_authority_days": _require_range("a number of days", _pki_model.MIN_CA_DAYS, _pki_model.MAX_DAYS),
    "pki_backup_schedule": ValueRule("a systemd OnCalendar expression, such as daily,", is_calendar),
    "pki_backup_unit": _require_pattern("a name of a unit, such as quorate-backup,", _UNIT),
    "pki_certificate_days": _require_range("a number of days", 0, _pki_model.MAX_DAYS),
    "pki_passphrase": _PASSPHRASE,
    "pki_renew": ValueRule(f"{_pki_model.ALL}, or one or more of {', '.join(_pki_model.COMPONENTS)}", _are_renewable),
    "pki_renew_before_days": _DAYS,
    "pki_renewal_schedule": ValueRule("a systemd OnCalendar expression, such as weekly,", is_calendar),
    "pki_renewal_unit": _require_pattern("a name of a unit, such as quorate-renew,", _UNIT),
    "pki_user": _require_pattern("a name of letters, digits and .@+_-", _USER),
    "pki_user_days": _DAYS,
    "pools_batch": _BATCH,
    "pools_certificate_days": _require_range("a number of days", 1, 365),
    "pools_forget_after": ValueRule(
        "0, or a number of seconds (30 or more),", lambda value: value == 0 or 30 <= value <= _MAX_NUMBER
    ),
    "pools_ready_timeout": _TIMEOUT,
    "reboot_timeout": _TIMEOUT,
    "remove_drain_timeout": _TIMEOUT,
    "reset_grace_period": _require_range("a number of seconds", 0, _WEEK),
    "rotate_token_seconds": _SECONDS,
    "restore_objects_names": _require_pattern("a kind and a name, such as deployment/web,", _OBJECT),
    "restore_objects_namespace": _require_pattern("the name of one namespace", _NAMESPACE),
    "restore_objects_timeout": _TIMEOUT,
    "restore_sha256": _require_pattern("a SHA-256 of 64 hexadecimal digits", re.compile(r"([0-9a-fA-F]{64})?")),
    "smoke_test_sample": _require_range("a number of nodes", 2),
    "smoke_test_timeout": _TIMEOUT,
    "status_backup_days": _require_range("a number of days", 1),
    "status_drill_days": _require_range("a number of days (0 is never)", 0),
    "status_wait": _SECONDS,
    "upgrade_batch": _BATCH,
    "upgrade_max_failures": _require_range("a number of nodes", 0),
    "workers_batch": _BATCH,
    "workers_drain_timeout": _TIMEOUT,
    "workers_ready_timeout": _TIMEOUT,
}


def find_unit(name: str) -> str:
    """Return what a variable counts, as its rule or its name says. Empty unless that is a time or a size."""
    description = RULES[name].description if name in RULES else ""
    match = re.search(r"number of (seconds|milliseconds|days|bytes)", description) or re.search(r"_(bytes)$", name)
    return match[1] if match else ""


def check_value(name: str, value: Any, *, default: Any = None) -> Iterator[str]:
    """Yield the errors in a value, one for each wrong part of it. Messages about a path use `default` as an example."""
    if name in MAY_BE_EMPTY and value in ("", None):
        return
    rule = RULES.get(name)
    if rule is None and name in HOST_PATHS and value is not None:
        example = default if isinstance(default, str) and default else "/srv/data"
        rule = ValueRule(f"an absolute path of plain names, such as {example},", is_path)
    if rule is None:
        return
    parts = _split_value(value) if rule.per_item else [(" is", value)]
    for place, part in parts:
        # Every other variable with a rule needs a value, so None is an error.
        if part is None or not rule.is_valid(part):
            shown = "(secret)" if rule.secret else show(part)
            yield f"{place} {shown}, but {rule.description} is needed"


def _split_value(value: Any) -> Iterator[tuple[str, Any]]:
    """Yield the items of a value, each after the words that follow the name of its variable in a message."""
    if isinstance(value, list):
        for index, item in enumerate(value):
            yield f"[{index}] is", item
    elif isinstance(value, Mapping):
        for name, item in value.items():
            yield " has", {name: item}
    else:
        yield " is", value
