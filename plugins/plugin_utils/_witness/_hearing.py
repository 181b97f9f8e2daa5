# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which hosts are asked as witnesses, and what follows from their answers for a run."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness import _host_findings, _key_findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness._checkout import Keys
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness._finding import Finding, Kind
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness._testimony import Testimony

KEY_KINDS = frozenset({Kind.OTHER_AUTHORITIES, Kind.MISSING_KEYS, Kind.OLDER_KEYS, Kind.NEWER_KEYS, Kind.OTHER_POOL_KEYS})
GOING_BACK = frozenset({Kind.OLDER_KEYS, Kind.OTHER_POOL_KEYS})

ACCEPTED: Mapping[str, frozenset[Kind]] = {
    "change": frozenset(),
    "use": frozenset({Kind.NO_WITNESS, Kind.SLICE}),
    "report": frozenset(Kind),
    "restore": frozenset({Kind.DEAD_HOST, Kind.OTHER_KIND, Kind.NEWER_KEYS, Kind.NO_WITNESS}),
    "reset": frozenset(Kind) - {Kind.RUNNING_HOST, Kind.SLICE},
}
"""What does not stop a run, by its purpose. restore stops etcd on all hosts of the inventory, and reset has its own guards for them."""

GO_BACK = "If the newer keys are lost, add -e restore_older_keys=true: the cluster then trusts again what was dropped since"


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
        is_slice: whether the run looks like a slice of an AWX job.
    """

    topology: Mapping[str, Any]
    keys: Keys
    heard: Sequence[Testimony] = ()
    stages: Mapping[str, Mapping[str, str]] = dataclasses.field(default_factory=dict)
    tokens: Mapping[str, int] = dataclasses.field(default_factory=dict)
    unverified: Collection[str] = ()
    silent: Collection[str] = ()
    leaving: Collection[str] = ()
    lost: Collection[str] = ()
    is_slice: bool = False

    def needs(self, host: str) -> bool:
        """Whether the answer of a host could change the verdict."""
        trusted = self._trusted()
        if host in self.topology["etcd"] and not any(one.members and one.members.is_current for one in trusted):
            return True
        if host in self.topology["masters"]:
            # A master may have come back from an old disk image. The records on the others tell of that.
            return bool(self.unverified) or not any(one.masters and one.masters.is_current for one in self._agreeing())
        return host not in self.topology["etcd"] and bool(self.keys.authorities) and not any(one.components for one in self.heard)

    def verdict(self, purpose: str, *, older_keys: bool = False) -> Verdict:
        accepted = ACCEPTED[purpose] | (GOING_BACK if purpose == "restore" and older_keys else frozenset())
        found = [*self._of_keys(), *self._of_hosts(), *self._of_absence()]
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

    def _agreeing(self) -> list[Testimony]:
        return [one for one in self._witnesses() if not any(_key_findings.differences(self.keys, one))]

    def _trusted(self) -> list[Testimony]:
        """Who may say which hosts the cluster has. No worker may, and no master of another cluster."""
        witnesses = self._witnesses()
        return [
            *(self._agreeing() or witnesses),
            *(one for one in self.heard if one.host in self.topology["etcd"] and one not in witnesses),
        ]

    def _unconfirmed(self) -> list[Testimony]:
        return [one for one in self._masters() if one.silence and one.host not in self.lost]

    def _is_new(self) -> bool:
        return not self._witnesses() and not any(one.silence for one in self._masters()) and not any(one.components for one in self.heard)

    def _of_keys(self) -> Iterator[Finding]:
        witnesses = self._witnesses()
        found = [*_key_findings.of_masters(self.keys, witnesses)] or [*_key_findings.of_records(self.keys, self.stages)]
        if not found and witnesses and not witnesses[0].has_api_server and all(one.host in self.unverified for one in witnesses):
            found = [_key_findings.of_foreign_records(self.keys, [one.host for one in witnesses])]
        if not found and not any(one.has_api_server for one in witnesses) and (self.topology.get("remote") or {}).get("has_newer_keys"):
            found = [_key_findings.of_remote(self.keys, self.topology["remote"]["path"])]
        yield from found
        yield from _key_findings.of_tokens(self.topology["pools"], witnesses, recorded=self.tokens)

    def _of_hosts(self) -> Iterator[Finding]:
        trusted, silent = self._trusted(), {*self.silent, *(one.host for one in self.heard if one.silence)}
        peers = list(_host_findings.of_peers(self.topology, trusted, leaving=self.leaving, lost=self.lost))
        yield from peers or _host_findings.of_nodes(self.topology, trusted, lost=self.lost)
        yield from _host_findings.of_addresses(self.topology, trusted, silent=sorted(silent))

    def _of_absence(self) -> Iterator[Finding]:
        """Without CAs there is nothing to be outdated. The run creates them only if it reaches all hosts, and none has certificates."""
        if self._is_new():
            yield from [SLICE] if self.is_slice else []
        elif self.keys.authorities and not self._witnesses():
            silent = self._unconfirmed()
            if names := [one.host for one in silent or self._masters() if one.host not in self.lost]:
                yield self._no_witness(names, silent=silent)

    def _no_witness(self, names: Sequence[str], *, silent: Sequence[Testimony]) -> Finding:
        causes = "; ".join(f"{one.host}: {one.silence.rstrip('.')}" for one in silent)
        runs = show_hosts(one.host for one in self.heard if one.components)
        why = causes or f"{show_hosts(names)} must be empty, although a cluster has run on {runs}"
        confirmed = ",".join(name for name in self.topology["masters"] if name in {*names, *self.lost} or not self._has_certificates(name))
        return Finding(
            Kind.NO_WITNESS,
            f"No running master can confirm that the inventory and {self.keys.directory} are up to date ({why})",
            "Make a master reachable, or update the inventory. If the masters are lost for good, use the newest pki. Then run the playbook "
            f"restore, or add -e cluster_lost_hosts={confirmed} if etcd has survived or its data may be lost",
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
    for number, one in enumerate(refusals, start=1):
        lines += [f"{number:>3}. {one.what}.", f"     -> {one.remedy}."]
    return "\n".join(lines)
