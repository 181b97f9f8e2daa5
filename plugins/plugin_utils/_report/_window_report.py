# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a run says about its window, and about the hosts that it has left."""

from __future__ import annotations

import datetime
import statistics
from collections.abc import Collection, Sequence
from typing import Any

from ...module_utils._problem import show_hosts
from .._plan._run._window import Turn
from ._run_report import format_duration

SHOWN_HOSTS = 20


def format_time(moment: datetime.datetime) -> str:
    return moment.strftime("%Y-%m-%d %H:%M %Z")


def describe_opening(end: datetime.datetime, *, start: datetime.datetime) -> str:
    seconds = (end - start).total_seconds()
    if seconds > 0:
        return f"No host is begun after {format_time(end)}, which is in {format_duration(seconds)}."
    return (
        f"The window has ended at {format_time(end)}, {format_duration(-seconds)} ago. "
        "A time without a date is at most 12 hours ahead. Give cluster_window_end a later time, "
        "or a date too. To run without a window, add -e cluster_window_end=none."
    )


def describe_rest(left: Collection[str], *, batches: int, turns: Sequence[Turn]) -> list[str]:
    """Return the lines of the summary for a run whose window has ended before these hosts and batches."""
    lines = [f"The window has ended. Left for the next run: {show_hosts(left, most=SHOWN_HOSTS)}"]
    if turns and turns[0].is_control_plane:
        lines.append(f"  etcd and the control plane took {format_duration(turns[0].seconds)}.")
    node_turns = [turn for turn in turns if not turn.is_control_plane]
    if not node_turns:
        return lines
    mean = statistics.mean(turn.seconds for turn in node_turns)
    slowest = max(node_turns, key=lambda turn: turn.seconds)
    subject = "A batch" if any(len(turn.hosts) > 1 for turn in node_turns) else "A host"
    lines.append(
        f"  {subject} took {format_duration(mean)} on average, "
        f"and at most {format_duration(slowest.seconds)} ({show_hosts(slowest.hosts)})."
    )
    lines.append(f"  At this pace, the hosts that are left take {format_duration(mean * batches)}.")
    return lines


def build_document(left: Sequence[str], *, turns: Sequence[Turn]) -> dict[str, Any]:
    """Return the content of cluster_window_file."""
    seconds = {host: round(turn.seconds) for turn in turns if not turn.is_control_plane for host in turn.hosts}
    return {"left": list(left), "seconds": seconds}
