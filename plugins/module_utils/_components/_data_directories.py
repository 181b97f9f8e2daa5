# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the directories in which kubelet and the container runtimes keep track of pods."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from .._host import _files
from . import _model, _settings_file, _unit_file

if TYPE_CHECKING:
    from .._host_observation import Component

KUBELET_FLAG = "root-dir"

DEFAULTS = {
    "containerd": {"root": "/var/lib/containerd", "state": "/run/containerd"},
    "crio": {"crio.root": "/var/lib/crio/storage", "crio.runroot": "/run/crio/storage"},
    "docker": {"data-root": "/var/lib/docker", "exec-root": "/run/docker"},
    "kubelet": {KUBELET_FLAG: "/var/lib/kubelet"},
}
"""For each component, the directories by the dotted name of their setting."""


def read(component: str) -> dict[str, str]:
    """Return the directories that the files of a component name, or else their defaults."""
    return {**DEFAULTS[component], **_read_named(component)}


def observe(components: Mapping[str, Component]) -> dict[str, str]:
    """Return the section C(data_directories) of an observation."""
    directories = {}
    for name in sorted(DEFAULTS.keys() & components.keys()):
        # A file that was cut short does not mean the default.
        directories.update(_read_named(name) if components[name].get("altered") else read(name))
    return directories


def _read_named(component: str) -> dict[str, str]:
    settings = _read_settings(component)
    return {name: settings[name] for name in DEFAULTS[component] if settings.get(name)}


def _read_settings(component: str) -> dict[str, str]:
    if component == "containerd":
        return _settings_file.parse_toml(_files.read_text("/etc/containerd/config.toml"))
    if component == "crio":
        return _settings_file.parse_toml(_files.read_text("/etc/crio/crio.conf"))
    if component == "docker":
        return _settings_file.parse_yaml(_files.read_text("/etc/docker/daemon.json"))
    command = _unit_file.parse_command(_files.read_text(_model.Component(component).unit_path))
    flags = (argument.lstrip("-").partition("=") for argument in command)
    return {name: value for name, _equals, value in flags}
