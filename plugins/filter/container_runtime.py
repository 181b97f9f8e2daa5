# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: container_runtime
short_description: Write registries, a proxy and runtime classes in the format of a container runtime
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The role container_runtime takes registries, a proxy and runtime classes in the same format for containerd, CRI-O and Docker. This filter
    converts them to the settings and files of one runtime.
  - The role describes the format of the options.
positional: _input
options:
  _input:
    description:
      - The container runtime.
    type: str
    choices: [containerd, crio, docker]
    required: true
  registries:
    description:
      - Registries by name.
    type: dict
    required: true
  proxy:
    description:
      - The proxy for container images.
    type: dict
    required: true
  classes:
    description:
      - Runtime classes by name.
    type: dict
    required: true
"""

EXAMPLES = r"""
settings: "{{ 'crio' | quorate.kubernetes.container_runtime(registries={}, proxy={'https': 'http://proxy:3128'}, classes={}) }}"
"""

RETURN = r"""
_value:
  description: Settings for the configuration file of the runtime, and files as the module M(quorate.kubernetes.components) takes them.
  type: dict
  sample: {config: {registry-mirrors: ["https://mirror.example.com"], runtimes: {}}, files: []}
"""

from collections.abc import Callable, Mapping
from typing import Any

from ..plugin_utils._common._plain import to_plain
from ..plugin_utils._settings._programs import _container_runtime


def container_runtime(
    _input: str, *, registries: Mapping[str, Any], proxy: Mapping[str, Any], classes: Mapping[str, Any]
) -> dict[str, Any]:
    return _container_runtime.translate_settings(
        _input, registries=to_plain(registries), proxy=to_plain(proxy), classes=to_plain(classes)
    )


class FilterModule:
    """The filter container_runtime."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"container_runtime": container_runtime}
