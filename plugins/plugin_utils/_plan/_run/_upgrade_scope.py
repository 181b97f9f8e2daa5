# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the version, hosts and drains for which an upgrade checks what would break.

Also the hosts on which other playbooks must not change a version.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Optional

from ....module_utils import _version
from ....module_utils._host_observation import Observation
from ..._common._facts._cluster_topology import Topology
from ..._observe._preflight import _upgrade, _version_changes
from ..._settings._versions import _trial
from .._rollout import _drain_reasons
from ._model import Plan, Survey


def get_trial_request(topology: Topology) -> str:
    trial = topology.get("trial")
    return trial["request"] if trial else ""


def get_target(topology: Topology) -> _version.Version:
    """Return the new version of Kubernetes. A trial is checked for the upgrade that would complete it."""
    if get_trial_request(topology) == _trial.BEGIN and topology["trial"]["version"]:
        return _version.parse(topology["trial"]["version"])
    return _version.parse(topology["versions"]["kubernetes"])


def read_oldest_version(observation: Observation, *, default: _version.Version) -> _version.Version:
    """Return the oldest version of Kubernetes that a host runs."""
    running = _upgrade.read_running_versions(observation)
    versions = [_version.parse(running[name]) for name in _upgrade.KUBERNETES_COMPONENTS if name in running]
    return min(versions, default=default)


def add_upgraded_hosts(survey: Survey, topology: Topology, observations: Mapping[str, Observation]) -> Survey:
    """Choose the hosts that are checked. No finding may block the way back."""
    if not survey.other_version or get_trial_request(topology) == _trial.ROLLBACK:
        return survey
    target = get_target(topology)
    running = {name: read_oldest_version(observations[name], default=target) for name in survey.other_version}
    hosts = [name for name in survey.nodes if name in running and running[name] <= target]
    masters = [name for name in hosts if name in topology["masters"] and running[name] < target]
    return dataclasses.replace(survey, to_upgrade=hosts, masters_to_upgrade=masters)


def expects_drain(observation: Observation, topology: Topology, *, setting: Optional[bool]) -> bool:
    """Predict from the versions whether an upgrade drains a node. The run compares its components only later."""
    running = _upgrade.read_running_versions(observation)
    versions = {name: running[name] for name in _upgrade.NODE_COMPONENTS if name in running}
    is_running = all(observation["components"][name]["unit"].get("active") == "active" for name in versions)
    wanted = {**topology["versions"], "kubernetes": str(get_target(topology))}
    if not is_running or not _upgrade.has_other_version(versions, wanted):
        return False
    if setting is not None:
        return setting
    runtime = {name: versions[name] for name in _drain_reasons.RUNTIME_COMPONENTS if name in versions}
    reason = _drain_reasons.explain_upgrade(
        kubelet=versions.get("kubelet", ""),
        wanted=wanted["kubernetes"],
        changes_runtime=_upgrade.has_other_version(runtime, wanted),
        has_outdated_pods=bool(observation.get("outdated_pods")),
        rejected_pods=observation.get("rejected_pods"),
    )
    return bool(reason)


def list_hosts_that_keep_versions(plan: Plan, topology: Topology, observations: Mapping[str, Observation]) -> list[str]:
    """Return the running hosts that the run may change, unless it may also change their versions."""
    playbook = plan.cluster.playbook
    # No upgrade works before a restore. The playbook heal sets up only spares, and maintenance only a drained host.
    if playbook.drains or playbook.replaces_etcd or playbook.brings_back or plan.replacement.spares:
        return []
    return [
        name
        for name in plan.survey.to_compare
        if name in observations
        and _version_changes.is_set_up(observations[name], kinds=topology["hosts"][name]["kinds"])
    ]
