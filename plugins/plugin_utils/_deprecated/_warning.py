# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: tells the user that a name is deprecated. docs/reference/deprecated.md lists them all."""

from __future__ import annotations

from ansible.utils.display import Display


def warn_deprecated(what: str, *, instead: str) -> None:
    """Print a deprecation warning. Ansible prints the same text once in a run."""
    Display().deprecated(f"{what} is deprecated. {instead}.", version="2.0.0", collection_name="quorate.kubernetes")
