# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: as_list
short_description: Internal. Read a list that may be given as text
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Converts a text such as C([a, b]) or C(a,b), as C(-e NAME=VALUE) delivers it. An empty value gives an empty list. Other values are returned as they are.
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

from ..plugin_utils._settings._values._text_values import as_list


class FilterModule:
    """The filter as_list."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"as_list": as_list}
