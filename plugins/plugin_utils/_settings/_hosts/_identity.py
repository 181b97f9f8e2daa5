# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the name and the address with which a host was built.

The certificates of a host are its record of name and address. Every released version has written them.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Mapping

from ....module_utils._host_observation import Observation
from ....module_utils._names import check_host_address
from ..._common._facts._cluster_topology import Host
from ..._common._formats import _x509

CERTIFICATES = ("/etc/kubernetes/kubelet/serving.crt", "/etc/etcd/pki/peer.crt")


@dataclasses.dataclass(frozen=True)
class HostIdentity:
    """The name and address with which a host was built. Both are empty for a new host."""

    name: str = ""
    address: str = ""


def read_identity(observation: Observation) -> HostIdentity:
    """Return the identity of a host.

    A host on which nothing was installed yet has none, even if a run has already brought its certificates.
    """
    if not observation["components"]:
        return HostIdentity()
    for path in CERTIFICATES:
        certificate = observation["certificates"].get(path)
        if not certificate or not certificate["pem"]:
            continue
        content = _x509.read_content(certificate["pem"], ())
        if content and len(content.dns) == 1:
            addresses = [address for address in content.addresses if not check_host_address(address)]
            return HostIdentity(name=content.dns[0], address=addresses[0] if addresses else "")
    return HostIdentity()


def find_swapped_hosts(hosts: Mapping[str, Host], identities: Mapping[str, HostIdentity]) -> Iterator[str]:
    """Report machines that were built as another host of the inventory.

    Every playbook would change the wrong machine.
    """
    host_by_node_name = {entry["name"]: host for host, entry in hosts.items()}
    for host, identity in identities.items():
        owner = host_by_node_name.get(identity.name, host)
        if owner != host:
            yield f"{host}: This machine was built as {owner}. Correct ansible_host of {host} and {owner}."
