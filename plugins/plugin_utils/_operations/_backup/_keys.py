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

from ....module_utils._problem import show_name
from ..._common import _local
from ..._common._formats import _vault
from ..._state._pki import _archive, _authority
from ..._state._remote import _client, _state
from . import _encryption, _snapshot

_KEY_FILES = (_authority.ENCRYPTION_KEYS, _authority.FORMER_ENCRYPTION_KEYS)
_ARCHIVE_GLOB = "*.pki.vault"
_READ_ERRORS = (_archive.ArchiveError, _vault.VaultError, _client.StorageError, _local.LocalError, OSError)

PkiFiles = Mapping[str, bytes]
"""Files of pki, by their names in it."""


@dataclasses.dataclass(frozen=True)
class KeySource:
    """A copy of pki that may have keys. It is read only if the sources before it lack a key."""

    name: str
    read: Callable[[], PkiFiles]


@dataclasses.dataclass(frozen=True)
class KeySearch:
    """The result of a search for keys.

    Attributes:
        keys: those that were found, by name. Each has decrypted a sample value of the snapshot.
        found_in: where each of them was found, by name.
        missing: the required keys that were not found.
        unproved: keys that have the name of a missing one, but decrypt none of its samples.
        searched: the sources that were read.
        problems: a sentence for each source or file that could not be read, and for each unproved key.
    """

    keys: dict[str, _encryption.EncryptionKey] = dataclasses.field(default_factory=dict)
    found_in: dict[str, str] = dataclasses.field(default_factory=dict)
    missing: list[_snapshot.RequiredKey] = dataclasses.field(default_factory=list)
    unproved: dict[str, _encryption.EncryptionKey] = dataclasses.field(default_factory=dict)
    searched: list[str] = dataclasses.field(default_factory=list)
    problems: list[str] = dataclasses.field(default_factory=list)


def iter_pki_directory(directory: str) -> Iterator[KeySource]:
    """Yield the directory pki itself as a source."""
    yield KeySource(directory, functools.partial(_read_directory, directory))


def iter_local_archives(directories: Iterable[str], *, passphrase: str) -> Iterator[KeySource]:
    """Yield the archives of the playbook backup in directories of the control node, the newest first."""
    paths: set[Path] = set()
    for directory in directories:
        paths.update(Path(directory).resolve().glob(_ARCHIVE_GLOB))
    for path in sorted(paths, key=lambda archive: (archive.name, archive), reverse=True):
        yield KeySource(str(path), functools.partial(_read_archive, path, passphrase))


def iter_storage_archives(storage: _client.BackupStorage, *, passphrase: str) -> Iterator[KeySource]:
    """Yield the archives in the backup storage, the newest first. If it fails, yield a source that raises the error."""
    try:
        names = storage.list_files()
    except _client.StorageError as error:
        yield KeySource(storage.path, functools.partial(_raise, error))
        return
    archive_names = [name for name in names if _state.ARCHIVE_NAME.fullmatch(name)]
    for name in sorted(archive_names, reverse=True):
        yield KeySource(f"{name} in {storage.path}", functools.partial(_read_from_storage, storage, name, passphrase))


def find_keys(
    required_keys: Sequence[_snapshot.RequiredKey], sources: Iterable[KeySource], *, passphrases: Sequence[str]
) -> KeySearch:
    """Read one source after the other, until all required keys of the provider secretbox are found.

    Args:
        required_keys: the keys that encrypt values of a snapshot.
        sources: where to look.
        passphrases: those to try for encrypted files of pki, pki_passphrase first.
    """
    search = KeySearch(missing=list(required_keys))
    first_by_name: dict[str, tuple[_encryption.EncryptionKey, str]] = {}
    remaining_sources = iter(sources)
    # Check before the next source is taken, because taking it may contact the backup storage.
    while any(required.provider == _encryption.SECRETBOX for required in search.missing):
        source = next(remaining_sources, None)
        if source is None:
            break
        candidates = _read_keys(source, search, passphrases=passphrases)
        for candidate in candidates:
            first_by_name.setdefault(candidate.name, (candidate, source.name))
        for required in list(search.missing):
            key = _find_matching_key(required, candidates)
            if key:
                search.keys[required.name] = key
                search.found_in[required.name] = source.name
                search.missing.remove(required)

    for required in search.missing:
        if required.provider == _encryption.SECRETBOX and required.name in first_by_name:
            key, source_name = first_by_name[required.name]
            search.unproved[key.name] = key
            search.problems.insert(0, _explain_unproved_key(required, source_name))
    return search


def _explain_unproved_key(required: _snapshot.RequiredKey, source: str) -> str:
    sample = show_name(required.sample.path.removeprefix("/registry/"))
    return (
        f"{source} has a key {show_name(required.name)}, but it does not decrypt {sample}. "
        "Either that object is damaged, or this is another key with the same name."
    )


def _find_matching_key(
    required: _snapshot.RequiredKey, candidates: Iterable[_encryption.EncryptionKey]
) -> _encryption.EncryptionKey | None:
    samples = [required.sample, *required.spare_samples]
    for key in candidates:
        if any(_encryption.decrypt(sample.content, key) is not None for sample in samples):
            return key
    return None


def _read_keys(source: KeySource, search: KeySearch, *, passphrases: Sequence[str]) -> list[_encryption.EncryptionKey]:
    """Return the current and former keys of a source. Note in the search that it was read, or why it was not."""
    try:
        files = source.read()
    except _READ_ERRORS as error:
        search.problems.append(f"{source.name} cannot be read: {str(error).rstrip('.')}.")
        return []
    search.searched.append(source.name)

    keys = []
    for name in _KEY_FILES:
        if name not in files:
            continue
        try:
            entries = json.loads(_vault.decrypt_with_any(files[name], passphrases))
            keys += [_encryption.EncryptionKey.from_entry(entry) for entry in entries]
        except _vault.VaultError as error:
            search.problems.append(f"{name} in {source.name} cannot be read: {error}.")
        except (ValueError, KeyError, TypeError):
            search.problems.append(f"{name} in {source.name} is not a list of keys.")
    return keys


def _read_directory(directory: str) -> PkiFiles:
    files = {}
    for name in _KEY_FILES:
        content = _local.read(os.path.join(directory, name))
        if content:
            files[name] = content
    return files


def _read_archive(path: Path, passphrase: str) -> PkiFiles:
    return _archive.open_archive(_local.read(str(path)) or b"", passphrase)


def _read_from_storage(storage: _client.BackupStorage, name: str, passphrase: str) -> PkiFiles:
    # An archive that is not encrypted would do no harm here: its keys count only if they decrypt.
    archive = _vault.decrypt(storage.read(name), passphrase)
    files = _archive.unpack(archive, below="")
    return {path.removeprefix("pki/"): content for path, content in files.items()}


def _raise(error: Exception) -> PkiFiles:
    raise error
