# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the add-ons and their objects from the variables of the role addons."""

from __future__ import annotations

import dataclasses
import itertools
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ....module_utils._kubernetes import _pod_security
from ....module_utils._kubernetes._manifests_plan import ObjectIdentity, identify
from ..._action import _base
from ..._settings._addon_table import BUILT_IN, EXTRA, Addon
from ..._settings._manifests import _manifest_variables, _reader
from ..._settings._manifests._model import InputNames, Manifest, ManifestSource
from ..._settings._values import _text_values
from ..._settings._values._value_reader import VariableError
from ..._settings._variables import _expressions, _templates
from . import _rows

CRD_KIND = "CustomResourceDefinition"
SHARED_KINDS = (CRD_KIND, "Namespace")
"""Objects of any add-on may need these kinds."""
OTHERS = ""
"""Stands for the manifests that belong to no add-on."""


@dataclasses.dataclass(frozen=True)
class WantedAddons:
    """What the inventory has, in the order in which it is applied.

    C(others) are the objects of addons_files, addons_objects and addons_text. C(namespaces) are those that entries
    name and no manifest defines. C(definitions_by_addon) has the definitions again, with L(OTHERS) for C(others).
    """

    definitions: list[Manifest]
    addons: Sequence[Addon]
    objects: Mapping[str, list[Manifest]]
    others: list[Manifest]
    namespaces: list[Manifest] = dataclasses.field(default_factory=list)
    definitions_by_addon: Mapping[str, list[Manifest]] = dataclasses.field(default_factory=dict)

    @property
    def upstream_definitions(self) -> list[str]:
        """The definitions that come with the add-ons of the collection.

        A CNI or a service mesh may have installed other versions.
        """
        packages: set[str] = set()
        for addon in self.addons:
            packages.update(addon.definitions)
        # The place of such a definition is "PACKAGE, line N".
        return [
            identify(manifest).name for manifest in self.definitions if manifest.place.partition(",")[0] in packages
        ]


def arrange_objects(
    addons: Sequence[Addon], objects: Mapping[str, list[Manifest]], others: list[Manifest]
) -> WantedAddons:
    """Put definitions and namespaces first.

    Of two with the same name, the later one counts, with the labels of both.
    """
    if not any(addon.definitions or addon.manifests or addon.chart for addon in addons):
        # Nothing needs them earlier, so the API server checks them together with the other objects.
        return WantedAddons([], addons, objects, others)
    shared: dict[tuple[str, ...], Manifest] = {}
    sources = {**objects, OTHERS: others}
    for manifest in itertools.chain(*sources.values()):
        if manifest["kind"] not in SHARED_KINDS:
            continue
        key = identify(manifest).key
        earlier_labels = shared.get(key, manifest)["metadata"].get("labels")
        if earlier_labels:
            own_labels = manifest["metadata"].get("labels") or {}
            manifest["metadata"]["labels"] = {**earlier_labels, **own_labels}
        shared[key] = manifest
    remaining = {name: _drop_shared_kinds(manifests) for name, manifests in objects.items()}
    by_addon = {
        name: [shared[identify(manifest).key] for manifest in manifests if manifest["kind"] in SHARED_KINDS]
        for name, manifests in sources.items()
    }
    definitions = list(shared.values())
    namespaces = _complete_namespaces(addons, definitions)
    return WantedAddons(definitions, addons, remaining, _drop_shared_kinds(others), namespaces, by_addon)


def _complete_namespaces(addons: Sequence[Addon], definitions: Sequence[Manifest]) -> list[Manifest]:
    """Label the Namespace of each entry with its level. Return those that are not among the definitions."""
    defined = {identify(manifest).name: manifest for manifest in definitions if manifest["kind"] == "Namespace"}
    implied: dict[str, Manifest] = {}
    for addon in addons:
        if not addon.namespace:
            continue
        blank = Manifest(apiVersion="v1", kind="Namespace", metadata={"name": addon.namespace})
        namespace = defined.get(addon.namespace) or implied.setdefault(addon.namespace, blank)
        if addon.pod_security:
            labels = namespace["metadata"].get("labels") or {}
            namespace["metadata"]["labels"] = labels | _pod_security.build_labels(addon.pod_security)
    return list(implied.values())


def _drop_shared_kinds(manifests: Iterable[Manifest]) -> list[Manifest]:
    return [manifest for manifest in manifests if manifest["kind"] not in SHARED_KINDS]


def find_conflicts(wanted: WantedAddons) -> Iterator[str]:
    """Yield a message for each object that two places define in different ways. Each run would change it twice."""
    # Inventories may have their own copies of objects of the oldest add-ons, which has always been accepted.
    accepted: set[tuple[str, ...]] = set()
    for addon in BUILT_IN.values():
        if addon.predates_records or not addon.is_recorded:
            accepted.update(identify(manifest).key for manifest in wanted.objects.get(addon.name, ()))
    others = [manifest for manifest in wanted.others if identify(manifest).key not in accepted]
    seen: dict[tuple[str, ...], Manifest] = {}
    for manifest in itertools.chain(*wanted.objects.values(), others):
        first = seen.setdefault(identify(manifest).key, manifest)
        if first != manifest:
            yield f"{identify(manifest)} is in {first.place}, and in {manifest.place}. Keep one of them."


