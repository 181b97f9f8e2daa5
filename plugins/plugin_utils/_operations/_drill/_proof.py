# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the checks of the playbook drill, which tests that a backup can be restored.

They add to those of a restore, in _operations/_backup/_preparation.py. The archives alone have to have each key, and the throwaway etcd
has to have the values of the file. Only their digests come from the host, and no key goes there.
"""

from __future__ import annotations

import collections
import dataclasses
import hashlib
import itertools
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ....module_utils._problem import to_one_line
from ..._state._pki import _archive, _authority
from ..._state._remote import _client
from .._backup import _encryption, _keys, _snapshot
from . import _authorities

SECRETS = "secrets"


class DrillError(Exception):
    """The backup would not restore the cluster. The message says why, and what to do."""


@dataclasses.dataclass(frozen=True)
class SnapshotSummary:
    """A summary of the content of a snapshot.

    Attributes:
        objects: number of the objects of Kubernetes.
        secrets: number of the Secrets among them.
        required_keys: the keys that encrypt them.
        digests: SHA-256 of some values, by their paths: the sample of each key, and one Secret.
    """

    objects: int
    secrets: int
    required_keys: Sequence[_snapshot.RequiredKey]
    digests: Mapping[str, str]


@dataclasses.dataclass(frozen=True)
class ArchivedKeys:
    """The CAs and keys that were found in the archives.

    Attributes:
        archive: the newest archive.
        ca_names: the CAs in it.
        found_in: the archive that has each key of the snapshot, by the name of the key.
        user_keys: the keys of an encryption configuration of the user, which no archive has.
    """

    archive: str
    ca_names: Sequence[str]
    found_in: Mapping[str, str]
    user_keys: Sequence[_snapshot.RequiredKey]


def summarize_snapshot(path: Path, *, progress: _snapshot.OnProgress = None) -> SnapshotSummary:
    """Count the objects of a snapshot and choose sample values, without holding all of them in memory."""
    resources: collections.Counter[str] = collections.Counter()
    samples: list[_snapshot.StoredValue] = []

    def read_and_count() -> Iterator[_snapshot.StoredValue]:
        for value in _snapshot.read_values(path, progress=progress):
            resources[value.resource] += 1
            if value.resource == SECRETS and not samples:
                samples.append(value)
            yield value

    required_keys = _snapshot.list_required_keys(read_and_count())
    objects = resources.total() - resources[""]
    if not objects:
        raise DrillError("It has no Kubernetes object. Run backup when the API servers run.")

    samples.extend(key.sample for key in required_keys)
    digests = {sample.path: hashlib.sha256(sample.content).hexdigest() for sample in samples}
    return SnapshotSummary(objects=objects, secrets=resources[SECRETS], required_keys=required_keys, digests=digests)


def verify_keys(
    content: SnapshotSummary,
    archives: Iterable[_keys.KeySource],
    *,
    current: _authority.AuthorityStore,
    passphrase: str,
    own_encryption: bool,
) -> ArchivedKeys:
    """Check the newest archive, and decrypt a value with each key.

    Args:
        content: the summary of the snapshot.
        archives: the archives of the keys, the newest first.
        current: the directory pki. No key is taken from it.
        passphrase: the passphrase of the keys in an archive.
        own_encryption: whether the API servers have an encryption configuration of the user.
    """
    remaining_archives = iter(archives)
    newest = next(remaining_archives, None)
    if newest is None:
        raise DrillError(
            "The backup has no archive of the CAs and keys. "
            "If the control node is lost, nobody can restore the cluster or read its Secrets. "
            "Set pki_archive_passphrase, and run backup."
        )
    files = _read_archive(newest)
    problems = _authorities.find_archive_problems(files, current=current, passphrase=passphrase)
    if problems:
        raise DrillError(f"A restore cannot use the archive {newest.name}. {' '.join(problems)} Run backup.")

    already_read = _keys.KeySource(newest.name, lambda: files)
    sources = itertools.chain([already_read], remaining_archives)
    search = _keys.find_keys(content.required_keys, sources, passphrases=[passphrase])
    missing = [to_one_line(key.name) for key in search.missing if key.provider == _encryption.SECRETBOX]
    if missing and not own_encryption:
        problem = f"No archive has the key {', '.join(missing)}, which encrypts values in the snapshot."
        raise DrillError(" ".join([problem, *search.problems, "Run backup, which saves a snapshot with its keys."]))
    ca_names = _authorities.list_cas(current)
    return ArchivedKeys(archive=newest.name, ca_names=ca_names, found_in=search.found_in, user_keys=search.missing)


def _read_archive(archive: _keys.KeySource) -> _keys.PkiFiles:
    try:
        return archive.read()
    except (_archive.ArchiveError, _authority.AuthorityError, _client.StorageError, OSError) as error:
        raise DrillError(
            f"The archive {archive.name} cannot be opened: {str(error).rstrip('.')}. "
            "Correct pki_archive_passphrase, or run backup."
        ) from None


def check_answer(content: SnapshotSummary, answer: Mapping[str, Any], *, host: str) -> None:
    """Raise an error unless the throwaway etcd has what the file has. C(answer) is from a host, and may be anything."""
    if answer.get("objects") != content.objects:
        difference = f"has {to_one_line(str(answer.get('objects')))} objects, but the snapshot has {content.objects}"
    elif answer.get("digests") != content.digests:
        difference = "has returned other values than the snapshot has"
    else:
        return
    raise DrillError(
        f"The throwaway etcd on {host} {difference}. Try another member with --limit. If it fails too, run backup."
    )


def describe_untested_keys(keys: ArchivedKeys) -> list[str]:
    """Return a warning for each key that the drill cannot test."""
    return [
        f"Not proved: the key {to_one_line(key.name)} of the provider {key.provider} is in no archive. "
        "Keep and test a copy of it yourself."
        for key in keys.user_keys
    ]


def build_report(content: SnapshotSummary, keys: ArchivedKeys) -> list[str]:
    """Return the lines of the report that say what was decrypted, and what the newest archive has."""
    lines = []
    for key in content.required_keys:
        if key not in keys.user_keys:
            sample = "a Secret" if SECRETS in key.resources else "an object"
            lines.append(f"The key {to_one_line(key.name)} from {keys.found_in[key.name]} decrypts {sample}.")

    encrypted_secrets = sum(key.resources.get(SECRETS, 0) for key in content.required_keys)
    plain_secrets = content.secrets - encrypted_secrets
    if not content.secrets:
        lines.append("The snapshot has no Secret, so none was decrypted.")
    elif plain_secrets:
        lines.append(f"Secrets that are not encrypted, and need no key: {plain_secrets} of {content.secrets}.")

    lines.extend(describe_untested_keys(keys))
    ca_names = ", ".join(keys.ca_names)
    lines.append(f"{keys.archive} has the CAs {ca_names}, the service account signing key and the encryption keys.")
    return lines
