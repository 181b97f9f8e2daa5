# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: refuses to change the addresses of several etcd members at once."""

from __future__ import annotations

from collections.abc import Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _x509

PEER_CERTIFICATE = "/etc/etcd/pki/peer.crt"


def problem(topology: Topology, observed: Mapping[str, Observation]) -> str:
    """Why certificates must not be renewed for the new addresses in the inventory. Empty if they may.

    etcd uses a renewed certificate immediately, but listens on its old address until it is restarted. Until then the other members cannot
    connect to it. That is safe for one member. For two of three, quorum would be lost.

    Args:
        topology: the fact C(cluster_topology).
        observed: facts of the hosts, by name.
    """
    if not any(etcd.get("quorum") for one in observed.values() if (etcd := one.get("etcd"))):
        return ""  # there is no quorum to lose
    moved = {
        name: former
        for name in topology["etcd"]
        if (former := _old_addresses(observed.get(name) or {}, topology["hosts"][name]["address"]))
    }
    if len(moved) < 2:
        return ""
    moves = ", ".join(
        f"{name} ({', '.join(former)} to {topology['hosts'][name]['address']})" for name, former in moved.items()
    )
    return (
        f"The addresses of {len(moved)} etcd members would change at once: {moves}. Their new certificates are not valid for their current addresses, "
        "so etcd would lose its quorum. Nothing was changed. Change one address at a time, and run the playbook after each change."
    )


def _old_addresses(one: Observation, address: str) -> tuple[str, ...]:
    """The addresses in the certificate of an etcd member. Empty if the new address is one of them, or if the host has no data of etcd."""
    certificate, etcd = (one.get("certificates") or {}).get(PEER_CERTIFICATE), one.get("etcd")
    pem = certificate.get("pem") if certificate else None
    content = _x509.read_content(pem, ()) if pem and etcd and etcd.get("member") else None
    return content.addresses if content and address not in content.addresses else ()
