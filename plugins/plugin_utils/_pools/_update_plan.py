# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: which nodes of pools a run changes, and in which order."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _node_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _approval_plan, _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Pool
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout import _rollout_plan

Summary = Mapping[str, Any]


def pool_of(node: Summary) -> str:
    return str(node["labels"].get(_model.POOL, ""))


def plan(
    nodes: Iterable[Summary], *, pools: Mapping[str, Pool], revisions: Mapping[str, str], batch: str
) -> dict[str, Any]:
    """The return value of the filter pool_plan. C(nodes) are those of the module nodes_info."""
    of_pools = [node for node in nodes if pool_of(node)]
    known = [node for node in of_pools if pool_of(node) in pools]
    outdated = [node for node in known if node["annotations"].get(_model.REVISION) != revisions.get(pool_of(node))]
    # An interrupted or failed run has left these cordoned. They come first, so that no more nodes are out of use.
    resumed = [node["name"] for node in known if node["cordoned_by"] and node["ready"]]
    ready = {
        pool: [one["name"] for one in outdated if pool_of(one) == pool and one["ready"] and one["name"] not in resumed]
        for pool in pools
    }
    return {
        "batches": [
            *([resumed] if resumed else []),
            *(one for names in ready.values() for one in _rollout_plan.batches(names, batch)),
        ],
        "not_ready": [node["name"] for node in outdated if not node["ready"]],
        "properties": [wanted for node in known if (wanted := _properties(node, _model.Pool(**pools[pool_of(node)])))],
        "without_pool": [node["name"] for node in of_pools if pool_of(node) not in pools],
    }


def _properties(node: Summary, pool: _model.Pool) -> dict[str, Any]:
    """The labels and taints of a node; empty if it has them."""
    wanted = _approval_plan.properties(node["name"], pool)
    live = {
        "metadata": {"labels": node["labels"], "annotations": node["annotations"]},
        "spec": {"taints": node["taints"]},
    }
    return wanted if _node_plan.metadata_patch(live, _node_plan.wanted(wanted)) else {}
