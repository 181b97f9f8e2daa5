# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module addons. It holds the add-ons of the inventory against their records in the cluster."""

from __future__ import annotations

import dataclasses
import os
import socket
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._addons import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Addons
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._manifests_plan import Identity, identity
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _arguments, _base, _journal, _new_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._addons import _apply, _plan, _wanted
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._row import ChartError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _text_values
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._addon_table import BUILT_IN
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _run_plan

ARGUMENT_SPEC: dict[str, Any] = {
    "state": {"type": "str", "choices": ["fetched", "present"], "default": "present"},
    "wait": {"type": "bool", "default": True},
}


@dataclasses.dataclass(frozen=True)
class _Decision:
    plan: _plan.Plan
    applied: Sequence[Identity]


def _manages_addons() -> bool:
    """Only playbooks with a preview delete add-ons. The others also do not wait for applications, which must not hold up a repair."""
    return bool(_run_plan.data()["cluster"]["playbook"]["prunes"])


def _noted(phase: str) -> set[str]:
    """The add-ons whose records change in a phase of this run."""
    return {one.name for one in _journal.changes(phase=phase) if one.kind == _apply.KIND}


def _parsed(texts: Mapping[str, str]) -> dict[str, _model.Record]:
    """A damaged record is written anew, and the playbook status reports one that no add-on has."""
    return {str(name): record for name, text in texts.items() if (record := _model.parse(str(text)))}


class ActionModule(_base.Action):
    """Remove what has left the inventory, and apply the rest."""

    ERRORS = (ArtifactError, ChartError, _authority.AuthorityError, _local.LocalError)
    PLACE = _journal.CLUSTER

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments, variables = _arguments.validated(self, ARGUMENT_SPEC), _wanted.Variables(self, task_vars)
        wanted, cluster = variables.wanted(), _apply.Cluster(self, task_vars, variables)
        seen = next((one["addons"] for one in _observation.of_masters(task_vars) if "addons" in one), None)
        if arguments["state"] == "present" and self._has_to_ask(seen, task_vars):
            seen = cluster.observe()
        seen = seen or Addons(records={}, unhealthy={}, deployments=[])
        decision = self._decide(wanted, seen, variables=variables, task_vars=task_vars)
        try:
            if arguments["state"] == "present":
                self._apply(cluster, wanted, decision, seen=seen, wait=arguments["wait"])
            else:
                for row in (row for row in wanted.rows if row.chart):
                    cluster.release(row, state="fetched")
        except _base.Refused as error:
            return {**cluster.result, "failed": True, "msg": str(error)}
        return {**cluster.result, "addons": [row.name for row in wanted.rows]}

    def _has_to_ask(self, seen: Addons | None, task_vars: Mapping[str, Any]) -> bool:
        """Whether the records are unknown, or this run may have changed them."""
        topology = _cluster_topology.of(task_vars)
        if self.notes.task.phase == _journal.VERIFY:
            return bool(_noted(_journal.APPLY) or (not seen and topology["addons"]))
        # Empty masters may get the data of a snapshot, or of an external etcd.
        may_have_records = bool(topology["addons"]) or not _new_hosts.is_new_cluster(topology["masters"])
        return not seen and not topology["is_new"] and may_have_records

    def _decide(self, wanted: _wanted.Wanted, seen: Addons, *, variables: _wanted.Variables, task_vars: Mapping[str, Any]) -> _Decision:
        origin = f"{socket.gethostname()}:{os.path.realpath(variables.directory)}"
        records = {
            row.name: _plan.record_of(row, map(identity, wanted.objects[row.name]), origin=origin) for row in wanted.rows if row.is_recorded
        }
        applied = [identity(one) for things in (*wanted.objects.values(), wanted.others) for one in things]
        recorded = _parsed(seen["records"])
        unknown = set(seen["deployments"]).difference(recorded, (one.name for one in applied if one.kind == "Deployment"))
        for row in (row for row in BUILT_IN.values() if row.predates_records and row.name in unknown):
            recorded[row.name] = _plan.record_of(row, map(identity, variables.objects(row)), origin="")
        if recorded != records:
            applied += variables.of_other_steps()
        allowed = {*_plan.own(recorded, origin=origin), *_text_values.as_list(variables["addons_remove"])} if _manages_addons() else set()
        plan = _plan.plan(records, recorded, applied=applied, allowed=allowed)
        stopping = {one.name for one in plan.withheld if _manages_addons() and _plan.stops_run(one)}
        is_approved = bool(stopping and _cluster_topology.of(task_vars)["pipeline"]["approved"]) and (
            self.notes.only_compares or stopping <= _noted(_journal.PREVIEW)
        )
        if stopping and not (is_approved or self._task.check_mode):
            raise _base.Refused(f"No add-on was changed. {_plan.explanation(plan.withheld)}")
        if plan.withheld and not is_approved:
            self._display.warning(" ".join(_plan.explanation(plan.withheld).split()))
        return _Decision(_plan.plan(records, recorded, applied=applied, allowed=allowed | stopping), applied)

    def _apply(self, cluster: _apply.Cluster, wanted: _wanted.Wanted, decision: _Decision, *, seen: Addons, wait: bool) -> None:
        plan = decision.plan
        cluster.record(plan.records)
        for removal in (one for one in plan.removals if one.is_early):
            cluster.remove(removal, applied=decision.applied)
        cluster.define(wanted.definitions)
        for row in wanted.rows:
            # A chart that changes needs the wait for its rollback.
            waits = wait and row.wait and (not row.manifests or _manages_addons())
            is_healthy = row.name not in {*seen["unhealthy"], *plan.records} or not _manages_addons()
            cluster.install(dataclasses.replace(row, wait=waits), wanted.objects[row.name], is_healthy=is_healthy)
        cluster.apply(wanted.others, record="objects")
        for removal in (one for one in plan.removals if not one.is_early):
            cluster.remove(removal, applied=decision.applied)
