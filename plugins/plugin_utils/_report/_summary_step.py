# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to print what a run has changed, and what to do next.

It is the last task, after the lock is released, in a play for C(localhost:all). Otherwise it cannot tell which hosts
were lost. It fails after the summary if the run has gone beyond its approved plan, or an application has not returned.
"""

from __future__ import annotations

import dataclasses
import shlex
import time
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Literal

from ...module_utils._problem import show_hosts
from .._action import _base, _contact
from .._common import _command
from .._common._facts import _cluster_topology, _observation
from .._common._formats import _x509
from .._common._run_files import _applications, _journal, _new_hosts, _run_folder
from .._observe import _outdated_pods
from .._plan._run import _gate, _run_plan, _window
from .._settings._hosts import _maintenance
from .._settings._versions import _trial, _version_reach
from . import _ending, _summary, _timers, _window_report

DONE = "done"
"""The file in the folder of the run with the lines that tasks have noted."""

REPAIR = "repair these hosts, and run site for them. The playbook status shows what is broken."
AFTER_STOP = "do what the errors above say, then run the same command again."
AFTER_WINDOW = "run the same command in the next window."
AFTER_APPROVED_WINDOW = "make a plan of the rest with --check, review it, and apply it in the next window."
FINISH_UPGRADE = "go on with the playbook upgrade. It also applies your other changes to the inventory."
UNAPPROVED = "The run has finished, but has made changes that the approved plan does not have:"
AFTER_UNAPPROVED = (
    "They were not undone. Review them. If neither the cluster nor a variable has changed during the run, "
    "report this as a bug of the collection."
)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        state: C(noted) prints nothing. It keeps the lines of C(done) and C(next) for the summary, which prints them in
            check mode too.
        done: lines about the result of the playbook. They follow the changes, and replace the line that says that there
            are none. Empty lines are left out.
        next: lines that say what to do next. Check mode prints the step to the real run instead. Empty lines are left
            out.
    """

    state: Literal["noted", "printed"] = "printed"
    done: Sequence[str] = ()
    next: Sequence[str] = ()


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    if arguments.state == "noted":
        _run_folder.append(_run_folder.NEXT_STEPS, [line.strip() for line in arguments.next])
        _run_folder.append(DONE, [line.strip() for line in arguments.done])
        return {}
    run = _collect_run(arguments, task.variables)
    lines = _summary.format_summary(run)
    task.display.detail("\n".join(lines))
    ending = _ending.Summary(
        lines=lines,
        outcome=_summary.format_outcome(run),
        further_steps=[step for step in run.then if step not in (REPAIR, AFTER_STOP)],
        absent=sorted({*run.left_out, *run.lost}),
    )
    _ending.add_summary(ending)
    if not run.is_check and (unapproved := _gate.describe_unapproved()):
        raise _base.Refused("\n".join([UNAPPROVED, *unapproved, AFTER_UNAPPROVED]))
    if failure := _applications.read_failure():
        raise _base.Refused(failure)
    return {"lines": lines}


def _suggest_after_check(topology: _cluster_topology.Topology | None) -> str:
    """Say how to apply the changes. The command itself is not printed, because its extra variables may be secrets."""
    if not topology or not any(value for name, value in topology["pipeline"].items() if name != "approved"):
        return "to make these changes, run the same command without --check."
    path = topology["pipeline"]["json"]
    if path and not topology["is_new"]:
        variable = shlex.quote(f"cluster_plan_approved={path}")
        return f"review the plan. To apply it, run this playbook without --check, and with -e {variable}"
    return "to make these changes, run this playbook without --check and without the cluster_plan_ variables."


