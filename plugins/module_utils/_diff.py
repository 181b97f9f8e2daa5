# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the diff in the result of a module or an action."""

from __future__ import annotations

from collections.abc import Iterable


def format_plan(steps: Iterable[object]) -> dict[str, str]:
    """Return a diff that shows each step of a plan on its own line."""
    return {"prepared": "".join(f"{step}\n" for step in steps)}
