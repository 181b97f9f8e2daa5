# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: changes the add-ons of a cluster, through the actions manifests, helm_release and addon_records."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._addons import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Addons
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._manifests_plan import Identity
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base, _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._addons import _plan, _wanted
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._addon_table import Addon
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests._model import Manifest
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation

KIND = "add-on"
"""In the journal."""


class Cluster:
    """Each method raises L(_base.Refused) if its step fails. C(result) has what all steps so far have changed."""

    def __init__(self, action: _base.Action, task_vars: dict[str, Any], variables: _wanted.Variables) -> None:
        self._action, self._task_vars, self._variables = action, task_vars, variables
        self._is_check = bool(action._task.check_mode)
        self._may_have_new_kinds = self._has_removed = False
        self._changed: dict[str, list[Manifest]] = {}
        self.result: dict[str, Any] = {"changed": False, "diff": []}

    def observe(self) -> Addons | None:
        return _observation.returned(self._on_master("addon_records", {})).get("addons")

    def fetch(self, rows: Iterable[Addon], removals: Sequence[_plan.Removal]) -> None:
        """Refuse now what Helm would refuse later."""
        self._has_removed = any(one.is_early for one in removals)
        for removal in removals:
            self._uninstall(removal, state="removable")
        for row in (row for row in rows if row.chart):
            self._release(row, state="fetched")

    def record(self, records: Mapping[str, _model.Record]) -> None:
        if records and not self._is_check:
            self._on_master("addon_records", {"records": {name: _model.text_of(one) for name, one in records.items()}})
        for name, one in records.items():
            self._note(name, one)

    def remove(self, removal: _plan.Removal, *, applied: Iterable[Identity]) -> None:
        self._has_removed = True
        self._uninstall(removal, state="absent")
        names = {(one.kind, one.name) for one in removal.objects}
        arguments = {
            "delete": [*map(dataclasses.asdict, removal.objects)],
            "spare": [dataclasses.asdict(one) for one in applied if (one.kind, one.name) in names],
            "records": {removal.name: _model.text_of(removal.record) if removal.record else ""},
        }
        self._on_master("addon_records", arguments, row=Addon(removal.name))
        self._note(removal.name, removal.record)

    def define(self, objects: list[Manifest], *, shared: Sequence[str]) -> None:
        self._may_have_new_kinds |= self.apply(objects, record="definitions", shared=shared)

    def install(self, row: Addon, objects: list[Manifest], *, is_healthy: bool) -> None:
        """C(is_healthy) is what the observation says about its signs of health."""
        changed = self._install_chart(row) if row.chart else self._install_objects(row, objects)
        # Charts and operators bring kinds and namespaces that only a real run creates.
        self._may_have_new_kinds |= changed and not row.template
        if row.health and row.wait and not self._is_check and (changed or not is_healthy):
            self._on_master("addon_records", {"healthy": row.name}, row=row)

    def apply(self, objects: list[Manifest], *, row: Addon | None = None, **options: Any) -> bool:
        """Whether something has changed. The C(options) are those of the module manifests."""
        arguments = {"objects": objects, "wait": bool(row and row.wait), **self._after_changes(), **options}
        return bool(objects and self._on_master("manifests", arguments, row=row).get("changed"))

    def _install_objects(self, row: Addon, objects: list[Manifest]) -> bool:
        # Masters have always known the objects of CoreDNS under the second name.
        record = f"addon {row.name}" if row.is_recorded else "addons"
        changed = self.apply(objects, row=row, record=record, lost_nodes=row.is_recorded, replace=bool(row.template))
        if changed and row.manifests:
            self._changed[record] = objects
        return changed

    def _install_chart(self, row: Addon) -> bool:
        changed = self._release(row, state="present")
        # Helm deletes an object that has left the chart, also if an earlier add-on has just taken it over.
        for record, objects in self._changed.items() if changed and not self._is_check else ():
            self.apply(objects, record=record)
        return changed

    def _uninstall(self, removal: _plan.Removal, *, state: str) -> None:
        for release in removal.releases:
            namespace, _slash, name = release.partition("/")
            self._release(Addon(removal.name, chart={"namespace": namespace, "release": name}), state=state)

    def _release(self, row: Addon, *, state: str) -> bool:
        where = {"relative_to": self._variables.directory, "helm": self._variables["addons_helm"]}
        earlier = {**self._after_changes(), "after_removals": self._has_removed}
        arguments = {"name": row.name, "chart": dict(row.chart), "state": state, "wait": row.wait, **where, **earlier}
        return bool(self._perform("helm_release", arguments, row=row).get("changed"))

    def _after_changes(self) -> dict[str, bool]:
        return {"after_changes": self._is_check and self._may_have_new_kinds}

    def _note(self, name: str, record: _model.Record | None) -> None:
        # Another machine may apply an approved plan.
        content = record and _model.text_of(dataclasses.replace(record, origin=""))
        self._action.notes.add(
            kind=KIND, name=name, action="record" if record else "remove", content=content, host=_journal.CLUSTER
        )
        self.result["changed"] = True

    def _on_master(self, module: str, arguments: Mapping[str, Any], *, row: Addon | None = None) -> dict[str, Any]:
        server = f"https://127.0.0.1:{_cluster_topology.of(self._task_vars)['api']['port']}"
        return self._perform(module, {**arguments, "server": server}, row=row)

    def _perform(self, module: str, arguments: Mapping[str, Any], *, row: Addon | None) -> dict[str, Any]:
        common = {
            "pki_directory": self._variables["addons_pki_directory"],
            "pki_passphrase": self._variables["addons_pki_passphrase"],
            "wait_timeout": (row and row.timeout) or int(self._variables["addons_ready_timeout"]),
        }
        result = self._action.perform_other(f"quorate.kubernetes.{module}", {**arguments, **common}, self._task_vars)
        self.result["changed"] |= bool(result.get("changed"))
        self.result["diff"] += result["diff"] if isinstance(result.get("diff"), list) else []
        if result.get("warnings"):
            self.result["warnings"] = [*self.result.get("warnings", ()), *result["warnings"]]
        if result.get("failed") or result.get("unreachable"):
            raise _base.Refused((f"Add-on {show_name(row.name)}: " if row else "") + str(result.get("msg")))
        return result
