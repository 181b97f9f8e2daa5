# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the one list of the packages that hosts need from their distribution. Roles, pools and the bundle read it."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology

VIRTUAL_ADDRESS = {"ip": "iproute2", "keepalived": "keepalived"}

APPARMOR = "apparmor"
"""Only for a new node whose kernel has AppArmor turned on. The RHEL family has none."""

RED_HAT_NAMES = {
    "conntrack": "conntrack-tools",
    "iproute2": "iproute",
    "iptables": "iptables-nft",
    "mount": "util-linux",
}
"""Packages that have another name than in Debian."""


def needed(topology: Topology, *, kinds: Collection[str], of_node: Mapping[str, str]) -> dict[str, str]:
    """The Debian package of each command that a host of these kinds runs. C(of_node) is its variable node_packages."""
    # A host that is only a member of etcd needs openssl for its keys.
    found = dict(of_node) if "node" in kinds else {"openssl": "openssl"}
    if ("node" in kinds and topology["api"]["balanced"]) or "node_metrics" in kinds or "etcd_balancer" in kinds:
        found["haproxy"] = "haproxy"
    return {**found, **(VIRTUAL_ADDRESS if "virtual_address" in kinds else {})}


def for_red_hat(packages: Mapping[str, str]) -> dict[str, str]:
    return {command: RED_HAT_NAMES.get(package, package) for command, package in packages.items()}


def by_manager(hosts: Iterable[Mapping[str, str]]) -> dict[str, list[str]]:
    """All packages that some host may lack, for apt and for dnf. C(hosts) has the result of L(needed) for each."""
    names = {package for packages in hosts for package in packages.values()}
    return {"apt": sorted({*names, APPARMOR}), "dnf": sorted({RED_HAT_NAMES.get(name, name) for name in names})}
