# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module addons. It holds the add-ons of the inventory against their records in the cluster."""

from __future__ import annotations

import dataclasses
import functools
import os
import socket
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._addons import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Addons
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._manifests_plan import Identity, identity
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _arguments, _base, _journal, _new_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._addons import _apply, _plan, _wanted
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._row import ChartError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _text_values
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._addon_table import BUILT_IN, Addon
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _run_plan

ARGUMENT_SPEC: dict[str, Any] = {
    "state": {"type": "str", "choices": ["fetched", "present"], "default": "present"},
    "wait": {"type": "bool", "default": True},
}


@dataclasses.dataclass(frozen=True)
class _Decision:
    """C(rows) are those that this playbook applies, and C(applied) all objects of the inventory."""

    plan: _plan.Plan
    rows: Sequence[Addon]
    applied: Sequence[Identity]


def _noted(phase: str) -> set[str]:
    """The add-ons whose records change in a phase of this run."""
    return {one.name for one in _journal.read_changes(phase=phase) if one.kind == _apply.KIND}


def _parsed(texts: Mapping[str, str]) -> dict[str, _model.Record]:
    """A damaged record is written anew, and the playbook status reports one that no add-on has."""
    return {str(name): record for name, text in texts.items() if (record := _model.parse(str(text)))}


class ActionModule(_base.Action):
    """Remove what has left the inventory, and apply the rest."""

    ERRORS = (ArtifactError, ChartError, _authority.AuthorityError, _local.LocalError)
    PLACE = _journal.CLUSTER

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments, variables = _arguments.validate(self, ARGUMENT_SPEC), _wanted.Variables(self, task_vars)
        wanted, cluster = variables.wanted(), _apply.Cluster(self, task_vars, variables)
        answer = next((one["addons"] for one in _observation.of_masters(task_vars) if "addons" in one), None)
        if arguments["state"] == "present" and self._has_to_ask(answer, task_vars):
            answer = cluster.observe()
        seen = answer or Addons(records={}, unhealthy={}, deployments=[])
        decision = self._decide(wanted, seen, variables=variables, task_vars=task_vars)
        try:
            if arguments["state"] == "present":
                self._apply(cluster, wanted, decision, seen=seen, wait=arguments["wait"])
            # A cluster that is down must be repairable without its charts. It may serve them itself.
            elif answer or _new_hosts.is_new_cluster(_cluster_topology.of(task_vars)["masters"]):
                cluster.fetch(decision.rows, decision.plan.removals)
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

    def _decide(
        self, wanted: _wanted.Wanted, seen: Addons, *, variables: _wanted.Variables, task_vars: Mapping[str, Any]
    ) -> _Decision:
        origin = f"{socket.gethostname()}:{os.path.realpath(variables.directory)}"
        records = {
            row.name: _plan.record_of(row, map(identity, wanted.objects[row.name]), origin=origin)
            for row in wanted.rows
            if row.is_recorded
        }
        applied = [identity(one) for things in (*wanted.objects.values(), wanted.others) for one in things]
        recorded = _parsed(seen["records"])
        unknown = set(seen["deployments"]).difference(
            recorded, (one.name for one in applied if one.kind == "Deployment")
        )
        for row in (row for row in BUILT_IN.values() if row.predates_records and row.name in unknown):
            recorded[row.name] = _plan.record_of(row, map(identity, variables.objects(row)), origin="")
        if recorded != records:
            applied += variables.of_other_steps()
        topology = _cluster_topology.of(task_vars)
        # Another master may have turned it on.
        recorded = {name: one for name, one in recorded.items() if name in records or name not in topology["addons"]}
        if not _run_plan.load_data()["cluster"]["playbook"]["manages_addons"]:
            return _Decision(
                _plan.of_built_in(records, recorded, applied=applied),
                [row for row in wanted.rows if row.template],
                applied,
            )
        plan = functools.partial(_plan.plan, records, recorded, applied=applied)
        allowed = {*_plan.own(recorded, origin=origin), *_text_values.as_list(variables["addons_remove"])}
        allowed |= self._confirmed(
            plan(allowed=allowed).withheld, has_approved_plan=bool(topology["pipeline"]["approved"])
        )
        return _Decision(plan(allowed=allowed), wanted.rows, applied)

    def _confirmed(self, withheld: Sequence[_plan.Removal], *, has_approved_plan: bool) -> set[str]:
        """A preview shows what needs a confirmation, and an approved plan gives it. Otherwise the run stops."""
        names = {one.name for one in withheld if _plan.stops_run(one)}
        if names and has_approved_plan and (self.notes.only_compares or names <= _noted(_journal.PREVIEW)):
            return names
        if names and not self._task.check_mode:
            raise _base.Refused(f"No add-on was changed. {_plan.explanation(withheld)}")
        if withheld:
            self._display.warning(" ".join(_plan.explanation(withheld).split()))
        return names

    def _apply(
        self, cluster: _apply.Cluster, wanted: _wanted.Wanted, decision: _Decision, *, seen: Addons, wait: bool
    ) -> None:
        plan = decision.plan
        if plan.left_alone:
            self._display.warning(
                f"These add-ons differ from the inventory, and this playbook leaves them to site: {show_hosts(plan.left_alone)}. "
                "Update this checkout, and preview them with site --check --diff."
            )
        cluster.record(plan.records)
        for removal in (one for one in plan.removals if one.is_early):
            cluster.remove(removal, applied=decision.applied)
        cluster.define(wanted.definitions, shared=wanted.of_upstream)
        for row in decision.rows:
            is_healthy = row.name not in {*seen["unhealthy"], *plan.records}
            cluster.install(
                dataclasses.replace(row, wait=wait and row.wait), wanted.objects[row.name], is_healthy=is_healthy
            )
        cluster.apply(wanted.others, record="objects")
        for removal in (one for one in plan.removals if not one.is_early):
            cluster.remove(removal, applied=decision.applied)
