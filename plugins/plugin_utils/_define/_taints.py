# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: converts the taints of the inventory for the configuration of kubelet."""

from __future__ import annotations

from collections.abc import Iterable

from ...module_utils._names import TAINT


def convert(taints: Iterable[str]) -> list[dict[str, str]]:
    """Return taints of the form KEY=VALUE:EFFECT as objects. The inventory check has refused other texts."""
    matches = filter(None, map(TAINT.fullmatch, taints))
    return [{name: value for name, value in match.groupdict().items() if value} for match in matches]
