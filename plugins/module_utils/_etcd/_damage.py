# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: whether a member of etcd does not start because its data is damaged. Only etcd can tell, so its journal decides.

Every run sends this file to every host, so keep it small.
"""

from __future__ import annotations

import contextlib
import os
import re
from collections.abc import Iterable

from ansible_collections.quorate.kubernetes.plugins.module_utils import _failure_cause
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _log
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host, _system, _units

_DAMAGED = "|".join(
    (
        # The database.
        r"failed to open database: (invalid database|checksum error|version mismatch|file size too small)",
        r"\(in go\.etcd\.io/bbolt|freepages: failed|failed to (find a bucket|unmarshal mvccpb)|range failed to find revision pair",
        # The database is missing, older than the log, or differs from those of the others.
        r"failed to find database snapshot file|of the backend is missing|does not match with snapshot|found data inconsistency with peers",
        # The log and the snapshots of Raft.
        r"failed to (read|repair) WAL| (wal|walpb|snap): |\[wal\] |unexpected block type|proto:.(illegal|cannot parse|wrong wireType)",
        r"Was the raft log corrupted|state\.commit \d+ is out of range|applied\(\d+\) is out of range",
        # A log without its first records.
        r"cannot use none as id|nil pointer dereference \(in \S+/etcdserver\.bootstrap\)",
    )
)

MISSING_LOG = "its write-ahead log is missing"


def among(causes: Iterable[str]) -> str:
    """The first cause of a failed start that shows damaged data; empty if there is none."""
    found = list(causes)
    if any(re.search(_failure_cause.OF_THE_HOST, line) for line in found):
        return ""
    return next((line for line in found if re.search(_DAMAGED, line)), "")


def observe(unit: str, *, directory: str, log: str | None = None) -> str:
    """What shows that the data of a member is damaged. Empty if it runs, fails for another reason, or has got other data since."""
    log = log or f"{directory}/member/wal"
    with contextlib.suppress(_host.HostError, OSError):
        state = _units.unit_states([unit])[unit]
        if not state.loaded or state.active == "active":
            return ""
        start, files = _units.last_start(unit, state), _log.files(log)
        paths = (
            directory,
            f"{directory}/member",
            f"{directory}/member/snap",
            f"{directory}/member/snap/db",
            log,
            *files,
        )
        if state.ended and any(os.stat(path).st_ctime > start.ended for path in paths if os.path.exists(path)):
            return ""
        causes = _failure_cause.causes(start.lines)
        if files:
            return among(causes)
        # Without a log, etcd tries to join. Only a host that was told to join knows other members to ask.
        is_lost = "cannot fetch cluster info" in "".join(causes) and "failed to get cluster response" not in "".join(
            start.lines
        )
        if is_lost and not any(_system.folder(path, user="etcd")["unmounted"] for path in (directory, log)):
            return MISSING_LOG
    return ""
