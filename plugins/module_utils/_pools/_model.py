# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: pools, and the API objects through which runs, the approver and the agents talk.

Agents of earlier versions and user data keep running, so the labels, annotations and object names must not change.
"""

from __future__ import annotations

import dataclasses
import ipaddress
import re
from collections.abc import Mapping, Sequence
from typing import Any

NAMESPACE = "kube-system"
APPROVER = "pool-approver"
"""The component on the masters."""
APPROVER_OBJECT = "quorate-pool-approver"
"""The name of its Lease, and of the ConfigMap with its settings."""

# Labels of a Node. A node cannot change those with this prefix, so they are trusted.
POOL = "node-restriction.kubernetes.io/quorate-pool"
ADDRESS = "node-restriction.kubernetes.io/quorate-address"
KEY = "node-restriction.kubernetes.io/quorate-key"
TUNNEL = "node-restriction.kubernetes.io/quorate-tunnel"
RELEASE = "node-restriction.kubernetes.io/quorate-release"
"""The revision that the agent may apply, or C(LEAVE)."""
RELEASED_AT = "node-restriction.kubernetes.io/quorate-released-at"
"""Milliseconds since the epoch.

An agent follows each release once, and no earlier one, which a restore of etcd would bring back.
"""
LEAVE = "leave"
RESTORED_AT = "node-restriction.kubernetes.io/quorate-restored-at"
"""Seconds since the epoch.

After each restore of etcd, an agent restarts the components that have cached the former state.
"""

# Annotations in which an agent reports about its own Node.
REVISION = "quorate.io/revision"
VERSIONS = "quorate.io/versions"
"""The packages of that revision, as PACKAGE/VERSION."""
PROBLEM = "quorate.io/problem"
OUTDATED_PODS = "quorate.io/outdated-pods"
"""Why the pods of the node are outdated. The text completes "the pods still ..."."""
REFRESHED = "quorate.io/refreshed"
"""The last C(RESTORED_AT) that it has followed."""

# A definition is rendered once for all machines of a pool, with these in place of their own values.
# YAML quotes a text that starts with @.
NAME_PLACEHOLDER = "@NODE_NAME@"
ADDRESS_PLACEHOLDER = "@NODE_ADDRESS@"
RESOLVER_PLACEHOLDER = "@NODE_RESOLVER@"
MEBIBYTES_PLACEHOLDER = "@RESERVED_MEBIBYTES@"
MILLICORES_PLACEHOLDER = "@RESERVED_MILLICORES@"

Node = Mapping[str, Any]


@dataclasses.dataclass(frozen=True)
class Pool:
    """An entry of cluster_pools, without its settings."""

    names: str
    network: str
    maximum: int
    labels: Mapping[str, str] = dataclasses.field(default_factory=dict)
    taints: Sequence[str] = ()
    architectures: Sequence[str] = ("amd64",)
    name_command: str = ""
    token_version: int = 1

    def has_name(self, name: str) -> bool:
        return re.fullmatch(build_name_regex(self.names), name) is not None


def build_name_regex(names: str) -> str:
    """Convert a pattern of node names, with * as its wildcard, to a regular expression."""
    return names.replace(".", "[.]").replace("*", ".*")


def get_secret_name(pool: str) -> str:
    """Return the name of the Secret with the agent and the definition of a pool."""
    return f"quorate-pool-{pool}"


def get_token_group(pool: str) -> str:
    return f"system:bootstrappers:quorate-pool:{pool}"


def derive_tunnel_mac(address: str) -> str:
    """Derive the hardware address of the VXLAN device of a node.

    If a node could choose it, it could get the packets for the pods of another one.
    """
    return ":".join(f"{part:02x}" for part in (0x02, 0x70, *ipaddress.IPv4Address(address).packed))


def format_versions(versions: Mapping[str, str]) -> str:
    return " ".join(f"{package}/{version}" for package, version in sorted(versions.items()))


def parse_versions(text: str) -> dict[str, str]:
    return dict(re.findall(r"(\w+)/(\S+)", text))


def get_label(api_object: Mapping[str, Any], key: str) -> str:
    labels = api_object["metadata"].get("labels") or {}
    return str(labels.get(key, ""))


def get_annotation(api_object: Mapping[str, Any], key: str) -> str:
    annotations_by_key = api_object["metadata"].get("annotations") or {}
    return str(annotations_by_key.get(key, ""))
