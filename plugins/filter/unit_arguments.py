# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: unit_arguments
short_description: Convert flags to the arguments of a systemd unit
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Converts a mapping of flags to continuation lines of C(ExecStart). They are quoted for systemd and sorted by name.
  - Booleans become V(true) and V(false). Lists are joined with commas. Mappings become C(a=b) pairs.
  - A flag that Kubernetes or flannel does not split at commas, such as C(service-account-issuer), is repeated for each item.
  - Flags with a null or empty value are ignored.
positional: _input
options:
  _input:
    description:
      - The flags, by name without the leading C(--).
    type: dict
    required: true
"""

EXAMPLES = r"""
unit: |
  [Service]
  ExecStart=/usr/bin/etcd {{ '\\' }}
  {{ {'name': 'm1', 'client-cert-auth': true} | quorate.kubernetes.unit_arguments }}
"""

RETURN = r"""
_value:
  description: The arguments, one per line.
  type: str
"""

from collections.abc import Callable, Mapping
from typing import Any

from ansible.errors import AnsibleFilterError

from ..plugin_utils._common._formats import _unit_arguments
from ..plugin_utils._settings._upstream import _repeated_flags


def unit_arguments(_input: Mapping[str, Any]) -> str:
    if not isinstance(_input, Mapping):
        raise AnsibleFilterError(f"unit_arguments takes a mapping of flags, not {type(_input).__name__}.")
    try:
        return _unit_arguments.format_unit_arguments(_input, list_values=_repeated_flags.list_values)
    except _unit_arguments.FlagError as error:
        raise AnsibleFilterError(str(error)) from error


class FilterModule:
    """The filter unit_arguments."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"unit_arguments": unit_arguments}
