# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the add-ons of the inventory and their objects, from the variables of a task of the role addons."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._manifests_plan import Identity, identity
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._addons import _rows
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _crd_files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _text_values
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._addon_table import BUILT_IN, EXTRA, Addon
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._value_reader import VariableError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests import _inventory_check, _reader
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests._model import Manifest, Source
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions, _templates

DEFINITION = "CustomResourceDefinition"
SHARED = (DEFINITION, "Namespace")
"""Objects of any add-on may need these kinds."""


@dataclasses.dataclass(frozen=True)
class Wanted:
    """What the inventory has, in the order in which it is applied. C(others) are the objects of addons_files, addons_objects and addons_text."""

    definitions: list[Manifest]
    rows: Sequence[Addon]
    objects: Mapping[str, list[Manifest]]
    others: list[Manifest]

    @property
    def of_upstream(self) -> list[str]:
        """The definitions that come with the add-ons of the collection. A CNI or a service mesh may have installed other versions."""
        packages = {name for row in self.rows for name in row.definitions}
        return [identity(one).name for one in self.definitions if one.place.partition(",")[0] in packages]


def arranged(rows: Sequence[Addon], objects: Mapping[str, list[Manifest]], others: list[Manifest]) -> Wanted:
    """Put definitions and namespaces first. Of two with the same name, the later one counts, with the labels of both."""
    if not any(row.definitions or row.manifests or row.chart for row in rows):
        # Nothing needs them earlier, so the API server checks them together with the other objects.
        return Wanted([], rows, objects, others)
    shared: dict[tuple[str, ...], Manifest] = {}
    for one in (one for things in (*objects.values(), others) for one in things if one["kind"] in SHARED):
        if labels := shared.get(identity(one).key, one)["metadata"].get("labels"):
            one["metadata"]["labels"] = {**labels, **(one["metadata"].get("labels") or {})}
        shared[identity(one).key] = one
    return Wanted([*shared.values()], rows, {name: _own(things) for name, things in objects.items()}, _own(others))


def _own(things: Iterable[Manifest]) -> list[Manifest]:
    return [one for one in things if one["kind"] not in SHARED]


def conflicts(wanted: Wanted) -> Iterator[str]:
    """Objects that two places define in different ways. Each run would change them twice."""
    seen: dict[tuple[str, ...], Manifest] = {}
    earlier = {name for name, row in BUILT_IN.items() if row.predates_records or not row.is_recorded}
    # Inventories may have their own copies of objects of those add-ons, which has always been accepted.
    accepted = {identity(one).key for name in earlier for one in wanted.objects.get(name, ())}
    for things in (*wanted.objects.values(), [one for one in wanted.others if identity(one).key not in accepted]):
        for thing in things:
            if (first := seen.setdefault(identity(thing).key, thing)) != thing:
                yield f"{identity(thing)} is in {first.place}, and in {thing.place}. Keep one of them."


class Variables:
    """Those of the task of an action."""

    def __init__(self, action: _base.Action, task_vars: dict[str, Any]) -> None:
        self._action, self._task_vars = action, task_vars
        self._templates = _templates.Templates(action, task_vars)
        self.directory = str(task_vars.get("inventory_dir") or task_vars.get("playbook_dir") or ".")

    def __getitem__(self, name: str) -> Any:
        return self._action._templar.template(self._task_vars[name])

    def wanted(self) -> Wanted:
        built_in = [row for row in BUILT_IN.values() if self._is_on(row.switch)]
        rows = _rows.in_order([*built_in, *_rows.of_user(self._read_structure(EXTRA))])
        found = arranged(
            rows,
            {row.name: [*self._definitions(row), *self.objects(row)] for row in rows},
            self._set(_inventory_check.SETS[-1]),
        )
        if lines := [*conflicts(found)]:
            raise _base.Refused("\n".join(["No add-on was changed, because two of them have the same object:", *lines]))
        return found

    def objects(self, row: Addon) -> list[Manifest]:
        if not row.template:
            return self._read(_rows.given(row, directory=self.directory))
        name = str(self[row.template])
        return self._read(_reader.Given(rendered=[Source.of_text(f"the result of {name}", self._templates.text(name))]))

    def of_other_steps(self) -> list[Identity]:
        """The objects of the CNI and of the cloud controller manager."""
        return [identity(one) for names in _inventory_check.SETS[:-1] for one in self._set(names)]

    def _read_structure(self, name: str) -> Any:
        try:
            return _expressions.known().read_structure(name, self[name])
        except VariableError as error:
            raise _base.Refused(str(error)) from None

    def _is_on(self, switch: str) -> bool:
        is_list = isinstance(_expressions.role_defaults()[switch], list)
        return bool(_text_values.as_list(self[switch]) if is_list else boolean(self[switch], strict=False))

    def _definitions(self, row: Addon) -> list[Manifest]:
        sources = [
            Source(name, _crd_files.fetch(self._action, self._task_vars, name).read_bytes()) for name in row.definitions
        ]
        return [one for one in self._read(_reader.Given(rendered=sources)) if one["kind"] == DEFINITION]

    def _set(self, names: _reader.Names) -> list[Manifest]:
        objects = self._read_structure(names.objects)
        return self._read(
            _reader.Given.of(objects, self[names.text], self[names.files], directory=self.directory, names=names)
        )

    def _read(self, given: _reader.Given) -> list[Manifest]:
        reading = _reader.read(given, loader=self._action._loader)
        if reading.problems:
            raise _base.Refused(reading.refusal())
        return reading.objects
