# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: lets etcd apply the write-ahead log of a member to a copy of its database.

The member may run or not, and its files are only read. Its addresses and certificates do not matter.
"""

from __future__ import annotations

import dataclasses
import os
import select
import shutil
import signal
import socket
from collections.abc import Sequence
from pathlib import Path

from .. import _failure_cause
from .._host import _files, _host, _throwaway
from . import _damage, _drill_plan, _log, _log_end, _model, _snapshot_plan

# Paths in the working directory.
COPY = f"{_drill_plan.DATA_DIRECTORY}/member"
DATABASE = f"{COPY}/snap/db"
READY_SOCKET = "ready"

# Each transaction ends with a write to one of the first two pages of the database. A page has at most 64 KiB.
HEADER_BYTES = 128 << 10
COPY_ATTEMPTS = 5


@dataclasses.dataclass(frozen=True)
class MemberFiles:
    """The directory C(member) of a data directory, and the directory of its write-ahead log."""

    member: str
    log: str

    @property
    def database(self) -> str:
        return f"{self.member}/snap/db"

    def count_bytes(self) -> int:
        paths = [*Path(self.member, "snap").glob("*"), *map(Path, _log.list_files(self.log))]
        return sum(os.path.getsize(path) for path in paths)


def find_files(directories: Sequence[str], *, log_directory: str) -> MemberFiles | None:
    """Find the data of a member in the first directory that has some. Its log may be in another one."""
    for directory in directories:
        member = f"{directory}/member"
        staged = f"{directory}/{_snapshot_plan.STAGING_DIRECTORY}/member"
        # A restore was interrupted between its two renames.
        if not os.path.exists(member) and os.path.exists(f"{staged}/{_snapshot_plan.RECORD_FILE}"):
            member = staged
        if not os.path.exists(f"{member}/snap/db") and not _log.list_files(f"{member}/wal"):
            continue
        logs = [f"{member}/{_snapshot_plan.STAGED_LOG}"]
        logs += [f"{parent}/wal" for parent in (log_directory, member, *directories) if parent]
        return MemberFiles(member, log=next(filter(_log.list_files, logs), f"{member}/wal"))
    return None


def find_etcd(etcdutl: str) -> str | None:
    """Return the path of the etcd beside etcdutl, which has the same version."""
    path = shutil.which(etcdutl, path=f"{os.environ.get('PATH', '')}:{_host.SEARCH_PATH}")
    if not path:
        return None
    etcd = os.path.join(os.path.dirname(os.path.realpath(path)), "etcd")
    return etcd if os.path.exists(etcd) else None


def read_log_end(directory: str) -> _log_end.LogEnd:
    return _log_end.find_end(Path(path).read_bytes() for path in reversed(_log.list_files(directory)))


def copy_database(files: MemberFiles) -> None:
    """Copy the database into the working directory, between two transactions of the member."""
    if not os.path.exists(files.database):
        raise _log_end.DamageError("its database is missing")
    for _attempt in range(COPY_ATTEMPTS):
        shutil.rmtree(COPY, ignore_errors=True)
        header = _files.read_file(files.database, limit=HEADER_BYTES)
        shutil.copytree(f"{files.member}/snap", f"{COPY}/snap")
        if header == _files.read_file(files.database, limit=HEADER_BYTES):
            return
    raise _model.EtcdError("etcd keeps writing to its database, so it may have a quorum again.")


def apply_log(files: MemberFiles, *, etcd: str, timeout: float) -> None:
    """Apply all entries of the log to the copy of the database."""
    log = f"{COPY}/wal"
    os.mkdir(log)
    for path in _log.list_files(files.log):
        shutil.copy(path, log)
    end = read_log_end(log)
    copies = _log.list_files(log)
    ids = _log.read_ids(copies)
    if not ids:
        raise _log_end.DamageError("its write-ahead log names no member")
    os.truncate(copies[-1], end.offset)
    with open(copies[-1], "ab") as last_file:
        last_file.write(_log_end.build_commit(end, member=ids[0]))
    _run_until_ready(etcd, timeout=timeout)


def _run_until_ready(etcd: str, *, timeout: float) -> None:
    """etcd reports that it is ready after it has applied its log. It writes the database when it is stopped."""
    command = [etcd, *_drill_plan.build_replay_arguments()]
    environment = {**_drill_plan.build_environment(os.environ), "NOTIFY_SOCKET": READY_SOCKET}
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notifications:
        notifications.bind(READY_SOCKET)

        def is_ready() -> bool:
            return bool(select.select([notifications], [], [], 0)[0])

        with _throwaway.run_server(command, log_file=_drill_plan.LOG_FILE, environment=environment) as server:
            if not _host.wait_until(lambda: is_ready() or server.poll() is not None, timeout=timeout):
                raise _model.EtcdError(f"etcd has not applied the write-ahead log within {timeout:g} s.")
            server.terminate()
            _host.wait_until(lambda: server.poll() is not None, timeout=timeout)
        if is_ready() and server.returncode == -signal.SIGTERM:
            return

    lines = Path(_drill_plan.LOG_FILE).read_text(encoding="utf-8", errors="replace").splitlines()
    causes = _failure_cause.find_causes(lines)
    evidence = _damage.find_evidence(causes)
    if evidence:
        raise _log_end.DamageError(evidence)
    raise _model.EtcdError(f"etcd has ended with exit code {server.returncode}: {'; '.join(causes or lines[-1:])}")
