# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: tells from the files of two copies of pki whether one is older than the other. No clock is asked.

A rotation gives a CA or key its next generation, and keeps a trace of the former one. A file that cannot be read proves nothing.

C(_witness/_pki_summary.py) compares pki with hosts instead, by the IDs that hosts know. Those differ: an encryption key counts here by its secret,
and there by its name. The remote stores these IDs and the records those, so neither can change.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import hashlib
import json
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _rotation, _vault, _x509

Files = Mapping[str, bytes]
"""The content of the files of pki, by their names in it."""

ADDED, USED, ALONE = range(3)
"""How far the newest generation has replaced the former one."""

_ERRORS = (_vault.VaultError, _x509.X509Error, AttributeError, LookupError, TypeError, ValueError)


@dataclasses.dataclass(frozen=True)
class Generation:
    """The state of one CA or key. C(known) has the IDs of the newest generation and of the former ones."""

    newest: str
    known: frozenset[str]
    stage: int


@dataclasses.dataclass(frozen=True)
class Keys:
    """What a copy of pki has.

    Attributes:
        generations: by the name that a rotation gives the CA or key.
        parts: the files without which a cluster cannot be repaired. A program that signs counts as the key of its CA.
    """

    generations: Mapping[str, Generation]
    parts: frozenset[str]

    @property
    def known(self) -> frozenset[str]:
        return frozenset().union(*(one.known for one in self.generations.values()))


def of(files: Files, passphrase: str) -> Keys:
    """C(passphrase) is pki_passphrase."""
    readers = {name: functools.partial(_of_authority, files, name) for name in _model.ALL_AUTHORITIES}
    readers[_rotation.SERVICE_ACCOUNT] = functools.partial(_of_signing_key, files, passphrase)
    readers[_rotation.ENCRYPTION] = functools.partial(_of_encryption_keys, files, passphrase)
    generations = {}
    for name, read in readers.items():
        with contextlib.suppress(*_ERRORS):
            generations[name] = read()
    return Keys(generations, frozenset(_needed(files)).difference(missing(files)))


def missing(files: Files) -> list[str]:
    """The files that a complete copy would have."""
    signing = {f"{name}/{_authority.KEY}" for name in _model.ALL_AUTHORITIES if f"{name}/{_authority.PROGRAM}" in files}
    return [name for name in _needed(files) if name not in files and name not in signing]


def behind(ours: Keys, theirs: Keys, *, seen: Collection[str] = ()) -> list[str]:
    """What our copy lacks, or has in an older state than theirs. Empty also for the copies of two clusters.

    Args:
        ours: the copy to judge.
        theirs: the copy to compare it with.
        seen: further IDs that came before theirs. pki itself remembers only one former key for tokens.
    """
    reasons = [f"{name} is missing" for name in sorted(theirs.parts - ours.parts)]
    for name, own in ours.generations.items():
        if (other := theirs.generations.get(name)) is None:
            continue
        if other.newest not in own.known and (own.newest in other.known or own.newest in seen):
            reasons.append(f"{name} is from before a rotation")
        elif other.newest == own.newest and own.stage < other.stage:
            reasons.append(f"{name} is from the middle of a rotation")
    return reasons


def can_replace(new: Files, old: Files, passphrase: str) -> bool:
    """Whether a copy is as complete and as new as another one, and decrypts every snapshot that the other one decrypts."""
    for name in (_authority.ENCRYPTION_KEYS, _authority.FORMER_ENCRYPTION_KEYS):
        try:
            if old.get(name) not in (None, new.get(name)) and not _ids(_entries(old, name, passphrase)) <= _secrets(
                new, passphrase
            ):
                return False
        except _ERRORS:
            return False
    return not behind(of(new, passphrase), of(old, passphrase))


def _needed(files: Files) -> list[str]:
    has_pools = any(name.startswith(f"{_model.POOLS}/") for name in files)
    authorities = _model.ALL_AUTHORITIES if has_pools else _model.AUTHORITIES
    return [
        *(f"{authority}/{name}" for authority in authorities for name in (_authority.CERTIFICATE, _authority.KEY)),
        *([_authority.TOKEN_KEY] if has_pools else []),
        _authority.SIGNING_KEY,
        _authority.SIGNING_TRUSTED,
        _authority.ENCRYPTION_KEYS,
    ]


def _of_authority(files: Files, authority: str) -> Generation:
    def ids(name: str) -> list[str]:
        content = files.get(f"{authority}/{name}")
        return [_x509.fingerprint(one) for one in _x509.read_bundle(content)] if content else []

    signing, trusted, former = ids(_authority.CERTIFICATE)[0], ids(_authority.TRUSTED), ids(_authority.FORMER)
    # Until it is trusted, the next CA is only an offer of the user.
    if following := [one for one in ids(_authority.NEXT_CERTIFICATE)[:1] if one in trusted]:
        return Generation(following[0], frozenset([*following, signing, *former]), ADDED)
    # rotation.json alone would mislead: a repair sets it back to the stage use, but trusts no former CA again.
    is_running = authority in json.loads(files.get(_rotation.RUNNING) or b"{}")
    trusts_former = is_running and any(one in former and one != signing for one in trusted)
    return Generation(signing, frozenset([signing, *former]), USED if trusts_former else ALONE)


def _of_signing_key(files: Files, passphrase: str) -> Generation:
    *trusted, _rest = _authority.public_keys(files[_authority.SIGNING_TRUSTED]).split(_rotation.PEM_END)
    ids = [_digest(one + _rotation.PEM_END) for one in trusted]
    stage = ALONE if len(ids) == 1 else ADDED if _authority.NEXT_SIGNING_KEY in files else USED
    former = (
        _id_of_key(files[_authority.FORMER_SIGNING_KEY], passphrase) if _authority.FORMER_SIGNING_KEY in files else ""
    )
    return Generation(ids[-1], frozenset(filter(None, [*ids, former])), stage)


@functools.cache  # decrypting a key is slow on purpose, and many archives have the same
def _id_of_key(pem: bytes, passphrase: str) -> str:
    try:
        return _digest(_x509.public_pem(_x509.read_private_key(pem, passphrase).public_key()))
    except _x509.X509Error:
        return ""


def _of_encryption_keys(files: Files, passphrase: str) -> Generation:
    entries = _entries(files, _authority.ENCRYPTION_KEYS, passphrase)
    former = _ids(_entries(files, _authority.FORMER_ENCRYPTION_KEYS, passphrase))
    newest = max(entries, key=lambda entry: float(entry.get("created", 0)))
    # A dropped key that was put back for a snapshot is in both files.
    stage = ADDED if newest is not entries[0] else ALONE if _ids(entries[1:]) <= former else USED
    return Generation(_digest(newest["secret"]), _ids(entries) | former, stage)


def _secrets(files: Files, passphrase: str) -> frozenset[str]:
    names = (_authority.ENCRYPTION_KEYS, _authority.FORMER_ENCRYPTION_KEYS)
    return _ids(entry for name in names for entry in _entries(files, name, passphrase))


def _entries(files: Files, name: str, passphrase: str) -> list[dict[str, Any]]:
    return list(json.loads(_vault.decrypted(files.get(name, b"[]"), passphrase)))


def _ids(entries: Iterable[Mapping[str, Any]]) -> frozenset[str]:
    return frozenset(_digest(entry["secret"]) for entry in entries)


def _digest(text: str) -> str:
    return hashlib.sha256(text.strip().encode()).hexdigest()
