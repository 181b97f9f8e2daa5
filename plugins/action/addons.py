# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module addons. It compares the add-ons of the inventory with their records in the cluster."""

from __future__ import annotations

import itertools
import os
import socket
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleError

from ..module_utils._addons import _model
from ..module_utils._artifacts._plan import ArtifactError
from ..module_utils._host_observation import Addons
from ..module_utils._kubernetes._manifests_plan import ObjectIdentity, identify
from ..module_utils._problem import show_hosts
from ..plugin_utils._action import _arguments, _base
from ..plugin_utils._common._facts import _cluster_topology, _observation
from ..plugin_utils._common._run_files import _journal, _new_hosts
from ..plugin_utils._observe._preflight import _network_policies
from ..plugin_utils._operations._addons import _apply, _plan, _sequence, _wanted
from ..plugin_utils._plan._run import _run_plan
from ..plugin_utils._settings._addon_table import BUILT_IN, Addon
from ..plugin_utils._state._pki import _authority

ARGUMENT_SPEC: dict[str, Any] = {
    "state": {"type": "str", "choices": ["fetched", "inspected", "present"], "default": "present"},
    "wait": {"type": "bool", "default": True},
}


def _read_changed_addons(phase: str) -> set[str]:
    """Return the add-ons whose records change in a phase of this run."""
    return {change.name for change in _journal.read_changes(phase=phase) if change.kind == _apply.JOURNAL_KIND}


def _parse_records(texts: Mapping[str, str]) -> dict[str, _model.AddonRecord]:
    """Parse the records, and skip damaged ones.

    A damaged record is written anew, and the playbook status reports one that no add-on has.
    """
    records = {}
    for name, text in texts.items():
        record = _model.parse_record(str(text))
        if record:
            records[str(name)] = record
    return records


def _find_observed_addons(task_vars: dict[str, Any]) -> Addons | None:
    for observation in _observation.get_for_masters(task_vars):
        if "addons" in observation:
            return observation["addons"]
    return None


def _collect_records(
    observed: Addons, *, applied: Sequence[ObjectIdentity], variables: _wanted.AddonVariables
) -> dict[str, _model.AddonRecord]:
    """Return the records of the cluster. An unwanted add-on that was installed before records existed gets one too."""
    recorded = _parse_records(observed["records"])
    wanted_deployments = {key.name for key in applied if key.kind == "Deployment"}
    unknown = set(observed["deployments"]) - set(recorded) - wanted_deployments
    for addon in BUILT_IN.values():
        if addon.predates_records and addon.name in unknown:
            objects = map(identify, variables.read_objects(addon))
            recorded[addon.name] = _plan.build_record(addon, objects, origin="")
    return recorded


def _refuse_unenforced_policies(wanted: _wanted.WantedAddons, task_vars: Mapping[str, Any]) -> None:
    objects = itertools.chain(*wanted.objects.values(), wanted.others)
    playbook = _run_plan.load_data()["cluster"]["playbook"]["name"]
    if refusal := _network_policies.explain_refusal(
        _cluster_topology.get_topology(task_vars), objects, playbook=playbook
    ):
        raise _base.Refused(f"No add-on was changed. {refusal}")


