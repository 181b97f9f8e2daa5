# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the one list of the packages that hosts need from their distribution.

Roles, pools and the bundle read it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping

from ...module_utils._etcd._snapshot_plan import UPLOAD_KIND
from .._common._facts._cluster_topology import Topology

VIRTUAL_ADDRESS = {"ip": "iproute2", "keepalived": "keepalived"}

APPARMOR = "apparmor"
"""Only for a new node whose kernel has AppArmor turned on. The RHEL family has none."""

RED_HAT_NAMES = {
    "conntrack": "conntrack-tools",
    "iproute2": "iproute",
    "iptables": "iptables-nft",
    "mount": "util-linux",
    "nfs-common": "nfs-utils",
    "open-iscsi": "iscsi-initiator-utils",
}
"""Packages that have another name than in Debian."""


def list_needed(topology: Topology, *, kinds: Collection[str], of_node: Mapping[str, str]) -> dict[str, str]:
    """Return the Debian package of each command that a host of these kinds runs.

    C(of_node) has its variables node_packages and node_extra_packages.
    """
    # A host that is only a member of etcd needs openssl for its keys.
    packages = dict(of_node) if "node" in kinds else {"openssl": "openssl"}
    if ("node" in kinds and topology["api"]["balanced"]) or "node_metrics" in kinds or "etcd_balancer" in kinds:
        packages["haproxy"] = "haproxy"
    if "virtual_address" in kinds:
        packages.update(VIRTUAL_ADDRESS)
    if UPLOAD_KIND in kinds:
        packages["rclone"] = "rclone"
    return packages


def translate_to_red_hat(packages: Mapping[str, str]) -> dict[str, str]:
    return {command: RED_HAT_NAMES.get(package, package) for command, package in packages.items()}


def group_by_manager(hosts: Iterable[Mapping[str, str]]) -> dict[str, list[str]]:
    """Return all packages that some host may lack, for apt and for dnf.

    C(hosts) has the result of L(list_needed) for each.
    """
    names: set[str] = set()
    for packages in hosts:
        names.update(packages.values())
    return {"apt": sorted({*names, APPARMOR}), "dnf": sorted({RED_HAT_NAMES.get(name, name) for name in names})}
