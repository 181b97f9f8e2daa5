# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: words the summary at the end of a playbook. Its length does not depend on the number of hosts."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Iterator, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action._journal import CLUSTER, CONTROL_NODE, TASK, Change
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report import _restarts

SHOWN_LINES = 40
SHOWN_HOSTS = 8
SHOWN_ABSENT = 200
SHOWN_NAMES = 3
"""Of certificates, objects and other things that come in large numbers."""
SHOWN_REASONS = 3

LISTED = ("component", "program")
"""The kinds whose names are all shown, without the word for their kind."""
NAMED = ("add-on", "release")
"""Likewise, but with that word."""
PLURALS = {"authority": "authorities"}
INTERRUPTIONS = ("restart", "stop", "drain", "end_pods")

ACTIONS = {"end_pods": "end all pods", "etcd_quorum": "transfer the etcd leadership"}
"""The whole phrase for an action. That of a change which nobody has described is its module."""
PHRASES = {
    ("node", "cloud provider"): "have the cloud provider initialize the node",
    ("node", "labels and taints"): "set labels and taints",
    ("node", "object"): "delete the Node",
    ("node", "pods"): "{action} the node",
    ("pools", "labels and taints"): "set labels and taints of the nodes of pools",
    ("pools", "nodes"): "{action} nodes of pools",
    ("program", "links"): "link the binaries",
    ("system", "packages and firewall"): "prepare packages and firewall",
}


@dataclasses.dataclass(frozen=True)
class Run:
    """What the summary is about.

    Attributes:
        changes: those of the real stages.
        is_check: whether the run is in check mode.
        new: the hosts that had no component.
        left_out: the workers that have failed, and that the run went on without.
        lost: the hosts that were unreachable, or have failed.
        outside: the hosts outside of the limit.
        has_hooks: whether the inventory has hooks.
        done: what the playbook has to say.
        outdated: which pods still have to be replaced.
        then: what to do next.
    """

    changes: Sequence[Change] = ()
    is_check: bool = False
    new: Collection[str] = ()
    left_out: Collection[str] = ()
    lost: Collection[str] = ()
    outside: Collection[str] = ()
    has_hooks: bool = False
    done: Sequence[str] = ()
    outdated: Sequence[str] = ()
    then: Sequence[str] = ()


@dataclasses.dataclass(frozen=True)
class _Line:
    """The names of one kind that get the same action for the same reason. Without a kind, each name is a whole phrase."""

    action: str
    kind: str = ""
    reason: str = ""
    is_new: bool = False


def lines(run: Run) -> list[str]:
    absent = {"Left out, and maybe partly changed": run.left_out, "Unreachable or failed": run.lost}
    changes = change_lines(run)
    if changes:
        head = ["Check mode has changed nothing. A run would make these changes:" if run.is_check else "The run has made these changes:"]
    else:
        others = " on the hosts that the run has compared" if run.left_out or run.lost or run.outside else ""
        head = [] if run.done else [f"No changes{' are needed' * run.is_check}{others}."]
    downtime = [f"  {line}" for line in _restarts.summary(_downtimes(run.changes))]
    return [
        *head,
        *changes,
        *(["Downtime:", *downtime] if downtime else []),
        *run.done,
        *(f"Not in effect yet: {line}" for line in run.outdated[:SHOWN_LINES]),
        *(["Hooks may change more than this summary shows."] if run.has_hooks else []),
        *(f"{why}: {show_hosts(hosts, most=SHOWN_ABSENT)}" for why, hosts in absent.items() if hosts),
        *([f"Outside of the limit: {show_hosts(run.outside)}"] if run.outside else []),
        *([f"Next: {run.then[0]}"] if len(run.then) == 1 else ["Next:", *(f"  {line}" for line in run.then)] if run.then else []),
    ]


def _downtimes(changes: Iterable[Change]) -> list[_restarts.Restart]:
    found = (_restarts.Restart(one.host, one.name, *one.downtime) for one in changes if one.downtime)
    return sorted(found, key=lambda restart: restart.at)


