# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and writes the records in the folder of a cluster."""

from __future__ import annotations

import contextlib
import dataclasses
import os
from collections.abc import Callable, Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError
from ansible_collections.quorate.kubernetes.plugins.module_utils._host._files import time_stamp
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts import _pins
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _addresses,
    _expulsion,
    _record,
    _replacement,
    _tokens,
    _versions,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._lock import _run_lock
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _revision

PARSERS: Mapping[str, Callable[[str], object]] = {
    _revision.PINS: lambda text: _pins.parse_lock(text, _revision.PINS),
    **{kind.FILE: kind.parse for kind in (_addresses, _expulsion, _replacement, _tokens, _versions)},
}


@dataclasses.dataclass
class Update:
    """The records that have other entries now, and a warning for each that has lost lines of this folder."""

    changed: list[str] = dataclasses.field(default_factory=list)
    warnings: list[str] = dataclasses.field(default_factory=list)


def read(folder: str, name: str) -> str:
    """Empty if the record does not exist."""
    return _local.text((_local.read(os.path.join(folder, name)) if folder else None) or b"")


def write(folder: str, name: str, text: str) -> None:
    """Replace the entries of a record. Its comments stay."""
    _write(folder, name, _record.with_comments(text, of=read(folder, name)))


def update(folder: str, theirs: Mapping[str, str], *, source: str) -> Update:
    """Bring the records up to those of the cluster or of the remote."""
    found = Update()
    with _run_lock.lock_exclusively(folder):
        for name in filter(theirs.__contains__, _revision.SUBJECTS):
            ours = read(folder, name)
            new = _revision.updated(name, ours=ours, theirs=theirs[name])
            if new == ours or not _is_valid(name, new):
                continue
            before, after = set(_revision.entries(ours)), set(_revision.entries(new))
            try:
                if before - after and _revision.is_edited(ours):
                    copy = f".{name}.backup-{time_stamp()}"
                    _write(folder, copy, ours)
                    found.warnings.append(
                        f"{name} was older than that of {source}, and is up to date now. If you have edited it, do that again. "
                        f"Its former content is in {os.path.join(folder, copy)}."
                    )
                _write(folder, name, new)
                found.changed += [name] if before != after else []
            except _local.LocalError:
                # A read-only folder has to keep working. The hosts still show a member or a denial that it lacks, and runs take their versions.
                if before != after and name != _versions.FILE:
                    found.warnings.append(f"{name} differs from that of {source}, but cannot be written. This run uses it as it is.")
    return found


def advance(folder: str) -> dict[str, str]:
    """Give each edited record its next revision. Returns all that are valid and have one."""
    found = {}
    with _run_lock.lock_exclusively(folder):
        for name in _revision.SUBJECTS:
            if (text := read(folder, name)) and _is_valid(name, text):
                with contextlib.suppress(_local.LocalError):  # the folder may be read-only
                    if (new := _revision.advanced(text)) != text:
                        _write(folder, name, new)
                    found[name] = new
    return found


def _is_valid(name: str, text: str) -> bool:
    try:
        PARSERS[name](text)
    except (ArtifactError, _record.RecordError):
        return False
    return True


def _write(folder: str, name: str, text: str) -> None:
    _local.write_private(path := os.path.join(folder, name), text.encode())
    if name == _revision.PINS:
        _local.set_mode(path, 0o644)
