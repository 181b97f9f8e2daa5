# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which archive of a remote has the current CAs and keys, and whether a control node takes them.

Both sides are compared with their base: what the remote had when this folder last saw it. Neither a name nor the base proves which keys are newer,
because archives can be copied, and Git can put any pki beside a base. So the generations of the keys are compared too.
"""

from __future__ import annotations

import dataclasses
import hashlib
from collections.abc import Iterable, Mapping
from typing import Literal

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _generations
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _revision

PKI = "pki"
PARTS = (PKI, *_revision.SUBJECTS)

Files = Mapping[str, bytes]
"""The content of files, by their path below the folder of the cluster."""


@dataclasses.dataclass(frozen=True)
class Seal:
    """What an archive says about itself. Earlier versions write none, and ignore it.

    Attributes:
        name: under which it was written. Empty without a seal.
        returns: how often the cluster has returned to older keys on purpose.
        seen: the IDs of all generations of CAs and keys that the remote had before.
    """

    name: str = ""
    returns: int = 0
    seen: tuple[str, ...] = ()


@dataclasses.dataclass(frozen=True)
class Archive:
    """An archive of a remote. C(checksum) is that of the encrypted file, which has a random salt: only a copy has the same."""

    name: str = ""
    checksum: str = ""
    files: Files = dataclasses.field(default_factory=dict, repr=False)
    seal: Seal = Seal()


@dataclasses.dataclass(frozen=True)
class History:
    """What the archives of a remote amount to.

    Attributes:
        latest: the one that was written last. It has the records.
        current: the one with the current CAs and keys. It differs from C(latest) if that has older keys and no seal. Only masters can tell
            whether it comes from a restore that has finished, or from one that has failed.
        returns: as in a seal.
        seen: as in a seal, with those of the latest archive.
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
    """The CAs and keys of a folder, against the current ones of the remote.

    Attributes:
        is_behind: the folder lacks something, or has it in an older state.
        is_ahead: the remote has something in an older state, or has never seen it.
    """

    is_behind: bool = False
    is_ahead: bool = False


def part(files: Files, name: str) -> dict[str, bytes]:
    return {path: content for path, content in files.items() if path.partition("/")[0] == name}


def pki_of(files: Files) -> dict[str, bytes]:
    """The files of pki, by their names in it."""
    return {path.partition("/")[2]: content for path, content in part(files, PKI).items()}


def digests(files: Files) -> dict[str, str]:
    """A digest of each part that exists."""
    parts = {name: sorted(part(files, name).items()) for name in PARTS}
    return {name: hashlib.sha256(repr(found).encode()).hexdigest() for name, found in parts.items() if found}


def history(archives: Iterable[Archive], passphrase: str) -> History:
    """C(passphrase) is pki_passphrase. One archive with a seal stands for all before it."""
    found, current = History(), _generations.of({}, passphrase)
    for archive in _as_written(archives):
        own = _generations.of(pki_of(archive.files), passphrase)
        seen = found.seen.union(own.known, archive.seal.seen)
        if not archive.seal.name and _generations.behind(own, current, seen=found.seen):
            found = dataclasses.replace(found, latest=archive, seen=seen)
        else:
            found, current = History(archive, archive, max(found.returns, archive.seal.returns), seen), own
    return found


def _as_written(archives: Iterable[Archive]) -> list[Archive]:
    """In the order in which they were written, without copies."""
    first: dict[str, Archive] = {}
    for archive in sorted(archives, key=lambda one: (one.name != one.seal.name, one.name)):
        first.setdefault(archive.seal.name or archive.checksum, archive)
    return sorted(first.values(), key=lambda one: one.seal.name or one.name)


def compare(ours: Files, theirs: History, passphrase: str) -> Comparison:
    own, other = (_generations.of(pki_of(files), passphrase) for files in (ours, theirs.current.files))
    has_news = any(one.newest not in theirs.seen for name, one in own.generations.items() if name in other.generations)
    return Comparison(bool(_generations.behind(own, other, seen=theirs.seen)), has_news or bool(_generations.behind(other, own)))


def keys(
    *, local: str | None, base: str | None, remote: str | None, found: Comparison, wants_older: bool, has_returned: bool
) -> Literal["keep", "take", "conflict"]:
    """What happens to the pki of a folder.

    Args:
        local: its digest. None stands for a missing one.
        base: the digest of the base.
        remote: that of the current keys of the remote.
        found: how their generations compare.
        wants_older: whether the folder has older keys on purpose.
        has_returned: whether the cluster has returned to older keys on purpose since the base.
    """
    if remote in (None, local):
        return "keep"
    if local is None:
        return "take"
    if found.is_behind and wants_older:
        return "keep"
    if local == base and has_returned:
        return "take"
    if found.is_behind:
        return "conflict" if found.is_ahead else "take"
    if local == base:
        return "keep" if found.is_ahead else "take"
    return "keep" if remote == base else "conflict"
