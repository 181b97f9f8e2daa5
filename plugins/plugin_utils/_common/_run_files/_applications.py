# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the tasks of a run note about applications, for its summary."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from ....module_utils._problem import to_one_line
from .._facts._cluster_topology import Topology
from . import _run_folder

READY = "applications/ready"
"""The ready and the wanted pods of each application, before the first pod was stopped."""
_DOWNTIME = "applications/downtime"
_NOT_READY = "applications/not_ready"
_PROBLEMS = "applications/problems"
_ABANDONED = "applications/abandoned"
_PENDING = "applications/pending"
_FAILURE = "applications/failure"

SHOWN = 100


def has_ready() -> bool:
    """Whether the run has noted which applications were ready."""
    return _run_folder.path(READY).exists()


def note_downtime(reasons: Mapping[str, str]) -> None:
    _run_folder.append(_DOWNTIME, reasons.items())


def note_not_ready(lines: Iterable[str]) -> None:
    _run_folder.append(_NOT_READY, lines)


def note_problem(problem: str) -> None:
    _run_folder.append(_PROBLEMS, [problem])


def note_abandoned(names: Iterable[str]) -> None:
    _run_folder.append(_ABANDONED, names)


def list_accepted(topology: Topology) -> list[str]:
    """Return patterns for the applications that may be down. Giving up a volume includes its application."""
    return [*topology["accept_downtime"], *_run_folder.read_entries(_ABANDONED)]


def note_pending(names: Iterable[str]) -> None:
    _run_folder.append(_PENDING, names)


def has_seen_pending() -> bool:
    """Whether a drain of this run has left a pod for which no other node had room."""
    return _run_folder.path(_PENDING).exists()


def note_failure(message: str) -> None:
    """Make the run fail after its summary, so that it still runs its hooks and saves its state."""
    _run_folder.write(_FAILURE, message)


def read_failure() -> str:
    return str(_run_folder.read(_FAILURE, ""))


def format_notes(*, is_check: bool) -> list[str]:
    """Return the lines for the summary."""
    reasons = dict(_run_folder.read_entries(_DOWNTIME))
    downtime = [f"{name}: {reason}" for name, reason in reasons.items()]
    heading = "Applications that would be down:" if is_check else "Applications whose last ready pod was evicted:"
    not_ready = list(_run_folder.read_entries(_NOT_READY))
    problems = dict.fromkeys(_run_folder.read_entries(_PROBLEMS))
    return [
        *_format_list(heading, downtime),
        *_format_list("Applications that were ready before the run, and are not now:", not_ready),
        *(f"The applications could not be checked: {to_one_line(problem)}" for problem in problems),
    ]


def _format_list(heading: str, entries: list[str]) -> list[str]:
    """The entries may come from any user of the cluster."""
    if not entries:
        return []
    lines = sorted(f"  {to_one_line(entry)}" for entry in entries)
    if len(lines) > SHOWN:
        lines[SHOWN:] = [f"  and {len(lines) - SHOWN} more, which -v shows"]
    return [heading, *lines]