def _suggest_after_build(
    topology: _cluster_topology.Topology | None, changes: Sequence[_journal.Change], task_vars: Mapping[str, Any]
) -> list[str]:
    """Return the first steps with a new cluster, if this run has built one."""
    has_started = any(change.name == "kube-apiserver" and change.action == "start" for change in changes)
    if not (topology and has_started and _new_hosts.are_all_new(topology["masters"])):
        return []
    steps = []
    kubeconfigs = [change.name for change in changes if change.kind == "kubeconfig"]
    if kubeconfigs:
        steps.append(f"Use the new cluster with kubectl: export KUBECONFIG={shlex.quote(kubeconfigs[0])}")
    steps.append(f"Test it with pods: {_command.format_playbook('smoke_test')}")
    return steps + _suggest_timers(topology, task_vars)


def _suggest_timers(topology: _cluster_topology.Topology, task_vars: Mapping[str, Any]) -> list[str]:
    """Say when the certificates of a new cluster expire, and what is scheduled."""
    masters = _observation.get_for_hosts(topology["masters"], task_vars["hostvars"], run=topology["run"])
    pems = [entry["pem"] for master in masters.values() for entry in master.get("certificates", {}).values()]
    contents = [_x509.read_content(pem or "", ()) for pem in pems]
    expiries = [content.not_after for content in contents if content]
    expiry = time.strftime("%Y-%m-%d", time.gmtime(min(expiries))) if expiries else ""
    validity = f"valid until {expiry}; " if expiry else ""
    timers = _timers.find_timers(task_vars.get("ansible_inventory_sources") or [])
    schedule_renewal = _command.format_playbook("schedule_renewal", "--become")
    schedule_backup = _command.format_playbook("schedule_backup", "--become")
    authorities = task_vars["hostvars"][topology["masters"][0]].get("ansible_facts", {}).get("pki_authorities", {})
    renewal = _timers.describe_renewal(
        timers.renewal,
        remedy=schedule_renewal,
        seconds_left=min(expiries, default=0) - time.time(),
        ends_with_ca=expiry in [authority.get("not_after") for authority in authorities.values()],
    )
    members_upload = "uploads" in topology["remote"]
    return [
        f"Certificates: {validity}{renewal}",
        f"Backups: {_timers.describe_backup(timers.backup, members_upload=members_upload, remedy=schedule_backup)}",
    ]


def _suggest_in_trial(topology: _cluster_topology.Topology | None) -> list[str]:
    """Return the two ways out of a trial, if the playbook upgrade leaves the cluster in one."""
    version = _cluster_topology.get_trial_version(topology) if topology else ""
    if not version or not _run_plan.load().cluster.playbook.upgrades:
        return []
    return _trial.describe_ways_out(version, command=_command.format_playbook("upgrade"))


def _describe_outdated_pods(topology: _cluster_topology.Topology | None, task_vars: Mapping[str, Any]) -> list[str]:
    """Describe the pods that the run leaves outdated, in a sentence for each reason."""
    plan = _run_plan.load()
    playbook = plan.cluster.playbook
    # A restore installs the versions of the inventory, and drains no node.
    if not topology or not (playbook.renews_pods or playbook.replaces_etcd):
        return []
    postponed = set(plan.postponed.hosts)
    nodes = [name for name in _run_plan.without_left_out(plan.survey.nodes, task_vars) if name not in postponed]
    if task_vars["ansible_check_mode"]:
        # Their observations still show the pods that a real run would replace.
        renewed = {name for name, host_plan in plan.changes.hosts.items() if host_plan.ends_pods}
        nodes = [name for name in nodes if name not in renewed]
    observations = _observation.get_for_hosts(nodes, task_vars["hostvars"], run=topology["run"])
    outdated = {name: _outdated_pods.read_reasons(observation) for name, observation in observations.items()}
    return [sentence for sentence, _hosts in _outdated_pods.describe(outdated)]


def _describe_postponed() -> list[str]:
    """Return the lines about the hosts that the run leaves to a later one."""
    plan = _run_plan.load()
    left = plan.postponed.hosts
    if not plan.cluster.has_window:
        unfinished = f"The upgrade of {show_hosts(left)} is unfinished, so the hosts that stay were left as they are."
        return [unfinished] if left else []
    lines = []
    if plan.survey.reboot_finished:
        lines.append(
            f"Rebooted in an earlier window, and not considered again: {show_hosts(plan.survey.reboot_finished)}"
        )
    if left:
        lines.extend(_window_report.describe_rest(left, batches=plan.postponed.batches, turns=_window.read_turns()))
    if left and plan.cluster.playbook.upgrades:
        lines.append("  After them come any pools, labels and add-ons.")
    return lines


