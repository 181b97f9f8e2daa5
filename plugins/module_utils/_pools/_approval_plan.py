# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which machines may be nodes of pools, and which silent Nodes are deleted."""

from __future__ import annotations

import dataclasses
import ipaddress
import json
from collections.abc import Collection, Iterable, Mapping
from typing import Any, Optional

from .._kubernetes import _cloud_plan, _node_plan
from .._timestamp import parse_api_time
from . import _model, _request

WORKER_LABEL = "node-role.kubernetes.io/worker"


@dataclasses.dataclass(frozen=True)
class ApproverSettings:
    """What a run tells the approver.

    Attributes:
        pools: the pools by name.
        names: the names of the hosts of the inventory, and of expelled ones.
        addresses: the addresses of the hosts of the inventory, and of the API.
        has_cloud_provider: whether a cloud controller manager initializes and deletes Nodes.
        forget_after: seconds after which a silent Node is deleted; 0 for never.
        flannel_prefix: the start of the annotations of flannel.
    """

    pools: Mapping[str, _model.Pool]
    names: Collection[str] = ()
    addresses: Collection[str] = ()
    has_cloud_provider: bool = False
    forget_after: float = 0
    flannel_prefix: str = "flannel.alpha.coreos.com/"


def _select_fields(record_type: Any, values: Mapping[str, Any]) -> dict[str, Any]:
    """Keep the values for which a dataclass has a field."""
    return {field.name: values[field.name] for field in dataclasses.fields(record_type) if field.name in values}


def parse_settings(text: str) -> ApproverSettings:
    """Parse the settings. Those of later versions are ignored."""
    values = _select_fields(ApproverSettings, json.loads(text))
    values["pools"] = {name: _model.Pool(**_select_fields(_model.Pool, pool)) for name, pool in values["pools"].items()}
    return ApproverSettings(**values)


@dataclasses.dataclass(frozen=True)
class ApprovalDecision:
    """The answer to a signing request.

    C(refusal) is empty if it is approved. C(node) has to be created before the approval, which claims its name.
    """

    refusal: str = ""
    node: Optional[Mapping[str, Any]] = None


def decide(
    request: Mapping[str, Any], *, wanted: ApproverSettings, nodes: Mapping[str, _model.Node]
) -> ApprovalDecision:
    """Decide on a signing request. C(nodes) are all Nodes of the cluster, by name."""
    claim = _request.parse_claim(request)
    if claim is None:
        return ApprovalDecision("it is not a request of an agent")
    if claim.pool not in wanted.pools:
        return ApprovalDecision(f"the cluster has no pool {claim.pool}")
    sender_groups = request["spec"].get("groups") or ()
    has_token = claim.usage == _request.CLIENT and _model.get_token_group(claim.pool) in sender_groups
    if not has_token and request["spec"].get("username") != claim.user:
        return ApprovalDecision(
            f"it comes neither from the node {claim.name}, nor with the token of the pool {claim.pool}"
        )
    if claim.name in wanted.names:
        return ApprovalDecision(f"the name {claim.name} belongs to a host of the inventory, or to an expelled one")
    if claim.name in nodes:
        if claim.owns(nodes[claim.name]):
            # The same key: a renewal, or the machine was interrupted while it joined.
            return ApprovalDecision()
        return ApprovalDecision(f"another machine has the Node {claim.name}. If it is gone, delete the Node")
    if not has_token:
        return ApprovalDecision(f"the Node {claim.name} was deleted")
    refusal = _check_new_machine(claim, wanted=wanted, nodes=nodes.values())
    if refusal:
        return ApprovalDecision(refusal)
    return ApprovalDecision(node=_build_node(claim, wanted))


def _check_new_machine(claim: _request.NodeClaim, *, wanted: ApproverSettings, nodes: Collection[_model.Node]) -> str:
    """Return why a new machine may not join, or an empty string."""
    pool = wanted.pools[claim.pool]
    if not pool.has_name(claim.name):
        return f"the name {claim.name} does not match {pool.names}, the names of the pool {claim.pool}"
    if ipaddress.IPv4Address(claim.address) not in ipaddress.IPv4Network(pool.network):
        return f"the address {claim.address} is not in {pool.network}, the network of the pool {claim.pool}"
    if claim.address in wanted.addresses:
        return f"the address {claim.address} belongs to a host of the inventory, or to the API"
    for node in nodes:
        if claim.address in _list_addresses(node):
            owner = node["metadata"]["name"]
            return f"the Node {owner} has the address {claim.address}. If its machine is gone, delete the Node"
    pool_nodes = [node for node in nodes if _model.get_label(node, _model.POOL) == claim.pool]
    if len(pool_nodes) >= pool.maximum:
        return f"the pool {claim.pool} has its maximum of {pool.maximum} nodes"
    return ""


def _list_addresses(node: _model.Node) -> list[str]:
    status = node.get("status") or {}
    reported = [entry["address"] for entry in status.get("addresses") or ()]
    return [_model.get_label(node, _model.ADDRESS), *reported]


def build_node_properties(name: str, pool: _model.Pool) -> dict[str, Any]:
    """Return the labels and taints of a node, as the module node takes them."""
    return {"name": name, "labels": {WORKER_LABEL: "", **pool.labels}, "taints": list(pool.taints)}


def _build_node(claim: _request.NodeClaim, wanted: ApproverSettings) -> dict[str, Any]:
    """Build the Node of a new machine.

    It has its taints, because a kubelet adds none to a Node that exists. flannel gives its device the hardware address
    in the annotation.
    """
    mac = _model.derive_tunnel_mac(claim.address)
    node = {
        "apiVersion": "v1",
        "kind": "Node",
        "metadata": {
            "name": claim.name,
            "labels": {**claim.labels, _model.TUNNEL: mac.replace(":", "-")},
            "annotations": {
                f"{wanted.flannel_prefix}backend-data": json.dumps({"VNI": 1, "VtepMAC": mac}, separators=(",", ":"))
            },
        },
        "spec": {"taints": [_cloud_plan.TAINT] if wanted.has_cloud_provider else []},
    }
    pool_properties = build_node_properties(claim.name, wanted.pools[claim.pool])
    patch = _node_plan.build_metadata_patch(node, _node_plan.parse_node(pool_properties))
    return _node_plan.apply_merge_patch(node, patch)


def select_silent_nodes(nodes: Iterable[_model.Node], *, wanted: ApproverSettings, now: float) -> list[_model.Node]:
    """Select the Nodes of pools that have been silent for too long.

    With a cloud controller manager there are none, because it knows better whether a machine exists.
    """
    if wanted.has_cloud_provider or not wanted.forget_after:
        return []
    return [
        node
        for node in nodes
        if _model.get_label(node, _model.POOL) and _measure_silence(node, now=now) > wanted.forget_after
    ]


def _measure_silence(node: _model.Node, *, now: float) -> float:
    """Return for how many seconds the kubelet of a node has not reported."""
    status = node.get("status") or {}
    conditions = [condition for condition in status.get("conditions") or () if condition["type"] == "Ready"]
    ready = conditions[0] if conditions else {"status": "Unknown"}
    if ready["status"] != "Unknown":
        return 0
    silent_since = ready.get("lastTransitionTime") or node["metadata"]["creationTimestamp"]
    return now - parse_api_time(silent_since)
