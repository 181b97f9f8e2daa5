# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the symptoms of nodes that are Ready."""

from __future__ import annotations

import re
from collections.abc import Iterator

from .._kubernetes import _readiness
from .._kubernetes._model import KubernetesObject
from .._timestamp import parse_api_time
from ._model import Symptom, get_field
from ._reader import ProbeContext

CONDITION_TAINTS = {
    "node.kubernetes.io/disk-pressure": "DiskPressure",
    "node.kubernetes.io/memory-pressure": "MemoryPressure",
    "node.kubernetes.io/pid-pressure": "PIDPressure",
    "node.kubernetes.io/network-unavailable": "NetworkUnavailable",
}
"""The controller manager keeps each taint on a node while the condition is true."""

OUTAGE_TAINTS = (
    "node.kubernetes.io/not-ready",
    "node.kubernetes.io/unreachable",
    "node.kubernetes.io/out-of-service",
    "node.cloudprovider.kubernetes.io/shutdown",
)
SETTLE_SECONDS = 60

GOOD_IF_TRUE = re.compile(r"(?<!Not)(Ready|Healthy|Available|Reachable|Running|Succeeded|Voter|Up|OK|Ok)$")
"""Other conditions name a problem, as those of node-problem-detector do."""


def list_ready_nodes(context: ProbeContext) -> Iterator[KubernetesObject]:
    """Return the nodes that are Ready. The conditions of the others are out of date."""
    return (node for node in context.nodes if _readiness.get_condition(node, "Ready").get("status") == "True")


def probe_conditions(context: ProbeContext) -> Iterator[Symptom]:
    """Find node conditions that report a problem, also those of other software."""
    for node in list_ready_nodes(context):
        for condition in node["status"]["conditions"]:
            name = condition.get("type", "")
            bad_status = "False" if GOOD_IF_TRUE.search(name) else "True"
            if condition.get("status") == bad_status:
                yield Symptom(
                    subject=name if bad_status == "True" else f"{name}=False",
                    cause=_readiness.explain_condition(condition, absent=""),
                    is_serious=name in CONDITION_TAINTS.values(),
                    node=node["metadata"]["name"],
                    since=parse_api_time(condition.get("lastTransitionTime")),
                )


def probe_taints(context: ProbeContext) -> Iterator[Symptom]:
    """Find taints of Kubernetes that stay on a node although their reason is gone."""
    for node in list_ready_nodes(context):
        for taint in get_field(node, "spec", "taints") or []:
            key = taint["key"]
            if key in OUTAGE_TAINTS:
                condition = _readiness.get_condition(node, "Ready")
                cause = "the node is Ready"
            elif key in CONDITION_TAINTS:
                condition = _readiness.get_condition(node, CONDITION_TAINTS[key])
                if condition.get("status") == "True":
                    continue
                cause = f"{CONDITION_TAINTS[key]} is over"
            else:
                continue
            since = max(parse_api_time(condition.get("lastTransitionTime")), parse_api_time(taint.get("timeAdded")))
            if context.now - since > SETTLE_SECONDS:
                yield Symptom(key, cause, node=node["metadata"]["name"], since=since)
