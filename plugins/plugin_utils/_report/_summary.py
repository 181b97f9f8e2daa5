# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: formats the summary at the end of a playbook.

Its length does not depend on the number of hosts.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from ...module_utils._etcd import _quorum
from ...module_utils._problem import show_hosts, to_one_line
from .._action import _contact
from .._action._contact_causes import ContactFailure
from .._common._run_files._journal import CLUSTER, CONTROL_NODE, PACKAGES, TASK, Change
from . import _restarts, _run_report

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
NOUNS = {"authority": "CA", "folder": "directory"}
"""The words for kinds that have another name in the journal."""
PLURALS = {"directory": "directories"}
INTERRUPTIONS = ("restart", "stop", "drain", "end_pods", "rebuild")
REBOOT_TASK = "Reboot the host"
BOOKKEEPING_TASKS = (
    "Record on the host that it has to reboot",
    "Record on the host that it is finished",
    "Delete the record of the reboot",
)
"""They are shown only for a host that has no other change."""

ACTIONS = {
    "canary": "cordon the canary for its smoke test",
    "end_pods": "end all pods",
    "etcd_quorum": "transfer the etcd leadership",
    "make_room": "add labels and remove taints, before the first drain",
    "restored_dns": "replace the CoreDNS pods that served outdated records",
    "restored_nodes": "notify pool nodes of the restore, or delete add-on pods on NotReady nodes",
}
"""The whole phrase for an action. That of a change which nobody has described is its module."""
PHRASES = {
    ("node", "cloud provider"): "have the cloud provider initialize the node",
    ("node", "container runtime"): "rebuild the container runtime",
    ("node", "labels and taints"): "set labels and taints",
    ("node", "object"): "delete the Node",
    ("node", "pods"): "{action} the node",
    ("pools", "labels and taints"): "set labels and taints of the nodes of pools",
    ("pools", "nodes"): "{action} nodes of pools",
    ("program", "links"): "link the binaries",
    PACKAGES: "prepare packages and firewall",
    ("system", "trusted CAs"): "change the trusted CAs",
}


@dataclasses.dataclass(frozen=True)
class Run:
    """What the summary is about.

    Attributes:
        changes: those of the real stages.
        is_check: whether the run is in check mode.
        masters: those of the cluster.
        members: the hosts of its etcd.
        new: the hosts that had no component.
        left_out: the workers that have failed, and that the run went on without.
        lost: the hosts that were unreachable, or have failed.
        has_stopped: whether no host has come to the end of the run.
        contact_failures: why the run could not work on some of these hosts.
        outside: the hosts outside of the limit.
        in_maintenance: a sentence for each host that the run has left alone, because it is out.
        has_hooks: whether the inventory has hooks.
        done: what the playbook has to say.
        applications: the lines about those that were or are down.
        outdated: which pods still have to be replaced.
        version_gaps: where a version that the run was asked for has no effect.
        postponed: the lines about what the run leaves to a later one.
        then: what to do next.
    """

    changes: Sequence[Change] = ()
    is_check: bool = False
    masters: Collection[str] = ()
    members: Collection[str] = ()
    new: Collection[str] = ()
    left_out: Collection[str] = ()
    lost: Collection[str] = ()
    has_stopped: bool = False
    contact_failures: Mapping[str, ContactFailure] = dataclasses.field(default_factory=dict)
    outside: Collection[str] = ()
    in_maintenance: Sequence[str] = ()
    has_hooks: bool = False
    done: Sequence[str] = ()
    applications: Sequence[str] = ()
    outdated: Sequence[str] = ()
    version_gaps: Sequence[str] = ()
    postponed: Sequence[str] = ()
    then: Sequence[str] = ()


@dataclasses.dataclass(frozen=True)
class _Operation:
    """What is done to some things of one kind, and why. Their names share a line of the summary.

    Without a kind, each name is a whole phrase.
    """

    action: str
    kind: str = ""
    reason: str = ""
    is_new: bool = False


_HostsByItem = dict[tuple[_Operation, str], set[str]]
"""The hosts on which an operation is done to the thing with a name."""


def format_summary(run: Run) -> list[str]:
    """Return all lines of the summary."""
    return [
        *format_outcome(run),
        *_contact.format_report(run.contact_failures),
        *_run_report.format_next_steps(run.then),
    ]


