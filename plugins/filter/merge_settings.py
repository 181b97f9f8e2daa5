# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: merge_settings
short_description: Merge layers of settings
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Merges mappings recursively. Later layers override earlier ones. A value of null removes a setting.
  - A layer may be null or a text, as P(quorate.kubernetes.as_mapping#filter) takes it.
positional: _input, layers
options:
  _input:
    description:
      - The first layer, such as the defaults.
    type: dict
    required: true
  layers:
    description:
      - Further settings, one argument each.
    type: list
    elements: dict
    required: true
"""

EXAMPLES = r"""
kubelet_configuration: "{{ defaults | quorate.kubernetes.merge_settings({'maxPods': 200, 'podPidsLimit': none}) }}"
"""

RETURN = r"""
_value:
  description: The merged settings.
  type: dict
"""

from collections.abc import Callable, Mapping
from typing import Any

from ansible.errors import AnsibleFilterError

from ..module_utils import _merge
from ..plugin_utils._common._plain import to_plain
from ..plugin_utils._settings._values._text_values import as_mapping


def merge_settings(_input: Mapping[str, Any], *layers: Any) -> dict[str, Any]:
    layers = tuple(as_mapping(layer) for layer in layers)
    for layer in (_input, *layers):
        if not isinstance(layer, Mapping):
            raise AnsibleFilterError(f"merge_settings takes mappings, not {type(layer).__name__}: {layer!r}")
    return _merge.merge(*(to_plain(layer) for layer in (_input, *layers)))


class FilterModule:
    """The filter merge_settings."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"merge_settings": merge_settings}
