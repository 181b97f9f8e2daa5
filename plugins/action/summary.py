# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module summary. It reads the journal of the run. No host is contacted."""

from __future__ import annotations

import shlex
from collections.abc import Mapping, Sequence
from typing import Any, ClassVar

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base, _journal, _new_hosts, _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation, _outdated_pods
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report import _failure, _summary
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _gate, _run_plan

NOTED = "next_steps"

BEYOND = "The run has come to its end, but has made changes that the approved plan does not have:"
AFTER_BEYOND = (
    "They were not undone. Review them. If neither the cluster nor a variable has changed during the run, the stage preview lacks these tasks: "
    "report that."
)


def _after_check(topology: _cluster_topology.Topology | None) -> str:
    """The command itself is not printed, because its extra variables may be secrets."""
    if topology and any(value for name, value in topology["pipeline"].items() if name != "approved"):
        if (path := topology["pipeline"]["json"]) and not topology["is_new"]:
            return f"review the plan. To apply it, run this playbook without --check, and with -e {shlex.quote(f'cluster_plan_approved={path}')}"
        return "to make these changes, run this playbook without --check and without the cluster_plan_ variables."
    return "to make these changes, run the same command without --check."


def _after_build(changes: Sequence[_journal.Change], task_vars: Mapping[str, Any]) -> list[str]:
    kubeconfigs = [change.name for change in changes if change.kind == "kubeconfig"]
    inventory = _failure.inventory_options(task_vars.get("ansible_inventory_sources") or [])
    return [
        *(f"Use the cluster: kubectl --kubeconfig {shlex.quote(path)} get nodes" for path in kubeconfigs[:1]),
        f"Test it with pods: ansible-playbook {inventory} quorate.kubernetes.smoke_test",
    ]


def _outdated(topology: _cluster_topology.Topology | None, task_vars: Mapping[str, Any]) -> list[str]:
    """The pods that the run leaves outdated, a sentence for each reason."""
    plan = _run_plan.load()
    if not (topology and plan.cluster.playbook.renews_pods):
        return []
    ended = {name for name, one in plan.changes.hosts.items() if one.ends_pods}
    nodes = [name for name in _run_plan.without_left_out(plan.survey.nodes, task_vars) if name not in ended or not task_vars["ansible_check_mode"]]
    observed = _observation.of_hosts(nodes, task_vars["hostvars"], run=topology["run"])
    return [what for what, _hosts in _outdated_pods.sentences({name: _outdated_pods.of(one) for name, one in observed.items()})]


class ActionModule(_base.LocalAction):
    """Print the summary. Fail if the run has gone beyond its approved plan."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "done": {"type": "list", "elements": "str", "default": []},
        "next": {"type": "list", "elements": "str", "default": []},
        "state": {"type": "str", "choices": ["noted", "printed"], "default": "printed"},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if arguments["state"] == "noted":
            _run_folder.append(NOTED, [line.strip() for line in arguments["next"]])
            return {}
        topology, is_check = _cluster_topology.find(task_vars), bool(task_vars["ansible_check_mode"])
        # A playbook that has observed no host has missed none.
        hosts = set(topology["in_use"] if topology and _new_hosts.are_known() else ())
        changes, run = _journal.read_changes(phase=_journal.APPLY), _run_plan.build_view(task_vars)["run"]
        left_out = set(run["failed"])
        lost = hosts.intersection([*run["absent"], *_run_plan.get_lost_hosts(task_vars)]) - left_out
        if is_check:
            then = [_after_check(topology)] if changes else []
        else:
            has_started = any(change.name == "kube-apiserver" and change.action == "start" for change in changes)
            is_built = topology and has_started and _new_hosts.is_new_cluster(topology["masters"])
            then = [*(_after_build(changes, task_vars) if is_built else ()), *filter(None, arguments["next"])]
        then += dict.fromkeys(_run_folder.read_entries(NOTED))
        if outdated := _outdated(topology, task_vars):
            inventory = _failure.inventory_options(task_vars.get("ansible_inventory_sources") or [])
            command = f"ansible-playbook {inventory} quorate.kubernetes.site {_outdated_pods.RENEWS}"
            then.append(f"drain these nodes and replace their pods: {command}")
        if left_out or lost:
            then.insert(0, "repair these hosts, and run site for them. The playbook status shows what is broken.")
        summarized = _summary.Run(
            changes=changes,
            is_check=is_check,
            new=set(filter(_new_hosts.is_new, {change.host for change in changes})),
            left_out=left_out,
            lost=lost,
            outside=hosts.difference(task_vars["ansible_play_hosts_all"]) if task_vars.get("ansible_limit") else (),
            has_hooks=bool(topology and topology["hooks"]),
            done=[*filter(None, arguments["done"])],
            outdated=outdated,
            then=then,
        )
        lines = _summary.lines(summarized)
        self._display.display("\n".join(lines))
        if not is_check and (beyond := _gate.describe_unapproved()):
            raise _base.Refused("\n".join([BEYOND, *beyond, AFTER_BEYOND]))
        return {"absent": sorted(left_out | lost), "lines": lines}
