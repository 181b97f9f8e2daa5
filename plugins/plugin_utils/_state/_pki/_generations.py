# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds out which of two copies of pki_directory is older, without using a clock.

A rotation gives a CA or key its next generation, and keeps a trace of the former one. A file that cannot be read proves
nothing.

C(_state/_witness/_pki_summary.py) compares the directory with hosts instead, by other IDs: it identifies an encryption key by
its name, and this file by its secret. Neither can change, because the backup storage holds these IDs, and the records
hold those.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import hashlib
import json
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ....module_utils._pki import _model
from ..._common._formats import _vault, _x509
from . import _authority, _rotation

Files = Mapping[str, bytes]
"""The content of the files of pki, by their names in it."""

ADDED, USED, DROPPED = range(3)
"""The last stage of its rotation that the newest generation has passed."""

PASSPHRASE = "passphrase"

_ERRORS = (_vault.VaultError, _x509.X509Error, AttributeError, LookupError, TypeError, ValueError)


@dataclasses.dataclass(frozen=True)
class Generation:
    """The state of one CA or key. C(known) has the IDs of the newest generation and of the former ones."""

    newest: str
    known: frozenset[str]
    stage: int


@dataclasses.dataclass(frozen=True)
class PkiGenerations:
    """The CAs and keys in one copy of pki_directory.

    Attributes:
        generations: by the name that a rotation gives the CA or key. The passphrases have generations too.
        parts: the files without which a cluster cannot be repaired. A program that signs counts as the key of its CA.
    """

    generations: Mapping[str, Generation]
    parts: frozenset[str]

    @property
    def known(self) -> frozenset[str]:
        """The IDs of all generations of all CAs and keys."""
        ids: set[str] = set()
        for generation in self.generations.values():
            ids.update(generation.known)
        return frozenset(ids)


def read_generations(files: Files, passphrase: str) -> PkiGenerations:
    """Find the generation of each CA and key that can be read. C(passphrase) is pki_passphrase."""
    readers = {name: functools.partial(_read_ca_generation, files, name) for name in _model.ALL_AUTHORITIES}
    readers[_rotation.SERVICE_ACCOUNT] = functools.partial(_read_signing_key_generation, files, passphrase)
    readers[_rotation.ENCRYPTION] = functools.partial(_read_encryption_generation, files, passphrase)
    if _authority.TOKEN_KEY in files:
        stage = ADDED if _authority.NEXT_TOKEN_KEY in files else DROPPED
        readers[_rotation.POOL_TOKENS] = functools.partial(_read_history, files, _authority.TOKEN_KEY_HISTORY, stage)
    if _authority.SIGNING_KEY in files:
        readers[PASSPHRASE] = functools.partial(_read_history, files, _authority.RETIRED_PASSPHRASES, DROPPED)
    generations = {}
    for name, read in readers.items():
        with contextlib.suppress(*_ERRORS):
            generations[name] = read()
    present = frozenset(_list_required_files(files)).difference(find_missing_files(files))
    return PkiGenerations(generations, present)


def find_missing_files(files: Files) -> list[str]:
    """Return the required files that a copy lacks. A CA with an external signer needs no key."""
    available = set(files)
    for authority in _model.ALL_AUTHORITIES:
        if f"{authority}/{_authority.EXTERNAL_SIGNER}" in files:
            available.add(f"{authority}/{_authority.KEY}")
    return [name for name in _list_required_files(files) if name not in available]


def find_outdated(ours: PkiGenerations, theirs: PkiGenerations, *, seen: Collection[str] = ()) -> list[str]:
    """Return what our copy lacks, or has in an older state than theirs.

    The result is empty also for the copies of two clusters.

    Args:
        ours: the copy to judge.
        theirs: the copy to compare it with.
        seen: further IDs that came before theirs. pki itself remembers only one former key for tokens.
    """
    reasons = [f"{name} is missing" for name in sorted(theirs.parts - ours.parts)]
    for name, own in ours.generations.items():
        other = theirs.generations.get(name)
        if other is None:
            continue
        if other.newest not in own.known and (own.newest in other.known or own.newest in seen):
            reasons.append(f"{name} is from before a rotation")
        elif other.newest == own.newest and own.stage < other.stage:
            reasons.append(f"{name} is from the middle of a rotation")
    return reasons


def are_of_same_cluster(ours: PkiGenerations, theirs: PkiGenerations) -> bool:
    """Return whether two copies have had a CA in common."""
    names = ours.generations.keys() & theirs.generations.keys() & set(_model.AUTHORITIES)
    return any(ours.generations[name].known & theirs.generations[name].known for name in names)


def can_replace(new: Files, old: Files, passphrase: str) -> bool:
    """Return whether a copy is as complete and as new as another, and decrypts all snapshots that the other does."""
    for name in (_authority.ENCRYPTION_KEYS, _authority.FORMER_ENCRYPTION_KEYS):
        if name not in old or old[name] == new.get(name):
            continue
        try:
            needed_ids = _compute_secret_ids(_read_encryption_keys(old, name, passphrase))
            available_ids = _read_all_secret_ids(new, passphrase)
        except _ERRORS:
            return False
        if not needed_ids <= available_ids:
            return False
    return not find_outdated(read_generations(new, passphrase), read_generations(old, passphrase))