class AddonVariables:
    """Evaluates the variables of the role addons for a task, and reads the manifests that they name."""

    def __init__(self, action: _base.Action, task_vars: dict[str, Any]) -> None:
        self._action = action
        self._task_vars = task_vars
        self._templates = _templates.Templates(action, task_vars)
        self.directory = str(task_vars.get("inventory_dir") or task_vars.get("playbook_dir") or ".")

    def __getitem__(self, name: str) -> Any:
        return self._action._templar.template(self._task_vars[name])

    def read_addons(self, *, with_built_in: bool = True) -> WantedAddons:
        """Read all enabled add-ons and their objects. Refuse if two of them have the same object."""
        built_in = [addon for addon in BUILT_IN.values() if with_built_in and self._is_on(addon.switch)]
        extra = _rows.parse_extra_addons(self._read_structure(EXTRA))
        addons = _rows.sort_addons(built_in + extra)
        objects = {addon.name: self._add_definitions(addon, self.read_objects(addon)) for addon in addons}
        wanted = arrange_objects(addons, objects, self._read_variables(_manifest_variables.GENERAL_VARIABLES))
        lines = list(find_conflicts(wanted))
        if lines:
            raise _base.Refused("\n".join(["No add-on was changed, because two of them have the same object:", *lines]))
        return wanted

    def read_objects(self, addon: Addon) -> list[Manifest]:
        """Render the template of a built-in add-on, or read the manifests of one from addons_extra."""
        if not addon.template:
            return self._read(_rows.build_manifest_input(addon, directory=self.directory))
        name = str(self[addon.template])
        source = ManifestSource.from_text(f"the result of {name}", self._templates.text(name))
        return self._read(_reader.ManifestInput(rendered=[source]))

    def list_network_and_cloud_objects(self) -> list[ObjectIdentity]:
        return [identify(manifest) for manifest in self.read_network_and_cloud_objects()]

    def read_network_and_cloud_objects(self) -> list[Manifest]:
        """Return the objects of the CNI and of the cloud controller manager."""
        network_objects = self._read_variables(_manifest_variables.NETWORK_VARIABLES)
        cloud_objects = self._read_variables(_manifest_variables.CLOUD_VARIABLES)
        return network_objects + cloud_objects

    def read_pod_security(self, wanted: WantedAddons) -> dict[str, str]:
        """Return the Pod Security levels that the inventory sets, by namespace."""
        setting = _expressions.Evaluator(self._action._templar, self._task_vars).evaluate_for_roles
        config = setting("masters_admission_config").get("PodSecurity") or {}
        default = (config.get("defaults") or {}).get("enforce") or setting("masters_pod_security_level")
        exemptions = config.get("exemptions") or {}
        exempt = exemptions.get("namespaces", setting("masters_pod_security_exempt_namespaces")) or ()
        return {
            _pod_security.OTHER_NAMESPACES: default,
            **_pod_security.read_levels([*wanted.definitions, *wanted.namespaces, *wanted.others]),
            **dict.fromkeys(exempt, _pod_security.PRIVILEGED),
        }

    def read_confirmed(self) -> list[str]:
        """Return the add-ons and CustomResourceDefinitions that this run may delete or reduce."""
        return [str(name) for name in _text_values.as_list(self["addons_remove"])]

    def _read_structure(self, name: str) -> Any:
        try:
            return _expressions.load_declared_variables().read_structure(name, self[name])
        except VariableError as error:
            raise _base.Refused(str(error)) from None

    def _is_on(self, switch: str) -> bool:
        if isinstance(_expressions.load_role_defaults()[switch], list):
            return bool(_text_values.as_list(self[switch]))
        return bool(boolean(self[switch], strict=False))

    def _add_definitions(self, addon: Addon, objects: list[Manifest]) -> list[Manifest]:
        if not addon.definitions:
            return objects

        # This loads the code for downloads, which most add-ons do not need.
        from ..._define import _crd_files
        from . import _metallb

        sources = []
        for package in addon.definitions:
            path = _crd_files.fetch(self._action, self._task_vars, package)
            sources.append(ManifestSource(package, path.read_bytes()))
        manifests = self._read(_reader.ManifestInput(rendered=sources))
        definitions = [manifest for manifest in manifests if manifest["kind"] == CRD_KIND]
        _metallb.drop_conversion_webhook(definitions, objects)
        return definitions + objects

    def _read_variables(self, names: InputNames) -> list[Manifest]:
        objects = self._read_structure(names.objects)
        return self._read(
            _reader.ManifestInput.from_variables(
                objects, self[names.text], self[names.files], directory=self.directory, names=names
            )
        )

    def _read(self, manifest_input: _reader.ManifestInput) -> list[Manifest]:
        result = _reader.read(manifest_input, loader=self._action._loader)
        if result.problems:
            raise _base.Refused(result.format_problems())
        return result.objects
