# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: repairs a cluster whose certificates are ahead of its running etcd or API servers.

These programs read their CAs only when they start. If a rotation went on without restarting them, they trust only a
former CA, and reject every new connection. Old connections may still hold a quorum that nobody can see, so no member
may be restarted.

The repair lets the former CA sign the current one again, as in the stage C(use). With this certificate in their chains,
all programs accept each other, and restart one at a time with the usual checks. No host trusts the former CA again. The
stage C(drop) removes the certificate.
"""

from __future__ import annotations

import dataclasses
import hashlib
import itertools
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING

from ....module_utils._host_observation import Observation
from ....module_utils._problem import show_hosts
from ..._common._facts._cluster_topology import Topology
from ..._common._formats import _x509
from . import _authority, _host_files, _inputs, _rotation
from ._authority_apply import AuthorityStep

if TYPE_CHECKING:
    from cryptography import x509

CHECKED_BUNDLES = (
    ("etcd", _host_files.ETCD, _host_files.MEMBER_CA),
    ("etcd", _host_files.API_SERVER, _host_files.ETCD_CA),
    ("kubernetes", _host_files.API_SERVER, _host_files.KUBERNETES_CA),
)
"""CA, component and bundle.

Other components restart without a check of their peers, and a worker must not decide what other hosts get.
"""


@dataclasses.dataclass(frozen=True)
class CutOffProcesses:
    """Processes that trust only a former CA, which signs nothing in the chain of the current one.

    Attributes:
        authority: name of the CA.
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
class RepairPlan:
    """What brings the cluster back.

    Attributes:
        steps: the changes in pki_directory, by CA.
        warnings: what the user has to know about them.
        downtime: why etcd and the API servers have to stop together, and what to do. Empty if they need not.
    """

    steps: Mapping[str, AuthorityStep]
    warnings: list[str]
    downtime: str


def find_cut_off_processes(
    store: _authority.AuthorityStore, topology: Topology, observations: Mapping[str, Observation]
) -> list[CutOffProcesses]:
    """Return the processes that are proven to reject current certificates.

    A process that only does not answer is not among them.
    """
    hosts_by_ca: dict[tuple[str, x509.Certificate], dict[str, list[str]]] = {}
    for authority, component, bundle in CHECKED_BUNDLES:
        for former in _find_unlinked_cas(store, authority):
            former_digests = _compute_bundle_digests(store, authority, former)
            candidates = _list_digest_combinations(store, component, {bundle: former_digests})
            for host, observation in observations.items():
                if not observation:
                    continue
                inputs = _host_files.select_for_host(_host_files.READERS, topology, host).get(component)
                if not inputs or not _is_older_than_bundle(observation, component, bundle):
                    continue
                if any(
                    _inputs.was_started_with(observation, component, inputs, digests=digests) for digests in candidates
                ):
                    hosts_by_component = hosts_by_ca.setdefault((authority, former), {})
                    hosts_by_component.setdefault(component, []).append(host)
    return [CutOffProcesses(authority, former, hosts) for (authority, former), hosts in hosts_by_ca.items()]


def plan(rotation: _rotation.Rotation, cut_off: Iterable[CutOffProcesses]) -> RepairPlan:
    """Plan the repair. Nothing is changed."""
    steps = {}
    warnings = []
    downtime = ""
    for processes in cut_off:
        step = rotation.plan_repair(processes.authority, processes.former)
        if step:
            steps[processes.authority] = step
            warnings.append(
                f"This run repairs the cluster, because {processes}. "
                f"The playbook rotate_ca finishes that rotation, and makes no further CA {processes.authority}."
            )
        # API servers reload the CA of Kubernetes, so they can be restarted one at a time without it.
        elif processes.authority == "etcd":
            downtime = (
                f"The cluster needs a repair, because {processes}. They reject the new certificates. The former CA "
                "cannot sign the new one: its key is not in pki_directory, or it is not allowed to sign CAs. "
                "So all etcd members and all API servers have to stop together, and the API is down meanwhile. "
                "No data is lost. Run the playbook rotate_ca with -e rotate_accept_downtime=true"
            )
    return RepairPlan(steps, warnings, downtime)


def _find_unlinked_cas(store: _authority.AuthorityStore, authority: str) -> list[x509.Certificate]:
    """Return the former CAs that do not accept the certificates of the current one."""
    former_cas = store.read_certificates(f"{authority}/{_authority.FORMER}")
    if not former_cas:
        return []
    chain = store.read_certificates(f"{authority}/{_authority.CERTIFICATE}")
    if not chain:
        return []
    return [former for former in former_cas if not _accepts_chain(former, chain)]


def _accepts_chain(ca: x509.Certificate, chain: Iterable[x509.Certificate]) -> bool:
    return any(certificate == ca or _x509.is_issued_by(certificate, ca) for certificate in chain)


def _is_older_than_bundle(observation: Observation, component: str, bundle: str) -> bool:
    """Return whether a process is older than its bundle.

    After a reboot it has the digest of the last run, but has read the bundle that is there now.
    """
    file = (observation.get("files") or {}).get(bundle)
    return bool(file and _inputs.get_start_time(observation, component) <= file["changed"])


def _list_digest_combinations(
    store: _authority.AuthorityStore, component: str, known: Mapping[str, set[str]]
) -> list[dict[str, str]]:
    """Return all combinations of digests that the bundles of a component may have had at its start.

    An API server has two bundles, and may have missed the rotation of both. C(known) narrows the digests of some paths.
    """
    choices = {}
    for authority, reader, path in CHECKED_BUNDLES:
        if reader == component:
            choices[path] = known.get(path) or _compute_all_bundle_digests(store, authority)
    return [dict(zip(choices, digests)) for digests in itertools.product(*choices.values())]


def _compute_all_bundle_digests(store: _authority.AuthorityStore, authority: str) -> set[str]:
    """Return the digests of the current bundle, and of all bundles that hosts had between rotations."""
    former_cas = store.read_certificates(f"{authority}/{_authority.FORMER}")
    current_ca = store.read_certificates(f"{authority}/{_authority.CERTIFICATE}")[:1]
    digests = {_hash_bundle(store.read_trusted_certificates(authority))}
    for ca in former_cas + current_ca:
        digests.update(_compute_bundle_digests(store, authority, ca))
    return digests


def _compute_bundle_digests(store: _authority.AuthorityStore, authority: str, signing: x509.Certificate) -> set[str]:
    """Return the digests of the bundle between rotations, while this CA signed.

    The user may have put further CAs before or after it.
    """
    own_cas = list(store.read_certificates(f"{authority}/{_authority.FORMER}"))
    for name in (_authority.CERTIFICATE, _authority.NEXT_CERTIFICATE):
        own_cas += store.read_certificates(f"{authority}/{name}")[:1]
    extra_cas = [ca for ca in store.read_trusted_certificates(authority) if ca not in own_cas]

    digests = set()
    for position in range(len(extra_cas) + 1):
        bundle = list(extra_cas)
        bundle.insert(position, signing)
        digests.add(_hash_bundle(bundle))
    return digests


def _hash_bundle(bundle: Iterable[x509.Certificate]) -> str:
    return hashlib.sha256(_x509.dump_bundle(bundle).encode()).hexdigest()
