# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds out whether an etcd member fails to start because its data is damaged.

Only etcd can tell, so its journal decides. Every run sends this file to every host, so keep it small.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterable

from .. import _failure_cause
from .._host import _host, _system, _units
from . import _log

_DAMAGE_PATTERN = "|".join(
    (
        # The database.
        r"failed to open database: (invalid database|checksum error|version mismatch|file size too small)",
        r"\(in go\.etcd\.io/bbolt|freepages: failed|failed to (find a bucket|unmarshal mvccpb)",
        r"range failed to find revision pair",
        # The database is missing, older than the log, or differs from those of the others.
        r"failed to find database snapshot file|of the backend is missing|does not match with snapshot",
        r"found data inconsistency with peers",
        # The log and the snapshots of Raft.
        r"failed to (read|repair) WAL| (wal|walpb|snap): |\[wal\] |unexpected block type",
        r"proto:.(illegal|cannot parse|wrong wireType)",
        r"Was the raft log corrupted|state\.commit \d+ is out of range|applied\(\d+\) is out of range",
        r"exceeds the last WAL entry index",
        # A log without its first records.
        r"cannot use none as id|nil pointer dereference \(in \S+/etcdserver\.bootstrap\)",
    )
)

MISSING_LOG = "its write-ahead log is missing"


def find_evidence(causes: Iterable[str]) -> str:
    """Return the first cause of a failed start that shows damaged data, or an empty string."""
    lines = list(causes)
    if any(re.search(_failure_cause.HOST_ERROR_PATTERN, line) for line in lines):
        return ""
    for line in lines:
        if re.search(_DAMAGE_PATTERN, line):
            return line
    return ""


def observe(unit: str, *, directory: str, log: str | None = None) -> str:
    """Return the evidence that the data of a member is damaged.

    It is empty if the member runs, fails for another reason, or has got other data since it failed.
    """
    try:
        return _read_evidence(unit, directory=directory, log=log or f"{directory}/member/wal")
    except (_host.HostError, OSError):
        return ""


def _read_evidence(unit: str, *, directory: str, log: str) -> str:
    state = _units.read_unit_states([unit])[unit]
    if not state.loaded or state.active == "active":
        return ""

    start = _units.read_failed_invocation(unit, state)
    log_files = _log.list_files(log)
    member = f"{directory}/member"
    data_paths = (directory, member, f"{member}/snap", f"{member}/snap/db", log, *log_files)
    if state.ended and any(_has_changed_since(path, start.ended) for path in data_paths):
        return ""

    causes = _failure_cause.find_causes(start.lines)
    if log_files:
        return find_evidence(causes)

    # Without a log, etcd tries to join. Only a host that was told to join knows other members to ask.
    has_failed_to_join = "cannot fetch cluster info" in "".join(causes)
    has_asked_members = "failed to get cluster response" in "".join(start.lines)
    if not has_failed_to_join or has_asked_members:
        return ""
    if any(_system.inspect_directory(path, user="etcd")["unmounted"] for path in (directory, log)):
        return ""
    return MISSING_LOG


def _has_changed_since(path: str, timestamp: float) -> bool:
    return os.path.exists(path) and os.stat(path).st_ctime > timestamp
