# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: keeps what the module etcd_data has read from each host, until the run ends."""

from __future__ import annotations

import dataclasses
from pathlib import Path
from typing import Any

from ....module_utils._etcd import _model
from ....module_utils._timestamp import format_timestamp
from ..._common._run_files import _run_folder
from ..._state._etcd_data import _recovery_plan
from . import _snapshot, _snapshot_origin


def get_snapshot_path(host: str) -> Path:
    return _run_folder.path(f"survivors/{host}.db")


def store(host: str, facts: Any) -> None:
    _run_folder.write(f"survivors/{host}.json", facts)


def load(host: str) -> _recovery_plan.MemberData | None:
    """Return the data of a host without its revision. None if it has no data, or was not asked."""
    facts = _run_folder.read(f"survivors/{host}.json")
    return _recovery_plan.parse_member(host, facts) if facts else None


def add_revision(member: _recovery_plan.MemberData, snapshot: Path) -> _recovery_plan.MemberData:
    """Return the member with the revision and the time of its snapshot, or with the reason why that is not usable."""
    if not snapshot.exists():
        return member
    try:
        corrupt = _snapshot_origin.read_origin(snapshot).corrupt
        # Without its ID, any alarm may be its own.
        if corrupt & {member.member, f"{_model.UNKNOWN_MEMBER:x}"} or (corrupt and not member.member):
            return dataclasses.replace(member, damage="it has the alarm CORRUPT")
        seconds = _snapshot_origin.read_last_write(snapshot)
        written = format_timestamp(seconds) if seconds else ""
        return dataclasses.replace(member, revision=_snapshot_origin.read_revision(snapshot), written=written)
    except _snapshot.SnapshotError as error:
        return dataclasses.replace(member, problem=str(error))
