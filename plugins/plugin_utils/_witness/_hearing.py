# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which hosts are asked as witnesses, and what follows from their answers for a run."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Literal

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness import _adoption_findings, _host_findings, _key_findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness._checkout import Keys
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness._finding import Finding, Kind
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness._testimony import Testimony

KEY_KINDS = frozenset({Kind.OTHER_AUTHORITIES, Kind.MISSING_KEYS, Kind.OLDER_KEYS, Kind.NEWER_KEYS, Kind.OTHER_POOL_KEYS})
GOING_BACK = frozenset({Kind.OLDER_KEYS, Kind.OTHER_POOL_KEYS})

HARMLESS = frozenset({Kind.ABSENT_WORKER, Kind.UNFINISHED_ADOPTION})

ACCEPTED: Mapping[str, frozenset[Kind]] = {
    "change": HARMLESS,
    "upkeep": HARMLESS | {Kind.ON_TRIAL},
    "adopt": HARMLESS | _adoption_findings.KINDS,
    "use": HARMLESS | {Kind.ON_TRIAL, Kind.NO_WITNESS, Kind.SLICE},
    "report": frozenset(Kind),
    "restore": HARMLESS | {Kind.ON_TRIAL, Kind.DEAD_HOST, Kind.OTHER_KIND, Kind.NEWER_KEYS, Kind.NO_WITNESS},
    "reset": frozenset(Kind) - {Kind.RUNNING_HOST, Kind.SLICE, Kind.HALF_ADOPTED, Kind.ON_TRIAL},
}
"""What does not stop a run, by its purpose. restore stops etcd on all hosts of the inventory, and reset has its own guards for them."""

GO_BACK = (
    "If the newer keys are lost, add -e restore_older_keys=true: the cluster then trusts the CAs, keys and tokens that were dropped since"
)


@dataclasses.dataclass(frozen=True)
class Verdict:
    """What follows for a run.

    Attributes:
        refusals: what stops it.
        accepted: what it goes on with.
        is_current: whether masters have shown that pki is theirs and up to date.
        is_new: whether all masters have answered, and nothing tells of a cluster.
        masters: those that can act for the run, also outside its limit.
    """

    refusals: Sequence[Finding]
    accepted: Sequence[Finding]
    is_current: bool
    is_new: bool
    masters: Sequence[str]


