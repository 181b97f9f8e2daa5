# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: repairs a cluster whose certificates are ahead of its running etcd or API servers.

These programs read their CAs only when they start. If a rotation went on without restarting them, they trust only a former CA, and reject every new
connection. Old connections may still hold a quorum that nobody can see, so no member may be restarted.

The repair lets the former CA sign the current one again, as in the stage C(use). With this certificate in their chains, all programs accept each other,
and restart one at a time with the usual checks. No host trusts the former CA again. The stage C(drop) removes the certificate.
"""

from __future__ import annotations

import dataclasses
import hashlib
import itertools
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import (
    _authority,
    _host_files,
    _inputs,
    _rotation,
    _x509,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki._authority_apply import AuthorityStep

if TYPE_CHECKING:
    from cryptography import x509

CHECKED = (
    ("etcd", _host_files.ETCD, _host_files.MEMBER_CA),
    ("etcd", _host_files.API_SERVER, _host_files.ETCD_CA),
    ("kubernetes", _host_files.API_SERVER, _host_files.KUBERNETES_CA),
)
"""Authority, component and bundle. Other components restart without a check of their peers. And a worker must not decide what other hosts get."""


@dataclasses.dataclass(frozen=True)
class CutOff:
    """Processes that trust only a former CA, which signs nothing in the chain of the current one.

    Attributes:
        authority: name of the authority.
        former: the CA that they trust.
        hosts: the hosts of each component.
    """

    authority: str
    former: x509.Certificate
    hosts: Mapping[str, list[str]]

    def __str__(self) -> str:
        processes = " and ".join(f"{component} on {show_hosts(hosts)}" for component, hosts in self.hosts.items())
        return f"a rotation has replaced the CA {self.authority} without restarting {processes}"


@dataclasses.dataclass(frozen=True)
class Repair:
    """What brings the cluster back.

    Attributes:
        steps: the changes in pki_directory, by authority.
        warnings: what the user has to know about them.
        downtime: why etcd and the API servers have to stop together, and what to do. Empty if they need not.
    """

    steps: Mapping[str, AuthorityStep]
    warnings: list[str]
    downtime: str


def find(store: _authority.AuthorityStore, topology: Topology, observations: Mapping[str, Observation]) -> list[CutOff]:
    """The processes that are proven to reject current certificates. A process that only does not answer is not among them."""
    found: dict[tuple[str, x509.Certificate], dict[str, list[str]]] = {}
    for authority, component, bundle in CHECKED:
        for former in _unlinked(store, authority):
            bundles = _bundles_of_process(store, component, {bundle: _bundles(store, authority, former)})
            for host, observation in observations.items():
                inputs = (
                    _host_files.of_host(_host_files.READERS, topology, host).get(component) if observation else None
                )
                if (
                    inputs
                    and _is_older(observation, component, bundle)
                    and any(
                        _inputs.was_started_with(observation, component, inputs, digests=digests) for digests in bundles
                    )
                ):
                    found.setdefault((authority, former), {}).setdefault(component, []).append(host)
    return [CutOff(authority, former, hosts) for (authority, former), hosts in found.items()]


def plan(rotation: _rotation.Rotation, found: Iterable[CutOff]) -> Repair:
    """Plan the repair. Nothing is changed."""
    steps, warnings, downtime = {}, [], ""
    for one in found:
        if step := rotation.link_again(one.authority, one.former):
            steps[one.authority] = step
            warnings.append(
                f"This run repairs the cluster, because {one}. The playbook rotate_ca finishes that rotation, and makes no further CA {one.authority}."
            )
        # API servers reload the CA of Kubernetes, so they can be restarted one at a time without it.
        elif one.authority == "etcd":
            downtime = (
                f"The cluster needs a repair, because {one}. They reject the new certificates. The former CA cannot sign the new one: its key is not "
                "in pki_directory, or it is not allowed to sign CAs. So all etcd members and all API servers have to stop together, and "
                "the API is down meanwhile. No data "
                "is lost. Run the playbook rotate_ca with -e rotate_accept_downtime=true"
            )
    return Repair(steps, warnings, downtime)


def _unlinked(store: _authority.AuthorityStore, authority: str) -> list[x509.Certificate]:
    """The former CAs that do not accept the certificates of the current one."""
    formers = store.certificates(f"{authority}/{_authority.FORMER}")
    chain = store.certificates(f"{authority}/{_authority.CERTIFICATE}") if formers else []
    return [
        former
        for former in formers
        if chain and not any(former == entry or _x509.issued(entry, former) for entry in chain)
    ]


def _is_older(observation: Observation, component: str, bundle: str) -> bool:
    """Whether a process is older than its bundle. After a reboot it has the digest of the last run, but has read the bundle that is there now."""
    file = (observation.get("files") or {}).get(bundle)
    return bool(file and _inputs.started(observation, component) <= file["changed"])


def _bundles_of_process(
    store: _authority.AuthorityStore, component: str, known: Mapping[str, set[str]]
) -> list[dict[str, str]]:
    """The digests that its bundles may have had at its start. An API server has two, and may have missed the rotation of both."""
    choices = {
        path: known.get(path) or _earlier_bundles(store, authority)
        for authority, one, path in CHECKED
        if one == component
    }
    return [dict(zip(choices, digests)) for digests in itertools.product(*choices.values())]


def _earlier_bundles(store: _authority.AuthorityStore, authority: str) -> set[str]:
    """Digests of the current bundle, and of all bundles that hosts had between rotations."""
    entries = [
        *store.certificates(f"{authority}/{_authority.FORMER}"),
        *store.certificates(f"{authority}/{_authority.CERTIFICATE}")[:1],
    ]
    return {
        _digest(store.trusted_certificates(authority)),
        *(digest for entry in entries for digest in _bundles(store, authority, entry)),
    }


def _bundles(store: _authority.AuthorityStore, authority: str, signing: x509.Certificate) -> set[str]:
    """Digests of the bundle between rotations, while this CA signed. The user may have put further CAs before or after it."""
    names = (_authority.CERTIFICATE, _authority.NEXT_CERTIFICATE)
    own = [
        *store.certificates(f"{authority}/{_authority.FORMER}"),
        *(one for name in names for one in store.certificates(f"{authority}/{name}")[:1]),
    ]
    further = [entry for entry in store.trusted_certificates(authority) if entry not in own]
    orders = ([*further[:place], signing, *further[place:]] for place in range(len(further) + 1))
    return {_digest(order) for order in orders}


def _digest(bundle: Iterable[x509.Certificate]) -> str:
    return hashlib.sha256(_x509.bundle_pem(bundle).encode()).hexdigest()
