# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the files that C(kubectl apply -f) would read, and reads them."""

from __future__ import annotations

import contextlib
import glob
import os
import stat
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ....module_utils._problem import strip_unprintable
from . import _documents
from ._model import MAX_SOURCE_BYTES, ManifestReadError, ManifestSource, ReadResult

EXTENSIONS = (".json", ".yaml", ".yml")

VAULT_GROWTH = 5
"""An encrypted file is a little more than four times as large as its content."""


def read_files(entries: Iterable[str], *, directory: str, loader: Any, result: ReadResult) -> Iterator[ManifestSource]:
    """Read the files that some paths and patterns name. What cannot be read is added to the problems of the result.

    Args:
        entries: files, directories and patterns.
        directory: where relative paths begin. Messages and plans name a file without it, so they are the same in each
            checkout.
        loader: the loader of Ansible, which has the passwords of the vault.
        result: gets the problems and warnings.
    """
    for entry in entries:
        try:
            names = _list_files(entry, directory)
        except ManifestReadError as error:
            result.add_problem(strip_unprintable(entry) or '""', error.what, error.remedy)
            continue
        if not names:
            result.warnings.append(
                f"{strip_unprintable(entry)} has no file that ends with {', '.join(EXTENSIONS)}. Subdirectories are not read."
            )
        for name in names:
            try:
                yield _read_file(os.path.join(directory, name), loader, name=strip_unprintable(name))
            except ManifestReadError as error:
                result.add_problem(strip_unprintable(name), error.what, error.remedy)


def list_paths(entries: Iterable[str], *, directory: str) -> Iterator[str]:
    """Yield the files that some paths and patterns name. Only L(read_files) reports a wrong entry."""
    for entry in entries:
        with contextlib.suppress(ManifestReadError):
            yield from (os.path.join(directory, name) for name in _list_files(entry, directory))


def _list_files(entry: str, directory: str) -> list[str]:
    names = []
    for match in _expand_pattern(entry, directory):
        names += _expand_directory(match, directory)
    return names


def _expand_pattern(entry: str, directory: str) -> list[str]:
    if not entry.strip() or not entry.isprintable():
        raise ManifestReadError("this is not a path", "Name a file or a directory")
    if entry.startswith(("http://", "https://")):
        raise ManifestReadError(
            "URLs are not read, because their content may change", "Download the file, and name its path"
        )
    name = os.path.expanduser(entry)
    path = os.path.join(directory, name)
    if os.path.lexists(path):
        return [name]
    matches = glob.glob(name.replace("[^", "[!"), root_dir=directory, include_hidden=True)
    if matches:
        return sorted(matches, key=lambda match: os.fsencode(match).split(b"/"))
    raise ManifestReadError(
        f"the control node has no {os.path.normpath(path)}", f"Correct the path. A relative one begins at {directory}"
    )


def _expand_directory(name: str, directory: str) -> list[str]:
    """Return the manifests of a directory by their names, without those of subdirectories.

    A file that is named itself may have any extension.
    """
    path = os.path.join(directory, name)
    if not os.path.isdir(path):
        return [name]
    try:
        children = sorted(os.listdir(path), key=os.fsencode)
    except OSError as error:
        raise _build_read_error(error) from None
    return [
        os.path.join(name, child)
        for child in children
        if child.endswith(EXTENSIONS) and not os.path.isdir(os.path.join(path, child))
    ]


def _build_read_error(error: OSError) -> ManifestReadError:
    return ManifestReadError(
        f"it cannot be read: {error.strerror}", "Check its permissions, and the target if it is a link"
    )


def _read_file(path: str, loader: Any, *, name: str) -> ManifestSource:
    """Read a file, and decrypt it if it is encrypted with Ansible Vault."""
    try:
        status = os.stat(path)
        if not stat.S_ISREG(status.st_mode):
            raise ManifestReadError(
                "it is not a regular file, so it could not be read twice", "Save the manifests in a file"
            )
        if status.st_size > MAX_SOURCE_BYTES * VAULT_GROWTH:
            raise _documents.build_size_error()
        content = Path(path).read_bytes()
        if not content.startswith(b"$ANSIBLE_VAULT"):
            return ManifestSource(name, content, is_file=True)
        # Ansible would resolve .. before symbolic links.
        decrypted = loader.get_real_file(os.path.realpath(path))
        try:
            return ManifestSource(name, Path(decrypted).read_bytes(), is_file=True, is_encrypted=True)
        finally:
            loader.cleanup_tmp_file(decrypted)
    except OSError as error:
        raise _build_read_error(error) from None
    except AnsibleError:
        remedy = "Pass its password with --ask-vault-pass, --vault-password-file or --vault-id"
        raise ManifestReadError("it is encrypted, and no vault password of this run opens it", remedy) from None