@dataclasses.dataclass(frozen=True)
class Hearing:
    """A checkout, and what its cluster has said so far.

    Attributes:
        topology: of the inventory.
        keys: of pki_directory.
        heard: the answers so far.
        stages: the unfinished rotations in the records of the cluster.
        tokens: the lowest token_version of each pool in these records.
        unverified: the hosts whose records these keys have not signed.
        silent: the hosts that have not answered the lock.
        leaving: the hosts that the run removes.
        lost: the hosts that the user has confirmed to be lost.
        needs_nodes: whether each node that a witness names has to be in the inventory. An AWX job asks for them also if not.
        is_slice: whether the run looks like a slice of an AWX job.
    """

    topology: Topology
    keys: Keys
    heard: Sequence[Testimony] = ()
    stages: Mapping[str, Mapping[str, str]] = dataclasses.field(default_factory=dict)
    tokens: Mapping[str, int] = dataclasses.field(default_factory=dict)
    unverified: Collection[str] = ()
    silent: Collection[str] = ()
    leaving: Collection[str] = ()
    lost: Collection[str] = ()
    needs_nodes: bool = True
    is_slice: bool = False

    def needs(self, host: str) -> bool:
        """Whether the answer of a host could change the verdict."""
        lists = [one.members for one in self._trusted() if one.members and one.members.is_current]
        # Without an API server, most members have to tell of the keys.
        if host in self.topology["etcd"] and (all(one.others for one in lists) or not self._has_api_server()):
            return True
        if host in self.topology["masters"]:
            # A master may have come back from an old disk image. The records on the others tell of that.
            return bool(self.unverified) or not any(one.masters and one.masters.is_current for one in self._agreeing())
        return host not in self.topology["etcd"] and bool(self.keys.authorities) and not any(one.components for one in self.heard)

    def verdict(self, purpose: str, *, older_keys: bool = False) -> Verdict:
        accepted = ACCEPTED[purpose] | (GOING_BACK if purpose == "restore" and older_keys else frozenset())
        found = [*self._of_keys(), *self._of_hosts(), *self._of_absence()]
        found += _adoption_findings.of_records(one.adoption for one in self._masters())
        refusals = [one for one in found if one.kind not in accepted]
        if purpose == "restore":
            refusals = [dataclasses.replace(one, remedy=f"{one.remedy}. {GO_BACK}") if one.kind in GOING_BACK else one for one in refusals]
        answered = [one for one in self._masters() if not one.silence]
        return Verdict(
            refusals=refusals,
            accepted=[one for one in found if one.kind in accepted],
            is_current=bool(self._witnesses()) and not any(one.kind in {*KEY_KINDS, Kind.NO_WITNESS} for one in found),
            # Before a restore, empty masters have replaced lost ones.
            is_new=self._is_new() and purpose != "restore",
            masters=[one.host for one in self._agreeing() or answered],
        )

    def _masters(self) -> list[Testimony]:
        return [one for one in self.heard if one.host in self.topology["masters"]]

    def _witnesses(self) -> list[Testimony]:
        """An empty host is no witness. While a cluster is built or restored, masters have certificates, but no API server."""
        masters = self._masters()
        return [one for one in masters if one.has_api_server] or [one for one in masters if one.certificates and not self._unconfirmed()]

    def _has_api_server(self) -> bool:
        return any(one.has_api_server for one in self._masters())

    def _agreeing(self) -> list[Testimony]:
        return [one for one in self._witnesses() if not any(_key_findings.differences(self.keys, one))]

    def _trusted(self) -> list[Testimony]:
        """Who may say which hosts the cluster has. No worker may, and no master of another cluster."""
        witnesses = self._witnesses()
        return [
            *(self._agreeing() or witnesses),
            *(one for one in self.heard if one.host in self.topology["etcd"] and one not in witnesses),
        ]

    def _unconfirmed(self, kind: Literal["masters", "etcd"] = "masters") -> list[Testimony]:
        return [one for one in self.heard if one.silence and one.host in self.topology[kind] and one.host not in self.lost]

    def _is_new(self) -> bool:
        may_hide = any(one.silence for one in self._masters()) or (self.keys.authorities and self._unconfirmed("etcd"))
        return not may_hide and not self._witnesses() and not any(one.components for one in self.heard)

    def _of_keys(self) -> Iterator[Finding]:
        witnesses = self._witnesses()
        found = [*_key_findings.of_masters(self.keys, witnesses)] or [*_key_findings.of_records(self.keys, self.stages)]
        yield from found or ([] if self._has_api_server() else self._of_keys_without_api_server())
        yield from _key_findings.of_tokens(self.topology["pools"], witnesses, recorded=self.tokens)

    def _of_keys_without_api_server(self) -> Iterator[Finding]:
        """No master has the keys for tokens and Secrets then. But the records, the members of etcd and the remote may tell of them."""
        members = [one for one in self.heard if one.host in self.topology["etcd"] and one.certificates]
        groups = ([one.host for one in self._witnesses()], self.topology["etcd"])
        foreign = [own for hosts in groups if 2 * len(own := [name for name in hosts if name in self.unverified]) > len(hosts)]
        if found := [*_key_findings.of_masters(self.keys, members)]:
            yield from found
        elif foreign:
            yield _key_findings.of_foreign_records(self.keys, foreign[0])
        elif (self.topology.get("remote") or {}).get("has_newer_keys"):
            yield _key_findings.of_remote(self.keys, self.topology["remote"]["path"])

    def _of_hosts(self) -> Iterator[Finding]:
        trusted, silent = self._trusted(), {*self.silent, *(one.host for one in self.heard if one.silence)}
        peers = list(_host_findings.of_peers(self.topology, trusted, leaving=self.leaving, lost=self.lost))
        if peers or self.needs_nodes:
            yield from peers or _host_findings.of_nodes(self.topology, trusted, lost=self.lost)
        else:
            yield from _host_findings.of_job(self.topology, trusted, gone=[*self.lost, *self.leaving], is_slice=self.is_slice)
        yield from _host_findings.of_addresses(self.topology, trusted, silent=sorted(silent))

    def _of_absence(self) -> Iterator[Finding]:
        """Without CAs there is nothing to be outdated. The run creates them only if it reaches all hosts, and none has certificates."""
        names = [one.host for one in self._unconfirmed() or self._masters() if one.host not in self.lost]
        if self._is_new():
            yield from [SLICE] if self.is_slice else []
        elif names and self.keys.authorities and not self._witnesses():
            yield self._no_witness(names)

    def _no_witness(self, names: Sequence[str]) -> Finding:
        runs = show_hosts(one.host for one in self.heard if one.components)
        causes = "; ".join(f"{one.host}: {one.silence.rstrip('.')}" for one in self._unconfirmed() or self._unconfirmed("etcd"))
        is_down = bool(self._unconfirmed()) or not runs
        why = causes if is_down else f"the masters are empty, although a cluster has run on {runs}"
        first = "Make these hosts reachable, or update the inventory" if is_down else "Check the inventory"
        lost = ",".join(name for name in self.topology["masters"] if name in {*names, *self.lost} or not self._has_certificates(name))
        if any(one.members and one.members.is_current for one in self._trusted()):
            repair = f"add -e cluster_lost_hosts={lost}. etcd has its quorum, so no restore is needed"
        else:
            repair = f"run the playbook restore. For a new cluster, reset the other hosts first, or add -e cluster_lost_hosts={lost}"
        return Finding(
            Kind.NO_WITNESS,
            f"No running master can confirm that the inventory and {self.keys.directory} are up to date ({why})",
            f"{first}. If the masters are lost for good, get the newest pki, and {repair}",
        )

    def _has_certificates(self, host: str) -> bool:
        return any(one.certificates for one in self.heard if one.host == host)


SLICE = Finding(
    Kind.SLICE,
    "This AWX job looks like a slice, because its workflow has the name of its job template. Each slice would build a cluster of its own",
    "Set Job Slicing to 1. If it is no slice, give the workflow another name",
)


def report(refusals: Sequence[Finding]) -> str:
    lines = ["Nothing was changed, because this checkout may harm the running cluster."]
    if all(one.kind in _adoption_findings.KINDS for one in refusals):
        lines = ["Nothing was changed, because an adoption is not finished."]
    for number, one in enumerate(refusals, start=1):
        lines += [f"{number:>3}. {one.what}.", f"     -> {one.remedy}."]
    return "\n".join(lines)
