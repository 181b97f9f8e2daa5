# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: shortens what C(--diff) prints in a run. A host may have returned anything as its diff."""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _journal, _new_hosts, _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology

LONGEST_COMPARED = 100_000
"""Characters. Ansible prints no larger diff by default, and comparing the lines could take very long."""


def shortened(diff: Any, notes: _journal.Notes, topology: Topology) -> list[Any]:
    """The parts of a diff that the run has not printed yet. Nothing if the task only builds what is new."""
    if notes.changes and all(_builds(change, topology) for change in notes.changes):
        return []
    of_nodes = {f"Node {host['name']}": name for name, host in topology["hosts"].items()}
    shown = []
    for part in diff if isinstance(diff, list) else [diff]:
        if isinstance(part, Mapping):
            node = of_nodes.get(str(part.get("after_header")))
            if not (node and _new_hosts.is_new(node)) and _is_first(_text(part), own=[*_own_words(node or notes.task.host, topology)]):
                shown.append(part)
    return shown


def _builds(change: _journal.Change, topology: Topology) -> bool:
    """A change that nobody has described may remove something, as the reset of a host does."""
    if change.kind == _journal.TASK and not change.serves:
        return False
    is_shared = change.host in (_journal.CLUSTER, _journal.CONTROL_NODE)
    return _new_hosts.is_new_cluster(topology["masters"]) if is_shared else _new_hosts.is_new(change.host)


def _own_words(name: str, topology: Topology) -> Iterator[str]:
    yield name
    if host := topology["hosts"].get(name):
        yield from (host["name"], host["address"], host["address_ipv6"])


def _text(part: Mapping[str, Any]) -> str:
    """The header and the lines that differ. Equal lines are left out, because they may be different on each host."""
    header, prepared, before, after = (str(part.get(key) or "") for key in ("after_header", "prepared", "before", "after"))
    if len(before) + len(after) > LONGEST_COMPARED:
        return "\n".join([header, prepared, before, after])
    lines = difflib.unified_diff(before.splitlines(), after.splitlines(), n=0, lineterm="")
    return "\n".join([header, prepared, *(line for line in lines if not line.startswith("@@"))])


def _is_first(text: str, *, own: Sequence[str]) -> bool:
    """Two diffs are the same with or without the names and addresses of their hosts. A list of all masters has these on each master."""
    words = "|".join(re.escape(word) for word in sorted(filter(None, own), key=len, reverse=True))
    forms = {text, re.sub(rf"(?<![0-9A-Za-z])(?:{words})(?![0-9A-Za-z])", "\0", text)}
    # Each form has to be marked, so no generator.
    firsts = [_run_folder.is_first(f"diffs/{_journal.digest(form)}") for form in sorted(forms)]
    return all(firsts)
