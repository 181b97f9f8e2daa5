# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: validates a checkout, the inventory and pki of a control node, against its cluster.

It decides which hosts have to be asked, and whether their reports stop the run.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Literal

from ....module_utils._problem import ERROR, Finding, show_hosts
from ..._common._facts._cluster_topology import Topology
from . import _adoption_findings, _host_findings, _key_findings
from ._categories import Category
from ._former_cluster import Traces
from ._host_report import HostReport, PeerList
from ._pki_summary import PkiSummary

KEY_CATEGORIES = frozenset(
    {
        Category.OTHER_AUTHORITIES,
        Category.MISSING_KEYS,
        Category.OLDER_KEYS,
        Category.NEWER_KEYS,
        Category.OTHER_POOL_KEYS,
    }
)
OLDER_KEY_CATEGORIES = frozenset({Category.OLDER_KEYS, Category.OTHER_POOL_KEYS})
"""The findings that restore_older_keys overrides."""

ALWAYS_ACCEPTED = frozenset({Category.ABSENT_WORKER, Category.UNFINISHED_ADOPTION})
AFTER_A_LOSS = frozenset({Category.DEAD_HOST, Category.NEWER_KEYS, Category.NO_WITNESS, Category.LOST_CLUSTER})

ACCEPTED_BY_PURPOSE: Mapping[str, frozenset[str]] = {
    "change": ALWAYS_ACCEPTED,
    "upkeep": ALWAYS_ACCEPTED | {Category.ON_TRIAL},
    "adopt": ALWAYS_ACCEPTED | _adoption_findings.CATEGORIES | {Category.LOST_CLUSTER},
    "use": ALWAYS_ACCEPTED | {Category.ON_TRIAL, Category.NO_WITNESS, Category.SLICE, Category.LOST_CLUSTER},
    "report": frozenset(Category),
    "restore": ALWAYS_ACCEPTED | AFTER_A_LOSS | {Category.ON_TRIAL, Category.OTHER_KIND},
    "reset": frozenset(Category) - {Category.RUNNING_HOST, Category.SLICE, Category.HALF_ADOPTED, Category.ON_TRIAL},
}
"""The findings that do not stop a run. restore stops etcd on all hosts of the inventory; reset has its own guards."""

OLDER_KEYS_ADVICE = (
    "If the newer keys are lost, add -e restore_older_keys=true: "
    "the cluster then trusts the CAs, keys and tokens that were dropped since"
)

RESTORE_OPTION = "-e restore_snapshot=latest"
RESTORE_OR_START_EMPTY = (
    f"If the inventory is right, run the playbook restore with {RESTORE_OPTION}. "
    "See docs/recover.md#disaster-recovery-all-masters-are-lost. "
    "To build an empty cluster instead, run site with -e cluster_start_empty=true"
)

SLICED_NEW_CLUSTER = Finding(
    ERROR,
    "This AWX job looks like a slice, because its workflow has the name of its job template. "
    "Each slice would build a cluster of its own",
    _host_findings.TURN_OFF_SLICING,
    category=Category.SLICE,
)


@dataclasses.dataclass(frozen=True)
class ValidationResult:
    """The outcome of the validation for one run.

    Attributes:
        refusals: The findings that stop the run.
        accepted: The findings with which it goes on.
        is_current: Whether masters have shown that pki is theirs and up to date.
        hosts_are_empty: Whether all masters have answered, and no host has a trace of a cluster.
        builds: Whether the run may build a new cluster, because no host has etcd or an API server.
        masters: The masters that can act for the run, also outside its limit.
    """

    refusals: Sequence[Finding]
    accepted: Sequence[Finding]
    is_current: bool
    hosts_are_empty: bool
    builds: bool
    masters: Sequence[str]


