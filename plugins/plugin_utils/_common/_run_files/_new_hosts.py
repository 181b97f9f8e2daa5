# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: remembers the hosts that had no component when the run began.

Their facts change while the run builds them.
"""

from __future__ import annotations

from collections.abc import Iterable

from . import _journal, _run_folder


def record_observation(host: str, *, is_empty: bool) -> None:
    """Remember a host as new if its first observation in this run shows no component."""
    if _run_folder.claim(f"observed/{_journal.digest(host)}") and is_empty:
        _run_folder.write(_get_file_name(host), True)


def are_known() -> bool:
    """Whether a playbook of the collection has observed its hosts."""
    return _run_folder.path("observed").exists()


def is_new(host: str) -> bool:
    return bool(_run_folder.read(_get_file_name(host), False))


def are_all_new(hosts: Iterable[str]) -> bool:
    """Whether these hosts were empty. Masters also are in a restore: only C(cluster_topology.is_new) is a new cluster."""
    return all(is_new(host) for host in hosts)


def _get_file_name(host: str) -> str:
    return f"new/{_journal.digest(host)}"
