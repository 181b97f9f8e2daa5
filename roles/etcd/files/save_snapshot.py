# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Save and verify a snapshot of the etcd member on this host, and delete the oldest snapshots. etcd-snapshot.timer starts it.

usage: save_snapshot.py FOLDER KEEP BINARIES DATA
"""

from __future__ import annotations

import contextlib
import os
import subprocess
import sys
import time

import _disk_space  # type: ignore[import-not-found]  # the role installs it beside this script

ENDPOINT = "https://127.0.0.1:2379"
PKI = "/etc/etcd/pki"
# Not the temporary name that the playbooks use, because one may save a snapshot at the same time.
TEMPORARY_NAME = ".timer.new"
SECONDS = 600


class SnapshotFailure(Exception):
    """No valid snapshot was saved."""


def expired(names: list[str], keep: int, *, new: str) -> list[str]:
    """Names of the snapshots to delete. 0 keeps all. The new one stays, also if the clock is behind."""
    snapshots = sorted(filter(_disk_space.SNAPSHOT_NAME.fullmatch, names), key=lambda name: (name == new, name))
    return snapshots[:-keep] if keep else []


def run(*command: str) -> str:
    """Run etcdctl or etcdutl, and return its output."""
    environment = {
        "PATH": os.environ.get("PATH", "/usr/bin:/bin"),
        "ETCDCTL_CACERT": f"{PKI}/ca.crt",
        "ETCDCTL_CERT": f"{PKI}/operator.crt",
        "ETCDCTL_ENDPOINTS": ENDPOINT,
        "ETCDCTL_KEY": f"{PKI}/operator.key",
    }
    done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False, timeout=SECONDS)
    if done.returncode != 0:
        raise SnapshotFailure(f"'{' '.join(command)}' failed: {(done.stderr or done.stdout).strip()[-600:]}")
    return done.stdout


def remove_partial_files(folder: str) -> None:
    for name in (TEMPORARY_NAME, f"{TEMPORARY_NAME}.part"):
        with contextlib.suppress(FileNotFoundError):
            os.unlink(os.path.join(folder, name))


def download(path: str, *, binaries: str) -> None:
    """Write a snapshot to a file, and verify it."""
    run(os.path.join(binaries, "etcdctl"), "snapshot", "save", path)
    if not _disk_space.is_intact(path):
        raise SnapshotFailure(f"{path} is damaged: its content does not match its digest.")
    run(os.path.join(binaries, "etcdutl"), "snapshot", "status", path)
    with open(path, "rb") as file:
        os.fsync(file.fileno())


def save(folder: str, *, keep: int, binaries: str, data: str) -> str:
    """Save to a temporary name, and rename the file once it is verified."""
    os.makedirs(folder, mode=0o700, exist_ok=True)
    remove_partial_files(folder)
    etcdctl = os.path.join(binaries, "etcdctl")
    # This read needs a quorum, because an isolated member would save old data. A health check would also fail if the database is full.
    run(etcdctl, "get", "quorate", "--count-only", "--write-out=fields")
    alarms = run(etcdctl, "alarm", "list")
    if "CORRUPT" in alarms:
        raise SnapshotFailure(f"The data of the members differ: {alarms.strip()}.")

    size = os.path.getsize(os.path.join(data, "member", "snap", "db"))
    for name in _disk_space.make_room_for_snapshot(folder, size=size, data_directory=data, may_delete=keep > 0):
        sys.stdout.write(f"{name} is deleted, to leave room for etcd and the pods.\n")

    path = os.path.join(folder, time.strftime("%Y%m%dT%H%M%SZ.db", time.gmtime()))
    temporary_path = os.path.join(folder, TEMPORARY_NAME)
    try:
        download(temporary_path, binaries=binaries)
        os.rename(temporary_path, path)
    finally:
        remove_partial_files(folder)
    for name in expired(os.listdir(folder), keep, new=os.path.basename(path)):
        os.unlink(os.path.join(folder, name))
    return path


def main() -> int:
    os.umask(0o077)
    folder, keep, binaries, data = sys.argv[1:]
    try:
        path = save(folder, keep=int(keep), binaries=binaries, data=data)
    except (SnapshotFailure, _disk_space.SpaceError, OSError, subprocess.TimeoutExpired) as failure:
        sys.stderr.write(f"No snapshot was saved: {failure}\n")
        return 1
    sys.stdout.write(f"{path} is saved and sound.\n")
    return 0


if __name__ == "__main__":
    sys.exit(main())
