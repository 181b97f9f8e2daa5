# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: detects a pki_directory that is incomplete or outdated.

It may be a copy from before a rotation, or from the middle of one. A run with it would bring back CAs, keys and tokens
that were dropped, and could make Secrets unreadable. After a restore with older keys, it may also be ahead of the
cluster. A run would then skip stages of a rotation, so that hosts reject each other.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from ....module_utils._pki._model import POOLS
from ....module_utils._problem import ERROR, Finding, show_hosts
from ..._common._facts._cluster_topology import Pool
from ..._common._formats import _x509
from ..._settings._hosts import _tokens
from .._lock import _claim
from .._pki import _authority, _pool_secrets, _rotation
from ._categories import Category
from ._host_report import HostReport
from ._pki_summary import PkiSummary

GET_PKI = (
    "If your team has a pki_passphrase or pki_archive_passphrase, set it, and the run fetches the keys. "
    "Otherwise get the directory from Git, from the person who ran the last rotation, or from the newest backup archive"
)
REBUILD = (
    "Only if no copy is left, move the directory away, and run the playbook rotate_ca with -e rotate_lost=pki "
    "-e rotate_until=add. That replaces the CAs, and keeps Secrets and workloads: see docs/recover.md#pki-is-lost"
)
OTHER_CLUSTER = "To use a host for another cluster, reset it first"

MESSAGES = {
    Category.OTHER_AUTHORITIES: (
        "The certificates of {hosts} are of other CAs than those in {pki}: {reasons}",
        f"Check pki_directory. {GET_PKI}. {OTHER_CLUSTER}. {REBUILD}",
    ),
    Category.MISSING_KEYS: (
        "{pki} lacks {reasons}, which is in use on {hosts}",
        f"Without it, the API servers cannot decrypt Secrets or verify tokens. {GET_PKI}. {REBUILD}",
    ),
    Category.OLDER_KEYS: ("{pki} is older than the cluster: on {hosts}, {reasons}", f"{GET_PKI}. {REBUILD}"),
    Category.NEWER_KEYS: (
        "The cluster has gone back to older keys than those in {pki}: on {hosts}, {reasons}",
        "Use the directory with which it was restored. To return to these newer keys, run restore with this directory",
    ),
    Category.OTHER_POOL_KEYS: (
        "{pki}/{reasons} lacks the CA or the token key of {hosts}, so the pools would be cut off",
        f"{GET_PKI}. If only the keys of pools are lost, delete {_pool_secrets.RECORD} on all masters, run site, "
        f"and replace the machines. {REBUILD}",
    ),
}
"""The template of the message and the remedy for each category of difference, in the order in which they are shown."""


class Difference(NamedTuple):
    """One way in which a host differs from pki. The reason is inserted into the message of its category."""

    category: Category
    reason: str


def check_hosts(pki: PkiSummary, reports: Sequence[HostReport]) -> Iterator[Finding]:
    """Report how pki differs from most hosts. If only some differ, they are outdated, and the run repairs them."""
    differing_hosts = set()
    differences = []
    for report in reports:
        host_differences = list(find_differences(pki, report))
        if host_differences:
            differing_hosts.add(report.host)
            differences.extend(host_differences)
    if 2 * len(differing_hosts) <= len(reports):
        return
    if not pki.ca_certificates:
        yield Finding(
            ERROR,
            f"{pki.directory} has no CAs, but a cluster is installed on {show_hosts(differing_hosts)}",
            f"Check pki_directory. {GET_PKI}. {OTHER_CLUSTER}. {REBUILD}",
            category=Category.OTHER_AUTHORITIES,
        )
        return
    for category, (template, remedy) in MESSAGES.items():
        reasons = dict.fromkeys(difference.reason for difference in differences if difference.category == category)
        if reasons:
            what = template.format(pki=pki.directory, hosts=show_hosts(differing_hosts), reasons=" and ".join(reasons))
            yield Finding(ERROR, what, remedy, category=category)


def find_differences(pki: PkiSummary, report: HostReport) -> Iterator[Difference]:
    """Compare pki with the CAs and keys of one host."""
    yield from _compare_cas(pki, report)
    yield from _compare_signing_key(pki, report)
    yield from _compare_encryption_key(pki, report)
    yield from _compare_pool_ca(pki, report)
    yield from _compare_token_key(pki, report)
    yield from _compare_rotations(pki, report)


