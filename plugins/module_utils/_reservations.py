# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the memory and CPU that a node keeps from pods.

Machines of pools compute their own.
"""

from __future__ import annotations

import math
from collections.abc import Collection

MEBIBYTES = {
    1: {"node": 192, "master": 448, "etcd": 64},
    2: {"node": 320, "master": 640, "etcd": 128},
    4: {"node": 512, "master": 1024, "etcd": 256},
    8: {"node": 768, "master": 1536, "etcd": 512},
    16: {"node": 1024, "master": 2560, "etcd": 768},
    32: {"node": 1536, "master": 4096, "etcd": 1536},
    64: {"node": 2560, "master": 8192, "etcd": 3072},
}
"""For each memory class, what each role of a host adds. That of a node includes the operating system."""

MILLICORES_PER_CPU = {"node": 30, "master": 100, "etcd": 50}
MAX_COUNTED_CPUS = 16

VISIBLE_SHARE = 0.8
"""The kernel and the firmware keep a part of the installed memory."""


def classify_memory(visible_bytes: int) -> int:
    """Return the installed memory in GiB, rounded down to a power of two.

    The exact amount changes with each kernel, which would restart kubelet.
    """
    gibibytes = max(visible_bytes / VISIBLE_SHARE / 2**30, 1)
    return 2 ** int(math.log2(gibibytes))


def reserve_mebibytes(kinds: Collection[str], *, memory_class: int) -> int:
    """Return the memory to reserve on a host of these kinds, such as C(node) and C(master)."""
    nearest_class = max((size for size in MEBIBYTES if size <= memory_class), default=min(MEBIBYTES))
    return sum(amount for kind, amount in MEBIBYTES[nearest_class].items() if kind in kinds)


def reserve_millicores(kinds: Collection[str], *, cpus: int) -> int:
    """Return the CPU time to reserve on a host of these kinds."""
    per_cpu = sum(amount for kind, amount in MILLICORES_PER_CPU.items() if kind in kinds)
    return per_cpu * min(cpus, MAX_COUNTED_CPUS)