def format_outcome(run: Run) -> list[str]:
    """Return the lines that say what the run has done, and what it has left."""
    changes = format_changes(run)
    lines = []
    if changes or not run.done:
        lines.append(_format_heading(run, has_changes=bool(changes)))
    lines.extend(changes)
    if settings := _format_settings(run):
        lines.append("Settings:")
        lines.extend(settings)
    if downtimes := _restarts.summarize(_collect_restarts(run.changes)):
        lines.append("Downtime:")
        lines.extend(f"  {line}" for line in downtimes)
    if run.is_check:
        lines.extend(_predict_api_downtime(run))
    lines.extend(run.applications)
    lines.extend(run.done)
    lines.extend(f"Not in effect yet: {line}" for line in run.outdated[:SHOWN_LINES])
    lines.extend(f"Not in effect everywhere: {line}" for line in run.version_gaps)
    if run.has_hooks:
        lines.append("Hooks may change more than this summary shows.")
    if run.left_out:
        lines.append(f"Left out, and maybe partly changed: {show_hosts(run.left_out, most=SHOWN_ABSENT)}")
    if run.lost:
        lines.append(f"Unreachable or failed: {show_hosts(run.lost, most=SHOWN_ABSENT)}")
    if run.outside:
        lines.append(f"Outside of the limit: {show_hosts(run.outside)}")
    lines.extend(f"Left alone: {line}." for line in run.in_maintenance[:SHOWN_LINES])
    lines.extend(run.postponed)
    return lines


def _format_heading(run: Run, *, has_changes: bool) -> str:
    if has_changes and run.is_check:
        return "Check mode has changed nothing. A run would make these changes:"
    if has_changes:
        return "The run has made these changes:"
    if run.has_stopped:
        return "The run has stopped without changes."
    heading = "No changes are needed" if run.is_check else "No changes"
    if run.left_out or run.lost or run.outside or run.in_maintenance:
        heading += " on the hosts that the run has compared"
    return f"{heading}."


def _predict_api_downtime(run: Run) -> list[str]:
    """Name each interruption of an API server or an etcd member that the cluster cannot do without."""
    only_master = set(run.masters) if len(run.masters) == 1 else set()
    needed_members = set(run.members) if len(run.members) == _quorum.compute_quorum(len(run.members)) else set()
    needed = {"kube-apiserver": only_master, "etcd": needed_members}
    hosts_by_cause: dict[str, set[str]] = {}
    for change in run.changes:
        if change.task.name == REBOOT_TASK and change.host in only_master | needed_members:
            hosts_by_cause.setdefault("the host reboots", set()).add(change.host)
        elif change.action in ("restart", "stop") and change.host in needed.get(change.name, ()):
            hosts_by_cause.setdefault(f"{change.name} restarts", set()).add(change.host)
    if not hosts_by_cause:
        return []
    causes = " and while ".join(f"{cause} ({show_hosts(hosts)})" for cause, hosts in hosts_by_cause.items())
    return [f"The API will be down while {causes}, because nothing can take over."]


def _collect_restarts(changes: Iterable[Change]) -> list[_restarts.Restart]:
    restarts = [_restarts.Restart(change.host, change.name, *change.downtime) for change in changes if change.downtime]
    return sorted(restarts, key=lambda restart: restart.at)


def format_changes(run: Run) -> list[str]:
    """Return the lines about the changes. Things that get the same operation on the same hosts share a line."""
    # The hosts of kubeadm have no component of the collection, but are not new to the cluster.
    running_hosts = {change.host for change in run.changes if change.action in ("adopt", "restart")}
    new_hosts = set(run.new) - running_hosts
    hosts_by_item: _HostsByItem = {}
    for change in _select_shown_changes(run):
        for item in _split_into_items(change, is_new=change.host in new_hosts):
            hosts_by_item.setdefault(item, set()).add(change.host)

    names_by_line: dict[tuple[_Operation, frozenset[str]], list[str]] = {}
    for (operation, name), hosts in _merge_rare_reasons(hosts_by_item).items():
        names_by_line.setdefault((operation, frozenset(hosts)), []).append(name)

    lines = []
    drains = any(change.action == "drain" for change in run.changes)
    for operation, places in sorted(names_by_line, key=lambda line: _rank_line(line, drains=drains)):
        suffix = " (new)" if operation.is_new else ""
        description = _describe_operation(operation, names_by_line[operation, places])
        lines.append(f"  {_format_places(places)}{suffix}: {description}")
    return _truncate(lines)


def _format_settings(run: Run) -> list[str]:
    """Return a line for each changed flag and key of a component."""
    hosts_by_setting: dict[str, set[str]] = {}
    for change in _select_shown_changes(run):
        if change.kind == "component":
            for detail in change.details:
                hosts_by_setting.setdefault(f"{change.name} {detail}", set()).add(change.host)
    most_common_first = sorted(hosts_by_setting.items(), key=lambda item: (-len(item[1]), item[0]))
    return _truncate([f"  {_format_places(hosts)}: {to_one_line(setting)}" for setting, hosts in most_common_first])


