# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: converts data of Ansible's own types to plain Python data."""

from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any


def to_plain(value: Any) -> Any:
    """Convert a value with all its items, so that no lazy template is left.

    Ansible's strings remember that they came from a vault, and would be written to YAML encrypted.
    """
    if isinstance(value, Mapping):
        return {str(key): to_plain(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [to_plain(item) for item in value]
    if isinstance(value, datetime.datetime) and value.tzinfo:
        # YAML has parsed a time without quotes. Kubernetes takes only RFC 3339.
        return value.isoformat().replace("+00:00", "Z")
    return value if value is None or isinstance(value, (bool, int, float)) else str(value)
