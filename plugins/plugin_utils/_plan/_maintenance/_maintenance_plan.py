# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans how the playbook maintenance takes a host out, or brings it back.

The run has observed this host, the masters and the members of etcd. It changes only this host.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping

from ....module_utils._host_observation import Observation
from ..._common._facts._cluster_topology import Topology, get_maintenance
from ..._observe._connections import _paths
from ..._observe._preflight import _version_changes
from ..._settings._hosts import _maintenance
from .._rollout._rollout_plan import REBOOT_HOSTS, RolloutStep
from .._run import _decide, _model
from . import _maintenance_guards


class MaintenanceError(Exception):
    """The host cannot be taken out or brought back now."""


def plan_take_out(
    plan: _model.Plan, topology: Topology, observations: Mapping[str, Observation], *, drain: bool
) -> _model.Plan:
    """Plan the steps that come before a reboot. A host that does not answer is only cordoned and recorded."""
    host = plan.cluster.playbook.takes_out
    _require_host_in_use(topology, host)
    member = [host] if host in topology["etcd"] else []
    master = [host] if host in topology["masters"] else []
    node = [host] if host in topology["nodes"] else []
    if problem := _maintenance_guards.check_stop(
        topology, out=plan.cluster.in_maintenance, members=member, masters=master
    ):
        advice = "" if host in observations else f"{host} does not answer, so keep the host that is out switched on. "
        raise MaintenanceError(advice + problem)
    if host not in observations:
        return dataclasses.replace(plan, maintenance=_model.Maintenance(record_out=plan.survey.hosts[:1]))

    step = RolloutStep(REBOOT_HOSTS, 0, host, {"host": "take out"}, drained=drain and bool(node))
    is_out = host in get_maintenance(topology)
    return dataclasses.replace(
        plan,
        changes=_model.Changes(interrupt_etcd=[] if is_out else member, stop_pods=node),
        order=_decide.plan_order([step], nodes=(), starts_masters=False),
        maintenance=_model.Maintenance(take_out=[host], record_out=[host]),
    )


def plan_bring_back(plan: _model.Plan, topology: Topology, observations: Mapping[str, Observation]) -> _model.Plan:
    """Plan the return of a host. It gets what the inventory says, as from the playbook site with a limit.

    But only the playbook upgrade knows the order in which versions may change. So while any differ, a host that has its
    components comes back as it is.
    """
    host = plan.cluster.playbook.brings_back
    _require_host_in_use(topology, host)
    if host not in observations:
        option = _maintenance.format_return_option(host)
        raise MaintenanceError(f"{host} does not answer. When it has booted, run this playbook again with {option}")

    is_new = _paths.is_new(topology, host, observations[host])
    is_out = host in get_maintenance(topology)
    if is_new and not is_out:
        raise MaintenanceError(f"{host} is not out for maintenance, and not set up. Run the playbook site for it.")
    has_other_version = plan.survey.other_version or _version_changes.list_outdated_hosts(topology, observations)
    maintenance = _model.Maintenance(
        bring_back=[host],
        uncordon=[host] if host in topology["nodes"] else [],
        applies_inventory=bool(plan.survey.rebuild_runtime) or (is_out and (is_new or not has_other_version)),
    )
    survey = _limit_survey(plan.survey, topology, {host: observations[host]})
    if not maintenance.applies_inventory:
        survey = _decide.without_unchanged(survey, [host])
    return dataclasses.replace(plan, survey=survey, maintenance=maintenance)


def _limit_survey(survey: _model.Survey, topology: Topology, observations: Mapping[str, Observation]) -> _model.Survey:
    """Return the survey of a run that changes only the hosts of these observations, and no pool or add-on."""
    limited = _decide.survey_hosts(topology, observations)
    other_masters = [name for name in survey.masters if name not in observations]
    return dataclasses.replace(
        limited,
        number=survey.number,
        absent=survey.absent,
        masters=other_masters or survey.masters,
        etcd=survey.etcd,
        other_version=survey.other_version,
        rebuild_runtime=survey.rebuild_runtime,
        maybe_unchanged=[name for name in survey.maybe_unchanged if name in observations],
        members_to_check=limited.members_to_compare,
        has_addons=False,
        pool_master=(),
        former_pools=(),
        # After a boot, the CNI of the user may still be starting. The node has to become Ready anyway.
        without_network=() if survey.has_network else limited.without_network,
        has_network=survey.has_network,
    )


def _require_host_in_use(topology: Topology, host: str) -> None:
    if host not in topology["in_use"]:
        raise MaintenanceError(
            f"{host} is an unused spare, or a spare has replaced it. The cluster does not need it, "
            "so you can switch it off and on without this playbook."
        )
