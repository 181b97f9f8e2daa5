# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: as_declared
short_description: Internal. Read a list or a mapping by the type of a variable
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Converts a value and all its entries, as the check of the inventory does. An empty value gives an empty list or mapping.
  - Roles need it because Ansible lets nothing replace an extra variable.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input, name
options:
  _input:
    description:
      - The value of the variable.
    type: raw
    required: true
  name:
    description:
      - The name of the variable.
    type: str
    required: true
"""

from collections.abc import Callable
from typing import Any

from ansible.errors import AnsibleFilterError

from ..plugin_utils._settings._values._value_reader import VariableError
from ..plugin_utils._settings._variables import _expressions


def as_declared(_input: Any, name: str) -> Any:
    try:
        return _expressions.load_declared_variables().read_structure(name, _input)
    except VariableError as error:
        raise AnsibleFilterError(str(error)) from None


class FilterModule:
    """The filter as_declared."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"as_declared": as_declared}
