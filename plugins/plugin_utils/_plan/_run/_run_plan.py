# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: stores the plan of a run, and adds what only the variables of a task can tell.

The plan is a file on the control node, so a play can read it before it has hosts, and no host has a copy.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ..._common._by_path import Context
from ..._common._facts import _cluster_topology
from ..._common._plain import to_plain
from ..._common._run_files import _applications, _new_hosts, _run_folder
from ..._define import _definition_store
from . import _decide, _model

FILE = "plan"
FAILED = "workers_left_out"
"""The group that roles/cluster/tasks/leave_out.yml adds hosts to."""
FAILED_NODES = "nodes_failed"
"""The group that roles/upgrade/tasks/record_failure.yml adds hosts to."""


def save(plan: _model.Plan) -> dict[str, Any]:
    """Replace the plan of the run, and return it as plain data."""
    if plan.survey.number != load_data()["survey"]["number"]:
        # A new survey has new observations, and may have other keys.
        _definition_store.forget_all()
    data = serialize(plan)
    _run_folder.write(FILE, data)
    return data


def load_data() -> Mapping[str, Any]:
    """Return the plan as plain data. It has no hosts before the first task, and in a syntax check."""
    return _run_folder.read(FILE) or serialize(_model.Plan())


def load() -> _model.Plan:
    return _model.parse(load_data())


def serialize(plan: _model.Plan) -> dict[str, Any]:
    return to_plain(dataclasses.asdict(plan))


def build_view(variables: Mapping[str, Any]) -> dict[str, Any]:
    """Return the plan as playbooks see it: its data, and the part C(run), which changes without a decision."""
    plan = load_data()
    survey = plan["survey"]
    failed = _get_group(variables, FAILED)
    failed_set = set(failed)
    # If no host differs, or all that differ have failed, there is nothing more to decide.
    nothing_to_compare = "unchanged" in plan["decided"] and failed_set.issuperset(survey["to_compare"])
    canaries = {*survey["canaries"], *plan["changes"]["canaries"]}
    failed_nodes = _get_group(variables, FAILED_NODES)
    has_window_ended = plan["cluster"]["has_window"] and bool(plan["postponed"]["hosts"])
    run = {
        "absent": [*survey["absent"], *failed],
        "drains_hosts": bool(plan["order"]["drain_nodes"]) or "removal" in plan["decided"],
        "ends_window": _choose_host_to_end_window(plan) if has_window_ended else [],
        "failed": failed,
        "failed_nodes": failed_nodes,
        "has_after_host_hook": "after_host" in plan["cluster"]["hooks"],
        "has_before_host_hook": "before_host" in plan["cluster"]["hooks"],
        "has_drain_hook": not {"before_drain", "after_drain"}.isdisjoint(plan["cluster"]["hooks"]),
        "has_failed_canary": not canaries.isdisjoint([*failed, *failed_nodes]),
        "has_hooks": not set(plan["cluster"]["hooks"]).isdisjoint(variables.get("__cluster_hooks") or ()),
        "has_order_file": bool(variables.get("upgrade_plan_file")),
        "has_planned": "changes" in plan["decided"] or nothing_to_compare,
        "has_ready_applications": _applications.has_ready(),
        "has_window_ended": has_window_ended,
        "is_check": bool(variables.get("ansible_check_mode")),
        "nodes": [name for name in survey["nodes"] if name not in failed_set],
        "forget_reboot": _list_finished_reboots(plan),
    }
    return {**plan, "run": run}


def _choose_host_to_end_window(plan: Mapping[str, Any]) -> list[str]:
    """Return the host that is reported as unreachable: the next one, or any if only nodes of pools are left."""
    observed = plan["survey"]["hosts"]
    return [name for name in plan["postponed"]["hosts"][:1] if name in observed] or observed[:1]


def _list_finished_reboots(plan: Mapping[str, Any]) -> list[str]:
    """Return the hosts that are recorded as finished, once no host is left for another window."""
    if plan["postponed"]["hosts"] or plan["survey"]["absent"]:
        return []
    hosts = list(plan["survey"]["reboot_finished"])
    if plan["cluster"]["has_window"]:
        hosts += [*plan["changes"]["resume_reboot"], *plan["order"]["reboot_hosts"]["hosts"]]
    return list(dict.fromkeys(hosts))


