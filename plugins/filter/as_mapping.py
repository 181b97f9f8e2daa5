# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: as_mapping
short_description: Internal. Read a mapping that may be given as text
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Converts the text of a mapping, as C(-e NAME=VALUE) or a YAML file has it. An empty value gives an empty mapping. Other values are returned as they are.
  - Roles need it because Ansible lets nothing replace an extra variable.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input
options:
  _input:
    description:
      - The value of a variable.
    type: raw
    required: true
"""

from collections.abc import Callable
from typing import Any

from ..plugin_utils._settings._values._text_values import as_mapping


class FilterModule:
    """The filter as_mapping."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"as_mapping": as_mapping}
