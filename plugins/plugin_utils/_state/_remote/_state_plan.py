# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which archive has the current keys, and whether a control node takes them.

The directory and the backup storage are both compared with their base: what the storage had when this directory last
saw it. Neither a name nor the base proves which keys are newer, because archives can be copied, and Git can put any pki
beside a base. So the generations of the keys are compared too.
"""

from __future__ import annotations

import dataclasses
import hashlib
from collections.abc import Iterable, Mapping
from typing import Literal

from .._pki import _authority, _generations
from .._records import _revision

PKI = "pki"
PARTS = (PKI, *_revision.SUBJECTS)
"""The parts of the state, which are compared separately: the directory pki, and each record."""

Files = Mapping[str, bytes]
"""The content of files, by their path below the directory of the cluster."""


@dataclasses.dataclass(frozen=True)
class Seal:
    """The metadata in an archive. Earlier versions write none, and ignore it. The names of the fields are stored.

    Attributes:
        name: The name under which the archive was written. Empty if it has no seal.
        returns: How often the cluster has returned to older keys on purpose.
        seen: The IDs of all generations of CAs and keys that the storage had before.
    """

    name: str = ""
    returns: int = 0
    seen: tuple[str, ...] = ()


@dataclasses.dataclass(frozen=True)
class Archive:
    """A decrypted archive of the backup storage.

    C(checksum) is that of the encrypted file. This has a random salt, so only a copy has the same checksum.
    """

    name: str = ""
    checksum: str = ""
    files: Files = dataclasses.field(default_factory=dict, repr=False)
    seal: Seal = Seal()


@dataclasses.dataclass(frozen=True)
class History:
    """A summary of all archives of the backup storage.

    Attributes:
        latest: The archive that was written last. It has the records.
        current: The archive with the current CAs and keys. It differs from C(latest) if that has older keys and no
            seal. Only masters can tell whether those come from a restore that has finished, or one that has failed.
        returns: How often the cluster has returned to older keys on purpose.
        seen: The IDs of all generations of CAs and keys in any archive.
    """

    latest: Archive = Archive()
    current: Archive = Archive()
    returns: int = 0
    seen: frozenset[str] = frozenset()

    @property
    def is_in_doubt(self) -> bool:
        return self.latest.name != self.current.name


@dataclasses.dataclass(frozen=True)
class Comparison:
    """How the local CAs and keys relate to the current ones of the backup storage. Both fields can be true.

    Attributes:
        is_behind: The directory lacks something, or has it in an older state.
        is_ahead: The storage has something in an older state, or has never seen it.
    """

    is_behind: bool = False
    is_ahead: bool = False


def select_part(files: Files, part: str) -> dict[str, bytes]:
    """Return the files that belong to one of PARTS."""
    return {path: content for path, content in files.items() if path.partition("/")[0] == part}


def extract_pki(files: Files) -> dict[str, bytes]:
    """Return the files of pki, by their paths below it."""
    return {path.partition("/")[2]: content for path, content in select_part(files, PKI).items()}


def hash_parts(files: Files) -> dict[str, str]:
    """Return a digest of each part that exists. The base stores these digests, so their format must not change."""
    digests = {}
    for part in PARTS:
        contents = sorted(select_part(files, part).items())
        if contents:
            digests[part] = hashlib.sha256(repr(contents).encode()).hexdigest()
    return digests


def hash_pki(files: Files) -> str | None:
    """Return the digest of pki, or None if it has no files."""
    return hash_parts(files).get(PKI)


def differs_only_in_snapshot_keys(local_files: Files, stored_files: Files) -> bool:
    """Return whether two copies of pki are equal but for these keys, which are merged and so cause no conflict."""
    blank = {_authority.SNAPSHOT_KEYS: b""}
    return extract_pki(local_files) | blank == extract_pki(stored_files) | blank


def build_history(archives: Iterable[Archive], pki_passphrase: str) -> History:
    """Go through the archives from the oldest to the newest. One with a seal stands for all before it."""
    history = History()
    current_keys = _generations.read_generations({}, pki_passphrase)
    for archive in _sort_originals(archives):
        keys = _generations.read_generations(extract_pki(archive.files), pki_passphrase)
        seen = history.seen.union(keys.known, archive.seal.seen)
        if not archive.seal.name and _generations.find_outdated(keys, current_keys, seen=history.seen):
            history = dataclasses.replace(history, latest=archive, seen=seen)
        else:
            returns = max(history.returns, archive.seal.returns)
            history = History(latest=archive, current=archive, returns=returns, seen=seen)
            current_keys = keys
    return history


def _sort_originals(archives: Iterable[Archive]) -> list[Archive]:
    """Return the archives in the order in which they were written, without copies."""
    originals_first = sorted(archives, key=lambda archive: (archive.name != archive.seal.name, archive.name))
    originals: dict[str, Archive] = {}
    for archive in originals_first:
        originals.setdefault(archive.seal.name or archive.checksum, archive)
    return sorted(originals.values(), key=lambda archive: archive.seal.name or archive.name)


def compare(local_files: Files, history: History, pki_passphrase: str) -> Comparison:
    """Compare the generations of the local CAs and keys with those of the backup storage."""
    local = _generations.read_generations(extract_pki(local_files), pki_passphrase)
    stored = _generations.read_generations(extract_pki(history.current.files), pki_passphrase)
    shared_names = local.generations.keys() & stored.generations.keys()
    has_unseen_keys = any(local.generations[name].newest not in history.seen for name in shared_names)
    return Comparison(
        is_behind=bool(_generations.find_outdated(local, stored, seen=history.seen)),
        is_ahead=has_unseen_keys or bool(_generations.find_outdated(stored, local)),
    )


def find_missing_ca_keys(local_files: Files, history: History) -> dict[str, bytes]:
    """Return the stored keys of those CAs that the local pki has without their key, by their paths below pki."""
    local = extract_pki(local_files)
    stored = extract_pki(history.current.files)
    keys = {}
    for path in _generations.find_missing_files(local):
        ca, name = path.split("/")
        if name == _authority.KEY and path in stored and _get_signer(local, ca) == _get_signer(stored, ca):
            keys[path] = stored[path]
    return keys


def _get_signer(pki_files: Files, ca: str) -> list[bytes]:
    """Return the PEM lines of the signing certificate of a CA. The certificates after it change during a rotation."""
    chain = pki_files.get(f"{ca}/{_authority.CERTIFICATE}", b"")
    return chain.partition(b"-----END")[0].splitlines()


def decide_keys(
    *,
    local: str | None,
    base: str | None,
    stored: str | None,
    comparison: Comparison,
    wants_older: bool,
    has_returned: bool,
) -> Literal["keep", "take", "conflict"]:
    """Decide whether the control node keeps its pki, or takes that of the backup storage.

    Args:
        local: The digest of the local pki. None stands for a missing one.
        base: The digest of pki in the base.
        stored: The digest of the current pki in the backup storage.
        comparison: How the generations of their keys compare.
        wants_older: Whether the directory has older keys on purpose.
        has_returned: Whether the cluster has returned to older keys on purpose since the base.
    """
    if stored is None or stored == local:
        return "keep"
    if local is None:
        return "take"
    if comparison.is_behind and wants_older:
        return "keep"
    if local == base and has_returned:
        return "take"
    if comparison.is_behind:
        return "conflict" if comparison.is_ahead else "take"
    if local == base:
        return "keep" if comparison.is_ahead else "take"
    return "keep" if stored == base else "conflict"
