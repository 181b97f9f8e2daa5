# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: parses Go durations such as C(1h30m), as in the flags of Kubernetes and etcd."""

from __future__ import annotations

import re

# Longer names first, so that ms is not read as m. Go accepts the micro sign and the Greek letter.
_UNITS = {"ns": 1e-9, "us": 1e-6, "\u00b5s": 1e-6, "\u03bcs": 1e-6, "ms": 1e-3, "s": 1.0, "m": 60.0, "h": 3600.0}
_PART = rf"(\d+\.?\d*|\.\d+)({'|'.join(_UNITS)})"

PATTERN = re.compile(rf"0|({_PART})+", re.ASCII)
"""A duration without a sign."""


def parse_seconds(text: str) -> float:
    """Convert a duration to seconds. Return 0 if the text is not a duration."""
    unsigned = text[1:] if text.startswith(("+", "-")) else text
    if not PATTERN.fullmatch(unsigned):
        return 0.0
    length = sum(float(number) * _UNITS[unit] for number, unit in re.findall(_PART, unsigned))
    return -length if text.startswith("-") else length
