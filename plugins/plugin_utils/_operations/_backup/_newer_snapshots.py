# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: stops a restore of the latest backup if a newer snapshot exists.

Root on any member could have written a snapshot of a member, so only the user may choose one.
"""

from __future__ import annotations

import dataclasses
import shlex
from collections.abc import Iterable, Iterator, Sequence

from ....module_utils import _timestamp
from ..._common import _command
from ..._common._run_files import _run_folder
from ..._state._remote import _client, _snapshots, _uploads
from . import _backups, _snapshot

HOUR = 3600
FILE = "member_snapshots"
"""The file of the run with the newest snapshot on the disk of each member."""


@dataclasses.dataclass(frozen=True)
class Choice:
    """A snapshot that the user can name. C(name) is the value of restore_snapshot, and ends with TIME.db."""

    name: str
    description: str

    @property
    def saved_at(self) -> float:
        return _timestamp.parse_timestamp(self.name.rpartition("/")[2], suffix=".db") or 0.0


def remember_member_snapshot(member: str, file: str) -> None:
    """Note the newest snapshot that a member has reported, unless that is no name of a snapshot."""
    name = _uploads.Upload(member, file, is_misdated=False).name
    match = _uploads.NAME.fullmatch(name)
    if match and match["member"] == member:
        _run_folder.append(FILE, [name])


def require_newest(backups: _backups.BackupLocations, *, playbook: str, options: Sequence[str], now: float) -> None:
    """Raise an error with a command for each choice, if the latest backup is not the newest snapshot.

    C(options) are the arguments that the playbook needs beside the snapshot.
    """
    backup = _find_backup(backups)
    newer = select_newer(backup, _list_others(backups))
    if newer:
        raise _snapshot.SnapshotError(
            describe_choices(
                backup, newer, command=_command.format_playbook(playbook, *map(shlex.quote, options)), now=now
            )
        )


def select_newer(backup: Choice | None, others: Iterable[Choice]) -> list[Choice]:
    """Return the snapshots that are newer than the backup, the oldest first."""
    saved_at = backup.saved_at if backup else 0.0
    newer = [choice for choice in others if choice.saved_at > saved_at]
    return sorted(newer, key=lambda choice: choice.saved_at)


def describe_choices(backup: Choice | None, newer: Sequence[Choice], *, command: str, now: float) -> str:
    """Say why the run stops. Each snapshot gets its age, and the command that previews it."""
    reason = "a snapshot is newer than the latest backup" if backup else "there is a snapshot, but no backup"
    lines = [f"Nothing was changed, because {reason}. Choose one by its name."]
    for choice in filter(None, [backup, *newer]):
        lines.append(f"{choice.description} is {format_age(now - choice.saved_at)} old:")
        lines.append(f"  {command} -e restore_snapshot={choice.name}")
    if any(_uploads.NAME.fullmatch(choice.name) for choice in newer):
        lines.append(
            "Root on any member could have written the snapshot of a member. If you suspect an intruder, do not take it."
        )
    return "\n".join(lines)


def format_age(seconds: float) -> str:
    if seconds < 2 * HOUR:
        return f"{max(seconds, 0) // 60:.0f} min"
    if seconds < 48 * HOUR:
        return f"{seconds // HOUR:.0f} h"
    return f"{seconds // (24 * HOUR):.0f} days"


def _find_backup(backups: _backups.BackupLocations) -> Choice | None:
    """Return the newest snapshot of the backup storage, or that of the control node without one."""
    try:
        store = backups.open_store()
        stored = _snapshots.find_latest(store.list_snapshots()) if store else None
    except _client.StorageError as error:
        raise _snapshot.SnapshotError(f"Nothing was changed. {error}") from error
    if store:
        return Choice(stored.name, "The latest backup") if stored else None
    return _find_local_snapshot(backups, "The latest backup")


def _find_local_snapshot(backups: _backups.BackupLocations, description: str) -> Choice | None:
    path = backups.find_newest_local_snapshot()
    return Choice(f"{_snapshots.DIRECTORY}/{path.name}", description) if path else None


def _list_others(backups: _backups.BackupLocations) -> Iterator[Choice]:
    """Yield the newest snapshot of the control node, and the newest one that any member has saved or uploaded."""
    if local := _find_local_snapshot(backups, "The newest snapshot on this control node"):
        yield local
    names = filter(None, [backups.newer_upload, *_run_folder.read_entries(FILE)])
    of_members = [Choice(name, f"The newest snapshot of the member {name.split('/')[1]}") for name in names]
    if of_members:
        yield max(of_members, key=lambda choice: choice.saved_at)
