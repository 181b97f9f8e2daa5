# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the files of the CAs that a host trusts. Both functions take C(node_trusted_cas)."""

from __future__ import annotations

from typing import Any

from .._settings._values import _trusted_cas
from .._settings._variables import _expressions


def name_files(cas: Any) -> dict[str, str]:
    """Return each certificate by a name that has its subject and its fingerprint."""
    return _trusted_cas.name_files(_expressions.load_declared_variables().read_structure(_trusted_cas.VARIABLE, cas))


def list_inputs(cas: Any, directory: str) -> list[dict[str, str]]:
    """Define a file that restarts a component when the CAs change, because programs in Go read them only once."""
    content = "".join(f"{name}\n" for name in name_files(cas))
    return [{"path": f"{directory}/trusted-cas.txt", "content": content}] if content else []
