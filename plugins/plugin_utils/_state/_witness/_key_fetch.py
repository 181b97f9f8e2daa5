# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: replaces a missing or outdated pki by a copy that the masters confirm.

The copies are those in the records of the cluster, and the local archives of the playbook backup. The former directory
is renamed and kept.
"""

from __future__ import annotations

import dataclasses
import os
import time
from collections.abc import Iterable, Iterator

from ..._common import _git, _local
from ..._common._run_files import _run_folder
from .. import _local_backup_step
from .._pki import _archive, _authority, _generations, _key_copy, _key_sources, _staging
from .._pki._generations import Files
from . import _pki_summary, _validation
from ._categories import Category

OUTDATED = _validation.KEY_CATEGORIES - {Category.NEWER_KEYS}
"""Only the user may decide to go back to older keys."""


class _NotCurrent(Exception):
    """The masters do not confirm a copy."""


def fetch(
    validation: _validation.CheckoutValidation, sources: _key_sources.KeySources, *, copies: Iterable[_key_copy.KeyCopy]
) -> str:
    """Replace pki if it is outdated and a copy is not. Return what was done, or an empty text."""
    directory = validation.pki.directory
    if not any(finding.category in OUTDATED for finding in validation.check_keys()):
        return ""
    if not directory or _git.is_tracked(directory, _authority.SIGNING_KEY) or not _run_folder.claim("key-fetch"):
        return ""

    passphrase = str(sources.read_setting("pki_passphrase") or "")
    ours = _archive.read_directory(directory)
    for place, files in _open_copies(copies, sources):
        if not _is_newer(files, than=ours, passphrase=passphrase):
            continue
        try:
            kept = _install(files, validation, passphrase=passphrase)
        except (_NotCurrent, _authority.AuthorityError):
            continue
        done = f"{directory} now has the keys of {place}."
        return f"{done} The former directory is kept as {kept}." if kept else done
    return ""


def _open_copies(copies: Iterable[_key_copy.KeyCopy], sources: _key_sources.KeySources) -> Iterator[tuple[str, Files]]:
    """Yield each copy that opens, and where it comes from."""
    distinct = {copy["content"]: copy for copy in copies}
    for copy in sorted(distinct.values(), key=lambda copy: copy["number"], reverse=True):
        if files := _key_copy.decrypt(copy, sources.list_passphrases()):
            yield "the copy on the masters", files
    yield from sources.open_archives()


def _is_newer(files: Files, *, than: Files, passphrase: str) -> bool:
    """Return whether a copy is complete, and has all that our directory has, or its successors."""
    if _generations.find_missing_files(files):
        return False
    theirs = _generations.read_generations(files, passphrase)
    ours = _generations.read_generations(than, passphrase)
    if ours.parts and not _generations.are_of_same_cluster(ours, theirs):
        return False
    return bool(_generations.find_outdated(ours, theirs)) and not _generations.find_outdated(theirs, ours)


def _install(files: Files, validation: _validation.CheckoutValidation, *, passphrase: str) -> str:
    """Make a copy the directory, if the masters confirm it. Return the new name of the former directory, if any."""
    directory = os.path.realpath(validation.pki.directory)
    with _staging.create_store(directory, passphrase) as staging:
        _write_files(staging, files)
        with_copy = dataclasses.replace(validation, pki=_pki_summary.summarize(staging), unverified=())
        if any(staging.problems()) or not with_copy.decide("report").is_current:
            raise _NotCurrent

        if not os.path.isdir(directory) or not os.listdir(directory):
            return ""
        kept = _local_backup_step.choose_backup_names([directory], now=time.time())[directory]
        _git.ignore_file(kept)
        os.rename(directory, kept)
        return kept


def _write_files(store: _authority.AuthorityStore, files: Files) -> None:
    for name, content in files.items():
        if os.path.isabs(name) or ".." in name.split("/"):
            raise _NotCurrent
        path = store.path(name)
        _local.make_private_directory(os.path.dirname(path))
        _local.write_private(path, content)
        if os.path.basename(name) == _authority.EXTERNAL_SIGNER:
            _local.set_mode(path, 0o700)
