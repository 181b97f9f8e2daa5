# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: reachable_master
short_description: Choose the master that runs changes of nodes
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Use it for C(delegate_to) in tasks that label, drain, uncordon or remove nodes. These tasks send a client certificate that can change
    every node to the host that runs them. So they must not run on a worker.
  - It returns the first master that was reachable in this run. If none was, it returns the first master, and the task fails there.
positional: _input, groups
options:
  _input:
    description:
      - The cluster topology.
    type: dict
    required: true
  groups:
    description:
      - The reachable masters.
    type: raw
    required: true
"""

EXAMPLES = r"""
delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(groups.masters) }}"
"""

RETURN = r"""
_value:
  description: Name of the master.
  type: str
  sample: m1
"""

from collections.abc import Callable, Sequence
from typing import Any

from ..plugin_utils._common._facts._cluster_topology import Topology


def reachable_master(_input: Topology, groups: Sequence[str]) -> str:
    masters = [str(name) for name in _input["masters"]]
    for name in masters:
        if name in groups:
            return name
    return masters[0]


class FilterModule:
    """The filter reachable_master."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"reachable_master": reachable_master}
