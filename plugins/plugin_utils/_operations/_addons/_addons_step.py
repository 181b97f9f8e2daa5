# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to make the add-ons and charts of a cluster match the inventory.

Removes the add-ons that have left the inventory. Then it applies definitions, add-ons, charts and the other objects of
the inventory, in this order. It reads the variables of the role C(addons), and runs on a master. If the observation
shows no difference, the master is not contacted.
"""

from __future__ import annotations

import dataclasses
import itertools
import os
import socket
from collections.abc import Mapping, Sequence
from typing import Any, Literal

from ansible.errors import AnsibleError

from ....module_utils._addons import _model
from ....module_utils._artifacts._plan import ArtifactError
from ....module_utils._host_observation import Addons
from ....module_utils._kubernetes._manifests_plan import ObjectIdentity, identify
from ....module_utils._problem import show_hosts
from ..._action import _base, _host_action
from ..._common._facts import _cluster_topology, _observation
from ..._common._run_files import _journal, _new_hosts
from ..._observe._preflight import _network_policies
from ..._plan._run import _run_plan
from ..._settings._addon_table import BUILT_IN, Addon
from ..._state._pki import _authority
from . import _apply, _plan, _sequence, _wanted

ERRORS = (ArtifactError, _authority.AuthorityError)
PLACE = _journal.CLUSTER


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        state: C(fetched) changes nothing in the cluster. It fetches definitions and charts, and refuses what C(present)
            would refuse. C(inspected) only returns what the add-ons need of Kubernetes.
        wait: whether pods can run, so that it may wait for them.
    """

    state: Literal["fetched", "inspected", "present"] = "present"
    wait: bool = True


def run(task: _host_action.HostAction, arguments: Arguments) -> dict[str, Any]:
    variables = _wanted.AddonVariables(task, task.variables)
    if arguments.state == "inspected":
        return {"changed": False, **_inspect(task, variables)}
    wanted = variables.read_addons()
    installer = _apply.AddonInstaller(task, task.variables, variables, wanted)
    reported = _find_observed_addons(task.variables)
    if arguments.state == "present" and _needs_observation(task, reported):
        reported = installer.observe()
    observed = reported or Addons(records={}, unhealthy={}, deployments=[])
    decision = _decide(task, wanted, observed, variables=variables)
    try:
        if arguments.state == "present":
            _refuse_unenforced_policies(wanted, task.variables)
            _apply_addons(task, installer, wanted, decision, observed=observed, wait=arguments.wait)
        # A cluster that is down must be repairable without its charts. It may serve them itself.
        elif reported or _new_hosts.are_all_new(_cluster_topology.get_topology(task.variables)["masters"]):
            _refuse_unenforced_policies(wanted, task.variables)
            installer.fetch(decision.addons, decision.plan.removals)
            if not reported:
                installer.warn_of_refused_pods(decision.addons)
    except _base.Refused as error:
        return {**installer.result, "failed": True, "msg": str(error)}
    return {**installer.result, "addons": [addon.name for addon in wanted.addons]}


def _inspect(task: _host_action.HostAction, variables: _wanted.AddonVariables) -> dict[str, Any]:
    """Inspect the add-ons of the user. Those of the collection fit each supported version."""
    try:
        wanted = variables.read_addons(with_built_in=False)
        return _apply.AddonInstaller(task, task.variables, variables, wanted).inspect()
    except (_base.Refused, AnsibleError) as error:
        # They may need what a hook or a later stage provides.
        return {"types": [], "kube_versions": {}, "unread": [f"the add-ons: {error}"]}


def _needs_observation(task: _host_action.HostAction, observed: Addons | None) -> bool:
    """Return whether the records are unknown, or this run may have changed them."""
    topology = _cluster_topology.get_topology(task.variables)
    if task.notes.task.phase == _journal.VERIFY:
        return bool(_read_changed_addons(_journal.APPLY) or (not observed and topology["addons"]))
    # Empty masters may get the data of a snapshot, or of an external etcd.
    may_have_records = bool(topology["addons"]) or not _new_hosts.are_all_new(topology["masters"])
    return not observed and not topology["is_new"] and may_have_records


def _decide(
    task: _host_action.HostAction, wanted: _wanted.WantedAddons, observed: Addons, *, variables: _wanted.AddonVariables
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
    topology = _cluster_topology.get_topology(task.variables)
    # Another master may have turned it on.
    recorded = {
        name: record for name, record in recorded.items() if name in wanted_records or name not in topology["addons"]
    }
    if not _run_plan.load_data()["cluster"]["playbook"]["manages_addons"]:
        plan = _plan.plan_built_in_addons(wanted_records, recorded, applied=applied)
        built_in = [addon for addon in wanted.addons if addon.template]
        return _sequence.Decision(plan, built_in, applied)

    allowed = _plan.find_own_addons(recorded, origin=origin)
    allowed -= _plan.find_possible_networks(wanted_records, recorded, topology["network"])
    allowed.update(variables.read_confirmed())
    withheld = _plan.plan_addons(wanted_records, recorded, applied=applied, allowed=allowed).withheld
    allowed |= _confirm_removals(task, withheld, has_approved_plan=bool(topology["pipeline"]["approved"]))
    plan = _plan.plan_addons(wanted_records, recorded, applied=applied, allowed=allowed)
    return _sequence.Decision(plan, _order_addons(task, wanted.addons, network=topology["network"]["addons"]), applied)


def _order_addons(task: _host_action.HostAction, addons: Sequence[Addon], *, network: Sequence[str]) -> Sequence[Addon]:
    if not network:
        return addons

    from . import _network_order

    survey = _run_plan.load().survey
    has_network = survey.has_network and not survey.without_network
    return _network_order.put_network_first(
        addons, network=network, has_network=has_network, check_mode=task.check_mode
    )


def _confirm_removals(
    task: _host_action.HostAction, withheld: Sequence[_plan.AddonRemoval], *, has_approved_plan: bool
) -> set[str]:
    """Return the add-ons whose withheld removals may go ahead.

    A preview shows what needs a confirmation, and an approved plan gives it. Otherwise the run stops.
    """
    names = {removal.name for removal in withheld if _plan.is_blocking(removal)}
    if names and has_approved_plan and (task.notes.only_compares or names <= _read_changed_addons(_journal.PREVIEW)):
        return names
    if names and not task.check_mode:
        raise _base.Refused(f"No add-on was changed. {_plan.explain_withheld(withheld)}")
    if withheld:
        task.display.warning(" ".join(_plan.explain_withheld(withheld).split()))
    return names


def _apply_addons(
    task: _host_action.HostAction,
    installer: _apply.AddonInstaller,
    wanted: _wanted.WantedAddons,
    decision: _sequence.Decision,
    *,
    observed: Addons,
    wait: bool,
) -> None:
    plan = decision.plan
    if plan.left_alone:
        task.display.warning(
            "These add-ons differ from the inventory, and this playbook leaves them to site: "
            f"{show_hosts(plan.left_alone)}. "
            "Update this checkout, and preview them with site --check --diff."
        )
    _sequence.AddonSequence(installer, wanted, decision).run(unhealthy=observed["unhealthy"], wait=wait)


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
