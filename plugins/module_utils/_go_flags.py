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
    """Parse a boolean as Go does. Return None if Go would refuse the value."""
    text = str(value)
    if text in TRUE:
        return True
    if text in FALSE:
        return False
    return None


def normalize(flags: Mapping[str, Any]) -> dict[str, Any]:
    """Replace underscores in the names of flags by dashes, as Kubernetes does. etcd and flanneld do not."""
    normalized = {}
    # A unit has the flags in this order, and the last one wins.
    for name in sorted(flags, key=str):
        dashed = str(name).replace("_", "-")
        # Only the exact name removes a flag of the collection.
        if dashed == name or flags[name] not in (None, "", [], {}):
            normalized[dashed] = flags[name]
    return normalized
