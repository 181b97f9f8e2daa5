# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: who a host says it is, and what about it cannot change in place.

The certificates of a host are its record of name and address. Every released version has written them.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._names import address_problem
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _x509

CERTIFICATES = ("/etc/kubernetes/kubelet/serving.crt", "/etc/etcd/pki/peer.crt")


@dataclasses.dataclass(frozen=True)
class Identity:
    """The name and address with which a host was built. Both are empty for a new host."""

    name: str = ""
    address: str = ""


def of(observation: Mapping[str, Any]) -> Identity:
    """The identity of a host. A host on which nothing was installed yet has none, even if a run has already brought its certificates."""
    for path in CERTIFICATES if observation["components"] else ():
        pem = (observation["certificates"].get(path) or {}).get("pem")
        content = _x509.read_content(pem, ()) if pem else None
        if content and len(content.dns) == 1:
            return Identity(content.dns[0], next((one for one in content.addresses if not address_problem(one)), ""))
    return Identity()


def confusions(hosts: Mapping[str, Mapping[str, Any]], identities: Mapping[str, Identity]) -> Iterator[str]:
    """Hosts that are another host of the inventory. Every playbook would change the wrong machine."""
    owners = {one["name"]: host for host, one in hosts.items()}
    for host, identity in identities.items():
        if (owner := owners.get(identity.name, host)) != host:
            yield f"{host}: This machine was built as {owner}. Correct ansible_host of {host} and {owner}."


def problems(host: Mapping[str, Any], observation: Mapping[str, Any], *, restores: bool = False) -> Iterator[str]:
    """What the inventory would change about a host, although that cannot change in place. A restore gives etcd new data."""
    name = of(observation).name
    if name and name != host["name"]:
        yield (
            f"It was built as {show_name(name)}, and a name cannot change. Give it that name in the inventory again, or correct its ansible_host. "
            "To rename it, remove it under its former name with the playbook remove first. If it is of another cluster, run reset with that inventory."
        )
    if not restores and (former := (observation["etcd"] or {}).get("elsewhere")):
        yield (
            f"Its member of etcd has its data in {one_line(' and '.join(former))}, where it would no longer look. Restore the former values of "
            "etcd_data_directory and etcd_log_directory. To move the data, see docs/howto/maintain-etcd.md."
        )