def change_lines(run: Run) -> list[str]:
    """Interruptions come first, so that they are never cut off."""
    hosts: dict[tuple[_Line, str], set[str]] = {}
    for change in _shown(run):
        for line, name in _parts(change, is_new=change.host in run.new):
            hosts.setdefault((line, name), set()).add(change.host)
    names: dict[tuple[_Line, frozenset[str]], list[str]] = {}
    for (line, name), places in _with_few_reasons(hosts).items():
        names.setdefault((line, frozenset(places)), []).append(name)
    ordered = sorted(names, key=lambda one: (one[0].action not in INTERRUPTIONS, CONTROL_NODE in one[1], CLUSTER in one[1]))
    found = [f"  {_place(places)}{' (new)' * line.is_new}: {_words(line, names[line, places])}" for line, places in ordered]
    more = len(found) - SHOWN_LINES
    return found if more <= 1 else [*found[:SHOWN_LINES], f"  and {more} more, see the tasks above"]


def _shown(run: Run) -> Iterator[Change]:
    """Without those of failed hosts, and without what belongs to the first start of a host or a component."""
    absent = {*run.left_out, *run.lost}
    started = {one.key for one in run.changes if one.kind == "component" and one.action == "start"}
    built = {host for host, _kind, _name in started if host in run.new}
    described = {one.key for one in run.changes if one.kind == "system"}
    for one in run.changes:
        is_part = one.kind != "component" if one.host in built else one.kind == TASK and not described.isdisjoint(one.serves)
        if not (one.host in absent or is_part or (one.key in started and one.action == "update")):
            yield one


def _parts(change: Change, *, is_new: bool) -> Iterator[tuple[_Line, str]]:
    if change.action in ACTIONS:
        yield _Line(change.action), ACTIONS[change.action]
    elif phrase := PHRASES.get((change.kind, change.name)):
        yield _Line(change.action), phrase.format(action=change.action.replace("_", " "))
    elif change.kind == TASK and change.host == CONTROL_NODE and 0 < len(change.details) <= SHOWN_NAMES:
        yield from ((_Line(detail), detail) for detail in change.details)
    elif change.kind in (TASK, "etcd"):
        yield _Line(change.task.name), change.task.name[:1].lower() + change.task.name[1:]
    else:
        yield _Line(change.action, change.kind, change.reason, is_new and change.kind == "component"), change.name


def _with_few_reasons(hosts: dict[tuple[_Line, str], set[str]]) -> dict[tuple[_Line, str], set[str]]:
    """Each host may have a reason of its own. Those of the fewest hosts share a line."""
    reasons: dict[tuple[_Line, str], list[_Line]] = {}
    for line, name in sorted(hosts, key=lambda one: -len(hosts[one])):
        if line.kind:
            reasons.setdefault((dataclasses.replace(line, reason=""), name), []).append(line)
    rare = {(line, name) for (_line, name), found in reasons.items() if len(found) > SHOWN_REASONS for line in found[SHOWN_REASONS - 1 :]}
    merged: dict[tuple[_Line, str], set[str]] = {}
    for (line, name), places in hosts.items():
        shown = dataclasses.replace(line, reason="various reasons") if (line, name) in rare else line
        merged.setdefault((shown, name), set()).update(places)
    return merged


def _place(hosts: Collection[str]) -> str:
    shared = [word for place, word in ((CLUSTER, "cluster"), (CONTROL_NODE, "control node")) if place in hosts]
    return ", ".join(filter(None, [show_hosts(set(hosts) - {CLUSTER, CONTROL_NODE}, most=SHOWN_HOSTS), *shared]))


def _words(line: _Line, names: Sequence[str]) -> str:
    listed, action = ", ".join(map(one_line, names)), one_line(line.action.replace("_", " "))
    if not line.kind:
        return listed
    if line.kind in LISTED:
        return f"{action} {listed}" + (f" ({one_line(line.reason)})" if line.reason else "")
    kind = line.kind if len(names) == 1 else PLURALS.get(line.kind, f"{line.kind}s")
    return f"{action} {len(names)} {kind}" if len(names) > SHOWN_NAMES and line.kind not in NAMED else f"{action} {kind} {listed}"