def _list_required_files(files: Files) -> list[str]:
    has_pools = any(name.startswith(f"{_model.POOLS}/") for name in files)
    authorities = _model.ALL_AUTHORITIES if has_pools else _model.AUTHORITIES
    names = []
    for authority in authorities:
        names += [f"{authority}/{_authority.CERTIFICATE}", f"{authority}/{_authority.KEY}"]
    if has_pools:
        names.append(_authority.TOKEN_KEY)
    return [*names, _authority.SIGNING_KEY, _authority.SIGNING_TRUSTED, _authority.ENCRYPTION_KEYS]


def _read_ca_generation(files: Files, authority: str) -> Generation:
    def read_fingerprints(name: str) -> list[str]:
        content = files.get(f"{authority}/{name}")
        if not content:
            return []
        return [_x509.fingerprint(certificate) for certificate in _x509.read_bundle(content)]

    signing = read_fingerprints(_authority.CERTIFICATE)[0]
    trusted = read_fingerprints(_authority.TRUSTED)
    former = read_fingerprints(_authority.FORMER)
    next_chain = read_fingerprints(_authority.NEXT_CERTIFICATE)
    # A user may have provided the next CA. It counts only once it is trusted.
    if next_chain and next_chain[0] in trusted:
        return Generation(next_chain[0], frozenset([next_chain[0], signing, *former]), ADDED)

    # rotation.json would mislead: it may be lost, and a repair sets it back to the stage use without new trust.
    trusts_former = any(fingerprint in former and fingerprint != signing for fingerprint in trusted)
    stage = USED if trusts_former else DROPPED
    return Generation(signing, frozenset([signing, *former]), stage)


def _read_history(files: Files, name: str, stage: int) -> Generation:
    """Read a file to which each rotation appends lines. Its name stands for the generation before the first rotation.

    This needs no passphrase, so it also works for a copy that still has a former one.
    """
    ids = [_hash_text(line) for line in (name, *files.get(name, b"").decode().split())]
    return Generation(ids[-1], frozenset(ids), stage)


def _read_signing_key_generation(files: Files, passphrase: str) -> Generation:
    trusted = _authority.normalize_public_keys(files[_authority.SIGNING_TRUSTED])
    blocks = trusted.split(_rotation.PEM_END)[:-1]
    trusted_ids = [_hash_text(block + _rotation.PEM_END) for block in blocks]
    if len(trusted_ids) == 1:
        stage = DROPPED
    elif _authority.NEXT_SIGNING_KEY in files:
        stage = ADDED
    else:
        stage = USED

    known_ids = set(trusted_ids)
    if _authority.FORMER_SIGNING_KEY in files:
        former_id = _compute_key_id(files[_authority.FORMER_SIGNING_KEY], passphrase)
        if former_id:
            known_ids.add(former_id)
    return Generation(trusted_ids[-1], frozenset(known_ids), stage)


@functools.cache  # decrypting a key is slow on purpose, and many archives have the same
def _compute_key_id(pem: bytes, passphrase: str) -> str:
    try:
        key = _x509.read_private_key(pem, passphrase)
    except _x509.X509Error:
        return ""
    return _hash_text(_x509.dump_public_key(key.public_key()))


def _read_encryption_generation(files: Files, passphrase: str) -> Generation:
    entries = _read_encryption_keys(files, _authority.ENCRYPTION_KEYS, passphrase)
    former = _compute_secret_ids(_read_encryption_keys(files, _authority.FORMER_ENCRYPTION_KEYS, passphrase))
    newest = max(entries, key=lambda entry: float(entry.get("created", 0)))
    if newest is not entries[0]:
        stage = ADDED
    elif _compute_secret_ids(entries[1:]) <= former:
        # A dropped key that was put back for a snapshot is in both files.
        stage = DROPPED
    else:
        stage = USED
    return Generation(_hash_text(newest["secret"]), _compute_secret_ids(entries) | former, stage)


def _read_all_secret_ids(files: Files, passphrase: str) -> frozenset[str]:
    current = _read_encryption_keys(files, _authority.ENCRYPTION_KEYS, passphrase)
    former = _read_encryption_keys(files, _authority.FORMER_ENCRYPTION_KEYS, passphrase)
    return _compute_secret_ids(current + former)


def _read_encryption_keys(files: Files, name: str, passphrase: str) -> list[dict[str, Any]]:
    return list(json.loads(_vault.decrypt(files.get(name, b"[]"), passphrase)))


def _compute_secret_ids(entries: Iterable[Mapping[str, Any]]) -> frozenset[str]:
    return frozenset(_hash_text(entry["secret"]) for entry in entries)


def _hash_text(text: str) -> str:
    return hashlib.sha256(text.strip().encode()).hexdigest()
