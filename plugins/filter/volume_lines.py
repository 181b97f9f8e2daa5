# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: volume_lines
short_description: Internal. Name the volumes on some hosts
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Returns a line for each volume, with its host, claim and path.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input, hosts
options:
  _input:
    description: The volumes by node, as M(quorate.kubernetes.nodes_info) returns them.
    type: dict
    required: true
  hosts:
    description: Names of hosts or nodes.
    type: list
    elements: str
    required: true
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..plugin_utils._common._plain import to_plain
from ..plugin_utils._plan._rollout import _volume_report


def volume_lines(_input: Mapping[str, Any], hosts: Sequence[str]) -> str:
    return "\n".join(_volume_report.format_lines(to_plain(_input), hosts))


class FilterModule:
    """The filter volume_lines."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"volume_lines": volume_lines}
