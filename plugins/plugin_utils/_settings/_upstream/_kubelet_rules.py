# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the settings of kubelet that need another one, or exclude it."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ....module_utils import _duration, _go_flags
from ..._common._formats._unit_arguments import format_flag_value
from .._model import ProblemTexts

FLAGS = {
    "cgroupsPerQOS": "cgroups-per-qos",
    "cpuManagerPolicy": "cpu-manager-policy",
    "enforceNodeAllocatable": "enforce-node-allocatable",
    "kubeReserved": "kube-reserved",
    "kubeReservedCgroup": "kube-reserved-cgroup",
    "memoryManagerPolicy": "memory-manager-policy",
    "reservedMemory": "reserved-memory",
    "reservedSystemCPUs": "reserved-cpus",
    "serializeImagePulls": "serialize-image-pulls",
    "systemReserved": "system-reserved",
    "systemReservedCgroup": "system-reserved-cgroup",
}
"""The flag that replaces each of these keys."""

CGROUPS = {"kube-reserved": "kubeReservedCgroup", "system-reserved": "systemReservedCgroup"}
DEFAULT_MINIMUM_IMAGE_AGE = "2m"


def find_problems(flags: Mapping[str, Any], config: Mapping[str, Any]) -> ProblemTexts:
    """Yield why kubelet does not start. C(config) includes what the collection reserves."""
    values = {key: format_flag_value(value) for key, value in config.items() if value not in (None, [], {})}
    values.update({key: format_flag_value(flags[flag]) for key, flag in FLAGS.items() if flags.get(flag) is not None})
    yield from _check_enforcement(values)
    yield from _check_reservations(values)
    yield from _check_images(values)
    has_period = _duration.parse_seconds(values.get("shutdownGracePeriod", ""))
    if has_period and values.get("shutdownGracePeriodByPodPriority"):
        yield "shutdownGracePeriodByPodPriority is set beside shutdownGracePeriod", "Keep one of them"


def _check_enforcement(values: Mapping[str, str]) -> ProblemTexts:
    enforced = [name for name in values.get("enforceNodeAllocatable", "").split(",") if name]
    if "none" in enforced and len(enforced) > 1:
        yield "enforceNodeAllocatable has none beside other items", "Keep either none or the others"
    for name in enforced:
        cgroup = CGROUPS.get(name.removesuffix("-compressible"))
        if cgroup and not values.get(cgroup):
            yield f"enforceNodeAllocatable has {name}, but {cgroup} is not set", f"Add {cgroup}, such as /system.slice"
    if values.get("cgroupsPerQOS") in _go_flags.FALSE and "pods" in enforced:
        yield "cgroupsPerQOS is false, but enforceNodeAllocatable has pods", "Write enforceNodeAllocatable: [none]"


def _check_reservations(values: Mapping[str, str]) -> ProblemTexts:
    cpus = values.get("reservedSystemCPUs")
    for cgroup in CGROUPS.values():
        if cpus and values.get(cgroup):
            yield f"reservedSystemCPUs is set beside {cgroup}", "Keep one of them"
    reserved = f"{values.get('kubeReserved')},{values.get('systemReserved')}"
    if values.get("cpuManagerPolicy") == "static" and not cpus and not re.search(r"\bcpu=", reserved):
        yield "cpuManagerPolicy is static, but no CPU is reserved", 'Add reservedSystemCPUs, such as "0"'
    if values.get("memoryManagerPolicy") == "Static" and not values.get("reservedMemory"):
        yield (
            "memoryManagerPolicy is Static, but reservedMemory is not set",
            "Add it, with the sum of kubeReserved, systemReserved and the hard eviction threshold",
        )


def _check_images(values: Mapping[str, str]) -> ProblemTexts:
    pulls = values.get("maxParallelImagePulls", "")
    if pulls.isdecimal() and int(pulls) > 1 and values.get("serializeImagePulls") in _go_flags.TRUE:
        yield "maxParallelImagePulls is above 1, but serializeImagePulls is true", "Set serializeImagePulls to false"
    oldest = _duration.parse_seconds(values.get("imageMaximumGCAge", ""))
    youngest = _duration.parse_seconds(values.get("imageMinimumGCAge", ""))
    if 0 < oldest <= (youngest or _duration.parse_seconds(DEFAULT_MINIMUM_IMAGE_AGE)):
        yield "imageMaximumGCAge is not longer than imageMinimumGCAge", "Set both, and make the maximum the longer one"
