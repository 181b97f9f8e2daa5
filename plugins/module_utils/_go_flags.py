# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the names and values of flags as Go programs do."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

TRUE = ("1", "t", "T", "TRUE", "true", "True")
FALSE = ("0", "f", "F", "FALSE", "false", "False")


def parse_bool(value: Any) -> bool | None:
    """None if Go does not read the value as a boolean."""
    text = str(value)
    if text in TRUE:
        return True
    if text in FALSE:
        return False
    return None


def normalize(flags: Mapping[str, Any]) -> dict[str, Any]:
    """The flags by the names that Kubernetes reads: it takes an underscore for a dash. etcd and flanneld do not."""
    normalized = {}
    # A unit has the flags in this order, and the last one wins.
    for name in sorted(flags, key=str):
        dashed = str(name).replace("_", "-")
        # Only the exact name removes a flag of the collection.
        if dashed == name or flags[name] not in (None, "", [], {}):
            normalized[dashed] = flags[name]
    return normalized
