# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the encrypted copy of pki in the records of a cluster.

A cluster has one only if nothing else shares its keys: no backup storage, and no pki in Git. The passphrase never
reaches a host, so a host can neither read the copy nor forge one.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
import secrets
from collections.abc import Iterable
from typing import TYPE_CHECKING, TypedDict

from ..._common import _git
from ..._common._formats import _cipher
from ..._common._run_files import _run_folder
from . import _archive, _authority, _generations, _passphrases

if TYPE_CHECKING:
    from ._key_sources import KeySources


class KeyCopy(TypedDict):
    """The encrypted C(content), or an empty text.

    Attributes:
        number: It grows with each change.
        digest: That of the files. They have random keys, so it helps nobody to guess anything.
        salt: With the passphrase, it gives the secret that encrypts.
    """

    number: int
    digest: str
    salt: str
    content: str


def create_empty(number: int = 0) -> KeyCopy:
    return KeyCopy(number=number, digest="", salt="", content="")


def update(stored: KeyCopy, sources: KeySources, *, pki: str, passphrase_change: str, renews: bool) -> KeyCopy:
    """Return the copy that the cluster should have. Masters must have confirmed pki.

    Args:
        stored: The copy that it has.
        sources: The settings of the run.
        pki: The directory with the keys.
        passphrase_change: The ID of the last change of the passphrases. A pki that lacks it would accept a retired one.
        renews: Whether to encrypt the same files again, because the passphrase may be another one by now.
    """
    if not _is_wanted(sources, pki=pki):
        return create_empty(stored["number"] + 1) if stored["content"] else stored

    files = _archive.read_directory(pki)
    digest = hashlib.sha256(repr(sorted(files.items())).encode()).hexdigest()
    if not renews and (digest == stored["digest"] or not _run_folder.claim(f"key-copy-{digest}")):
        return stored
    if _generations.find_missing_files(files) or passphrase_change not in ("", *_passphrases.list_change_ids(files)):
        return stored

    passphrase = next(sources.list_passphrases(), "")
    if not passphrase or _passphrases.is_retired(passphrase, files):
        return stored
    salt = secrets.token_hex(16)
    content = _cipher.encrypt(_archive.pack(files), _cipher.derive_secret(passphrase, salt=salt))
    return KeyCopy(number=stored["number"] + 1, digest=digest, salt=salt, content=content)


def _is_wanted(sources: KeySources, *, pki: str) -> bool:
    if not sources.read_setting("pki_copy_on_masters") or sources.read_setting("cluster_remote"):
        return False
    return not _git.is_tracked(pki, _authority.SIGNING_KEY)


def find_in_document(text: str) -> list[KeyCopy]:
    """Return the copy in a document that the run cannot verify, if it has one. A host may have returned anything."""
    with contextlib.suppress(KeyError, OverflowError, RecursionError, TypeError, ValueError):
        fields = json.loads(text)["key_copy"]
        copy = KeyCopy(
            number=int(fields["number"]), digest="", salt=str(fields["salt"]), content=str(fields["content"])
        )
        if copy["content"] and (copy["salt"] + copy["content"]).isascii():
            return [copy]
    return []


def decrypt(copy: KeyCopy, passphrases: Iterable[str]) -> dict[str, bytes] | None:
    """Return the files of pki, or None if no passphrase opens them."""
    if not copy["content"]:
        return None
    candidates = (_cipher.derive_secret(passphrase, salt=copy["salt"]) for passphrase in passphrases)
    packed = _cipher.decrypt(copy["content"], candidates)
    return _archive.unpack(packed) if packed else None
