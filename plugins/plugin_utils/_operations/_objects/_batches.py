# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: splits what a master gets into batches of a limited size."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import TypeVar

from ....module_utils._objects._model import BATCH_BYTES

Item = TypeVar("Item")

ITEM_BYTES = 1000
"""What even the smallest item costs, so that a batch also ends in a limited time."""


def split(items: Iterable[Item], *, measure: Callable[[Item], int]) -> Iterator[list[Item]]:
    """Yield the items in their order. A batch ends with the item that fills it."""
    batch: list[Item] = []
    size = 0
    for item in items:
        batch.append(item)
        size += max(measure(item), ITEM_BYTES)
        if size >= BATCH_BYTES:
            yield batch
            batch = []
            size = 0
    if batch:
        yield batch
