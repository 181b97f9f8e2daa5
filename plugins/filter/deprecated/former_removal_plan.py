# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: former_removal_plan
short_description: Deprecated. Plan the removal of hosts from a cluster
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
deprecated:
  removed_in: 2.0.0
  why: A module makes this decision.
  alternative: Use M(quorate.kubernetes.removal_plan).
description:
  - Decides which members leave etcd in which order, and which nodes are drained and deleted.
positional: _input
options:
  _input:
    description: The fact C(cluster_topology).
    type: dict
    required: true
  hosts:
    description: Names of the hosts that leave the cluster.
    type: list
    elements: str
    required: true
  members:
    description: Names of the hosts that leave only etcd.
    type: list
    elements: str
    required: true
  inventory:
    description: Names of all hosts of the inventory.
    type: list
    elements: str
    required: true
  dead:
    description: Names of the leaving hosts that are unreachable.
    type: list
    elements: str
    required: true
  etcd:
    description: The members, as RV(quorate.kubernetes.etcd_info#module:members) lists them.
    type: list
    elements: dict
    required: true
  nodes:
    description: The nodes, as RV(quorate.kubernetes.nodes_info#module:nodes) lists them.
    type: list
    elements: dict
    required: true
  force:
    description: Whether to remove members even if etcd may lose its quorum.
    type: bool
    default: false
"""

EXAMPLES = r"""
plan: >-
  {{ cluster_topology | quorate.kubernetes.removal_plan(
     hosts=['w2'], members=[], inventory=hostvars | list, dead=[], etcd=etcd.members, nodes=cluster.nodes) }}
"""

RETURN = r"""
_value:
  description:
    - C(problems) forbid the removal. C(members) leave etcd.
    - The nodes C(drained) are drained, and C(forgotten) are deleted. C(sentences) describe the plan.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _filters


class FilterModule:
    """meta/runtime.yml redirects the filter removal_plan here."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"former_removal_plan": _filters.removal_plan}