class ActionModule(_base.Action):
    """Remove what has left the inventory, and apply the rest."""

    ERRORS = (ArtifactError, _authority.AuthorityError)
    PLACE = _journal.CLUSTER

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = _arguments.validate(self, ARGUMENT_SPEC)
        variables = _wanted.AddonVariables(self, task_vars)
        if arguments["state"] == "inspected":
            return {"changed": False, **self._inspect(variables, task_vars)}
        wanted = variables.read_addons()
        installer = _apply.AddonInstaller(self, task_vars, variables, wanted)
        reported = _find_observed_addons(task_vars)
        if arguments["state"] == "present" and self._needs_observation(reported, task_vars):
            reported = installer.observe()
        observed = reported or Addons(records={}, unhealthy={}, deployments=[])
        decision = self._decide(wanted, observed, variables=variables, task_vars=task_vars)
        try:
            if arguments["state"] == "present":
                _refuse_unenforced_policies(wanted, task_vars)
                self._apply(installer, wanted, decision, observed=observed, wait=arguments["wait"])
            # A cluster that is down must be repairable without its charts. It may serve them itself.
            elif reported or _new_hosts.are_all_new(_cluster_topology.get_topology(task_vars)["masters"]):
                _refuse_unenforced_policies(wanted, task_vars)
                installer.fetch(decision.addons, decision.plan.removals)
                if not reported:
                    installer.warn_of_refused_pods(decision.addons)
        except _base.Refused as error:
            return {**installer.result, "failed": True, "msg": str(error)}
        return {**installer.result, "addons": [addon.name for addon in wanted.addons]}

    def _inspect(self, variables: _wanted.AddonVariables, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Inspect the add-ons of the user. Those of the collection fit each supported version."""
        try:
            wanted = variables.read_addons(with_built_in=False)
            return _apply.AddonInstaller(self, task_vars, variables, wanted).inspect()
        except (_base.Refused, AnsibleError) as error:
            # They may need what a hook or a later stage provides.
            return {"types": [], "kube_versions": {}, "unread": [f"the add-ons: {error}"]}

    def _needs_observation(self, observed: Addons | None, task_vars: Mapping[str, Any]) -> bool:
        """Return whether the records are unknown, or this run may have changed them."""
        topology = _cluster_topology.get_topology(task_vars)
        if self.notes.task.phase == _journal.VERIFY:
            return bool(_read_changed_addons(_journal.APPLY) or (not observed and topology["addons"]))
        # Empty masters may get the data of a snapshot, or of an external etcd.
        may_have_records = bool(topology["addons"]) or not _new_hosts.are_all_new(topology["masters"])
        return not observed and not topology["is_new"] and may_have_records

    def _decide(
        self,
        wanted: _wanted.WantedAddons,
        observed: Addons,
        *,
        variables: _wanted.AddonVariables,
        task_vars: Mapping[str, Any],
    ) -> _sequence.Decision:
        origin = f"{socket.gethostname()}:{os.path.realpath(variables.directory)}"
        wanted_records = {
            addon.name: _plan.build_record(addon, map(identify, wanted.objects[addon.name]), origin=origin)
            for addon in wanted.addons
            if addon.is_recorded
        }
        manifests = itertools.chain(*wanted.objects.values(), wanted.others)
        applied = [identify(manifest) for manifest in manifests]
        recorded = _collect_records(observed, applied=applied, variables=variables)
        if recorded != wanted_records:
            applied += variables.list_network_and_cloud_objects()
        topology = _cluster_topology.get_topology(task_vars)
        # Another master may have turned it on.
        recorded = {
            name: record
            for name, record in recorded.items()
            if name in wanted_records or name not in topology["addons"]
        }
        if not _run_plan.load_data()["cluster"]["playbook"]["manages_addons"]:
            plan = _plan.plan_built_in_addons(wanted_records, recorded, applied=applied)
            built_in = [addon for addon in wanted.addons if addon.template]
            return _sequence.Decision(plan, built_in, applied)

        allowed = _plan.find_own_addons(recorded, origin=origin)
        allowed -= _plan.find_possible_networks(wanted_records, recorded, topology["network"])
        allowed.update(variables.read_confirmed())
        withheld = _plan.plan_addons(wanted_records, recorded, applied=applied, allowed=allowed).withheld
        allowed |= self._confirm_removals(withheld, has_approved_plan=bool(topology["pipeline"]["approved"]))
        plan = _plan.plan_addons(wanted_records, recorded, applied=applied, allowed=allowed)
        return _sequence.Decision(
            plan, self._order_addons(wanted.addons, network=topology["network"]["addons"]), applied
        )

    def _order_addons(self, addons: Sequence[Addon], *, network: Sequence[str]) -> Sequence[Addon]:
        if not network:
            return addons

        from ..plugin_utils._operations._addons import _network_order

        survey = _run_plan.load().survey
        has_network = survey.has_network and not survey.without_network
        return _network_order.put_network_first(
            addons, network=network, has_network=has_network, check_mode=bool(self._task.check_mode)
        )

    def _confirm_removals(self, withheld: Sequence[_plan.AddonRemoval], *, has_approved_plan: bool) -> set[str]:
        """Return the add-ons whose withheld removals may go ahead.

        A preview shows what needs a confirmation, and an approved plan gives it. Otherwise the run stops.
        """
        names = {removal.name for removal in withheld if _plan.is_blocking(removal)}
        if (
            names
            and has_approved_plan
            and (self.notes.only_compares or names <= _read_changed_addons(_journal.PREVIEW))
        ):
            return names
        if names and not self._task.check_mode:
            raise _base.Refused(f"No add-on was changed. {_plan.explain_withheld(withheld)}")
        if withheld:
            self._display.warning(" ".join(_plan.explain_withheld(withheld).split()))
        return names

    def _apply(
        self,
        installer: _apply.AddonInstaller,
        wanted: _wanted.WantedAddons,
        decision: _sequence.Decision,
        *,
        observed: Addons,
        wait: bool,
    ) -> None:
        plan = decision.plan
        if plan.left_alone:
            self._display.warning(
                "These add-ons differ from the inventory, and this playbook leaves them to site: "
                f"{show_hosts(plan.left_alone)}. "
                "Update this checkout, and preview them with site --check --diff."
            )
        _sequence.AddonSequence(installer, wanted, decision).run(unhealthy=observed["unhealthy"], wait=wait)
