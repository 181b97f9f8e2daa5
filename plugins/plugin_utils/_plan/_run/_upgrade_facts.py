# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: collects the input of _preflight._upgrade_risks from the results of earlier tasks."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ....module_utils._host_observation import Observation
from ..._common._facts import _observation
from ..._common._facts._cluster_topology import Topology
from ..._common._run_files import _run_folder
from ..._observe._preflight._upgrade_risks import UpgradeFacts
from ..._settings._programs import _schema_checks
from ..._settings._versions import _trial
from . import _upgrade_scope
from ._model import Survey


def collect(topology: Topology, hostvars: Mapping[str, Any], *, survey: Survey) -> UpgradeFacts:
    """Collect the facts of a run that has hosts to upgrade."""
    masters = survey.masters_to_upgrade
    logs = {
        name: _observation.find_registered(hostvars, [name], "__masters_audit_log", key="clients") for name in masters
    }
    cluster = _observation.find_registered(hostvars, survey.to_upgrade, "upgrade_cluster", key="servers")
    observations = _observation.get_for_hosts(survey.nodes, hostvars, run=topology["run"])
    return UpgradeFacts(
        target=_upgrade_scope.get_target(topology),
        risks=_observation.find_registered(hostvars, survey.to_upgrade, "__upgrade_risks", key="releases"),
        settings=list(_select_settings(topology, observations, survey=survey)),
        addons=_observation.find_registered(hostvars, masters, "__addons_inspected", key="types"),
        audit_logs={name: log for name, log in logs.items() if log},
        blocked_pods=cluster.get("blocked_pods", ()),
        strict_nodes=_list_strict_nodes(topology, hostvars, survey=survey),
    )


def _select_settings(
    topology: Topology, observations: Mapping[str, Observation], *, survey: Survey
) -> Iterator[_schema_checks.DroppedSetting]:
    """Yield the dropped settings of the hosts and pools that get a new minor version."""
    target = _upgrade_scope.get_target(topology)
    older = set()
    for name, observation in observations.items():
        if target.minors_ahead_of(_upgrade_scope.read_oldest_version(observation, default=target)) > 0:
            older.add(name)
    for setting in _run_folder.read(_schema_checks.DROPPED_SETTINGS, []):
        setting["hosts"] = sorted(older.intersection(setting["hosts"]))
        if setting["hosts"] or (setting["pool"] and survey.pool_master and older):
            yield setting


def _list_strict_nodes(topology: Topology, hostvars: Mapping[str, Any], *, survey: Survey) -> set[str]:
    """A trial drains nothing yet, a hook may move the pod, and the user may tolerate nodes that fail."""
    is_trial = _upgrade_scope.get_trial_request(topology) == _trial.BEGIN
    has_early_hook = any(hook not in ("after_upgrade", "after_run") for hook in topology["hooks"])
    if is_trial or has_early_hook or int(hostvars[survey.to_upgrade[0]].get("upgrade_max_failures", 0)):
        return set()
    return {topology["hosts"][name]["name"] for name in survey.to_upgrade}
