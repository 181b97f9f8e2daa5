# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds settings that name a part of a mapping, and so turn off the rest of it."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ....module_utils import _duration, _go_flags
from ....module_utils._merge import merge
from ....module_utils._problem import Effect, Problem, show_name
from ..._common._formats._unit_arguments import format_flag_value
from . import _kubelet_rules, _text_formats

CONFIG = "workers_kubelet_config"
FLAGS = "workers_kubelet_flags"
MERGE = "mergeDefaultEvictionSettings"
GRACE_PERIOD = "shutdownGracePeriod"
CRITICAL_PERIOD = "shutdownGracePeriodCriticalPods"

# The only mapping of kubelet or kube-proxy that has a default. A test compares it with the binary.
DEFAULT_THRESHOLDS = (
    "imagefs.available",
    "imagefs.inodesFree",
    "memory.available",
    "nodefs.available",
    "nodefs.inodesFree",
)

# Each of these flags replaces a whole mapping of the configuration file. kubelet merges only feature-gates.
REPLACED_BY_FLAGS = {
    "cpu-manager-policy-options": "cpuManagerPolicyOptions",
    "eviction-hard": "evictionHard",
    "eviction-minimum-reclaim": "evictionMinimumReclaim",
    "eviction-soft": "evictionSoft",
    "eviction-soft-grace-period": "evictionSoftGracePeriod",
    "kube-reserved": "kubeReserved",
    "qos-reserved": "qosReserved",
    "system-reserved": "systemReserved",
    "topology-manager-policy-options": "topologyManagerPolicyOptions",
}

# What the role sets. A test compares them.
ETCD_GATES = ("CompactHashCheck", "InitialCorruptCheck")


def check_kubelet(
    flags: Mapping[str, Any], config: Mapping[str, Any], *, protection: Mapping[str, Any], merges_eviction: bool
) -> Iterator[Problem]:
    """Report settings that silently replace others, or with which the default of another one does not work.

    C(protection) are the reservations and grace periods that the collection adds.
    """
    flags = _go_flags.normalize(flags)
    defaults = {"evictionHard": dict.fromkeys(DEFAULT_THRESHOLDS, "")}
    in_file = merge(defaults, protection, config)
    for flag, key in REPLACED_BY_FLAGS.items():
        if not flags.get(flag) or not isinstance(in_file.get(key), Mapping):
            continue
        if lost := _find_lost(in_file[key], flags[flag]):
            yield Problem(
                f"{flag} in {FLAGS} replaces all of {key}, and so turns off {lost}",
                f"Name them in the flag too, or move its values to {key} in {CONFIG}",
                effect=Effect.INEFFECTIVE
                if _find_lost(merge({}, config).get(key) or (), flags[flag])
                else Effect.DOUBTFUL,
            )
    if not flags.get("eviction-hard"):
        yield from _check_thresholds(config, merges_eviction=merges_eviction)
    yield from _check_grace_periods(in_file)
    yield from _check_soft_thresholds(flags, in_file)
    yield from _check_image_collection(flags, in_file)
    for what, remedy in _kubelet_rules.find_problems(flags, in_file):
        yield Problem(f"in {CONFIG}, {what}, so kubelet would not start", remedy, effect=Effect.NO_START)


def check_etcd(flags: Mapping[str, Any]) -> Iterator[Problem]:
    """Report flags that replace the feature gates of the collection, or that contradict its ciphers."""
    if flags.get("tls-min-version") == "TLS1.3" and flags.get("cipher-suites", "of the collection"):
        yield Problem(
            "etcd_flags allows only TLS 1.3, but etcd does not start with this and cipher-suites",
            "Add cipher-suites: null",
            effect=Effect.NO_START,
        )
    gates = flags.get("feature-gates")
    if not gates or isinstance(gates, Mapping):
        return
    if lost := _find_lost(ETCD_GATES, gates):
        yield Problem(
            f"feature-gates in etcd_flags replaces the gates of the collection, and so turns off {lost}",
            "Write a mapping, which is merged with them: {NAME: true}",
            effect=Effect.DOUBTFUL,
        )


