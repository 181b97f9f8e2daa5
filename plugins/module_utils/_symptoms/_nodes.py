# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the symptoms of nodes that are Ready."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _readiness
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._model import (
    Symptom,
    Thing,
    field,
    seconds_of,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._reader import Look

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


def _ready(look: Look) -> Iterator[Thing]:
    """The conditions of other nodes are out of date."""
    return (node for node in look.nodes if _readiness.condition(node, "Ready").get("status") == "True")


def conditions(look: Look) -> Iterator[Symptom]:
    """Conditions that report a problem, also those of other software."""
    for node in _ready(look):
        for one in node["status"]["conditions"]:
            kind = one.get("type", "")
            if one.get("status") == ("False" if GOOD_IF_TRUE.search(kind) else "True"):
                yield Symptom(
                    kind if one["status"] == "True" else f"{kind}=False",
                    _readiness.explanation(one, absent=""),
                    is_serious=kind in CONDITION_TAINTS.values(),
                    node=node["metadata"]["name"],
                    since=seconds_of(one.get("lastTransitionTime")),
                )


def taints(look: Look) -> Iterator[Symptom]:
    """Taints of Kubernetes that have outlasted their reason."""
    for node in _ready(look):
        for taint in field(node, "spec", "taints") or []:
            key = taint["key"]
            if key not in CONDITION_TAINTS and key not in OUTAGE_TAINTS:
                continue
            reason = _readiness.condition(node, CONDITION_TAINTS.get(key, "Ready"))
            since = max(seconds_of(reason.get("lastTransitionTime")), seconds_of(taint.get("timeAdded")))
            if (key in OUTAGE_TAINTS or reason.get("status") != "True") and look.now - since > SETTLE_SECONDS:
                cause = "the node is Ready" if key in OUTAGE_TAINTS else f"{CONDITION_TAINTS[key]} is over"
                yield Symptom(key, cause, node=node["metadata"]["name"], since=since)
