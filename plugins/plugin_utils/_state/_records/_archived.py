# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: takes the records from the key archives of the playbook backup."""

from __future__ import annotations

import contextlib
import json
import os

from ..._common import _local
from .._pki import _archive, _authority, _generations, _key_sources
from . import _files, _unwritten

SOURCE = "the key archive"


def take_unpacked(directory: str, store: _authority.AuthorityStore) -> list[str]:
    """Take in the records of an archive that was unpacked, if there is one. Return warnings."""
    path = store.path(_archive.RECORDS_FILE)
    content = _local.read(path)
    if content is None:
        return []
    try:
        archived = json.loads(content)
    except ValueError:
        raise _local.LocalError(f"{path} is damaged. Unpack the key archive again.") from None

    update = _files.update(directory, archived, source=SOURCE)
    if _unwritten.get_scope() != "none":
        with contextlib.suppress(_local.LocalError):  # The directory may be read-only.
            _local.remove(path)
    return update.warnings


def take_newest(directory: str, store: _authority.AuthorityStore, sources: _key_sources.KeySources) -> list[str]:
    """Take in the records of the newest archive of this cluster, because a restore may find none on the masters."""
    snapshot = os.path.join(directory, os.path.expanduser(sources.read_setting("restore_snapshot") or ""))
    ours = _generations.read_generations(_archive.read_directory(store.directory), "")
    for _path, files in sources.open_archives(os.path.dirname(snapshot)):
        if _generations.are_of_same_cluster(ours, _generations.read_generations(files, "")):
            archived = json.loads(files.get(_archive.RECORDS_FILE, b"{}"))
            return _files.update(directory, archived, source=SOURCE).warnings
    return []
