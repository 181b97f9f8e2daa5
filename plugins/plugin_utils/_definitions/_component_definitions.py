# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the components that a task defines, and renders their templates."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model as _components_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import File as ObservedFile
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _unit_protection
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _templates


class DefinitionError(Exception):
    """The components of a task are not valid."""


def parse(
    entries: Iterable[Mapping[str, Any]], templates: _templates.Templates
) -> tuple[list[dict[str, Any]], list[_components_model.Component]]:
    """The definitions with rendered templates, because hosts cannot render them, and the same as components."""
    try:
        rendered = [_rendered(entry, templates) for entry in entries]
        return rendered, [_components_model.parse(entry) for entry in rendered]
    except (_components_model.ComponentError, KeyError, TypeError, AttributeError) as error:
        raise DefinitionError(f"The components of this task are not valid: {error}") from error


def differing_files(
    entries: Iterable[Mapping[str, Any]], observed: Mapping[str, ObservedFile | None], templates: _templates.Templates
) -> dict[str, str | None]:
    """The wanted digest of each file without a component whose content is not the observed one. None if it has to be absent."""
    contents = {entry["path"]: _with_text(entry, "template", "content", templates).get("content") for entry in entries}
    wanted = {path: None if text is None else hashlib.sha256(text.encode()).hexdigest() for path, text in contents.items()}
    found = {path: file.get("digest") for path in wanted if (file := observed.get(path))}
    return {path: digest for path, digest in wanted.items() if digest != found.get(path)}


def _rendered(entry: Mapping[str, Any], templates: _templates.Templates) -> dict[str, Any]:
    component = _with_text(entry, "unit_template", "unit", templates)
    if entry.get("files"):
        component["files"] = [_with_text(file, "template", "content", templates) for file in entry["files"]]
    component.pop("data_directories", None)
    if entry.get("unit_template") and (drop_in := _build_protection(entry, component["unit"], templates)):
        component["files"] = [*(component.get("files") or ()), drop_in]
    return component


def _build_protection(entry: Mapping[str, Any], unit: str, templates: _templates.Templates) -> dict[str, Any] | None:
    """Build the drop-in of a component of the collection. A component that a user has defined gets none."""
    if entry["name"] in _unit_protection.COMPONENTS:
        # systemd would refuse an empty or a relative path.
        directories = [path for path in entry.get("data_directories") or () if path.startswith("/")]
        return _unit_protection.build_drop_in(entry["name"], unit=unit, data_directories=directories)
    if "RemainAfterExit=yes" in unit and templates.is_own(entry["unit_template"]):
        return _unit_protection.build_retry_drop_in(entry["name"])
    return None


def _with_text(entry: Mapping[str, Any], template: str, text: str, templates: _templates.Templates) -> dict[str, Any]:
    name = entry.get(template)
    if name is None:
        return dict(entry)
    if entry.get(text) is not None:
        raise _components_model.ComponentError(f"{entry.get('name') or entry.get('path')} has both '{text}' and '{template}'.")
    rest = {key: value for key, value in entry.items() if key != template}
    return {**rest, text: templates.text(name)}
