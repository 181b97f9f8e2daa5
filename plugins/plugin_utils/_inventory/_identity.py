# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: who a host says it is.

The certificates of a host are its record of name and address. Every released version has written them.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.module_utils._names import address_problem
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Host
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _x509

CERTIFICATES = ("/etc/kubernetes/kubelet/serving.crt", "/etc/etcd/pki/peer.crt")


@dataclasses.dataclass(frozen=True)
class Identity:
    """The name and address with which a host was built. Both are empty for a new host."""

    name: str = ""
    address: str = ""


def of(observation: Observation) -> Identity:
    """The identity of a host. A host on which nothing was installed yet has none, even if a run has already brought its certificates."""
    for path in CERTIFICATES if observation["components"] else ():
        pem = one["pem"] if (one := observation["certificates"].get(path)) else None
        content = _x509.read_content(pem, ()) if pem else None
        if content and len(content.dns) == 1:
            return Identity(
                content.dns[0], next((address for address in content.addresses if not address_problem(address)), "")
            )
    return Identity()


def confusions(hosts: Mapping[str, Host], identities: Mapping[str, Identity]) -> Iterator[str]:
    """Hosts that are another host of the inventory. Every playbook would change the wrong machine."""
    owners = {one["name"]: host for host, one in hosts.items()}
    for host, identity in identities.items():
        if (owner := owners.get(identity.name, host)) != host:
            yield f"{host}: This machine was built as {owner}. Correct ansible_host of {host} and {owner}."
