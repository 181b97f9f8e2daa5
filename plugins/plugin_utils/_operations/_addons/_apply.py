# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: changes the add-ons of a cluster, with the modules manifests and addon_records, and the step chart."""

from __future__ import annotations

import dataclasses
import functools
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from ....module_utils._addons import _model
from ....module_utils._host_observation import Addons
from ....module_utils._kubernetes import _pod_security
from ....module_utils._kubernetes._manifests_plan import ObjectIdentity, identify
from ....module_utils._problem import show_name
from ..._action import _base
from ..._common._facts import _cluster_topology, _observation
from ..._common._plain import to_plain
from ..._common._run_files import _journal
from ..._settings._addon_table import Addon
from ..._settings._manifests._model import Manifest
from . import _plan, _wanted

if TYPE_CHECKING:
    from .._charts._chart_step import Depth, State

JOURNAL_KIND = "add-on"
"""The kind of the journal entries for changed records."""
NAMESPACE_MANAGER = "quorate-namespaces"
"""With the usual field manager, the namespace of an entry would lose the labels that other manifests have given it."""


class AddonInstaller:
    """Installs and removes the add-ons of a cluster.

    Each method raises L(_base.Refused) if its step fails. C(result) has what all steps so far have changed.
    """

    def __init__(
        self,
        action: _base.Action,
        task_vars: dict[str, Any],
        variables: _wanted.AddonVariables,
        wanted: _wanted.WantedAddons,
    ) -> None:
        self._wanted = wanted
        self._action = action
        self._task_vars = task_vars
        self._variables = variables
        self._check_mode = action.check_mode
        self._may_have_new_kinds = False
        self._may_have_new_namespaces = False
        self._has_removed = False
        self._changed_objects: dict[str, list[Manifest]] = {}
        self.result: dict[str, Any] = {"changed": False, "diff": []}

    def observe(self) -> Addons | None:
        """Read the records and the health of the add-ons. Return None if no API server responds."""
        result = self._run_on_master("addon_records", {})
        return _observation.get_returned_sections(result).get("addons")

    def fetch(self, addons: Iterable[Addon], removals: Sequence[_plan.AddonRemoval]) -> None:
        """Download the charts, and refuse now what Helm would refuse later."""
        self._has_removed = any(removal.is_early for removal in removals)
        for removal in removals:
            self._uninstall(removal, stop_after="checks")
        for addon in addons:
            if addon.chart:
                self._run_chart_step(addon, stop_after="checks")

    def inspect(self) -> dict[str, Any]:
        """Return what the add-ons need of Kubernetes. L(fetch) decides whether a chart that fails stops the run."""
        wanted = self._wanted
        places: dict[tuple[str, str], list[str]] = {}
        for manifests in (*wanted.objects.values(), wanted.others, self._variables.read_network_and_cloud_objects()):
            for manifest in manifests:
                places.setdefault((manifest["apiVersion"], manifest["kind"]), []).append(manifest.place)
        kube_versions = {}
        unread = []
        for addon in wanted.addons:
            if not addon.chart:
                continue
            try:
                kube_versions.update(self._run_chart_step(addon, stop_after="comparison").get("kube_versions", {}))
            except _base.Refused as error:
                unread.append(str(error))
        types = [{"api_version": version, "kind": kind, "places": found} for (version, kind), found in places.items()]
        return {"types": types, "kube_versions": kube_versions, "unread": unread}

    def warn_of_refused_pods(self, addons: Iterable[Addon]) -> None:
        """Check the manifests of the user against Pod Security, for a cluster that has no API server yet."""
        groups = [self._wanted.objects[addon.name] for addon in addons if addon.manifests]
        for objects in filter(None, [*groups, self._wanted.others]):
            check = _pod_security.PodSecurityCheck(None, levels=self._levels, managers={}, namespace="default")
            warning = check.explain_refusals(objects) or check.explain_operator(objects)
            if warning:
                self._action.display.warning(f"{warning}.")

    def write_records(self, records: Mapping[str, _model.AddonRecord]) -> None:
        if records and not self._check_mode:
            texts = {name: _model.serialize_record(record) for name, record in records.items()}
            self._run_on_master("addon_records", {"records": texts})
        for name, record in records.items():
            self._add_to_journal(name, record)

    def remove(self, removal: _plan.AddonRemoval, *, applied: Iterable[ObjectIdentity]) -> None:
        """Uninstall releases and delete objects, then update the record.

        C(applied) are all objects of the inventory.
        """
        self._has_removed = True
        self._uninstall(removal, stop_after="change")
        names = {(identity.kind, identity.name) for identity in removal.objects}
        arguments = {
            "delete": [dataclasses.asdict(identity) for identity in removal.objects],
            "spare": [dataclasses.asdict(identity) for identity in applied if (identity.kind, identity.name) in names],
            "records": {removal.name: _model.serialize_record(removal.record) if removal.record else ""},
        }
        self._run_on_master("addon_records", arguments, addon=Addon(removal.name))
        self._add_to_journal(removal.name, removal.record)

    def apply_definitions(self, owner: str | None = None) -> None:
        """Apply the CustomResourceDefinitions and Namespaces of all manifests, or of one add-on."""
        shared = self._wanted.upstream_definitions
        if owner is None:
            changed = self.apply(self._wanted.definitions, record="definitions", shared=shared)
        else:
            addon = Addon(owner, wait=False) if owner != _wanted.OTHERS else None
            changed = self.apply(self._wanted.definitions_by_addon[owner], addon=addon, shared=shared)
        self._may_have_new_kinds |= changed

    def apply_namespaces(self, addon: Addon | None = None) -> None:
        """Create and label the namespaces that the entries name, or that of one entry."""
        namespaces = self._wanted.namespaces
        if addon is None:
            changed = self.apply(namespaces, record="namespaces", field_manager=NAMESPACE_MANAGER)
        else:
            own = [manifest for manifest in namespaces if identify(manifest).name == addon.namespace]
            changed = self.apply(own, addon=addon, field_manager=NAMESPACE_MANAGER)
        self._may_have_new_namespaces |= changed

    def apply_others(self) -> None:
        """Apply the manifests that belong to no add-on. A run does not promise that their pods start."""
        if self._wanted.others:
            self.apply(self._wanted.others, record="objects", refused_pods="warn", **self._pod_security_options)

    def install(self, addon: Addon, objects: list[Manifest], *, is_healthy: bool) -> None:
        """Apply an add-on, and wait for its health conditions.

        C(is_healthy) says whether they were met before the run.
        """
        changed = self._install_chart(addon) if addon.chart else self._install_objects(addon, objects)
        # Charts and operators bring kinds and namespaces that only a real run creates.
        if changed and not addon.template:
            self._may_have_new_kinds = True
        if self._check_mode or not addon.health or not addon.wait:
            return
        if changed or not is_healthy:
            self._run_on_master("addon_records", {"healthy": addon.name}, addon=addon)

    def apply(self, objects: list[Manifest], *, addon: Addon | None = None, **options: Any) -> bool:
        """Apply objects, and return whether any has changed. The C(options) are those of the module manifests."""
        if not objects:
            return False
        arguments = {
            "objects": objects,
            "wait": bool(addon and addon.wait),
            "after_changes": self._may_lack_kinds() or (self._check_mode and self._may_have_new_namespaces),
            "reducible": self._variables.read_confirmed(),
            "jobs_once": True,
            **options,
        }
        result = self._run_on_master("manifests", arguments, addon=addon)
        return bool(result.get("changed"))

    @functools.cached_property
    def _levels(self) -> dict[str, str]:
        return self._variables.read_pod_security(self._wanted)

    @functools.cached_property
    def _pod_security_options(self) -> dict[str, Any]:
        """What an action needs to tell the level that each namespace has after this run."""
        defined = map(identify, [*self._wanted.definitions, *self._wanted.others])
        managers = {identity.name: _model.MANAGER for identity in defined if identity.kind == "Namespace"}
        managers |= {identify(manifest).name: NAMESPACE_MANAGER for manifest in self._wanted.namespaces}
        return {"pod_security": self._levels, "namespace_managers": managers}

    @functools.cached_property
    def _defined_crds(self) -> list[str]:
        identities = [*map(identify, self._wanted.definitions), *self._variables.list_network_and_cloud_objects()]
        return [identity.name for identity in identities if identity.kind == _wanted.CRD_KIND]

    def _install_objects(self, addon: Addon, objects: list[Manifest]) -> bool:
        # Masters have always known the objects of CoreDNS under the second name.
        record = f"addon {addon.name}" if addon.is_recorded else "addons"
        checks: dict[str, Any] = {"refused_pods": "fail", **self._pod_security_options} if addon.manifests else {}
        changed = self.apply(
            objects, addon=addon, record=record, lost_nodes=addon.is_recorded, replace=bool(addon.template), **checks
        )
        if changed and addon.manifests:
            self._changed_objects[record] = objects
        # It may have changed in an earlier turn, before the CNI.
        return changed or record in self._changed_objects

    def _install_chart(self, addon: Addon) -> bool:
        changed = bool(self._run_chart_step(addon, stop_after="change").get("changed"))
        # Helm deletes an object that has left the chart, also if an earlier add-on has just taken it over.
        if changed and not self._check_mode:
            for record, objects in self._changed_objects.items():
                self.apply(objects, record=record)
        return changed

    def _uninstall(self, removal: _plan.AddonRemoval, *, stop_after: Depth) -> None:
        for release in removal.releases:
            namespace, _slash, name = release.partition("/")
            addon = Addon(removal.name, chart={"namespace": namespace, "release": name})
            self._run_chart_step(addon, state="absent", stop_after=stop_after)

    def _run_chart_step(self, addon: Addon, *, stop_after: Depth, state: State = "present") -> dict[str, Any]:
        # A run without charts should not pay for loading this code.
        from .._charts import _chart_step

        arguments = _chart_step.Arguments(
            name=addon.name,
            chart=to_plain(addon.chart),
            state=state,
            stop_after=stop_after,
            wait=addon.wait,
            relative_to=self._variables.directory,
            helm=self._variables["addons_helm"],
            after_changes=self._may_lack_kinds(),
            after_removals=self._has_removed,
            extend_timeout=not addon.timeout,
            reducible=self._variables.read_confirmed(),
            defined=self._defined_crds,
            namespaces=[other.namespace for other in self._wanted.addons if other.namespace],
            **self._pod_security_options,
            **self._build_common_options(addon),
        )
        return self._add_result(_chart_step.run(self._action, arguments), addon=addon)

    def _may_lack_kinds(self) -> bool:
        """Return whether check mode has skipped a step that would create kinds or namespaces."""
        return self._check_mode and self._may_have_new_kinds

    def _add_to_journal(self, name: str, record: _model.AddonRecord | None) -> None:
        # The origin is left out, because another machine may apply an approved plan.
        content = _model.serialize_record(dataclasses.replace(record, origin="")) if record else None
        action = "record" if record else "remove"
        self._action.notes.add(kind=JOURNAL_KIND, name=name, action=action, content=content, host=_journal.CLUSTER)
        self.result["changed"] = True

    def _run_on_master(
        self, module: str, arguments: Mapping[str, Any], *, addon: Addon | None = None
    ) -> dict[str, Any]:
        server = f"https://127.0.0.1:{_cluster_topology.get_topology(self._task_vars)['api']['port']}"
        options = {**arguments, **self._build_common_options(addon), "server": server}
        return self._add_result(self._action.load_other(module, options).perform(), addon=addon)

    def _build_common_options(self, addon: Addon | None) -> dict[str, Any]:
        return {
            "pki_directory": self._variables["addons_pki_directory"],
            "pki_passphrase": self._variables["addons_pki_passphrase"],
            "wait_timeout": addon.timeout if addon and addon.timeout else int(self._variables["addons_ready_timeout"]),
        }

    def _add_result(self, result: dict[str, Any], *, addon: Addon | None) -> dict[str, Any]:
        if result.get("changed"):
            self.result["changed"] = True
        if isinstance(result.get("diff"), list):
            self.result["diff"].extend(result["diff"])
        if result.get("warnings"):
            self.result.setdefault("warnings", []).extend(result["warnings"])
        if result.get("failed") or result.get("unreachable"):
            prefix = f"Add-on {show_name(addon.name)}: " if addon else ""
            raise _base.Refused(prefix + str(result.get("msg")))
        return result
