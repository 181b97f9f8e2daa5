# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides whether foreign files, such as drop-ins, would override a planned change.

A command line or a value of theirs may be a secret. So only paths, names that the collection has written, and digests
leave the host.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterable, Mapping
from typing import TYPE_CHECKING

from . import _containerd_imports, _model, _settings_file, _unit_file

if TYPE_CHECKING:
    from .._host_observation import Overrides
    from ._plan import ComponentStep

CONFIGURATIONS: Mapping[str, tuple[str, Callable[[str], dict[str, str]]]] = {
    "containerd": (_containerd_imports.CONFIG, _settings_file.parse_toml),
    "crio": ("/etc/crio/crio.conf", _settings_file.parse_toml),
    "kubelet": ("/etc/kubernetes/kubelet/config.yaml", _settings_file.parse_yaml),
}
"""The components that can merge further files over their configuration, each with its path and its reader."""

METADATA_KEYS = ("apiVersion", "imports", "kind", "version")

REMEDY = "Set what you need in the inventory, move the file away, and run again."


def compute_digest(text: str) -> str:
    return hashlib.sha256(text.encode("utf-8", "replace")).hexdigest()[:16]


def get_file_contents(component: _model.Component) -> dict[str, str]:
    """Return the content of each file that the definition of a component has, by path."""
    return {file.path: file.content for file in component.list_written_files()}


def collect_environment(own_files: Mapping[str, str]) -> dict[str, str]:
    """Return the environment that the unit and the drop-ins among these files set. Others may extend PATH."""
    environment = {}
    for path, text in sorted(own_files.items()):
        if not path.startswith(_model.UNIT_DIRECTORY):
            continue
        for directive, value in _unit_file.parse_directives(text):
            if directive == "Environment" and _unit_file.is_literal(value):
                environment.update(_unit_file.parse_environment(value))
    return {name: value for name, value in environment.items() if name not in (_model.INPUTS_VARIABLE, "PATH")}


def get_config_path(name: str) -> str:
    """Return the configuration file of a component that merges further files over it, or else an empty string."""
    if name not in CONFIGURATIONS:
        return ""
    path, _parse = CONFIGURATIONS[name]
    return path


def parse_config(name: str, text: str) -> dict[str, str]:
    """Return the settings in a configuration file of the named component."""
    _path, parse = CONFIGURATIONS[name]
    return {key: value for key, value in parse(text).items() if key not in METADATA_KEYS}


def collect_settings(name: str, own_files: Mapping[str, str]) -> dict[str, str]:
    """Return what the collection sets with these files, and a foreign file can override."""
    values = collect_environment(own_files)
    config_path = get_config_path(name)
    if config_path in own_files:
        values.update(parse_config(name, own_files[config_path]))
    if _containerd_imports.BINARIES in own_files and _imports_binaries_last(own_files.get(config_path, "")):
        for key in _settings_file.parse_toml(own_files[_containerd_imports.BINARIES]):
            values.pop(key, None)
    return values


def _imports_binaries_last(config: str) -> bool:
    return _settings_file.parse_toml(config).get("imports", "").endswith(_containerd_imports.BINARIES)


def has_write_step(steps: Iterable[ComponentStep]) -> bool:
    """Whether a plan writes a file. A restart alone, as for a new CA, has its effect with any command line."""
    return any(step.verb == "write" for step in steps)


def describe_dormant_drop_ins(paths: Iterable[str], steps: Iterable[ComponentStep]) -> list[str]:
    """Explain that these steps would bring files into effect that containerd has ignored, if they do."""
    if not any(step.target == _containerd_imports.BINARIES for step in steps):
        return []
    return [
        f"{path} has had no effect so far, and containerd would now import it. Move it away, and run again. "
        "If you want its settings, put it back after that run."
        for path in paths
    ]


def find_refusals(component: _model.Component, overrides: Overrides) -> list[str]:
    """Explain why the new files of a component would not have their effect, with the remedy.

    A setting that they leave as it is may be overridden.
    """
    messages = list(overrides["blocking"])
    if not overrides["settings"]:
        return messages
    names_by_path: dict[str, list[str]] = {}
    for name, value in collect_settings(component.name, get_file_contents(component)).items():
        override = overrides["settings"].get(compute_digest(name))
        if override and compute_digest(value) not in (override["value"], override["written"]):
            names_by_path.setdefault(override["path"], []).append(name)
    for path, names in names_by_path.items():
        messages.append(
            f"{path} overrides {', '.join(names)} of {component.name}, so this change would have no effect. "
            "Remove that from the file, and run again."
        )
    return messages
