# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: node_object
short_description: Compute roles, labels and taints of a host's Node object
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Converts a host of the topology to an entry of O(quorate.kubernetes.node#module:nodes).
positional: _input
options:
  _input:
    description:
      - A host of the topology.
    type: dict
    required: true
"""

EXAMPLES = r"""
nodes: "{{ cluster_topology.hosts.values() | map('quorate.kubernetes.node_object') }}"
"""

RETURN = r"""
_value:
  description: The entry.
  type: dict
  sample: {name: m1, labels: {node-role.kubernetes.io/control-plane: ""}, taints: []}
"""

from collections.abc import Callable
from typing import Any

from ..plugin_utils._common._facts._cluster_topology import Host
from ..plugin_utils._common._facts._node_object import build_node_object


def node_object(_input: Host) -> dict[str, Any]:
    return build_node_object(_input)


class FilterModule:
    """The filter node_object."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"node_object": node_object}
