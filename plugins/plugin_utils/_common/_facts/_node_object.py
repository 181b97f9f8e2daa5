# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the labels and taints that the Node of a host should have."""

from __future__ import annotations

from typing import Any

from ._cluster_topology import Host

ROLE_LABELS = {"master": "node-role.kubernetes.io/control-plane", "worker": "node-role.kubernetes.io/worker"}


def build_node_object(host: Host) -> dict[str, Any]:
    """Return an entry of the option C(nodes) of the module node."""
    labels = {label: "" for kind, label in ROLE_LABELS.items() if kind in host["kinds"]}
    if host["zone"]:
        labels["topology.kubernetes.io/zone"] = host["zone"]
    if host["region"]:
        labels["topology.kubernetes.io/region"] = host["region"]
    return {"name": host["name"], "labels": {**labels, **host["labels"]}, "taints": list(host["taints"])}
