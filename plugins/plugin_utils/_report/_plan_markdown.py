# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: a plan file as Markdown for a merge request.

All text from hosts and users is in code blocks, and is indented or follows a word of ours. So it is not a markup, mention
or quick action.
"""

from __future__ import annotations

import collections
from collections.abc import Iterable, Mapping, Sequence

from ...module_utils._problem import show_hosts, to_one_line
from .._common._run_files import _journal
from .._plan._run import _plan_file

MAX_BYTES = 60_000
"""A comment on GitHub may have 65,536 characters."""

SHOWN_HOSTS = 20
SHOWN_CHANGES = 60
SHOWN_SHARED_DETAILS = 100
SHOWN_DETAILS = 4
"""Of those that only some hosts of a group have."""
SHOWN_ORDER = 30

RESULTS = {
    _plan_file.DRIFT: "**Drift.** A run would make the changes below.",
    _plan_file.NO_DRIFT: "**No drift.** A run would change nothing.",
    _plan_file.INCOMPLETE: "**Incomplete.** The compared hosts have no drift, but not all hosts were compared.",
}
CUT = "More changes do not fit here. The JSON of the plan has all.\n"


def render(plan: _plan_file.Document) -> str:
    """Render a plan. The changes that do not fit into one comment are cut off."""
    parts = _render_head(plan)
    order = _render_order(plan)
    free_bytes = MAX_BYTES - len("\n".join([*parts, CUT, *order]).encode())
    for section in _render_sections(plan):
        free_bytes -= len(section.encode()) + 1
        if free_bytes < 0:
            parts.append(CUT)
            break
        parts.append(section)
    return "\n".join([*parts, *order])


def _render_head(plan: _plan_file.Document) -> list[str]:
    parts = [
        f"## Plan of `{plan['playbook']}`\n\n{RESULTS[plan['result']]}\n",
        _render_code_block([f"Cluster: {plan['cluster']}"]),
    ]
    if absent := plan["not_compared"]:
        count = _format_count(absent)
        parts.append(f"### Not compared: {count}\n\nThey were unreachable, left out, or outside of the limit.\n")
        parts.append(_render_code_block([_format_hosts(absent)]))
    if plan["hooks"]:
        parts.append("### Hooks\n\nThe plan does not show what they change.\n")
        parts.append(_render_code_block([f"Hooks: {', '.join(plan['hooks'])}"]))
    return parts


def _render_order(plan: _plan_file.Document) -> list[str]:
    if not plan["order"]:
        return []
    steps = _truncate([f"Step {line}" for line in plan["order"]], SHOWN_ORDER)
    return ["### Order of the restarts\n\nIt changes if a leader changes.\n", _render_code_block(steps)]


def _render_sections(plan: _plan_file.Document) -> Iterable[str]:
    """Yield a section for the cluster, and one for each group of hosts with the same changes, large groups first."""
    changes_by_host: dict[str, dict[str, Sequence[str]]] = {}
    for entry in plan["changes"]:
        description = _plan_file.describe_change(entry)
        for host in entry["digests"]:
            changes_by_host.setdefault(host, {})[description] = entry["details"]
    if cluster_changes := changes_by_host.pop(_journal.CLUSTER, None):
        yield "### Cluster\n\n" + _render_code_block(_format_changes([cluster_changes]))

    groups: dict[tuple[str, ...], list[str]] = {}
    for host, changes in sorted(changes_by_host.items()):
        groups.setdefault(tuple(changes), []).append(host)
    for hosts in sorted(groups.values(), key=len, reverse=True):
        lines = _format_changes([changes_by_host[host] for host in hosts])
        yield f"### {_format_count(hosts)}\n\n" + _render_code_block([_format_hosts(hosts), "", *lines])


def _format_changes(group: Sequence[Mapping[str, Sequence[str]]]) -> list[str]:
    """Format the changes that a group of hosts shares. Each host maps them to its own details, which are merged."""
    lines = []
    for description in _truncate(list(group[0]), SHOWN_CHANGES):
        host_counts: collections.Counter[str] = collections.Counter()
        for changes in group:
            host_counts.update(list(dict.fromkeys(changes.get(description, ()))))
        shared = [detail for detail, count in host_counts.items() if count == len(group)]
        others = [detail for detail, count in host_counts.items() if count < len(group)]
        lines.append(description)
        lines.extend(
            f"    {line}" for line in _truncate(shared, SHOWN_SHARED_DETAILS) + _truncate(others, SHOWN_DETAILS)
        )
    return lines


def _truncate(lines: Sequence[str], limit: int) -> list[str]:
    hidden_count = len(lines) - limit
    if hidden_count <= 1:
        return list(lines)
    return [*lines[:limit], f"and {hidden_count} more"]


def _format_count(hosts: Sequence[str]) -> str:
    return "1 host" if len(hosts) == 1 else f"{len(hosts):,} hosts"


def _format_hosts(hosts: Sequence[str]) -> str:
    return f"Hosts: {show_hosts(hosts, most=SHOWN_HOSTS)}"


def _render_code_block(lines: Iterable[str]) -> str:
    """Render a code block that no line can end: a line with four spaces before its backticks is not a fence."""
    block = ["```text"]
    for line in lines:
        indent = "    " if line.startswith((" ", "`")) else ""
        block.append(indent + to_one_line(line))
    block.append("```\n")
    return "\n".join(block)