def get_earlier_hosts(variables: Mapping[str, Any]) -> list[str]:
    """Return the hosts that come before that of a task, in a step or a play that takes one after the other."""
    step = variables.get("__cluster_step")
    if step and not step["queue"]:
        # The hosts of a batch take this step together.
        hosts = list(variables["ansible_play_hosts"])
        return hosts[: hosts.index(variables["ansible_play_batch"][0])]
    hosts = list(step["queue"] if step else variables["ansible_play_hosts_all"])
    return hosts[: hosts.index(variables["inventory_hostname"])]


def is_wave(variables: Mapping[str, Any]) -> bool:
    """Return whether the run has chosen the current batch of a play, and drains some of its nodes.

    In check mode no pod moves, so the plan still holds.
    """
    batch = variables["ansible_play_batch"]
    if len(batch) == 1 or variables.get("ansible_check_mode"):
        return False
    return not set(load_data()["changes"]["drain_in_waves"]).isdisjoint(batch)


def list_turns(variables: Mapping[str, Any]) -> list[list[str]]:
    """Split the current batch of a play into the hosts that change together."""
    if is_wave(variables):
        return list(load_data()["wave"]["turns"])
    return [[str(host) for host in variables["ansible_play_batch"]]]


def get_left_out(variables: Mapping[str, Any]) -> list[str]:
    """Return the workers that have failed so far, and that the run goes on without."""
    failed = _get_group(variables, FAILED)
    if not failed:
        return []
    cluster = load_data()["cluster"]
    return _decide.select_left_out(failed, only_workers=set(cluster["only_workers"]), most=cluster["may_leave_out"])


def get_lost_hosts(variables: Mapping[str, Any]) -> set[str]:
    """Return the hosts of the play that Ansible has dropped, because they failed or were unreachable."""
    return set(variables["ansible_play_hosts_all"]).difference(variables["ansible_play_hosts"])


def find_missing_hosts(variables: Mapping[str, Any]) -> set[str]:
    """Return the hosts of the cluster that were unreachable or have failed, except the workers that were left out."""
    run = build_view(variables)["run"]
    return list_observed_hosts(variables).intersection([*run["absent"], *get_lost_hosts(variables)]) - set(
        run["failed"]
    )


def list_observed_hosts(variables: Mapping[str, Any]) -> set[str]:
    """Return the hosts of the cluster that the playbook works on, or none if it has observed none."""
    topology = _cluster_topology.find_topology(variables)
    return set(load_data()["cluster"]["hosts"] if topology and _new_hosts.are_known() else ())


def has_stopped(variables: Mapping[str, Any]) -> bool:
    """Return whether no host has come to the last play.

    Ansible goes on to that play after a refusal, if another host of the refused play was unreachable before.
    """
    missing = find_missing_hosts(variables)
    expected = list_observed_hosts(variables).intersection(variables["ansible_play_hosts_all"])
    return bool(missing) and missing.issuperset(expected)


def without_left_out(hosts: Iterable[Any], variables: Mapping[str, Any]) -> list[Any]:
    """Take the workers that the run goes on without out of a list of hosts."""
    absent = set(get_left_out(variables))
    return [name for name in hosts if name not in absent] if absent else list(hosts)


def _get_group(variables: Mapping[str, Any], name: str) -> list[str]:
    groups = variables.get("groups") or {}
    return [str(host) for host in groups.get(name) or ()]


def list_untested_canaries(context: Context, canaries: Collection[str]) -> list[str]:
    """Return the hosts in the limit that have one of these Nodes, and that the run does not test.

    Such a host was unreachable, has failed, or could not read its Node.
    """
    plan = build_view(context.variables)
    # A worker that the run has left out is not tested, although the plan has it.
    tested = without_left_out(plan["changes"]["canaries"], context.variables)
    hosts = _cluster_topology.get_hosts(context.variables)
    return [name for name in plan["survey"]["maybe_canaries"] if name not in tested and hosts[name]["name"] in canaries]
