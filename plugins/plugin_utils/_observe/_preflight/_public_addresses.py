# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: refuses a new cluster whose pods would talk in plain text across the Internet.

The backend of flannel cannot change later, so the choice has to be made before the first run.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping
from typing import Any

from ....module_utils._host import _system
from ....module_utils._problem import ERROR, Finding, show_hosts
from ..._common._facts._cluster_topology import Topology
from ._model import PreflightFacts

DOCUMENTATION_NETWORKS = ("192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24")
"""The Internet does not route the addresses of examples (RFC 5737)."""


def check(facts: PreflightFacts) -> Iterator[Finding]:
    """Refuse public addresses in a new cluster, unless the inventory chooses WireGuard or trusts the network."""
    topology = facts.topology
    if facts.trusts_network or facts.restores or not _sends_plain_text(facts.flannel_network):
        return
    has_peers = len(topology["nodes"]) > 1 or bool(topology["pools"])
    is_running = any(facts.list_hosts_with(component) for component in ("etcd", "kube-apiserver", "kubelet"))
    if topology["network"]["is_own"] or not has_peers or is_running:
        return
    if public := _describe_public_nodes(topology):
        yield Finding(
            ERROR,
            f"The traffic of pods would cross the Internet in plain text, because of the public addresses of {public}. "
            "That cannot be changed later. In group_vars/all.yml, set flannel_backend: {Type: wireguard} to encrypt it. "
            "If the hosts also have private addresses, name these in node_address instead. "
            "If nobody else can read or write on this network, set flannel_trusted_network: true.",
        )


def _sends_plain_text(flannel_network: Mapping[str, Any]) -> bool:
    """Return False also without a configuration, as in an adoption. flannel ignores the case of keys."""
    backend = {str(name).lower(): value for name, value in flannel_network.get("Backend", {}).items()}
    return bool(flannel_network) and backend.get("type") != "wireguard"


def _describe_public_nodes(topology: Topology) -> str:
    hosts = [name for name in topology["nodes"] if _is_public(topology["hosts"][name]["address"])]
    parts = [show_hosts(hosts)] if hosts else []
    for name, pool in topology["pools"].items():
        if _is_public(pool["network"].partition("/")[0]):
            parts.append(f"the pool {name}")
    return " and ".join(parts)


def _is_public(address: str) -> bool:
    """Return False for an empty address, which a host outside of the limit may have."""
    if not address or not _system.is_public(address):
        return False
    return not any(ipaddress.IPv4Address(address) in ipaddress.IPv4Network(cidr) for cidr in DOCUMENTATION_NETWORKS)
