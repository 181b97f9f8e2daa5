# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and writes the copies of the records on the control node.

Git ignores them, except the checksum file. If Git shares a file, only a control node with its newest revision writes
it. So two control nodes never change it at once, and git pull finds no conflict.
"""

from __future__ import annotations

import dataclasses
import os
import shlex
from collections.abc import Callable, Mapping

from ....module_utils._artifacts._plan import ArtifactError
from ....module_utils._timestamp import format_timestamp
from ..._common import _git, _local
from ..._settings import _record
from ..._settings._hosts import _addresses, _expulsion, _maintenance, _replacement, _tokens
from ..._settings._versions import _versions
from .._lock import _run_lock
from . import _pins, _revision, _unwritten

PARSERS: Mapping[str, Callable[[str], object]] = {
    _revision.PINS: lambda text: _pins.parse_lock(text, _revision.PINS),
    **{kind.FILE: kind.parse for kind in (_addresses, _expulsion, _maintenance, _replacement, _tokens, _versions)},
}


IGNORED_BY_GIT = tuple(name for name in _revision.SUBJECTS if name != _revision.PINS)


@dataclasses.dataclass
class UpdateResult:
    """The names of the records that have other entries now, and the warnings for the user."""

    changed: list[str] = dataclasses.field(default_factory=list)
    warnings: list[str] = dataclasses.field(default_factory=list)


def read(directory: str, name: str) -> str:
    """Return the text of a record. It is empty if the record does not exist."""
    return read_path(os.path.join(directory, name)) if directory else ""


def read_path(path: str) -> str:
    """Return the text that a file has for this run. The checksum file may have any path."""
    text = _unwritten.read(path)
    return _local.decode_text(_local.read(path) or b"") if text is None else text


def read_all(directory: str) -> dict[str, str]:
    """Return the text of each record that exists, by its name."""
    texts = {name: read(directory, name) for name in _revision.SUBJECTS}
    return {name: text for name, text in texts.items() if text}


def list_edited(directory: str) -> list[str]:
    """Return the copies that have changed since they got their revision. No diff of Git shows that."""
    texts = {name: read(directory, name) for name in IGNORED_BY_GIT}
    return [name for name, text in texts.items() if _revision.parse_revision(text).number and _revision.is_edited(text)]


def find_trace(directory: str, *, has_cas: bool) -> str:
    """Return the path of a record which shows that a cluster has run, or an empty text.

    A clone has only the checksum file. That counts beside CAs, whose revoked certificates a new cluster would accept.
    """
    path = os.path.join(directory, _versions.FILE)
    if directory and (os.path.exists(path) or read_path(path)):
        return path
    if has_cas and _revision.parse_revision(read(directory, _revision.PINS)).number:
        return os.path.join(directory, _revision.PINS)
    return ""


def keep_out_of_git(directory: str) -> None:
    _git.ignore(directory, *IGNORED_BY_GIT, ".*.txt.backup-*", _local.TEMPORARY_FILES)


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


def _update_record(directory: str, name: str, theirs: str, *, source: str, result: UpdateResult) -> None:
    """Update one record, and add the outcome to C(result)."""
    ours = read(directory, name)
    new_text = _revision.update(name, ours=ours, theirs=theirs)
    if new_text == ours or not _is_valid(name, new_text):
        return

    old_entries = set(_revision.list_entries(ours))
    new_entries = set(_revision.list_entries(new_text))
    if old_entries != new_entries:
        result.changed.append(name)

    path = os.path.join(directory, name)
    if not _unwritten.takes(path) and _is_left_to_git(directory, name):
        _unwritten.save(path, new_text)
        if old_entries != new_entries:
            result.warnings.append(_describe_outdated_file(path, source=source))
        return

    if old_entries - new_entries and _revision.is_edited(ours):
        result.warnings.append(_keep_edits(directory, name, ours, source=source))
    _write_file(directory, name, new_text)


def _is_left_to_git(directory: str, name: str) -> bool:
    """Return whether git pull may bring a newer file. Who empties or deletes one asks for the copy of the cluster."""
    if _unwritten.get_scope() == "all" and name in IGNORED_BY_GIT:
        return False
    content = _local.read(os.path.join(directory, name))
    if _git.is_tracked(directory, name):
        return bool(content and content.strip())
    is_missing_checksum_file = name == _revision.PINS and content is None
    return (
        is_missing_checksum_file and _git.is_tracked(directory, ".") and not _git.run(directory, "check-ignore", name)
    )


def _describe_outdated_file(path: str, *, source: str) -> str:
    quoted = shlex.quote(path)
    command = f"cp /dev/null {quoted}" if path.endswith(_revision.PINS) else f"git rm --cached {quoted}"
    return (
        f"Runs use the newer {os.path.basename(path)} of {source}, and leave your file to Git. "
        f"If git pull does not update it, the next run does after this command: {command}"
    )


def _keep_edits(directory: str, name: str, text: str, *, source: str) -> str:
    """Keep a copy of an edited record before it is replaced. Return the warning."""
    if _unwritten.takes(os.path.join(directory, name)):
        return f"{name} is older than that of {source}. If you have edited it, this run may lack your edits."
    copy_name = f".{name}.backup-{format_timestamp()}"
    _write_file(directory, copy_name, text)
    return (
        f"{name} was older than that of {source}, and is up to date now. If you have edited it, do that again. "
        f"Its former content is in {os.path.join(directory, copy_name)}."
    )


def advance(directory: str) -> dict[str, str]:
    """Give each edited record its next revision. Return the texts of all that are valid and have a revision."""
    records = {}
    with _run_lock.lock_exclusively(directory):
        for name in _revision.SUBJECTS:
            text = read(directory, name)
            if not text or not _is_valid(name, text):
                continue
            records[name] = _revision.advance(text)
            if records[name] != text:
                _write_file(directory, name, records[name])
    return records


def _is_valid(name: str, text: str) -> bool:
    try:
        PARSERS[name](text)
    except (ArtifactError, _record.RecordError):
        return False
    return True


def _write_file(directory: str, name: str, text: str) -> None:
    path = os.path.join(directory, name)
    if _unwritten.takes(path) or not os.access(directory, os.W_OK):
        _unwritten.save(path, text)
        return
    keep_out_of_git(directory)
    _local.write_private(path, text.encode())
    if name == _revision.PINS:
        _local.set_mode(path, 0o644)