def _compare_cas(pki: PkiSummary, report: HostReport) -> Iterator[Difference]:
    for ca, pem in report.certificates.items():
        issuers = _x509.read_bundle(pki.ca_certificates[ca]) if ca in pki.ca_certificates else ()
        certificate = _x509.read_content(pem, issuers)
        if certificate and not certificate.issuer:
            yield Difference(Category.OTHER_AUTHORITIES, ca)
        elif certificate and _skips_stage(pki, report, ca, in_use=certificate.issuer):
            yield Difference(Category.NEWER_KEYS, f"a former CA {ca} signs certificates")


def _compare_signing_key(pki: PkiSummary, report: HostReport) -> Iterator[Difference]:
    if not report.signing_key:
        return
    if not pki.signing_keys:
        yield Difference(Category.MISSING_KEYS, _authority.SIGNING_KEY)
    elif report.signing_key not in pki.signing_keys:
        yield Difference(Category.OLDER_KEYS, "another key signs tokens")
    elif report.signing_key != pki.signing_keys[0]:
        ids = pki.generations.get(_rotation.SERVICE_ACCOUNT)
        if ids and _skips_stage(pki, report, _rotation.SERVICE_ACCOUNT, in_use=ids[-1]):
            yield Difference(Category.NEWER_KEYS, "a former key signs tokens")


def _compare_encryption_key(pki: PkiSummary, report: HostReport) -> Iterator[Difference]:
    host_keys = report.trusted.get(_rotation.ENCRYPTION)
    active_key = host_keys[0] if host_keys else ""
    if not active_key:
        return
    local_keys = pki.trusted.get(_rotation.ENCRYPTION, ())
    stage = pki.stages.get(_rotation.ENCRYPTION, {}).get("stage")
    # After the stage add, the directory knows the new key, but does not use it yet.
    is_only_added = stage == _rotation.ADD and active_key in local_keys[1:]
    if not local_keys:
        yield Difference(Category.MISSING_KEYS, _authority.ENCRYPTION_KEYS)
    elif is_only_added or active_key not in pki.generations[_rotation.ENCRYPTION]:
        yield Difference(Category.OLDER_KEYS, "another key encrypts Secrets")
    elif active_key not in local_keys:
        yield Difference(Category.NEWER_KEYS, "a key that it has dropped encrypts Secrets")
    elif _skips_stage(pki, report, _rotation.ENCRYPTION, in_use=active_key):
        yield Difference(Category.NEWER_KEYS, "a former key encrypts Secrets")


def _compare_pool_ca(pki: PkiSummary, report: HostReport) -> Iterator[Difference]:
    if not report.pools:
        return
    if not _has_pool_ca(pki, trusted=report.pools["trusted"]):
        yield Difference(Category.OTHER_POOL_KEYS, POOLS)
    # A rotation keeps the CA that signs at the top of the bundle.
    elif report.pools["trusted"] and _skips_stage(pki, report, POOLS, in_use=report.pools["trusted"][0]):
        yield Difference(Category.NEWER_KEYS, f"a former CA {POOLS} signs certificates")


def _compare_token_key(pki: PkiSummary, report: HostReport) -> Iterator[Difference]:
    if not report.pools or report.pools["token_key"] in (pki.token_key, *pki.lost):
        return
    newest_first = pki.generations.get(_rotation.POOL_TOKENS, ())
    former_keys = newest_first[newest_first.index(pki.token_key) + 1 :] if newest_first else ()
    if report.pools["token_key"] not in former_keys:
        yield Difference(Category.OTHER_POOL_KEYS, POOLS)
    elif _rotation.POOL_TOKENS not in pki.stages:
        yield Difference(Category.NEWER_KEYS, "the tokens of pools come from a former key")


