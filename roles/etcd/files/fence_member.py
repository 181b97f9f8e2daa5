# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out before etcd starts whether a restore has replaced its cluster, and then writes a file that blocks the start.

usage: fence_member.py FENCE_FILE LOG_DIRECTORY ETCDCTL FILE_WITH_MEMBERS ...

Two masters that return together would otherwise have a quorum, and serve the old data beside the restored cluster.
"""

from __future__ import annotations

import contextlib
import functools
import re
import socket
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

# The module etcd_fence writes these keys.
PREFIX = "/quorate/replaced/"
PORT = 2379
SECONDS = 5
HEAD_BYTES = 64


def list_members(paths: tuple[str, ...]) -> set[str]:
    """The addresses of the members that the API server of this master knows."""
    texts = [Path(path).read_text(encoding="utf-8") for path in paths if Path(path).exists()]
    return set(re.findall(rf"https://([\d.]+):{PORT}\b", "\n".join(texts)))


def ask_for_replaced_clusters(etcdctl: str, address: str) -> list[str]:
    """Without an answer the member has to start, because all hosts may be booting after a loss of power."""
    with contextlib.suppress(OSError, subprocess.SubprocessError):
        # etcdctl would retry a refused connection until its timeout.
        socket.create_connection((address, PORT), timeout=SECONDS).close()
        query = ["get", PREFIX, "--prefix", "--print-value-only", "--consistency=s"]
        command = [etcdctl, f"--endpoints=https://{address}:{PORT}", f"--dial-timeout={SECONDS}s", *query]
        return subprocess.run(command, capture_output=True, text=True, timeout=SECONDS, check=True).stdout.split()
    return []


def encode_varint(value: int) -> bytes:
    """A write-ahead log begins with the ID of its cluster, in this encoding of protobuf."""
    if value < 0x80:
        return bytes([value])
    return bytes([value & 0x7F | 0x80]) + encode_varint(value >> 7)


def is_replaced(log: Path, *, etcdctl: str, members: set[str]) -> bool:
    with log.open("rb") as file:
        head = file.read(HEAD_BYTES)
    with ThreadPoolExecutor() as threads:
        answers = threads.map(functools.partial(ask_for_replaced_clusters, etcdctl), members)
    return any(encode_varint(int(cluster, 16)) in head for answer in answers for cluster in answer)


def main(fence_file: str, log_directory: str, etcdctl: str, *files_with_members: str) -> str | None:
    fence = Path(fence_file)
    log = max(Path(log_directory).glob("*.wal"), default=None)
    if log and not fence.exists() and is_replaced(log, etcdctl=etcdctl, members=list_members(files_with_members)):
        fence.touch()
    if fence.exists():
        return "Error: a restore has replaced the etcd cluster of this member. Run reset for this host, and then site."
    return None


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
