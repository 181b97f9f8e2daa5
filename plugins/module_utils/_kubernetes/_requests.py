# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads what pods request and what nodes offer, in thousandths of each unit."""

from __future__ import annotations

import collections
import decimal
import math
from collections.abc import Mapping
from typing import Optional

from ._model import KubernetesObject

FACTORS = {
    **{suffix: decimal.Decimal(1024) ** power for power, suffix in enumerate(("Ki", "Mi", "Gi", "Ti", "Pi", "Ei"), 1)},
    **{suffix: decimal.Decimal(1000) ** power for power, suffix in enumerate("kMGTPE", 1)},
    **{suffix: decimal.Decimal(1000) ** -power for power, suffix in enumerate("mun", 1)},
}


def parse_quantity(text: str) -> int:
    """Return the thousandths in a quantity of the API, such as C(100m), C(2Gi) or C(1e3)."""
    suffix = next((suffix for suffix in FACTORS if text.endswith(suffix)), "")
    return math.ceil(decimal.Decimal(text.removesuffix(suffix)) * FACTORS.get(suffix, 1) * 1000)


def read_allocatable(node: KubernetesObject) -> collections.Counter[str]:
    return _parse((node.get("status") or {}).get("allocatable"))


def read_requests(pod: KubernetesObject) -> collections.Counter[str]:
    """Return what the scheduler reserves for a pod. Sidecars run all the time, and other init containers alone."""
    spec = pod["spec"]
    running = _parse({"pods": "1"})
    for container in spec["containers"]:
        running += _read_own_requests(container)
    starting: collections.Counter[str] = collections.Counter()
    for container in spec.get("initContainers") or ():
        if container.get("restartPolicy") == "Always":
            running += _read_own_requests(container)
        else:
            starting |= _read_own_requests(container)
    return (running | starting | _read_own_requests(spec)) + _parse(spec.get("overhead"))


def _read_own_requests(spec: KubernetesObject) -> collections.Counter[str]:
    return _parse((spec.get("resources") or {}).get("requests"))


def _parse(quantities: Optional[Mapping[str, str]]) -> collections.Counter[str]:
    return collections.Counter({resource: parse_quantity(text) for resource, text in (quantities or {}).items()})
