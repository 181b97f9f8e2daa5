# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds settings that name a part of a mapping, and so turn off the rest of it."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _go_flags
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_name
from ansible_collections.quorate.kubernetes.plugins.module_utils._settings import merge
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats._unit_arguments import format_flag_value
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._upstream._validation import Mistake

CONFIG = "workers_kubelet_config"
FLAGS = "workers_kubelet_flags"
MERGE = "mergeDefaultEvictionSettings"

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


def check_kubelet(flags: Mapping[str, Any], config: Mapping[str, Any], *, merges_eviction: bool) -> Iterator[Mistake]:
    """Warn about flags and eviction thresholds that silently replace other settings of kubelet."""
    flags = _go_flags.normalize(flags)
    defaults = {"evictionHard": dict.fromkeys(DEFAULT_THRESHOLDS, "")}
    in_file = merge(defaults, config)
    for flag, key in REPLACED_BY_FLAGS.items():
        if not flags.get(flag) or not isinstance(in_file.get(key), Mapping):
            continue
        if lost := _find_lost(in_file[key], flags[flag]):
            yield Mistake(
                f"{flag} in {FLAGS} replaces all of {key}, and so turns off {lost}",
                f"Name them in the flag too, or move its values to {key} in {CONFIG}",
            )
    if not flags.get("eviction-hard"):
        yield from _check_thresholds(config, merges_eviction=merges_eviction)


def check_etcd(flags: Mapping[str, Any]) -> Iterator[Mistake]:
    """Warn if the feature gates of the user replace those of the collection."""
    gates = flags.get("feature-gates")
    if not gates or isinstance(gates, Mapping):
        return
    if lost := _find_lost(ETCD_GATES, gates):
        yield Mistake(
            f"feature-gates in etcd_flags replaces the gates of the collection, and so turns off {lost}",
            "Write a mapping, which is merged with them: {NAME: true}",
        )


def _check_thresholds(config: Mapping[str, Any], *, merges_eviction: bool) -> Iterator[Mistake]:
    thresholds = config.get("evictionHard")
    if not isinstance(thresholds, Mapping) or config.get(MERGE) is False:
        return
    if config.get(MERGE, merges_eviction and bool(thresholds)):
        if kept := [name for name in DEFAULT_THRESHOLDS if name in thresholds and thresholds[name] is None]:
            what = f"evictionHard in {CONFIG} has null for {', '.join(kept)}, so kubelet uses its default"
            yield Mistake(what, "To turn a threshold off, write 0%")
    elif lost := [name for name in DEFAULT_THRESHOLDS if name not in thresholds]:
        yield Mistake(
            f"evictionHard in {CONFIG} turns off the thresholds that it does not name: {', '.join(lost)}",
            f"Add {MERGE}: true beside it, with which nodes may begin to evict pods. To keep them off, set it to false",
        )


def _find_lost(names: Iterable[Any], flag: Any) -> str:
    """Return those of the names that the value of a flag lacks, for a message."""
    given = {re.split("[=<]", item)[0].strip() for item in format_flag_value(flag).split(",")}
    return ", ".join(show_name(str(name)) for name in names if name not in given)
