# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a drill proves.

The control node reads the snapshot itself, and decrypts one value for each key. The throwaway etcd has to have the same values. So only their digests
come from the host, and no key goes there.
"""

from __future__ import annotations

import collections
import dataclasses
import hashlib
import itertools
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import _encryption, _keys, _snapshot
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._drill import _authorities
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _archive, _authority
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote import _client

SECRETS = "secrets"
HOUR = 3600


class DrillError(Exception):
    """The backup would not restore the cluster. The message says why, and what to do."""


@dataclasses.dataclass(frozen=True)
class Content:
    """What a snapshot has.

    Attributes:
        objects: number of the objects of Kubernetes.
        secrets: number of the Secrets among them.
        needs: the keys that encrypt them.
        digests: SHA-256 of some values, by their paths: the sample of each need, and one Secret.
    """

    objects: int
    secrets: int
    needs: Sequence[_snapshot.Need]
    digests: Mapping[str, str]


@dataclasses.dataclass(frozen=True)
class Keys:
    """What the archives have.

    Attributes:
        archive: the newest one.
        authorities: the CAs in it.
        places: the archive that has each key of the snapshot, by the name of the key.
        foreign: the keys of an encryption configuration of the user, which no archive has.
    """

    archive: str
    authorities: Sequence[str]
    places: Mapping[str, str]
    foreign: Sequence[_snapshot.Need]


def content_of(path: Path) -> Content:
    resources: collections.Counter[str] = collections.Counter()
    samples: list[_snapshot.Value] = []

    def counted() -> Iterator[_snapshot.Value]:
        for value in _snapshot.values(path):
            resources[value.resource] += 1
            if value.resource == SECRETS and not samples:
                samples.append(value)
            yield value

    needs = _snapshot.needs(counted())
    if not (objects := resources.total() - resources[""]):
        raise DrillError("It has no Kubernetes object. Run backup when the API servers run.")
    digests = {
        one.path: hashlib.sha256(one.content).hexdigest() for one in (*samples, *(need.sample for need in needs))
    }
    return Content(objects=objects, secrets=resources[SECRETS], needs=needs, digests=digests)


def keys_for(
    content: Content,
    archives: Iterable[_keys.Place],
    *,
    current: _authority.AuthorityStore,
    passphrase: str,
    own_encryption: bool,
) -> Keys:
    """Check the newest archive, and decrypt a value with each key.

    Args:
        content: of the snapshot.
        archives: the newest first.
        current: the folder pki. No key is taken from it.
        passphrase: of the keys in an archive.
        own_encryption: whether the API servers have an encryption configuration of the user.
    """
    older = iter(archives)
    if (newest := next(older, None)) is None:
        raise DrillError(
            "The backup has no archive of the CAs and keys. If the control node is lost, nobody can restore the cluster or read its Secrets. "
            "Set pki_archive_passphrase, and run backup."
        )
    try:
        files = newest.read()
    except (_archive.ArchiveError, _authority.AuthorityError, _client.StorageError, OSError) as error:
        raise DrillError(
            f"The archive {newest.name} cannot be opened: {str(error).rstrip('.')}. Correct pki_archive_passphrase, or run backup."
        ) from None
    if problems := _authorities.problems(files, current=current, passphrase=passphrase):
        raise DrillError(f"A restore cannot use the archive {newest.name}. {' '.join(problems)} Run backup.")
    search = _keys.find(
        content.needs, itertools.chain([_keys.Place(newest.name, lambda: files)], older), passphrases=[passphrase]
    )
    if missing := [
        one_line(need.name) for need in search.missing if need.provider == _encryption.SECRETBOX and not own_encryption
    ]:
        what = f"No archive has the key {', '.join(missing)}, which encrypts values in the snapshot."
        raise DrillError(" ".join([what, *search.problems, "Run backup, which saves a snapshot with its keys."]))
    return Keys(
        archive=newest.name, authorities=_authorities.authorities(current), places=search.places, foreign=search.missing
    )


def check_answer(content: Content, answer: Mapping[str, Any], *, host: str) -> None:
    """Raise an error unless the throwaway etcd has what the file has. C(answer) is from a host, and may be anything."""
    if answer.get("objects") != content.objects:
        what = f"has {one_line(str(answer.get('objects')))} objects, but the snapshot has {content.objects}"
    elif answer.get("digests") != content.digests:
        what = "has returned other values than the snapshot has"
    else:
        return
    raise DrillError(
        f"The throwaway etcd on {host} {what}. Try another member with --limit. If it fails too, run backup."
    )


def unproved(keys: Keys) -> list[str]:
    return [
        f"Not proved: the key {one_line(need.name)} of the provider {need.provider} is in no archive. Keep and test a copy of it yourself."
        for need in keys.foreign
    ]


def statement(content: Content, keys: Keys) -> list[str]:
    """What was decrypted, and what the newest archive has."""
    lines = [
        f"The key {one_line(need.name)} from {keys.places[need.name]} decrypts {'a Secret' if SECRETS in need.resources else 'an object'}."
        for need in content.needs
        if need not in keys.foreign
    ]
    if not content.secrets:
        lines.append("The snapshot has no Secret, so none was decrypted.")
    elif plain := content.secrets - sum(need.resources.get(SECRETS, 0) for need in content.needs):
        lines.append(f"Secrets that are not encrypted, and need no key: {plain} of {content.secrets}.")
    archive = f"{keys.archive} has the CAs {', '.join(keys.authorities)}, the service account signing key and the encryption keys."
    return [*lines, *unproved(keys), archive]


def age(seconds: float) -> str:
    if seconds < 2 * HOUR:
        return f"{max(seconds, 0) // 60:.0f} min"
    return f"{seconds // HOUR:.0f} h" if seconds < 48 * HOUR else f"{seconds // (24 * HOUR):.0f} days"