def _check_thresholds(config: Mapping[str, Any], *, merges_eviction: bool) -> Iterator[Problem]:
    thresholds = config.get("evictionHard")
    if not isinstance(thresholds, Mapping) or config.get(MERGE) is False:
        return
    if config.get(MERGE, merges_eviction and bool(thresholds)):
        if kept := [name for name in DEFAULT_THRESHOLDS if name in thresholds and thresholds[name] is None]:
            what = f"evictionHard in {CONFIG} has null for {', '.join(kept)}, so kubelet uses its default"
            yield Problem(what, "To turn a threshold off, write 0%", effect=Effect.INEFFECTIVE)
    elif lost := [name for name in DEFAULT_THRESHOLDS if name not in thresholds]:
        yield Problem(
            f"evictionHard in {CONFIG} turns off the thresholds that it does not name: {', '.join(lost)}",
            f"Add {MERGE}: true beside it, with which nodes may begin to evict pods. To keep them off, set it to false",
            effect=Effect.DOUBTFUL,
        )


def _check_grace_periods(config: Mapping[str, Any]) -> Iterator[Problem]:
    total = _duration.parse_seconds(str(config.get(GRACE_PERIOD)))
    critical = _duration.parse_seconds(str(config.get(CRITICAL_PERIOD)))
    if critical > total:
        yield Problem(
            f"{CRITICAL_PERIOD} in {CONFIG} is longer than {GRACE_PERIOD}, so kubelet would not start",
            f"Set {GRACE_PERIOD} to the time for all pods, which includes that for critical ones",
            effect=Effect.NO_START,
        )
    elif total and CRITICAL_PERIOD not in config:
        # A default would shorten the time of the other pods, and restart kubelet in running clusters.
        yield Problem(
            f"{GRACE_PERIOD} in {CONFIG} leaves critical pods no time to stop",
            f"Add {CRITICAL_PERIOD} beside it, such as 10s. To keep it as it is, write 0s",
            effect=Effect.DOUBTFUL,
        )


def _check_soft_thresholds(flags: Mapping[str, Any], config: Mapping[str, Any]) -> Iterator[Problem]:
    thresholds = _get_entries("eviction-soft", flags, config, separator="<")
    periods = _get_entries("eviction-soft-grace-period", flags, config, separator="=")
    signals = [name for name, amount in thresholds.items() if name not in periods and amount not in ("0%", "100%")]
    if signals:
        yield Problem(
            f"the soft eviction threshold {', '.join(map(show_name, signals))} has no grace period, so kubelet would not start",
            f"Add it to evictionSoftGracePeriod in {CONFIG}, with a duration such as 1m30s",
            effect=Effect.NO_START,
        )


def _get_entries(
    flag: str, flags: Mapping[str, Any], config: Mapping[str, Any], *, separator: str
) -> Mapping[str, Any]:
    """Return the mapping that kubelet gets from a flag, or else from its key in the configuration."""
    if flags.get(flag):
        return _text_formats.parse_entries(format_flag_value(flags[flag]), separator=separator)
    entries = config.get(REPLACED_BY_FLAGS[flag])
    return entries if isinstance(entries, Mapping) else {}


def _check_image_collection(flags: Mapping[str, Any], config: Mapping[str, Any]) -> Iterator[Problem]:
    low = format_flag_value(flags.get("image-gc-low-threshold", config.get("imageGCLowThresholdPercent", 80)))
    high = format_flag_value(flags.get("image-gc-high-threshold", config.get("imageGCHighThresholdPercent", 85)))
    if low.isdecimal() and high.isdecimal() and int(low) >= int(high):
        yield Problem(
            f"imageGCLowThresholdPercent ({low}) is not below imageGCHighThresholdPercent ({high}), so kubelet would not start",
            f"Set both in {CONFIG}",
            effect=Effect.NO_START,
        )


def _find_lost(names: Iterable[Any], flag: Any) -> str:
    """Return those of the names that the value of a flag lacks, for a message."""
    given = {re.split("[=<]", item)[0].strip() for item in format_flag_value(flag).split(",")}
    return ", ".join(show_name(str(name)) for name in names if name not in given)
