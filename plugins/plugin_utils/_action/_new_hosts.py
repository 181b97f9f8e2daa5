# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: remembers the hosts that had no component when the run began. Their facts change while the run builds them."""

from __future__ import annotations

from collections.abc import Iterable

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _journal, _run_folder


def observed(host: str, *, is_empty: bool) -> None:
    """Only the first observation of a host counts."""
    if _run_folder.is_first(f"observed/{_journal.digest(host)}") and is_empty:
        _run_folder.write(_file(host), True)


def are_known() -> bool:
    """Whether a playbook of the collection has observed its hosts."""
    return _run_folder.path("observed").exists()


def is_new(host: str) -> bool:
    return bool(_run_folder.read(_file(host), False))


def is_new_cluster(masters: Iterable[str]) -> bool:
    return all(map(is_new, masters))


def _file(host: str) -> str:
    return f"new/{_journal.digest(host)}"
