# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and writes the records in the directory of a cluster on the control node."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
from collections.abc import Callable, Mapping

from ....module_utils._artifacts._plan import ArtifactError
from ....module_utils._timestamp import format_timestamp
from ..._common import _local
from ..._settings import _record
from ..._settings._hosts import _addresses, _expulsion, _maintenance, _replacement, _tokens
from ..._settings._versions import _versions
from .._lock import _run_lock
from . import _pins, _revision

PARSERS: Mapping[str, Callable[[str], object]] = {
    _revision.PINS: lambda text: _pins.parse_lock(text, _revision.PINS),
    **{kind.FILE: kind.parse for kind in (_addresses, _expulsion, _maintenance, _replacement, _tokens, _versions)},
}


@dataclasses.dataclass
class UpdateResult:
    """The names of the records that have other entries now, and the warnings for the user."""

    changed: list[str] = dataclasses.field(default_factory=list)
    warnings: list[str] = dataclasses.field(default_factory=list)


def read(directory: str, name: str) -> str:
    """Return the text of a record. It is empty if the record does not exist."""
    if not directory:
        return ""
    content = _local.read(os.path.join(directory, name))
    return _local.decode_text(content or b"")


def read_all(directory: str) -> dict[str, str]:
    """Return the text of each record that exists, by its name."""
    texts = {name: read(directory, name) for name in _revision.SUBJECTS}
    return {name: text for name, text in texts.items() if text}


def write(directory: str, name: str, text: str) -> None:
    """Replace the entries of a record. Its comments stay."""
    old_text = read(directory, name)
    _write_file(directory, name, _record.preserve_comments(text, of=old_text))


def update(directory: str, theirs: Mapping[str, str], *, source: str) -> UpdateResult:
    """Bring the records up to those of the cluster or of the backup storage. Warnings name it as C(source)."""
    result = UpdateResult()
    with _run_lock.lock_exclusively(directory):
        for name in _revision.SUBJECTS:
            if name in theirs:
                _update_record(directory, name, theirs[name], source=source, result=result)
    return result


def update_from_archive(directory: str, path: str) -> UpdateResult:
    """Take in the records of an unpacked key archive, if C(path) exists. The archive itself keeps them."""
    content = _local.read(path)
    if content is None:
        return UpdateResult()
    try:
        archived = json.loads(content)
    except ValueError:
        raise _local.LocalError(f"{path} is damaged. Unpack the key archive again.") from None
    result = update(directory, archived, source="the key archive")
    with contextlib.suppress(_local.LocalError):  # The directory may be read-only.
        _local.remove(path)
    return result


def _update_record(directory: str, name: str, theirs: str, *, source: str, result: UpdateResult) -> None:
    """Update one record, and add the outcome to C(result). If edits of the user would be lost, keep a copy first."""
    ours = read(directory, name)
    new_text = _revision.update(name, ours=ours, theirs=theirs)
    if new_text == ours or not _is_valid(name, new_text):
        return
    old_entries = set(_revision.list_entries(ours))
    new_entries = set(_revision.list_entries(new_text))
    try:
        if old_entries - new_entries and _revision.is_edited(ours):
            copy_name = f".{name}.backup-{format_timestamp()}"
            _write_file(directory, copy_name, ours)
            result.warnings.append(
                f"{name} was older than that of {source}, and is up to date now. If you have edited it, do that again. "
                f"Its former content is in {os.path.join(directory, copy_name)}."
            )
        _write_file(directory, name, new_text)
    except _local.LocalError:
        # A read-only directory has to keep working. The hosts still show a member or a ban that it lacks, and runs
        # take their versions from the hosts.
        if old_entries != new_entries and name != _versions.FILE:
            result.warnings.append(
                f"{name} differs from that of {source}, but cannot be written. This run uses it as it is."
            )
        return
    if old_entries != new_entries:
        result.changed.append(name)


def advance(directory: str) -> dict[str, str]:
    """Give each edited record its next revision. Return the texts of all that are valid and have a revision."""
    records = {}
    with _run_lock.lock_exclusively(directory):
        for name in _revision.SUBJECTS:
            text = read(directory, name)
            if not text or not _is_valid(name, text):
                continue
            new_text = _revision.advance(text)
            with contextlib.suppress(_local.LocalError):  # The directory may be read-only.
                if new_text != text:
                    _write_file(directory, name, new_text)
                records[name] = new_text
    return records


def _is_valid(name: str, text: str) -> bool:
    try:
        PARSERS[name](text)
    except (ArtifactError, _record.RecordError):
        return False
    return True


def _write_file(directory: str, name: str, text: str) -> None:
    path = os.path.join(directory, name)
    _local.write_private(path, text.encode())
    if name == _revision.PINS:
        _local.set_mode(path, 0o644)
