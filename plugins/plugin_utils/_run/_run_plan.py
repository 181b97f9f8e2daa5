# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: keeps the plan of a run, and adds what only the variables of a task or a play can tell.

It is a file of the run, so a play can read it before it has hosts, and no host has a copy.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _decide, _model

FILE = "plan"
FAILED = "workers_left_out"
"""The group that roles/cluster/tasks/leave_out.yml adds hosts to."""
FAILED_NODES = "nodes_failed"
"""The group that roles/upgrade/tasks/record_failure.yml adds hosts to."""


def keep(plan: _model.Plan) -> dict[str, Any]:
    """Replace the plan of the run. Returns its data."""
    _run_folder.write(FILE, found := as_data(plan))
    return found


def data() -> Mapping[str, Any]:
    """The plan as plain data. It has no hosts before the first task, and in a syntax check."""
    found: Mapping[str, Any] = _run_folder.read(FILE) or as_data(_model.Plan())
    return found


def current() -> _model.Plan:
    return _model.parse(data())


def as_data(plan: _model.Plan) -> dict[str, Any]:
    return plain(dataclasses.asdict(plan))


def view(variables: Mapping[str, Any]) -> dict[str, Any]:
    """The data of the plan, with the part C(run), which changes without a decision."""
    plan, failed = data(), _group(variables, FAILED)
    survey, gone = plan["survey"], set(failed)
    run = {
        "absent": [*survey["absent"], *failed],
        "failed": failed,
        "failed_nodes": _group(variables, FAILED_NODES),
        "has_hooks": not set(plan["cluster"]["hooks"]).isdisjoint(variables.get("__cluster_hooks") or ()),
        "has_order_file": bool(variables.get("upgrade_plan_file")),
        # If no host differs, or all that differ have failed, there is nothing more to decide.
        "has_planned": "changes" in plan["decided"] or ("unchanged" in plan["decided"] and gone.issuperset(survey["to_compare"])),
        "is_check": bool(variables.get("ansible_check_mode")),
        "nodes": [name for name in survey["nodes"] if name not in gone],
    }
    return {**plan, "run": run}


def earlier_hosts(variables: Mapping[str, Any]) -> list[str]:
    """The hosts that come before that of a task, in a step or a play that takes one after the other."""
    if step := variables.get("__cluster_step"):
        return list(step["earlier"])
    hosts = list(variables["ansible_play_hosts_all"])
    return hosts[: hosts.index(variables["inventory_hostname"])]


def left_out(variables: Mapping[str, Any]) -> list[str]:
    """The workers that have failed so far, and that the run goes on without."""
    if not (failed := _group(variables, FAILED)):
        return []
    cluster = data()["cluster"]
    return _decide.left_out(failed, only_workers=set(cluster["only_workers"]), most=cluster["may_leave_out"])


def lost(variables: Mapping[str, Any]) -> set[str]:
    """The hosts of the play that Ansible has dropped, because they failed or were unreachable."""
    return set(variables["ansible_play_hosts_all"]).difference(variables["ansible_play_hosts"])


def remaining(hosts: Iterable[Any], variables: Mapping[str, Any]) -> list[Any]:
    """Some hosts, without those that are left out."""
    absent = set(left_out(variables))
    return [name for name in hosts if name not in absent] if absent else list(hosts)


def _group(variables: Mapping[str, Any], name: str) -> list[str]:
    return [str(host) for host in (variables.get("groups") or {}).get(name) or ()]
