# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: accepts the edits that other software makes in two managed files.

NVIDIA's toolkit saves the configuration of containerd in its own layout. Istio and Linkerd add a plugin to the CNI
configuration. Such a file counts as unchanged while the settings of the collection in it are.
"""

from __future__ import annotations

import dataclasses
import hashlib
import json
import re
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from .._node_network._model import CNI_FILE
from . import _containerd_imports, _model

CNI_MODES = ("0640", "0644")
"""Agents replace the CNI configuration with a file of their own mode."""

_KEY = r'[A-Za-z0-9_-]+|"[^"\\]*"'
_TABLE = rf"\[(?:{_KEY})(?:\.(?:{_KEY}))*\]"
_ASSIGNMENT = rf"({_KEY}) *= *(.+)"


def build_records(files: Iterable[_model.File]) -> dict[str, dict[str, Any]]:
    """Describe the shared ones of these files, so that a host can check them without their definition."""
    records = {}
    for file in files:
        if file.path not in (CNI_FILE, _containerd_imports.CONFIG):
            continue
        types = _list_types(file.content)
        settings = _hash_own_settings(file.path, file.content, own_types=types)
        if settings:
            records[file.path] = {"digest": file.digest, "mode": file.mode, "settings": settings, "plugins": types}
    return records


def ignore_extensions(state: Mapping[str, Any], *, path: str, text: str, record: Mapping[str, Any]) -> dict[str, Any]:
    """Return the state of a file as the collection wrote it if its settings are intact, or else as it is."""
    is_link = state["digest"].startswith("link:")
    if is_link or _hash_own_settings(path, text, own_types=record["plugins"]) != record["settings"]:
        return dict(state)
    has_mode_of_agent = path == CNI_FILE and state["digest"] != record["digest"] and state["mode"] in CNI_MODES
    return {**state, "digest": record["digest"], "mode": record["mode"] if has_mode_of_agent else state["mode"]}


def keep_chained_plugins(file: _model.File, *, installed: str, record: Mapping[str, Any] | None) -> _model.File:
    """Add to a new CNI configuration the plugins that others have added to the installed one.

    Their agents would add them again, but a pod that starts before that would bypass its service mesh.
    """
    wanted_types = _list_types(file.content)
    installed_types = _list_types(installed)
    if not wanted_types or not installed_types:
        return file
    # Formats 1 to 4 did not record their plugins. No agent writes their layout.
    if not record and installed == json.dumps(json.loads(installed), indent=4, sort_keys=True):
        return file
    own_types = record["plugins"] if record else wanted_types
    # Then an unknown plugin may be a misspelt one of the collection.
    if not set(own_types) <= set(installed_types):
        return file
    known_types = {*own_types, *wanted_types}
    chained = [plugin for plugin in json.loads(installed)["plugins"][1:] if plugin["type"] not in known_types]
    if not chained:
        return file
    config = json.loads(file.content)
    config["plugins"] += chained
    # The final newline tells it from the layout above, in case the run is killed before it writes the record.
    return dataclasses.replace(file, content=json.dumps(config, indent=4, sort_keys=True) + "\n")


def _list_types(text: str) -> list[str]:
    """List the plugins of a CNI configuration; none if it is damaged."""
    try:
        types = [plugin["type"] for plugin in json.loads(text)["plugins"]]
    except (ValueError, KeyError, TypeError):
        return []
    return types if all(name and isinstance(name, str) for name in types) else []


def _hash_own_settings(path: str, text: str, *, own_types: Collection[str]) -> str:
    """Return a digest that depends on neither the layout nor chained plugins; empty if the text cannot be read."""
    try:
        settings = _parse_own_plugins(text, own_types) if path == CNI_FILE else _parse_generated_toml(text)
    except ValueError:
        return ""
    return hashlib.sha256(json.dumps(settings, sort_keys=True).encode()).hexdigest()


def _parse_own_plugins(text: str, own_types: Collection[str]) -> dict[str, Any]:
    if not _list_types(text):
        raise ValueError("no list of plugins")
    config = json.loads(text)
    # The first plugin creates the interface, so it is never a chained one.
    first, *others = config["plugins"]
    return {**config, "plugins": [first, *(plugin for plugin in others if plugin["type"] in own_types)]}


def _parse_generated_toml(text: str) -> dict[str, Any]:
    """Parse TOML in which each line is a table or a setting. Unlike _settings_file, it overlooks no syntax error."""
    root: dict[str, Any] = {}
    table = root
    headers = []
    for line in filter(None, map(str.strip, text.splitlines())):
        if re.fullmatch(_TABLE, line):
            names = [name.strip('"') for name in re.findall(_KEY, line)]
            if names in headers:
                raise ValueError("repeated table")
            headers.append(names)
            table = _make_table(root, names)
            continue
        assignment = re.fullmatch(_ASSIGNMENT, line)
        if not assignment or assignment[1].strip('"') in table:
            raise ValueError("no new setting")
        table[assignment[1].strip('"')] = json.loads(assignment[2])
    return root


def _make_table(root: dict[str, Any], names: Iterable[str]) -> dict[str, Any]:
    table = root
    for name in names:
        if not isinstance(table.setdefault(name, {}), dict):
            raise ValueError("a setting has the name of a table")
        table = table[name]
    return table