@dataclasses.dataclass(frozen=True)
class CheckoutValidation:
    """A checkout, with the reports that its hosts have given so far.

    Add a report for each host for which C(needs_report) is true, and then call C(decide).

    Attributes:
        topology: The topology of the inventory.
        pki: The CAs and keys in pki_directory.
        reports: The answers so far.
        stages: The unfinished rotations in the records of the cluster.
        tokens: The lowest token_version that these records allow for each pool.
        unverified: The hosts whose records were not signed with a key in pki.
        silent: The hosts that have not answered when the run took the lock.
        denying: The hosts that are up, but on which the run cannot log in, use sudo or start Python.
        leaving: The hosts that the run removes.
        lost: The hosts that the user has confirmed to be lost.
        needs_nodes: Whether each reported node has to be in the inventory. An AWX job asks for nodes also if not.
        is_slice: Whether the run looks like a slice of an AWX job.
        traces: What a cluster has left on the control node and in the backup storage.
    """

    topology: Topology
    pki: PkiSummary
    reports: Sequence[HostReport] = ()
    stages: Mapping[str, Mapping[str, str]] = dataclasses.field(default_factory=dict)
    tokens: Mapping[str, int] = dataclasses.field(default_factory=dict)
    unverified: Collection[str] = ()
    silent: Collection[str] = ()
    denying: Collection[str] = ()
    leaving: Collection[str] = ()
    lost: Collection[str] = ()
    needs_nodes: bool = True
    is_slice: bool = False
    traces: Traces = dataclasses.field(default_factory=Traces)

    def needs_report(self, host: str) -> bool:
        """Return whether the report of a host could change the result."""
        is_member = host in self.topology["etcd"]
        # Without an API server, the keys are compared with most members.
        if is_member and not (self._are_members_confirmed() and self._has_api_server()):
            return True
        if host in self.topology["masters"]:
            # A master may have come back from an old disk image. The records on the others reveal that.
            if self.unverified:
                return True
            witnesses = self._select_matching_witnesses()
            return not any(report.has_reached_api and report.nodes is not None for report in witnesses)
        if is_member:
            return False
        # A worker can only show that a cluster has run.
        return bool(self.pki.ca_certificates) and not self._list_installed_hosts()

    def decide(self, purpose: str, *, older_keys: bool = False) -> ValidationResult:
        """Run all checks, and split the findings into those that stop a run with this purpose and the rest."""
        is_restore = purpose == "restore"
        accepted_categories = ACCEPTED_BY_PURPOSE[purpose]
        if is_restore and older_keys:
            accepted_categories |= OLDER_KEY_CATEGORIES

        masters = self._select_reports("masters")
        witnesses = self._select_witnesses()
        findings = [
            *self.check_keys(),
            *_key_findings.check_token_versions(self.topology["pools"], witnesses, recorded=self.tokens),
            *self._check_hosts(),
            *self._check_missing_witnesses(),
            *self._check_lost_cluster(),
            *_adoption_findings.check_adoption(master.adoption for master in masters),
        ]
        accepted = []
        refusals = []
        for finding in findings:
            if finding.category in accepted_categories:
                accepted.append(finding)
            elif is_restore and finding.category in OLDER_KEY_CATEGORIES:
                refusals.append(dataclasses.replace(finding, remedy=f"{finding.remedy}. {OLDER_KEYS_ADVICE}"))
            else:
                refusals.append(finding)

        is_pki_in_doubt = any(finding.category in {*KEY_CATEGORIES, Category.NO_WITNESS} for finding in findings)
        usable_masters = self._select_matching_witnesses() or [master for master in masters if not master.error]
        return ValidationResult(
            refusals=refusals,
            accepted=accepted,
            is_current=bool(witnesses) and not is_pki_in_doubt,
            # Before a restore, empty masters have replaced lost ones.
            hosts_are_empty=self._are_hosts_empty() and not is_restore,
            builds=purpose == "change" and self._lacks_control_plane(),
            masters=[master.host for master in usable_masters],
        )

    def _select_reports(self, group: Literal["masters", "etcd"]) -> list[HostReport]:
        return [report for report in self.reports if report.host in self.topology[group]]

    def _select_unreachable(self, group: Literal["masters", "etcd"]) -> list[HostReport]:
        """Return the hosts of a group that have not answered, unless the user has confirmed that they are lost."""
        return [report for report in self._select_reports(group) if report.error and report.host not in self.lost]

    def _select_witnesses(self) -> list[HostReport]:
        """Return the masters that can confirm a checkout. An empty host cannot."""
        masters = self._select_reports("masters")
        if self._has_api_server():
            return [master for master in masters if master.has_api_server]
        if self._select_unreachable("masters"):
            return []
        # While a cluster is built or restored, masters have certificates, but no API server.
        return [master for master in masters if master.certificates]

    def _select_matching_witnesses(self) -> list[HostReport]:
        """Return the witnesses whose CAs and keys are those of pki."""
        witnesses = self._select_witnesses()
        return [report for report in witnesses if not any(_key_findings.find_differences(self.pki, report))]

    def _select_trusted(self) -> list[HostReport]:
        """Return who may say which hosts the cluster has. No worker may, and no master of another cluster."""
        witnesses = self._select_witnesses()
        masters = self._select_matching_witnesses() or witnesses
        members = [report for report in self._select_reports("etcd") if report not in witnesses]
        return masters + members

    def _get_current_member_lists(self) -> list[PeerList]:
        """Return the lists of members that trusted hosts have read through the quorum of etcd."""
        return [report.members for report in self._select_trusted() if report.members and report.members.is_current]

    def _are_members_confirmed(self) -> bool:
        return any(not members.others for members in self._get_current_member_lists())

    def _has_api_server(self) -> bool:
        return any(master.has_api_server for master in self._select_reports("masters"))

    def _list_installed_hosts(self) -> list[str]:
        return [report.host for report in self.reports if report.components]

    def _are_hosts_empty(self) -> bool:
        # A host that does not answer may belong to a cluster.
        if any(master.error for master in self._select_reports("masters")):
            return False
        if self.pki.ca_certificates and self._select_unreachable("etcd"):
            return False
        return not self._select_witnesses() and not self._list_installed_hosts()

    def _lacks_control_plane(self) -> bool:
        if self._select_unreachable("masters") or self._select_unreachable("etcd") or self._has_api_server():
            return False
        return not any("etcd" in member.components for member in self._select_reports("etcd"))

    def _check_lost_cluster(self) -> Iterator[Finding]:
        """Report hosts on which site would build an empty cluster in place of one that has run."""
        if not self._lacks_control_plane():
            return
        # The survey of a kubeadm cluster writes a record. Other checks tell the user to adopt that cluster.
        if any(master.adoption or master.has_static_api_server for master in self._select_reports("masters")):
            return
        trace = self.traces.snapshot
        # Masters with certificates are being built or restored. A build has a record by then, but no snapshot.
        if not self._select_witnesses():
            trace = trace or self.traces.record
        if trace:
            what = f"No host has etcd or an API server, but {trace} belongs to a cluster that has run before"
            yield Finding(ERROR, what, RESTORE_OR_START_EMPTY, category=Category.LOST_CLUSTER)

    def check_keys(self) -> list[Finding]:
        """Compare pki with one source after the other, until one of them shows that it is outdated."""
        findings: dict[Finding, None] = {}
        for source_findings in self._compare_key_sources():
            findings.update(dict.fromkeys(source_findings))
            # A restore accepts newer keys, so they must not hide that other keys are older.
            if any(finding.category != Category.NEWER_KEYS for finding in findings):
                break
        return list(findings)

    def _compare_key_sources(self) -> Iterator[Iterable[Finding]]:
        yield _key_findings.check_hosts(self.pki, self._select_witnesses())
        yield _key_findings.check_rotations(self.pki, self.stages)
        if not self._has_api_server():
            members = [report for report in self._select_reports("etcd") if report.certificates]
            yield _key_findings.check_hosts(self.pki, members)
            yield self._check_keys_without_api_server()

    def _check_keys_without_api_server(self) -> list[Finding]:
        """Use records and the backup storage, because no master has the keys for tokens and Secrets."""
        witness_hosts = [report.host for report in self._select_witnesses()]
        for hosts in (witness_hosts, self.topology["etcd"]):
            unverified = [host for host in hosts if host in self.unverified]
            if 2 * len(unverified) > len(hosts):
                return [_key_findings.describe_foreign_records(self.pki, unverified)]
        storage = self.topology.get("remote")
        if storage and storage.get("has_newer_keys"):
            return [_key_findings.describe_newer_storage(self.pki, storage["path"])]
        return []

    def _check_hosts(self) -> Iterator[Finding]:
        trusted = self._select_trusted()
        peer_findings = list(_host_findings.check_peers(self.topology, trusted, leaving=self.leaving, lost=self.lost))
        if peer_findings:
            yield from peer_findings
        elif self.needs_nodes:
            yield from _host_findings.check_nodes(self.topology, trusted, lost=self.lost)
        else:
            gone = [*self.lost, *self.leaving]
            yield from _host_findings.check_awx_job(self.topology, trusted, gone=gone, is_slice=self.is_slice)
        if self.needs_nodes or self.is_slice:
            yield from _host_findings.check_nodes_are_listed(self.topology, trusted, is_slice=self.is_slice)
        unreachable = {report.host for report in self.reports if report.error}
        unreachable.update(self.silent)
        yield from _host_findings.check_addresses(self.topology, trusted, unreachable=sorted(unreachable))

    def _check_missing_witnesses(self) -> Iterator[Finding]:
        """Report a run that must not go on without a master that confirms its checkout."""
        if self._are_hosts_empty():
            if self.is_slice:
                yield SLICED_NEW_CLUSTER
            return
        # Without CAs, nothing can be outdated. A run creates them only if it reaches all hosts, and none has
        # certificates.
        if not self.pki.ca_certificates or self._select_witnesses():
            return
        masters = self._select_unreachable("masters") or self._select_reports("masters")
        unconfirmed = [master.host for master in masters if master.host not in self.lost]
        if unconfirmed:
            yield self._describe_missing_witnesses(unconfirmed)

    def _describe_missing_witnesses(self, unconfirmed: Sequence[str]) -> Finding:
        installed_hosts = show_hosts(self._list_installed_hosts())
        unreachable_masters = self._select_unreachable("masters")
        if unreachable_masters or not installed_hosts:
            cause = _describe_errors(unreachable_masters or self._select_unreachable("etcd"))
            first_step = "Make these hosts reachable, or update the inventory"
        else:
            cause = f"the masters are empty, although a cluster has run on {installed_hosts}"
            first_step = "Check the inventory"
        what = f"No running master can confirm that the inventory and {self.pki.directory} are up to date ({cause})"
        if any(master.host in self.denying for master in unreachable_masters):
            # A master that answers is not lost, and a restore would lose what was written since the snapshot.
            return Finding(ERROR, what, first_step, category=Category.NO_WITNESS)

        intact = {report.host for report in self.reports if report.certificates}
        intact.difference_update(unconfirmed, self.lost)
        lost = ",".join(host for host in self.topology["masters"] if host not in intact)
        if self._get_current_member_lists():
            repair = f"add -e cluster_lost_hosts={lost}. etcd has its quorum, so no restore is needed"
        else:
            repair = (
                "run the playbook restore. "
                f"For a new cluster, reset the other hosts first, or add -e cluster_lost_hosts={lost} -e cluster_start_empty=true"
            )
        return Finding(
            ERROR,
            what,
            f"{first_step}. If the masters are lost for good, get the newest pki, and {repair}",
            category=Category.NO_WITNESS,
        )


def _describe_errors(reports: Iterable[HostReport]) -> str:
    """Name each error once, after its hosts."""
    hosts_by_error: dict[str, list[str]] = {}
    for report in reports:
        hosts_by_error.setdefault(report.error.rstrip("."), []).append(report.host)
    return "; ".join(f"{show_hosts(hosts)}: {error}" for error, hosts in hosts_by_error.items())


def format_refusals(refusals: Sequence[Finding]) -> str:
    """Return the error message of a run that these findings stop."""
    if all(finding.category in _adoption_findings.CATEGORIES for finding in refusals):
        lines = ["Nothing was changed, because an adoption is not finished."]
    elif any(finding.category == Category.LOST_CLUSTER for finding in refusals):
        lines = ["Nothing was changed, because the hosts no longer have the cluster."]
    else:
        lines = ["Nothing was changed, because this checkout may harm the running cluster."]
    for number, finding in enumerate(refusals, start=1):
        lines.append(f"{number:>3}. {finding.what}.")
        lines.append(f"     -> {finding.remedy}.")
    return "\n".join(lines)
