# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to check whether hosts can be part of a cluster, and whether versions may change.

It judges the observations before anything is changed, and fails with the errors of all hosts of the play. _checks.py
lists the checks. The versions and the health of hosts outside of the run come from the registered results
C(upgrade_cluster) and C(etcd_cluster).
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence
from typing import Any

from ....module_utils._problem import ERROR, NOTE, WARNING
from ..._action import _base
from ..._common import _ansible, _command
from ..._common._facts import _cluster_topology, _observation
from ..._common._facts._cluster_topology import Topology
from ..._common._plain import to_plain
from ..._common._run_files import _run_folder
from ..._plan._run import _run_plan, _upgrade_scope
from ..._state._records import _memory
from . import _checks
from ._model import CommandLine, PreflightFacts, VersionChange


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        accept: the names of findings about an upgrade that are not reported.
        flannel_network: the wanted flannel network configuration. Running pods do not survive some changes of it. It is
            compared with C(/etc/kubernetes/flanneld/net-conf.json), which exists if flannel gets its subnets from
            Kubernetes.
        restores: whether the run restores a snapshot. The etcd directories may change then.
        trusts_network: whether a new cluster may send the traffic of pods in plain text between public addresses.
    """

    accept: Sequence[str] = ()
    flannel_network: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    restores: bool = False
    trusts_network: bool = False


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    findings = _checks.run_checks(_collect_facts(arguments, task.variables))
    errors = _checks.format_findings(findings, ERROR)
    notes = _checks.format_findings(findings, NOTE)
    report, has_error = _report_upgrade_risks(task, accepted=arguments.accept)
    if has_error:
        errors += report
    else:
        notes += report
    for line in _checks.format_findings(findings, WARNING):
        task.display.warning(line)
    for line in notes:
        task.display.display(line)
    if errors:
        raise _base.Refused("\n".join(["The run stops because of these errors:", *errors]))
    return {"notes": notes}


def _report_upgrade_risks(task: _base.Action, *, accepted: Sequence[str]) -> tuple[list[str], bool]:
    """Return the report of what would break an upgrade, and whether it stops the run."""
    survey = _run_plan.load().survey
    if not survey.to_upgrade:
        return [], False

    # Other runs should not pay for loading this code.
    from ..._plan._run import _upgrade_facts
    from . import _upgrade_risks

    facts = _upgrade_facts.collect(
        _cluster_topology.get_topology(task.variables), task.variables["hostvars"], survey=survey
    )
    report, risks = _upgrade_risks.build_report(facts, accepted=accepted, shows_all=task.is_verbose)
    if risks:
        # By the end of the run, the report has left the screen.
        _run_folder.append(_run_folder.NEXT_STEPS, [f'read the warnings above, after "{report[0]}"'])
    return report, any(risk.severity is ERROR for risk in risks)


def read_version_change(topology: Topology, hostvars: Mapping[str, Any], *, minor: bool) -> VersionChange:
    """Return what the tasks before the preflight have learnt about the running versions."""
    names = [name for name in topology["hosts"] if name in hostvars]
    cluster = _observation.find_registered(hostvars, names, "upgrade_cluster", key="servers")
    if _run_plan.load().survey.to_upgrade:
        # The report of the upgrade has them.
        cluster = {**cluster, "blocked_pods": []}
    return VersionChange(
        observations=_observation.get_for_cluster(topology, hostvars),
        cluster=cluster,
        etcd=_observation.find_registered(hostvars, names, "etcd_cluster", key="members"),
        minor=minor,
    )


def _collect_facts(arguments: Arguments, task_vars: Mapping[str, Any]) -> PreflightFacts:
    """Collect the input of the checks from the results of earlier tasks."""
    topology = _cluster_topology.get_topology(task_vars)
    hostvars = task_vars["hostvars"]
    observations = _observation.get_for_hosts(task_vars["ansible_play_hosts"], hostvars, run=topology["run"])
    plan = _run_plan.load_data()
    has_other_version = plan["survey"]["other_version"]
    memory = _memory.read()
    playbook = _run_plan.load().cluster.playbook
    may_change_minor = playbook.upgrades or playbook.replaces_etcd
    observations = {name: observation for name, observation in observations.items() if observation}
    return PreflightFacts(
        topology,
        observations,
        flannel_network=arguments.flannel_network,
        trusts_network=arguments.trusts_network,
        restores=arguments.restores,
        applies_inventory=bool(plan["cluster"]["playbook"]["name"]),
        upgrades=playbook.upgrades,
        version_change=read_version_change(topology, hostvars, minor=may_change_minor) if has_other_version else None,
        witnesses={report.host: report.settings for report in memory.reports if report.host in memory.masters},
        witness_components={
            report.host: report.components for report in memory.reports if report.host in memory.masters
        },
        in_maintenance={name: topology["maintenance"][name] for name in plan["cluster"]["in_maintenance"]},
        brings_back=playbook.brings_back,
        nodes_to_configure=() if plan["cluster"]["playbook"]["takes_out"] else plan["survey"]["nodes_to_compare"],
        rebuilds_runtime=plan["survey"]["rebuild_runtime"],
        keep_versions=_upgrade_scope.list_hosts_that_keep_versions(_run_plan.load(), topology, observations),
        pool_nodes=_read_pool_nodes(plan["survey"]["pool_master"], hostvars),
        command_line=_read_command_line(hostvars),
    )


def _read_pool_nodes(pool_master: Sequence[str], hostvars: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    """Return the nodes that the stage cluster_state has read, without those that the run removes."""
    nodes = _observation.find_registered(hostvars, pool_master, "__pools_before", key="nodes").get("nodes", [])
    deleted = _observation.find_registered(hostvars, pool_master, "remove_plan", key="deleted").get("deleted", [])
    leaving = {node["name"] for node in deleted}
    return [node for node in to_plain(nodes) if node["name"] not in leaving]


def _read_command_line(hostvars: Mapping[str, Any]) -> CommandLine:
    options = _ansible.get_command_line()
    given = options.get("extra_vars") or ()
    return CommandLine(
        commands=_command.read(),
        limit=str(options.get("subset") or ""),
        variable_names=_ansible.get_extra_variable_names(hostvars) if given else (),
    )
