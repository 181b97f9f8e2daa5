# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module preflight. It checks the observations of this run. No host is contacted."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base, _groups
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import (
    _checks,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight._model import (
    ERROR,
    NOTE,
    WARNING,
    PreflightFacts,
    VersionChange,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _memory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _run_plan


def read_version_change(topology: Topology, hostvars: Mapping[str, Any], *, minor: bool) -> VersionChange:
    """Return what the tasks before the preflight have learnt about the running versions."""
    names = [name for name in topology["hosts"] if name in hostvars]
    return VersionChange(
        observations=_observation.get_for_cluster(topology, hostvars),
        cluster=_observation.find_registered(hostvars, names, "upgrade_cluster", key="servers"),
        etcd=_observation.find_registered(hostvars, names, "etcd_cluster", key="members"),
        minor=minor,
    )


def _collect_facts(arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> PreflightFacts:
    """Collect the input of the checks from the results of earlier tasks."""
    topology = _cluster_topology.get_topology(task_vars)
    hostvars = task_vars["hostvars"]
    observations = _observation.get_for_hosts(task_vars["ansible_play_hosts"], hostvars, run=topology["run"])
    plan = _run_plan.load_data()
    has_other_version = plan["survey"]["other_version"] or task_vars["groups"].get(_groups.OTHER_VERSION)
    memory = _memory.read()
    return PreflightFacts(
        topology,
        {name: observation for name, observation in observations.items() if observation},
        flannel_network=arguments["flannel_network"],
        restores=arguments["restores"],
        applies_inventory=bool(plan["cluster"]["playbook"]["name"]),
        upgrades=_run_plan.load().cluster.playbook.upgrades,
        version_change=read_version_change(topology, hostvars, minor=arguments["minor"]) if has_other_version else None,
        witnesses={report.host: report.settings for report in memory.reports if report.host in memory.masters},
    )


class ActionModule(_base.LocalAction):
    """Fail with all errors of all hosts."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "flannel_network": {"type": "dict", "default": {}},
        "minor": {"type": "bool", "default": False},
        "restores": {"type": "bool", "default": False},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        findings = _checks.run_checks(_collect_facts(arguments, task_vars))
        errors = _checks.format_findings(findings, ERROR)
        notes = _checks.format_findings(findings, NOTE)
        for line in _checks.format_findings(findings, WARNING):
            self._display.warning(line)
        for line in notes:
            self._display.display(line)
        if errors:
            raise _base.Refused("\n".join(["The run stops because of these errors:", *errors]))
        return {"notes": notes}
