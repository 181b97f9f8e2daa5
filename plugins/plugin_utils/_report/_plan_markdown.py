# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: a plan file as Markdown for a merge request.

All text from hosts and users is in code blocks, and is indented or follows a word of ours. So it is no markup, mention or quick action.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _plan_file

MOST_BYTES = 60_000
"""A comment on GitHub may have 65,536 characters."""

SHOWN_HOSTS = 20
SHOWN_CHANGES = 60
SHOWN_DETAILS = 4
SHOWN_ORDER = 30

RESULTS = {
    _plan_file.DRIFT: "**Drift.** A run would make the changes below.",
    _plan_file.NO_DRIFT: "**No drift.** A run would change nothing.",
    _plan_file.INCOMPLETE: "**Incomplete.** The compared hosts have no drift, but not all hosts were compared.",
}
CUT = "More changes do not fit here. The JSON of the plan has all.\n"


def render(plan: _plan_file.Document) -> str:
    parts = [f"## Plan of `{plan['playbook']}`\n\n{RESULTS[plan['result']]}\n", _block([f"Cluster: {plan['cluster']}"])]
    if absent := plan["not_compared"]:
        parts += [
            f"### Not compared: {_count(absent)}\n\nThey were unreachable, left out, or outside of the limit.\n",
            _block([_hosts(absent)]),
        ]
    if plan["hooks"]:
        parts += ["### Hooks\n\nThe plan does not show what they change.\n", _block([f"Hooks: {', '.join(plan['hooks'])}"])]
    steps = _first([f"Step {line}" for line in plan["order"]], SHOWN_ORDER)
    order = ["### Order of the restarts\n\nIt changes if a leader changes.\n", _block(steps)] if steps else []
    room = MOST_BYTES - len("\n".join([*parts, CUT, *order]).encode())
    for section in _sections(plan):
        room -= len(section.encode()) + 1
        if room < 0:
            parts.append(CUT)
            break
        parts.append(section)
    return "\n".join([*parts, *order])


def _sections(plan: _plan_file.Document) -> Iterable[str]:
    """A section for the cluster, and one for each group of hosts with the same changes. Large groups come first."""
    of_host: dict[str, dict[str, Sequence[str]]] = {}
    for entry in plan["changes"]:
        for host in entry["digests"]:
            of_host.setdefault(host, {})[_plan_file.describe_change(entry)] = entry["details"]
    if of_cluster := of_host.pop(_journal.CLUSTER, None):
        yield "### Cluster\n\n" + _block(_changes([of_cluster]))
    groups: dict[tuple[str, ...], list[str]] = {}
    for host, changes in sorted(of_host.items()):
        groups.setdefault(tuple(changes), []).append(host)
    for hosts in sorted(groups.values(), key=len, reverse=True):
        yield f"### {_count(hosts)}\n\n" + _block([_hosts(hosts), "", *_changes([of_host[host] for host in hosts])])


def _changes(alike: Sequence[Mapping[str, Sequence[str]]]) -> list[str]:
    lines = []
    for words in _first(list(alike[0]), SHOWN_CHANGES):
        details = dict.fromkeys(line for changes in alike for line in changes.get(words, ()))
        lines += [words, *(f"    {line}" for line in _first(list(details), SHOWN_DETAILS))]
    return lines


def _first(lines: Sequence[str], most: int) -> list[str]:
    return list(lines) if len(lines) <= most + 1 else [*lines[:most], f"and {len(lines) - most} more"]


def _count(hosts: Sequence[str]) -> str:
    return f"{len(hosts):,} host{'s' * (len(hosts) != 1)}"


def _hosts(hosts: Sequence[str]) -> str:
    return f"Hosts: {show_hosts(hosts, most=SHOWN_HOSTS)}"


def _block(lines: Iterable[str]) -> str:
    """A code block that no line can end: a line with four spaces before its backticks is no fence."""
    shown = [" " * 4 * line.startswith((" ", "`")) + one_line(line) for line in lines]
    return "\n".join(["```text", *shown, "```\n"])
