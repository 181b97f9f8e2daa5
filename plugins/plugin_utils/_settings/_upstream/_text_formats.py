# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the formats of settings that a schema calls a string, and that a program parses later.

The generator of schemas sees only the types of Go, so these tables follow the parsers of the programs.
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Mapping

from ....module_utils import _duration

_NUMBER = r"(\d+\.?\d*|\.\d+)"
_QUANTITY = rf"\+?{_NUMBER}([KMGTPE]i|[numkMGTPE]|[eE][+-]?\d+)?"
_PERCENTAGE = r"(100(\.0*)?|\d?\d(\.\d*)?|\.\d+)%"
_NOT_ZERO = r"(?=[+0.]*[1-9])"
_DURATION = rf"\+?({_duration.PATTERN.pattern})"
_NUMA_LIMIT = rf"(memory|hugepages-\w+)={_QUANTITY}"
_NUMA_NODE = rf"\d+:{_NUMA_LIMIT}(,{_NUMA_LIMIT})*"


@dataclasses.dataclass(frozen=True)
class TextFormat:
    """What a program accepts as a text."""

    description: str
    example: str
    pattern: str

    def accepts(self, text: str) -> bool:
        return re.fullmatch(self.pattern, text, re.ASCII) is not None


Format = TextFormat | Mapping[str, TextFormat]
"""That of a text, or for a mapping that of each name which it may have."""

QUANTITY = TextFormat("a quantity", "512Mi or 2Gi for bytes, 500m for CPU. There is no MB or GB", _QUANTITY)
DURATION = TextFormat("a duration", "1m30s", _DURATION)
THRESHOLD = TextFormat(
    "a quantity above 0 or a percentage", "500Mi or 10%. 0% turns it off", f"{_NOT_ZERO}{_QUANTITY}|{_PERCENTAGE}"
)
RECLAIM = TextFormat("a quantity or a percentage above 0", "500Mi or 5%", f"{_QUANTITY}|{_NOT_ZERO}{_NUMBER}%")
# kubelet needs a whole number of bytes, and does not compute it from 1.5Gi. 10m, as Docker has it, is 0.01 bytes.
LOG_SIZE = TextFormat("a size", "10Mi or 1536Mi", r"[+-]?(\d+([KMGTPE]i|[eE]\+?\d+)?|(\d+\.?\d*|\.\d+)[kMGTPE])")
CPUS = TextFormat("a list of CPUs by their numbers", "0,1 or 0-3", r"\d+(-\d+)?(,\d+(-\d+)?)*")
NUMA_MEMORY = TextFormat("memory by NUMA node", "0:memory=1Gi;1:memory=2Gi", f"{_NUMA_NODE}(;{_NUMA_NODE})*")
PAIR = TextFormat("a name with a value", "NAME=VALUE", r"[^=]+=.*")
SNI = TextFormat("a certificate with its key", "CERTIFICATE,KEY or CERTIFICATE,KEY:NAME,NAME", r"[^,:]*,[^,:]*(:.+)?")
PORTS = TextFormat("a range of ports", "30000-32767", r" *\d+([-+]\d+)? *")

_SIGNALS = (
    "allocatableMemory.available",
    "containerfs.available",
    "containerfs.inodesFree",
    "imagefs.available",
    "imagefs.inodesFree",
    "memory.available",
    "nodefs.available",
    "nodefs.inodesFree",
    "pid.available",
)
_RESERVED = dict.fromkeys(("cpu", "memory", "ephemeral-storage", "pid"), QUANTITY)

# The flag, the key of the configuration, and their format.
_KUBELET: tuple[tuple[str, str, Format], ...] = (
    ("container-log-max-size", "containerLogMaxSize", LOG_SIZE),
    ("eviction-hard", "evictionHard", dict.fromkeys(_SIGNALS, THRESHOLD)),
    ("eviction-minimum-reclaim", "evictionMinimumReclaim", dict.fromkeys(_SIGNALS, RECLAIM)),
    ("eviction-soft", "evictionSoft", dict.fromkeys(_SIGNALS, THRESHOLD)),
    ("kube-reserved", "kubeReserved", _RESERVED),
    ("qos-reserved", "qosReserved", {"memory": TextFormat("a whole percentage", "50%", r"(100|\d?\d)%")}),
    ("reserved-cpus", "reservedSystemCPUs", CPUS),
    ("system-reserved", "systemReserved", _RESERVED),
)

KEYS: Mapping[str, Format] = {
    **{key: text_format for _flag, key, text_format in _KUBELET},
    # It may also be a number of nanoseconds.
    "flushFrequency": DURATION,
}
"""By the name of a key. No other program has one of these names with another meaning."""

FLAGS: Mapping[str, Format] = {
    **{flag: text_format for flag, _key, text_format in _KUBELET},
    "auto-compaction-retention": TextFormat("a number or a duration", "24h or 30m", rf"\d+|{_DURATION}"),
    # _settings/_program_settings checks the durations of its key.
    "eviction-soft-grace-period": dict.fromkeys(_SIGNALS, DURATION),
    "log-json-info-buffer-size": QUANTITY,
    "log-text-info-buffer-size": QUANTITY,
    "reserved-memory": NUMA_MEMORY,
    "service-node-port-range": PORTS,
    "tls-sni-cert-key": SNI,
}


def parse_entries(text: str, *, separator: str) -> dict[str, str]:
    """Parse the value of a flag such as C(cpu=1,memory=1Gi) or C(memory.available<1Gi)."""
    entries = re.findall(rf"([^,{separator}]+){separator}([^,]*)", text)
    return {name.strip(): value.strip() for name, value in entries}


def is_fraction_of_byte(resource: str, amount: str) -> bool:
    """Return whether an amount of memory or disk is in thousandths, as 512m is. It is valid, but never meant."""
    return re.search(r"memory|storage|fs\.available", resource, re.IGNORECASE) is not None and amount.endswith("m")
