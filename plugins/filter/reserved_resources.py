# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: reserved_resources
short_description: Internal. Compute what a node keeps from pods
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Returns the resources that the components and the operating system of a node need, by its size and its roles.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input
options:
  _input:
    description:
      - Kinds of the host.
    type: list
    elements: str
    required: true
  memory_class:
    description:
      - Its memory class in GiB. Null for a pool, whose machines fill in their own amounts.
    type: int
    required: true
  cpus:
    description:
      - Its number of CPUs. Null for a pool.
    type: int
    required: true
"""

from collections.abc import Callable, Collection
from typing import Any

from ..module_utils import _reservations
from ..module_utils._pools._model import MEBIBYTES_PLACEHOLDER, MILLICORES_PLACEHOLDER

PROCESS_IDS = 1000


def reserved_resources(_input: Collection[str], *, memory_class: int | None, cpus: int | None) -> dict[str, str]:
    mebibytes = (
        MEBIBYTES_PLACEHOLDER
        if memory_class is None
        else _reservations.reserve_mebibytes(_input, memory_class=memory_class)
    )
    millicores = MILLICORES_PLACEHOLDER if cpus is None else _reservations.reserve_millicores(_input, cpus=cpus)
    return {"cpu": f"{millicores}m", "memory": f"{mebibytes}Mi", "pid": str(PROCESS_IDS)}


class FilterModule:
    """The filter reserved_resources."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"reserved_resources": reserved_resources}
