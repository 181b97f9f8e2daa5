# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the keys that decrypt the values of a snapshot, in pki and in its archives."""

from __future__ import annotations

import dataclasses
import functools
import json
import os
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import _encryption, _snapshot
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _archive, _authority, _vault
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote import _client, _state

_FILES = (_authority.ENCRYPTION_KEYS, _authority.FORMER_ENCRYPTION_KEYS)
_ARCHIVES = "*.pki.vault"
_ERRORS = (_archive.ArchiveError, _vault.VaultError, _client.StorageError, _local.LocalError, OSError)

Files = Mapping[str, bytes]
"""Files of pki, by their names in it."""


@dataclasses.dataclass(frozen=True)
class Place:
    """A copy of pki. It is read only if the places before it lack a key."""

    name: str
    read: Callable[[], Files]


@dataclasses.dataclass(frozen=True)
class Search:
    """The result of a search for keys.

    Attributes:
        keys: those that were found, by name. Each has decrypted the sample of its need.
        places: where each of them was found, by name.
        missing: the needs for which no key was found.
        searched: the places that were read.
        problems: a sentence for each place or file that could not be read. It might have a missing key.
    """

    keys: dict[str, _encryption.Key] = dataclasses.field(default_factory=dict)
    places: dict[str, str] = dataclasses.field(default_factory=dict)
    missing: list[_snapshot.Need] = dataclasses.field(default_factory=list)
    searched: list[str] = dataclasses.field(default_factory=list)
    problems: list[str] = dataclasses.field(default_factory=list)


def in_directory(directory: str) -> Iterator[Place]:
    """The folder pki itself."""
    yield Place(
        directory, lambda: {name: content for name in _FILES if (content := _local.read(os.path.join(directory, name)))}
    )


def in_archives(folders: Iterable[str], *, passphrase: str) -> Iterator[Place]:
    """The archives of the playbook backup in folders of the control node, the newest first."""
    paths = {path for folder in folders for path in Path(folder).resolve().glob(_ARCHIVES)}
    for path in sorted(paths, key=lambda one: (one.name, one), reverse=True):
        yield Place(str(path), functools.partial(_read_archive, path, passphrase))


def in_remote(remote: _client.BackupStorage, *, passphrase: str) -> Iterator[Place]:
    """The archives of a remote, the newest first."""
    try:
        names = remote.list_files()
    except _client.StorageError as error:
        yield Place(remote.path, functools.partial(_raise, error))
        return
    for name in sorted(filter(_state.ARCHIVE_NAME.fullmatch, names), reverse=True):
        yield Place(f"{name} in {remote.path}", functools.partial(_read_remote, remote, name, passphrase))


def find(needs: Sequence[_snapshot.Need], places: Iterable[Place], *, passphrases: Sequence[str]) -> Search:
    """Read one place after the other, until each need has a key.

    Args:
        needs: of a snapshot.
        places: where to look.
        passphrases: to try for files of pki that are encrypted, pki_passphrase first.
    """
    search = Search(missing=list(needs))
    remaining = iter(places)
    while any(need.provider == _encryption.SECRETBOX for need in search.missing) and (place := next(remaining, None)):
        keys = _keys_in(place, search, passphrases=passphrases)
        for need in list(search.missing):
            if key := next((key for key in keys if _encryption.decrypt(need.sample.content, key) is not None), None):
                search.keys[need.name], search.places[need.name] = key, place.name
                search.missing.remove(need)
    return search


def _keys_in(place: Place, search: Search, *, passphrases: Sequence[str]) -> list[_encryption.Key]:
    try:
        files = place.read()
    except _ERRORS as error:
        search.problems.append(f"{place.name} cannot be read: {str(error).rstrip('.')}.")
        return []
    search.searched.append(place.name)
    keys = []
    for name in (name for name in _FILES if name in files):
        try:
            keys += [_encryption.Key.of(entry) for entry in json.loads(_decrypted(files[name], passphrases))]
        except _vault.VaultError as error:
            search.problems.append(f"{name} in {place.name} cannot be read: {error}.")
        except (ValueError, KeyError, TypeError):
            search.problems.append(f"{name} in {place.name} is no list of keys.")
    return keys


def _decrypted(content: bytes, passphrases: Sequence[str]) -> bytes:
    first, *others = [one for one in passphrases if one] or [""]
    try:
        return _vault.decrypted(content, first)
    except _vault.VaultError:
        if not others:
            raise
        return _decrypted(content, others)


def _read_archive(path: Path, passphrase: str) -> Files:
    return _archive.open_archive(path.read_bytes(), passphrase)


def _read_remote(remote: _client.BackupStorage, name: str, passphrase: str) -> Files:
    # An archive that is not encrypted would do no harm here: its keys count only if they decrypt.
    files = _archive.unpacked(_vault.decrypted(remote.read(name), passphrase), below="")
    return {path.removeprefix("pki/"): content for path, content in files.items()}


def _raise(error: Exception) -> Files:
    raise error
