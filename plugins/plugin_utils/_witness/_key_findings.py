# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds out that pki_directory is incomplete, or a copy from before a rotation or from the middle of one.

A run with it would bring back CAs, keys and tokens that were dropped, and could make Secrets unreadable.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._pki._model import POOLS
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Pool
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _tokens
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._lock import _claim
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _pool_secrets, _rotation, _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness._checkout import Keys
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness._finding import Finding, Kind
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness._testimony import Testimony

UPDATE = "Update your copy of the directory from Git, from the person who ran the last rotation, or from the newest backup archive"


def of_masters(keys: Keys, masters: Sequence[Testimony]) -> Iterator[Finding]:
    """What most masters say against the directory. If only some differ, they are the outdated ones, and the run repairs them."""
    said = {master.host: found for master in masters if (found := list(differences(keys, master)))}
    if 2 * len(said) <= len(masters):
        return
    for kind, (what, remedy) in _WORDS.items():
        if reasons := dict.fromkeys(reason for found in said.values() for own, reason in found if own == kind):
            yield Finding(kind, what.format(pki=keys.directory, hosts=show_hosts(said), reasons=" and ".join(reasons)), remedy)


def differences(keys: Keys, master: Testimony) -> Iterator[tuple[Kind, str]]:
    for authority, pem in master.certificates.items():
        content = _x509.read_content(pem, _x509.read_bundle(keys.authorities[authority]) if authority in keys.authorities else ())
        if content and not content.issuer:
            yield Kind.OTHER_AUTHORITIES, authority
    yield from _of_signing_key(keys, master)
    yield from _of_encryption_key(keys, master)
    yield from _of_pools(keys, master)
    for name, rotation in keys.stages.items():
        old = set(keys.trusted.get(name, ())).intersection(keys.generations.get(name, ())) - {rotation["new"]}
        accepted = master.trusted.get(name, ())
        if rotation["stage"] != _rotation.DROP and old and rotation["new"] in accepted and old.isdisjoint(accepted):
            yield Kind.OLDER_KEYS, f"the rotation of {name} is finished"


def _of_signing_key(keys: Keys, master: Testimony) -> Iterator[tuple[Kind, str]]:
    if master.signing and not keys.signing:
        yield Kind.MISSING_KEYS, _authority.SIGNING_KEY
    elif master.signing and master.signing not in keys.signing:
        yield Kind.OLDER_KEYS, "another key signs tokens"


def _of_encryption_key(keys: Keys, master: Testimony) -> Iterator[tuple[Kind, str]]:
    name = _rotation.ENCRYPTION
    own, key = keys.trusted.get(name, ()), next(iter(master.trusted.get(name, ())), "")
    # After the stage add the directory knows the new key, but does not use it.
    unused = own[1:] if keys.stages.get(name, {}).get("stage") == _rotation.ADD else ()
    if key and not own:
        yield Kind.MISSING_KEYS, _authority.ENCRYPTION_KEYS
    elif key and (key in unused or key not in keys.generations[name]):
        yield Kind.OLDER_KEYS, "another key encrypts Secrets"
    elif key and key not in own:
        yield Kind.NEWER_KEYS, "a key that it has dropped encrypts Secrets"


def _of_pools(keys: Keys, master: Testimony) -> Iterator[tuple[Kind, str]]:
    if not master.pools:
        return
    signs, *former = [_x509.fingerprint(one) for one in _x509.read_bundle(keys.authorities[POOLS])] if POOLS in keys.authorities else [""]
    # The replacement of an expired CA signs before masters trust it.
    knows = signs and (signs in master.pools["trusted"] or set(former).issuperset(master.pools["trusted"]))
    if not knows or keys.token_key != master.pools["token_key"]:
        yield Kind.OTHER_POOL_KEYS, POOLS


def of_records(keys: Keys, recorded: Mapping[str, Mapping[str, str]]) -> Iterator[Finding]:
    """Stages of rotations that the cluster has recorded, and that the directory has not reached. Hosts may not show them yet."""
    for name, one in recorded.items():
        only_added = one["stage"] != _rotation.ADD and keys.stages.get(name) == {**one, "stage": _rotation.ADD}
        if only_added or one["new"] not in keys.generations.get(name, ()):
            yield Finding(
                Kind.OLDER_KEYS,
                f"{keys.directory} is older than the cluster: the rotation of {name} is at the stage {one['stage']}",
                f"Restore the directory from the control node that ran this rotation. If it is lost, delete {_claim.RECORDS} on all masters and etcd members",
            )


def of_foreign_records(keys: Keys, hosts: Sequence[str]) -> Finding:
    """All that tells of the keys while no master has an API server."""
    what = f"{keys.directory} is older than the cluster: another key has signed the records on {show_hosts(hosts)}"
    return Finding(Kind.OLDER_KEYS, what, f"{UPDATE}. If this directory is the right one, delete {_claim.RECORDS} there")


def of_remote(keys: Keys, remote: str) -> Finding:
    """A restore with older keys has left them in the directory, and no API server runs with them."""
    return Finding(
        Kind.OLDER_KEYS, f"{keys.directory} has older keys than {remote}", "Move the directory away. The next run fetches the newer keys"
    )


def of_tokens(pools: Mapping[str, Pool], masters: Sequence[Testimony], *, recorded: Mapping[str, int]) -> Iterator[Finding]:
    """Pools whose replaced or deleted token the inventory would make valid again."""
    for name, pool in pools.items():
        known = [(one.pools.get("token_versions", {}).get(name, 0), f"on {one.host}") for one in masters]
        version, where = max([*known, (recorded.get(name, 0), f"in {_tokens.FILE}")])
        if pool["token_version"] < version:
            yield Finding(
                Kind.OLDER_TOKEN,
                f"The pool {name} has token_version {pool['token_version']} in the inventory, but {version} {where}. "
                "A token that was replaced or deleted would be valid again",
                f"Your inventory may be outdated. Set token_version to {version}, unless the pool is to stay deleted",
            )


_WORDS = {
    Kind.OTHER_AUTHORITIES: (
        "The certificates of {hosts} are of other CAs than those in {pki}: {reasons}",
        f"Set pki_directory to the directory with their CAs. After a rotation: {UPDATE}. To use a host for another cluster, reset it first",
    ),
    Kind.MISSING_KEYS: (
        "{pki} lacks {reasons}, which is in use on {hosts}",
        "Restore it from a backup: without it, the API servers cannot decrypt Secrets or verify tokens",
    ),
    Kind.OLDER_KEYS: ("{pki} is older than the cluster: on {hosts}, {reasons}", UPDATE),
    Kind.NEWER_KEYS: (
        "The cluster has gone back to older keys than those in {pki}: on {hosts}, {reasons}",
        "Use the directory with which it was restored. To return to these newer keys, run restore with this directory",
    ),
    Kind.OTHER_POOL_KEYS: (
        "{pki}/{reasons} lacks the CA or the token key of {hosts}, so the pools would be cut off",
        f"{UPDATE}. If it is lost, delete {_pool_secrets.RECORD} on all masters, run site, and replace the machines",
    ),
}
