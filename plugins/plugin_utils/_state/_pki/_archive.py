# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: saves the CAs and keys of the control node in one encrypted file.

It is a compressed tar archive in the format of ansible-vault. So it can be restored with the passphrase and any
installation of Ansible.
"""

from __future__ import annotations

import gzip
import io
import json
import os
import re
import tarfile
from collections.abc import Iterable, Mapping

from ....module_utils import _timestamp
from ..._common import _local
from ..._common._formats import _vault
from . import _authority, _generations

NAME_PATTERN = re.compile(rf"{_timestamp.PATTERN}\.pki\.vault")

RECORDS_FILE = ".records.json"
"""The cluster records in an archive. They are below pki, so that unpacking it overwrites no newer record."""


class ArchiveError(Exception):
    """An archive could not be created, or its content is wrong."""


def read_directory(directory: str) -> dict[str, bytes]:
    """Read all files below a directory, by relative path. Links are followed. Locks and temporary files are skipped."""
    files = {}
    for parent, subdirectories, names in os.walk(directory, followlinks=True):
        subdirectories.sort()
        for name in sorted(names):
            if name.startswith("."):
                continue
            path = os.path.join(parent, name)
            files[os.path.relpath(path, directory)] = _local.read_limited(path)
    return files


def pack(files: Mapping[str, bytes], *, below: str = "pki/") -> bytes:
    """Return the files as a compressed tar archive. The same files always result in the same bytes."""
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for name, content in sorted(files.items()):
            entry = tarfile.TarInfo(below + name)
            entry.size = len(content)
            entry.mode = 0o700 if os.path.basename(name) == _authority.EXTERNAL_SIGNER else 0o600
            archive.addfile(entry, io.BytesIO(content))
    return gzip.compress(buffer.getvalue(), mtime=0)


def unpack(content: bytes, *, below: str = "pki/") -> dict[str, bytes]:
    """Return the files of an archive, by relative path."""
    files: dict[str, bytes] = {}
    try:
        with tarfile.open(fileobj=io.BytesIO(content), mode="r:gz") as archive:
            for entry in archive:
                if entry.offset_data + entry.size > _local.MAX_FILE_BYTES:
                    raise ArchiveError(f"It holds more than {_local.MAX_FILE_BYTES >> 20} MiB.")
                is_expected = entry.isfile() and entry.name.startswith(below)
                file = archive.extractfile(entry) if is_expected else None
                if file is None:
                    raise ArchiveError(f"It holds {entry.name}, which is not a file below pki.")
                files[entry.name.removeprefix(below)] = file.read()
    except (tarfile.TarError, OSError, EOFError) as error:
        raise ArchiveError(f"It cannot be unpacked: {error}.") from None
    return files


def create_archive(files: Mapping[str, bytes], passphrase: str, *, records: Mapping[str, str] | None = None) -> bytes:
    """Pack the files of pki and the text of each record, and encrypt the result."""
    if not _vault.strip_passphrase(passphrase):
        raise ArchiveError("The passphrase is only white space. Correct pki_archive_passphrase.")
    if records:
        files = {**files, RECORDS_FILE: json.dumps(records).encode()}
    return _vault.encrypt(pack(files), passphrase)


def open_archive(content: bytes, passphrase: str) -> dict[str, bytes]:
    """Decrypt an archive and return the files of pki."""
    try:
        files = unpack(_vault.decrypt(content, passphrase))
    except _vault.VaultError as error:
        raise ArchiveError(str(error)) from None
    files.pop(RECORDS_FILE, None)
    return files


def select_expired(names: Iterable[str], keep: int, *, new: str = "") -> list[str]:
    """Return the names of all archives but the C(keep) newest ones.

    0 keeps all. The archive that was just saved, C(new), is the newest even if the clock is behind.
    """
    if not keep:
        return []
    archives = [name for name in names if NAME_PATTERN.fullmatch(name)]
    archives.sort(key=lambda name: (name == new, name))
    return archives[:-keep]


def select_deletable(
    archives: Mapping[str, Mapping[str, bytes]], *, among: Iterable[str], pki_passphrase: str
) -> list[str]:
    """Return the expired archives whose keys are all in an archive that stays.

    Snapshots in any place may need these keys.

    Args:
        archives: the files of each archive that can be opened, by name. Others are never deleted.
        among: the names of those that have expired.
        pki_passphrase: encrypts the keys in them.
    """
    candidates = sorted(archives.keys() & among, reverse=True)
    deletable = []
    kept = [files for name, files in archives.items() if name not in candidates]
    for name in candidates:
        if any(_generations.can_replace(files, archives[name], pki_passphrase) for files in kept):
            deletable.append(name)
        else:
            kept.append(archives[name])
    return sorted(deletable)