def _skips_stage(pki: PkiSummary, report: HostReport, name: str, *, in_use: str) -> bool:
    """Return whether pki is more than one stage ahead of a host that signs or encrypts with the ID C(in_use).

    An interrupted rotation never is, because a stage begins only after all hosts have applied the one before.
    """
    active = pki.active.get(name)
    if not active or in_use == active or in_use not in pki.generations[name]:
        return False
    is_host_ahead = in_use == pki.generations[name][0] and in_use in pki.trusted[name]
    if is_host_ahead:
        return False
    host_ids = report.trusted.get(name, ())
    # Such a bundle proves nothing. It is damaged, or has only a root above the CA.
    if in_use not in host_ids:
        return False
    if in_use not in pki.trusted[name]:
        return True
    replaces_expired_ca = pki.stages.get(name) == {"stage": _rotation.ADD, "new": active}
    return active in pki.trusted[name] and active not in host_ids and not replaces_expired_ca


def _has_pool_ca(pki: PkiSummary, *, trusted: Sequence[str]) -> bool:
    if POOLS not in pki.ca_certificates:
        return False
    certificates = _x509.read_bundle(pki.ca_certificates[POOLS])
    current, *former = [_x509.fingerprint(certificate) for certificate in certificates]
    # The replacement of an expired CA signs before masters trust it.
    return current in trusted or set(former).issuperset(trusted)


def _compare_rotations(pki: PkiSummary, report: HostReport) -> Iterator[Difference]:
    """Find rotations that are unfinished in pki, although the host has already dropped the old CA or key."""
    for name, rotation in pki.stages.items():
        old_ids = set(pki.outgoing.get(name, ()))
        old_ids.discard(rotation["new"])
        host_ids = report.trusted.get(name, ())
        if old_ids and rotation["new"] in host_ids and old_ids.isdisjoint(host_ids):
            yield Difference(Category.OLDER_KEYS, f"the rotation of {name} is finished")


def check_rotations(pki: PkiSummary, recorded: Mapping[str, Mapping[str, str]]) -> Iterator[Finding]:
    """Report stages that the cluster has recorded and pki has not reached. The hosts may not show them yet."""
    for name, rotation in recorded.items():
        if rotation["new"] in pki.lost:
            continue
        stage = rotation["stage"]
        is_only_added = stage != _rotation.ADD and pki.stages.get(name) == {**rotation, "stage": _rotation.ADD}
        if is_only_added or rotation["new"] not in pki.generations.get(name, ()):
            yield Finding(
                ERROR,
                f"{pki.directory} is older than the cluster: the rotation of {name} is at the stage {stage}",
                f"{GET_PKI}. If no copy is left, delete {_claim.RECORDS} on all masters and etcd members",
                category=Category.OLDER_KEYS,
            )


def describe_foreign_records(pki: PkiSummary, hosts: Sequence[str]) -> Finding:
    """Return the finding for hosts whose records were signed with a key that pki lacks."""
    return Finding(
        ERROR,
        f"{pki.directory} is older than the cluster: another key has signed the records on {show_hosts(hosts)}",
        f"{GET_PKI}. If this directory is the right one, delete {_claim.RECORDS} there. {REBUILD}",
        category=Category.OLDER_KEYS,
    )


def describe_newer_storage(pki: PkiSummary, storage_path: str) -> Finding:
    """Return the finding for older keys that a restore has left in pki, although no API server runs with them."""
    return Finding(
        ERROR,
        f"{pki.directory} has older keys than {storage_path}",
        "Move the directory away. The next run fetches the newer keys",
        category=Category.OLDER_KEYS,
    )


def check_token_versions(
    pools: Mapping[str, Pool], masters: Sequence[HostReport], *, recorded: Mapping[str, int]
) -> Iterator[Finding]:
    """Report pools whose replaced or deleted token the inventory would make valid again."""
    for name, pool in pools.items():
        known_versions = [(recorded.get(name, 0), f"in {_tokens.FILE}")]
        for master in masters:
            master_versions = master.pools.get("token_versions", {})
            known_versions.append((master_versions.get(name, 0), f"on {master.host}"))
        version, where = max(known_versions)
        if pool["token_version"] < version:
            yield Finding(
                ERROR,
                f"The pool {name} has token_version {pool['token_version']} in the inventory, but {version} {where}. "
                "A token that was replaced or deleted would be valid again",
                f"Your inventory may be outdated. Set token_version to {version}, unless the pool is to stay deleted",
                category=Category.OLDER_TOKEN,
            )
