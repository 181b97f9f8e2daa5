# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: node_name
short_description: Convert the name of a host to that of its Node
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Kubernetes accepts only lower-case letters, digits, dashes and dots.
    Other names of the inventory are converted, as docs/hosts.md#names-and-addresses describes.
positional: _input
options:
  _input:
    description:
      - Name of a host in the inventory.
    type: str
    required: true
"""

EXAMPLES = r"""
node: "{{ inventory_hostname | quorate.kubernetes.node_name }}"
"""

RETURN = r"""
_value:
  description: Name of the Node.
  type: str
  sample: k8s-master-1
"""

from collections.abc import Callable
from typing import Any

from ..module_utils import _names


def node_name(_input: str) -> str:
    return _names.to_node_name(str(_input))


class FilterModule:
    """The filter node_name."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"node_name": node_name}
