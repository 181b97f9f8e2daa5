# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: refuses to change the addresses of several etcd members at once."""

from __future__ import annotations

from collections.abc import Mapping

from ....module_utils._host_observation import Observation
from ..._common._facts._cluster_topology import Topology
from ..._common._formats import _x509

PEER_CERTIFICATE = "/etc/etcd/pki/peer.crt"


def find_problem(topology: Topology, observed: Mapping[str, Observation]) -> str:
    """Return why certificates must not be renewed for the new addresses in the inventory.

    The result is empty if they may.

    etcd uses a renewed certificate immediately, but listens on its old address until it is restarted. Until then the
    other members cannot connect to it. That is safe for one member. For two of three, quorum would be lost.

    Args:
        topology: the fact C(cluster_topology).
        observed: facts of the hosts, by name.
    """
    if not any(_has_quorum(observation) for observation in observed.values()):
        return ""  # there is no quorum to lose
    moved = []
    for name in topology["etcd"]:
        address = topology["hosts"][name]["address"]
        old_addresses = _find_old_addresses(observed.get(name) or {}, address)
        if old_addresses:
            moved.append(f"{name} ({', '.join(old_addresses)} to {address})")
    if len(moved) < 2:
        return ""
    moves = ", ".join(moved)
    return (
        f"The addresses of {len(moved)} etcd members would change at once: {moves}. "
        "Their new certificates are not valid for their current addresses, so etcd would lose its quorum. "
        "Nothing was changed. Change one address at a time, and run the playbook after each change."
    )


def _find_old_addresses(observation: Observation, address: str) -> tuple[str, ...]:
    """Return the addresses in the certificate of an etcd member.

    The result is empty if the new address is one of them, or if the host has no data of etcd.
    """
    certificate = (observation.get("certificates") or {}).get(PEER_CERTIFICATE)
    pem = certificate.get("pem") if certificate else None
    etcd = observation.get("etcd")
    if not pem or not etcd or not etcd.get("member"):
        return ()
    content = _x509.read_content(pem, ())
    if content is None or address in content.addresses:
        return ()
    return content.addresses


def _has_quorum(observation: Observation) -> bool:
    etcd = observation.get("etcd")
    return bool(etcd and etcd.get("quorum"))
