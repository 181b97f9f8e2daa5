# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides whether files of others would take the effect away from a change of a component.

A command line or a value of theirs may be a secret. So only paths, names that the collection has written, and digests leave the host.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterable, Mapping
from typing import TYPE_CHECKING

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model, _settings_file, _unit_file

if TYPE_CHECKING:
    from ansible_collections.quorate.kubernetes.plugins.module_utils._components._plan import ComponentStep
    from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Overrides

CONFIGURATIONS: Mapping[str, tuple[str, Callable[[str], dict[str, str]]]] = {
    "containerd": ("/etc/containerd/config.toml", _settings_file.of_toml),
    "crio": ("/etc/crio/crio.conf", _settings_file.of_toml),
    "kubelet": ("/etc/kubernetes/kubelet/config.yaml", _settings_file.of_yaml),
}
"""The components that can merge further files over their configuration, each with its path and its reader."""

ABOUT_THE_FILE = ("apiVersion", "imports", "kind", "version")

REMEDY = "Set what you need in the inventory, move the file away, and run again."


def digest(text: str) -> str:
    return hashlib.sha256(text.encode("utf-8", "replace")).hexdigest()[:16]


def texts(component: _model.Component) -> dict[str, str]:
    return {file.path: file.content for file in component.written()}


def variables(own: Mapping[str, str]) -> dict[str, str]:
    """The environment that the unit and the drop-ins among these texts set. Others may extend PATH."""
    units = [text for path, text in sorted(own.items()) if path.startswith(_model.UNIT_DIRECTORY)]
    values = [value for text in units for name, value in _unit_file.directives(text) if name == "Environment"]
    found = {
        name: text
        for value in values
        if _unit_file.is_literal(value)
        for name, text in _unit_file.variables(value).items()
    }
    return {name: value for name, value in found.items() if name not in (_model.INPUTS_VARIABLE, "PATH")}


def configured(name: str, text: str) -> dict[str, str]:
    return {key: value for key, value in CONFIGURATIONS[name][1](text).items() if key not in ABOUT_THE_FILE}


def settings(name: str, own: Mapping[str, str]) -> dict[str, str]:
    """What the collection sets with these texts, and a file of others can override."""
    path = CONFIGURATIONS[name][0] if name in CONFIGURATIONS else ""
    return {**variables(own), **(configured(name, own[path]) if path in own else {})}


def writes(steps: Iterable[ComponentStep]) -> bool:
    """A restart alone, as for a new CA, has its effect with any command line."""
    return any(step.verb == "write" for step in steps)


def refusals(component: _model.Component, found: Overrides) -> list[str]:
    """Why the new files of a component would not have their effect, with the remedy. A setting that they leave as it is may be overridden."""
    lost: dict[str, list[str]] = {}
    for name, value in settings(component.name, texts(component)).items() if found["settings"] else ():
        if (other := found["settings"].get(digest(name))) and digest(value) not in (other["value"], other["written"]):
            lost.setdefault(other["path"], []).append(name)
    return [
        *found["blocking"],
        *(
            f"{path} overrides {', '.join(names)} of {component.name}, so this change would have no effect. Remove that from the file, and run again."
            for path, names in lost.items()
        ),
    ]
