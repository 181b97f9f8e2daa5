# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the keys that encrypt the snapshots in the backup storage.

Their file has one line for each generation, the oldest first. A rotation appends a line, and none is ever removed.
"""

from __future__ import annotations

import os
import re
import secrets
import time
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from ....module_utils import _timestamp
from ..._common import _local
from ..._common._formats import _vault
from . import _authority

KEY_BYTES = 32
LINE = re.compile(rf"{_timestamp.PATTERN} [0-9a-f]{{64}} [0-9a-f]{{64}}")


class SnapshotKeys(NamedTuple):
    """One generation of the keys.

    Attributes:
        created: The time in UTC, as in the name of a snapshot.
        backup: The key of the playbook backup. It never leaves the control nodes.
        members: The key of the uploads of the members.
    """

    created: str
    backup: str
    members: str

    def __repr__(self) -> str:
        return f"SnapshotKeys(created={self.created!r})"


def parse(content: bytes, passphrases: Sequence[str], *, place: str) -> list[SnapshotKeys]:
    """Return the generations in a file, the oldest first. C(place) names the file in an error."""
    try:
        lines = _local.decode_text(_vault.decrypt_with_any(content, passphrases)).splitlines()
    except _vault.VaultError as error:
        raise _authority.AuthorityError(f"The file {place} cannot be used: {error}.") from None
    if not all(LINE.fullmatch(line) for line in lines):
        raise _authority.AuthorityError(
            f"The file {place} cannot be used: it is damaged. Move it away, so that the backup storage replaces it."
        )
    return sorted(SnapshotKeys(*line.split()) for line in lines)


def read(directory: str, *passphrases: str) -> list[SnapshotKeys]:
    """Return the generations in a pki directory, the oldest first. There are none without their file."""
    path = os.path.join(directory, _authority.SNAPSHOT_KEYS)
    return parse(_local.read(path) or b"", passphrases, place=path)


def write(directory: str, generations: Iterable[SnapshotKeys], passphrase: str) -> None:
    text = "".join(" ".join(keys) + "\n" for keys in sorted(generations))
    _local.write_private(os.path.join(directory, _authority.SNAPSHOT_KEYS), _vault.encrypt(text.encode(), passphrase))


def add_generation(directory: str, passphrase: str) -> None:
    """Create new keys. They are newer than all others, also if the clock is behind."""
    generations = read(directory, passphrase)
    created = time.time()
    if generations:
        previous = _timestamp.parse_timestamp(generations[-1].created, suffix="") or 0
        created = max(created, previous + 1)
    keys = SnapshotKeys(
        created=_timestamp.format_timestamp(created),
        backup=secrets.token_hex(KEY_BYTES),
        members=secrets.token_hex(KEY_BYTES),
    )
    write(directory, [*generations, keys], passphrase)
