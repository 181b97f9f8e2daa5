# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: pool_plan
short_description: Internal. Decide which nodes of pools a run changes
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Compares the nodes with their pools. In each pool, one node goes first, and the others follow in batches.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input
options:
  _input:
    description: The nodes, as M(quorate.kubernetes.nodes_info) returns them.
    type: list
    elements: dict
    required: true
  pools:
    description: The pools, as in C(cluster_topology).
    type: dict
    required: true
  revisions:
    description: The revision of each pool.
    type: dict
    default: {}
  batch:
    description: Number or percentage of the nodes of a pool that are changed at the same time, or V(auto) for waves.
    type: str
    default: auto
  drains:
    description: Whether the nodes are drained.
    type: bool
    default: false
  limits:
    description: What limits the waves, as M(quorate.kubernetes.nodes_info) returns it. Without it, a wave has one drained node.
    type: list
    elements: dict
  tests_canaries:
    description: Whether the canaries that an earlier run has left are tested again.
    type: bool
    default: false
  new_canaries:
    description: Whether the first node of each pool becomes a canary, if the pool has none.
    type: bool
    default: false
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any, Optional

from ..plugin_utils._common._facts._cluster_topology import Pool
from ..plugin_utils._common._plain import to_plain


def pool_plan(
    _input: Sequence[Mapping[str, Any]],
    *,
    pools: Mapping[str, Pool],
    revisions: Optional[Mapping[str, str]] = None,
    batch: str = "auto",
    drains: bool = False,
    limits: Optional[Sequence[Any]] = None,
    tests_canaries: bool = False,
    new_canaries: bool = False,
) -> dict[str, Any]:
    # Ansible loads all filters of a collection at once, also in a run without pools.
    from ..plugin_utils._operations._pools import _update_plan

    return _update_plan.plan(
        to_plain(_input),
        pools=to_plain(pools),
        revisions=revisions or {},
        batch=batch,
        drains=drains,
        limits=to_plain(limits),
        tests_canaries=tests_canaries,
        new_canaries=new_canaries,
    )


class FilterModule:
    """The filter pool_plan."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"pool_plan": pool_plan}
