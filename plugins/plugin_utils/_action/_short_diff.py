# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: shortens what C(--diff) prints in a run.

A host may have returned anything as its diff.
"""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from .._common._facts._cluster_topology import Topology
from .._common._run_files import _journal, _new_hosts, _run_folder

MAX_COMPARED_CHARACTERS = 100_000
"""Ansible prints no larger diff by default, and comparing the lines could take very long."""


def shorten(diff: Any, notes: _journal.Notes, topology: Topology) -> list[Any]:
    """Return the parts of a diff that the run has not printed yet, or none if the task only builds what is new."""
    if notes.changes and all(_builds_something_new(change, topology) for change in notes.changes):
        return []
    hosts_by_header = {f"Node {host['name']}": name for name, host in topology["hosts"].items()}
    parts = diff if isinstance(diff, list) else [diff]
    shown = []
    for part in parts:
        if not isinstance(part, Mapping):
            continue
        node = hosts_by_header.get(str(part.get("after_header")))
        if node and _new_hosts.is_new(node):
            continue
        identifiers = list(_get_host_identifiers(node or notes.task.host, topology))
        if _claim_diff(_render_changed_lines(part), host_identifiers=identifiers):
            shown.append(part)
    return shown


def _builds_something_new(change: _journal.Change, topology: Topology) -> bool:
    if change.kind == _journal.TASK and not change.implied_by:
        # A change that nobody has described may remove something, as the reset of a host does.
        return False
    if change.host in (_journal.CLUSTER, _journal.CONTROL_NODE):
        return _new_hosts.are_all_new(topology["masters"])
    return _new_hosts.is_new(change.host)


def _get_host_identifiers(name: str, topology: Topology) -> Iterator[str]:
    yield name
    if host := topology["hosts"].get(name):
        yield from (host["name"], host["address"], host["address_ipv6"])


def _render_changed_lines(part: Mapping[str, Any]) -> str:
    """Return the header and the changed lines. The context is left out, because it may differ between hosts."""
    header = str(part.get("after_header") or "")
    prepared = str(part.get("prepared") or "")
    before = str(part.get("before") or "")
    after = str(part.get("after") or "")
    if len(before) + len(after) > MAX_COMPARED_CHARACTERS:
        return "\n".join([header, prepared, before, after])
    lines = difflib.unified_diff(before.splitlines(), after.splitlines(), n=0, lineterm="")
    changed_lines = [line for line in lines if not line.startswith("@@")]
    return "\n".join([header, prepared, *changed_lines])


def _claim_diff(text: str, *, host_identifiers: Sequence[str]) -> bool:
    """Mark a diff as printed, and return whether it is new to this run.

    Two diffs are the same if they are equal without the names and addresses of their hosts, or with them. The second
    case is a list of all masters, which is the same on each master.
    """
    longest_first = sorted(filter(None, host_identifiers), key=len, reverse=True)
    pattern = "|".join(re.escape(identifier) for identifier in longest_first)
    anonymous_text = re.sub(rf"(?<![0-9A-Za-z])(?:{pattern})(?![0-9A-Za-z])", "\0", text)
    # Both forms have to be claimed, so this is a list and no generator.
    claims = [_run_folder.claim(f"diffs/{_journal.digest(form)}") for form in sorted({text, anonymous_text})]
    return all(claims)
