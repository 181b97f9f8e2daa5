# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: artifact_packages
short_description: Merge further packages over those of the collection
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Returns the packages that the collection installs, with others or other settings merged over them.
options:
  _input:
    description:
      - Packages as the module M(quorate.kubernetes.artifacts) takes them. Only what differs has to be given.
    type: dict
    required: true
  images:
    description:
      - Internal. Further images for all nodes, as in C(cluster_topology.further_images).
    type: dict
  without:
    description:
      - Internal. Binaries of the package C(kubernetes) to leave out.
    type: list
    elements: str
"""

EXAMPLES = r"""
packages: "{{ {'runc': {'url': 'https://example.org/runc-{version}.{architecture}'}} | quorate.kubernetes.artifact_packages }}"
"""

RETURN = r"""
_value:
  description: All packages by name.
  type: dict
  sample: {runc: {url: "https://example.org/runc-{version}.{architecture}", files: {runc: {kinds: [node]}}}}
"""

from collections.abc import Callable, Collection, Mapping
from typing import Any

from ..module_utils import _component_table
from ..module_utils._artifacts._plan import USER_DEFINED


def artifact_packages(
    _input: Mapping[str, Any], *, images: Mapping[str, Mapping[str, str]] | None = None, without: Collection[str] = ()
) -> dict[str, Any]:
    image_packages = {
        name: {"image": True, "version": image["version"], "files": {f"{name}.tar": {"kinds": ["node"]}}}
        for name, image in (images or {}).items()
    }
    user_packages = {name: {USER_DEFINED: True} for name in _component_table.find_name_conflicts(_input)}
    packages = {**_component_table.build_artifact_table(), **image_packages, **user_packages}
    for name, package in packages.items():
        if package.get("optional") and _is_unwanted(name, package, extra=_input):
            packages[name] = {USER_DEFINED: True}
    packages = _merge(packages, _input)
    if without:
        files = {name: file for name, file in packages["kubernetes"]["files"].items() if name not in without}
        packages["kubernetes"] = {**packages["kubernetes"], "files": files}
    return packages


def _is_unwanted(name: str, package: Mapping[str, Any], *, extra: Mapping[str, Any]) -> bool:
    """Whether the user already installs an optional package's files, or avoids its server for other packages."""
    entries = {key: entry for key, entry in extra.items() if isinstance(entry, Mapping)}
    for entry in entries.values():
        if not entry.get("version"):
            continue
        user_files = set(entry.get("files") or ())
        if user_files.intersection(package["files"]):
            return True
    # Every node needs these plugins from GitHub. With another address for them, a request to GitHub may only time out.
    return name not in entries and "url" in entries.get("cni_plugins", {})


def _merge(base: Mapping[str, Any], overrides: Mapping[str, Any]) -> dict[str, Any]:
    """Merge mappings at every depth. Any other value replaces the one of the base."""
    merged = dict(base)
    for key, value in overrides.items():
        if isinstance(value, Mapping) and isinstance(base.get(key), Mapping):
            merged[key] = _merge(base[key], value)
        else:
            merged[key] = value
    return merged


class FilterModule:
    """The filter artifact_packages."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"artifact_packages": artifact_packages}