def _truncate(lines: list[str]) -> list[str]:
    hidden_count = len(lines) - SHOWN_LINES
    if hidden_count <= 1:
        return lines
    return [*lines[:SHOWN_LINES], f"  and {hidden_count} more, which -v shows"]


def _rank_line(line: tuple[_Operation, frozenset[str]], *, drains: bool) -> tuple[bool, bool, bool]:
    """Sort interruptions first, so that they are never cut off, and the cluster and the control node after hosts.

    What makes room for a drain stays among the interruptions, in the order of the run.
    """
    operation, places = line
    makes_room = operation.action == "make_room" or (drains and operation.is_new)
    is_first = makes_room or operation.action in INTERRUPTIONS
    return not is_first, CONTROL_NODE in places, CLUSTER in places


def _select_shown_changes(run: Run) -> Iterator[Change]:
    """Leave out the changes of failed hosts, and those that are only a part of another change."""
    absent_hosts = {*run.left_out, *run.lost}
    started = {change.key for change in run.changes if change.kind == "component" and change.action == "start"}
    built_hosts = {host for host, _kind, _name in started if host in run.new}
    system_changes = {change.key for change in run.changes if change.kind == "system"}
    changed_hosts = {change.host for change in run.changes if change.name not in BOOKKEEPING_TASKS}
    for change in run.changes:
        if change.host in absent_hosts:
            continue
        if change.host in built_hosts and change.kind != "component":
            continue
        if change.kind == TASK and system_changes.intersection(change.implied_by):
            continue
        if change.name in BOOKKEEPING_TASKS and change.host in changed_hosts:
            continue
        if change.key in started and change.action == "update":
            continue
        yield change


def _split_into_items(change: Change, *, is_new: bool) -> Iterator[tuple[_Operation, str]]:
    """Yield the operations and names under which a change appears in the summary. Most changes have one."""
    if change.action in ACTIONS:
        yield _Operation(change.action), ACTIONS[change.action]
    elif phrase := PHRASES.get((change.kind, change.name)):
        yield _Operation(change.action, reason=change.reason), phrase.format(action=change.action.replace("_", " "))
    elif change.kind == TASK and change.host in (CLUSTER, CONTROL_NODE) and 0 < len(change.details) <= SHOWN_NAMES:
        for detail in map(to_one_line, change.details):
            yield _Operation(detail), detail
    elif change.kind in (TASK, "etcd"):
        task_name = change.task.name
        yield _Operation(task_name), task_name[:1].lower() + task_name[1:]
    else:
        is_new_component = is_new and change.kind == "component"
        yield _Operation(change.action, change.kind, change.reason, is_new_component), change.name


def _merge_rare_reasons(hosts_by_item: _HostsByItem) -> _HostsByItem:
    """Merge the reasons that the fewest hosts have, because each host may have a reason of its own."""
    most_common_first = sorted(hosts_by_item, key=lambda item: len(hosts_by_item[item]), reverse=True)
    variants: dict[tuple[_Operation, str], list[tuple[_Operation, str]]] = {}
    for operation, name in most_common_first:
        if operation.kind or operation.reason:
            without_reason = dataclasses.replace(operation, reason="")
            variants.setdefault((without_reason, name), []).append((operation, name))

    rare_items = set()
    for items in variants.values():
        if len(items) > SHOWN_REASONS:
            rare_items.update(items[SHOWN_REASONS - 1 :])

    merged: _HostsByItem = {}
    for item, hosts in hosts_by_item.items():
        operation, name = item
        if item in rare_items:
            operation = dataclasses.replace(operation, reason="various reasons")
        merged.setdefault((operation, name), set()).update(hosts)
    return merged


def _format_places(places: Collection[str]) -> str:
    parts = []
    if hosts := set(places) - {CLUSTER, CONTROL_NODE}:
        parts.append(show_hosts(hosts, most=SHOWN_HOSTS))
    if CLUSTER in places:
        parts.append("cluster")
    if CONTROL_NODE in places:
        parts.append("control node")
    return ", ".join(parts)


def _describe_operation(operation: _Operation, names: Sequence[str]) -> str:
    if operation.action == "restart":
        # Leaders restart last, so the order of the journal differs from run to run.
        names = sorted(names)
    listed = ", ".join(to_one_line(name) for name in names)
    reason = f" ({to_one_line(operation.reason)})" if operation.reason else ""
    if not operation.kind:
        return f"{listed}{reason}"
    action = to_one_line(operation.action.replace("_", " "))
    if operation.kind in LISTED:
        return f"{action} {listed}{reason}"
    kind = NOUNS.get(operation.kind, operation.kind)
    if len(names) != 1:
        kind = PLURALS.get(kind, f"{kind}s")
    if len(names) > SHOWN_NAMES and operation.kind not in NAMED:
        return f"{action} {len(names)} {kind}"
    return f"{action} {kind} {listed}"
