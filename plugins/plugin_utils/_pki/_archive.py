# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: saves the authorities and keys of the control node in one encrypted file.

It is a compressed tar archive in the format of ansible-vault. So it can be restored with the passphrase and any installation of Ansible.
"""

from __future__ import annotations

import gzip
import io
import os
import re
import tarfile
from collections.abc import Iterable, Iterator, Mapping

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _generations, _vault

NAME = re.compile(r"\d{8}T\d{6}Z\.pki\.vault")


class ArchiveError(Exception):
    """An archive could not be created, or its content is wrong."""


def files_of(directory: str) -> dict[str, bytes]:
    """Content of all files below a directory, by relative path. Links are followed. Locks and temporary files are skipped."""
    return dict(_files(directory))


def _files(directory: str) -> Iterator[tuple[str, bytes]]:
    for folder, folders, names in os.walk(directory, followlinks=True):
        folders.sort()
        for name in sorted(names):
            if not name.startswith("."):
                path = os.path.join(folder, name)
                with open(path, "rb") as file:
                    yield os.path.relpath(path, directory), file.read()


def packed(files: Mapping[str, bytes], *, below: str = "pki/") -> bytes:
    """The files as a compressed tar archive. The same files always result in the same bytes."""
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for name, content in sorted(files.items()):
            entry = tarfile.TarInfo(below + name)
            entry.size, entry.mode = len(content), 0o600
            archive.addfile(entry, io.BytesIO(content))
    return gzip.compress(buffer.getvalue(), mtime=0)


def unpacked(content: bytes, *, below: str = "pki/") -> dict[str, bytes]:
    """The files of an archive, by relative path."""
    files: dict[str, bytes] = {}
    try:
        with tarfile.open(fileobj=io.BytesIO(content), mode="r:gz") as archive:
            for entry in archive.getmembers():
                file = archive.extractfile(entry) if entry.isfile() and entry.name.startswith(below) else None
                if file is None:
                    raise ArchiveError(f"It holds {entry.name}, which is not a file below pki.")
                files[entry.name.removeprefix(below)] = file.read()
    except (tarfile.TarError, OSError, EOFError) as error:
        raise ArchiveError(f"It cannot be unpacked: {error}.") from None
    return files


def encrypted(files: Mapping[str, bytes], passphrase: str) -> bytes:
    if not _vault.stripped(passphrase):
        raise ArchiveError("The passphrase is only white space. Correct pki_archive_passphrase.")
    return _vault.encrypted(packed(files), passphrase)


def decrypted(content: bytes, passphrase: str) -> bytes:
    try:
        return _vault.decrypted(content, passphrase)
    except _vault.VaultError as error:
        raise ArchiveError(str(error)) from None


def open_archive(content: bytes, passphrase: str) -> dict[str, bytes]:
    """Decrypt an archive and return its files."""
    return unpacked(decrypted(content, passphrase))


def expired(names: Iterable[str], keep: int, *, new: str = "") -> list[str]:
    """Names of the archives beyond the newest ones. 0 keeps all. The one that was just saved, C(new), is the newest also if the clock is behind."""
    return sorted(filter(NAME.fullmatch, names), key=lambda name: (name == new, name))[:-keep] if keep else []


def replaceable(archives: Mapping[str, Mapping[str, bytes]], *, among: Iterable[str], pki_passphrase: str) -> list[str]:
    """Which of some archives can be deleted, because one that stays has all their keys. Snapshots in any place may need these keys.

    Args:
        archives: the files of each archive that can be opened, by name. Others are never deleted.
        among: the names of those that have expired.
        pki_passphrase: encrypts the keys in them.
    """
    candidates, found = sorted(archives.keys() & among, reverse=True), []
    kept = [files for name, files in archives.items() if name not in candidates]
    for name in candidates:
        if any(_generations.can_replace(files, archives[name], pki_passphrase) for files in kept):
            found.append(name)
        else:
            kept.append(archives[name])
    return sorted(found)
