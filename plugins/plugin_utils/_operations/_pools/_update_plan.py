# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: which nodes of pools a run changes, and in which order."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ....module_utils._kubernetes import _node_plan, _wave_limits
from ....module_utils._pools import _approval_plan, _model
from ..._common._facts._cluster_topology import Pool, Topology
from ..._common._plain import to_plain
from ..._common._run_files._journal import CLUSTER, Key
from ..._plan._rollout import _rollout_plan, _waves

NodeSummary = Mapping[str, Any]

SCALE_DOWN_TAINTS = ("DeletionCandidateOfClusterAutoscaler", "ToBeDeletedByClusterAutoscaler")
"""The cluster autoscaler sets these on nodes that it will delete soon."""


def get_pool(node: NodeSummary) -> str:
    return str(node["labels"].get(_model.POOL, ""))


def plan(
    nodes: Iterable[NodeSummary],
    *,
    pools: Mapping[str, Pool],
    revisions: Mapping[str, str],
    batch: str,
    drains: bool = False,
    limits: Sequence[_wave_limits.Limit] | None = None,
    tests_canaries: bool = False,
    new_canaries: bool = False,
) -> dict[str, Any]:
    """Compare the nodes of the module nodes_info with their pools. In each pool, one goes first, and the others in batches.

    Args:
        limits: what limits the waves. Without them, a wave has one drained node.
        tests_canaries: whether the canaries that an earlier run has left are tested again.
        new_canaries: whether the first node of each pool becomes a canary, if the pool has none.
    """
    pools = to_plain(pools)
    limits = to_plain(limits)
    pool_nodes = [to_plain(node) for node in nodes if get_pool(node)]
    known = [node for node in pool_nodes if get_pool(node) in pools]
    outdated = [node for node in known if node["annotations"].get(_model.REVISION) != revisions.get(get_pool(node))]

    # An interrupted or failed run has left these cordoned. They come first, so that no more nodes are out of use.
    resumed = [node for node in known if node["cordoned_by"] and node["ready"]]
    to_update = [node for node in outdated if node["ready"] and not node["cordoned_by"]]
    # The first node of a pool tests the revision for the others, so it should be one that stays.
    to_update.sort(key=_is_scaled_down)
    canaries = [node for node in known if _node_plan.CANARY in node["annotations"]] if tests_canaries else []
    if new_canaries:
        canaries = _add_canaries(canaries, candidates=[*resumed, *to_update])

    batches = [[node["name"]] for node in canaries]
    if names := [node["name"] for node in resumed if node not in canaries]:
        batches.append(names)
    has_waves = False
    for pool in pools:
        tested = [node["name"] for node in canaries if get_pool(node) == pool]
        names = [node["name"] for node in to_update if get_pool(node) == pool and node["name"] not in tested]
        size = _wave_limits.compute_share(sum(get_pool(node) == pool for node in known))
        waves = _waves.build_rules(size, limits=limits, drained={name: name for name in names} if drains else {})
        pool_batches = _rollout_plan.split_into_batches([*tested, *names], batch, waves=waves, canaries=tested)
        batches += pool_batches[len(tested) :]
        has_waves = has_waves or min(size, len(names)) > 1

    properties = []
    for node in known:
        wanted = _approval_plan.build_node_properties(node["name"], _model.Pool(**pools[get_pool(node)]))
        if not _has_properties(node, wanted):
            properties.append(wanted)
    return {
        "batches": batches,
        "canaries": [node["name"] for node in canaries],
        "drains_in_waves": drains and has_waves and str(batch).strip() == _waves.AUTO,
        "not_ready": [node["name"] for node in outdated if not node["ready"]],
        "properties": properties,
        "without_pool": [node["name"] for node in pool_nodes if get_pool(node) not in pools],
    }


def _is_scaled_down(node: NodeSummary) -> bool:
    return any(taint["key"] in SCALE_DOWN_TAINTS for taint in node["taints"])


def _add_canaries(canaries: list[NodeSummary], *, candidates: Iterable[NodeSummary]) -> list[NodeSummary]:
    """Add the first candidate of each pool that has no canary."""
    chosen = list(canaries)
    for node in candidates:
        if all(get_pool(node) != get_pool(canary) for canary in chosen):
            chosen.append(node)
    return chosen


def _has_properties(node: NodeSummary, wanted: Mapping[str, Any]) -> bool:
    """Whether a node has the wanted labels and taints."""
    live = {
        "metadata": {"labels": node["labels"], "annotations": node["annotations"]},
        "spec": {"taints": node["taints"]},
    }
    return not _node_plan.build_metadata_patch(live, _node_plan.parse_node(wanted))


def list_causes(topology: Topology | None) -> list[Key]:
    """Return the planned changes that imply a change of pool nodes.

    A machine may join between the preview and the new revision.
    """
    pools = topology.get("pools", {}) if topology else {}
    objects = [f"Secret {_model.NAMESPACE}/{_model.get_secret_name(pool)}" for pool in pools]
    objects.append(f"ConfigMap {_model.NAMESPACE}/{_model.APPROVER_OBJECT}")
    return [(CLUSTER, "object", name) for name in objects]