def _suggest_after_postponing() -> str:
    """Say how to go on, or return an empty text if the run has postponed nothing."""
    plan = _run_plan.load()
    if not plan.postponed.hosts:
        return ""
    if not plan.cluster.has_window:
        return FINISH_UPGRADE
    return AFTER_APPROVED_WINDOW if plan.preview.is_approved else AFTER_WINDOW


def _explain_drains(changes: Iterable[_journal.Change]) -> list[_journal.Change]:
    """Give each drain the reason that the plan has for it."""
    reasons = {name: host_plan.drain_reason for name, host_plan in _run_plan.load().changes.hosts.items()}
    return [
        dataclasses.replace(change, reason=reasons.get(change.host, "")) if change.action == "drain" else change
        for change in changes
    ]


def _collect_run(arguments: Arguments, task_vars: Mapping[str, Any]) -> _summary.Run:
    """Collect what the summary says from the journal, the plan and the arguments of the task."""
    topology = _cluster_topology.find_topology(task_vars)
    is_check = bool(task_vars["ansible_check_mode"])
    changes = _explain_drains(_journal.read_changes(phase=_journal.APPLY))
    changed_hosts = {change.host for change in changes}
    outdated = _describe_outdated_pods(topology, task_vars)

    cluster = _run_plan.load().cluster
    out = _cluster_topology.get_maintenance(topology) if topology else {}
    hosts = _run_plan.list_observed_hosts(task_vars)
    left_out = set(_run_plan.build_view(task_vars)["run"]["failed"])
    lost = _run_plan.find_missing_hosts(task_vars)

    next_steps = []
    if left_out or lost.difference([cluster.playbook.takes_out]):
        next_steps.append(REPAIR)
    has_stopped = _run_plan.has_stopped(task_vars)
    if has_stopped:
        next_steps = [AFTER_STOP]
    elif not is_check and (step := _suggest_after_postponing()):
        next_steps.append(step)
    elif not is_check:
        # A restore on empty masters looks like a new cluster, but has its own next step.
        playbook_steps = [" ".join(step.split()) for step in arguments.next if step]
        next_steps.extend(playbook_steps or _suggest_after_build(topology, changes, task_vars))
        next_steps.extend(_suggest_in_trial(topology))
    elif changes:
        next_steps.append(_suggest_after_check(topology))
    next_steps.extend(dict.fromkeys(_run_folder.read_entries(_run_folder.NEXT_STEPS)))
    if outdated:
        command = _command.format_playbook("site")
        next_steps.append(f"drain these nodes and replace their pods: {command} {_outdated_pods.DRAIN_OPTION}")

    return _summary.Run(
        changes=changes,
        is_check=is_check,
        masters=topology["masters"] if topology else (),
        members=topology["etcd"] if topology else (),
        new={host for host in changed_hosts if _new_hosts.is_new(host)},
        left_out=left_out,
        lost=lost,
        has_stopped=has_stopped,
        contact_failures=_contact.read_failures(left_out | lost),
        outside=hosts.difference(task_vars["ansible_play_hosts_all"]) if task_vars.get("ansible_limit") else (),
        in_maintenance=[_maintenance.describe(name, out[name]) for name in cluster.in_maintenance if hosts],
        has_hooks=bool(topology and topology["hooks"]),
        done=[line for line in (*arguments.done, *_run_folder.read_entries(DONE)) if line],
        applications=_applications.format_notes(is_check=is_check),
        outdated=outdated,
        version_gaps=_run_folder.read(_version_reach.GAPS, ()),
        postponed=_describe_postponed(),
        then=next_steps,
    )
