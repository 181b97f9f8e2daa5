# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the components that a task defines, and renders their templates."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Mapping
from typing import Any

from ...module_utils._components import _model as _components_model
from ...module_utils._host_observation import File as ObservedFile
from .._common._plain import to_plain
from .._settings._variables import _templates
from . import _unit_protection


class DefinitionError(Exception):
    """The components of a task are not valid."""


def parse(
    entries: Iterable[Mapping[str, Any]], templates: _templates.Templates
) -> tuple[list[dict[str, Any]], list[_components_model.Component]]:
    """Render the templates of some definitions, because hosts cannot. Return them as plain data and as components."""
    try:
        rendered = [_render_component(entry, templates) for entry in entries]
        return rendered, [_components_model.parse(entry) for entry in rendered]
    except (_components_model.ComponentError, KeyError, TypeError, AttributeError) as error:
        raise DefinitionError(f"The components of this task are not valid: {error}") from error


def render_files(entries: Iterable[Mapping[str, Any]], templates: _templates.Templates) -> list[dict[str, Any]]:
    """Return the definitions of some files, with their content in place of their templates."""
    files = [_render_template(entry, "template", "content", templates) for entry in entries]
    for file in files:
        for key in ("content", "secret"):
            # As M(ansible.builtin.copy) does.
            if isinstance(file.get(key), (Mapping, list)):
                file[key] = json.dumps(to_plain(file[key]))
    return files


def find_differing_files(
    entries: Iterable[Mapping[str, Any]], observed: Mapping[str, ObservedFile | None], templates: _templates.Templates
) -> dict[str, str | None]:
    """Compare files that belong to no component with the observed ones.

    Return the wanted digest of each file that differs, or None for a file that has to be absent.
    """
    wanted_digests = {}
    for entry in render_files(entries, templates):
        content = entry.get("content")
        wanted_digests[entry["path"]] = None if content is None else hashlib.sha256(content.encode()).hexdigest()
    differing = {}
    for path, wanted_digest in wanted_digests.items():
        file = observed.get(path)
        observed_digest = file.get("digest") if file else None
        if wanted_digest != observed_digest:
            differing[path] = wanted_digest
    return differing


def _render_component(entry: Mapping[str, Any], templates: _templates.Templates) -> dict[str, Any]:
    component = _render_template(entry, "unit_template", "unit", templates)
    if entry.get("files"):
        component["files"] = render_files(entry["files"], templates)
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


def _render_template(
    entry: Mapping[str, Any], template_key: str, text_key: str, templates: _templates.Templates
) -> dict[str, Any]:
    """Return a copy of an entry that has the rendered text in place of the name of its template."""
    if entry.get(template_key) is None:
        return dict(entry)
    if entry.get(text_key) is not None:
        name = entry.get("name") or entry.get("path")
        raise _components_model.ComponentError(f"{name} has both '{text_key}' and '{template_key}'.")
    rendered = dict(entry)
    template = rendered.pop(template_key)
    rendered[text_key] = templates.text(template)
    return rendered
