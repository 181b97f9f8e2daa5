# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out whether a restore has replaced the cluster of this etcd member, and then writes a file that blocks its start.

usage: fence_member.py check|watch FENCE_FILE LOG_DIRECTORY ETCDCTL FILE_WITH_MEMBERS ...

Two masters that return together would otherwise have a quorum, and serve the old data beside the restored cluster.
check asks once, before etcd starts. Without an answer etcd has to start, because all hosts may be booting. So watch
stays in the background of the unit, keeps asking, and kills etcd.
"""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import re
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

# The module etcd_fence writes these keys.
PREFIX = "/quorate/replaced/"
PORT = 2379
# Seconds.
TIMEOUT, PAUSE = 5, 30

# The second record of a write-ahead log, in protobuf: its type and checksum, then the IDs of the member and the cluster.
VARINT = rb"[\x80-\xff]*[\x00-\x7f]"
METADATA = re.compile(rb"\x08\x01\x10%b\x1a%b\x08%b\x10(%b)" % (VARINT, VARINT, VARINT, VARINT))
HEAD_BYTES = 64


def read_cluster_id(log_directory: str) -> int:
    """The ID is 0 if the member has no readable log."""
    log = max(Path(log_directory).glob("*.wal"), default=None)
    if not log:
        return 0
    with log.open("rb") as file:
        metadata = METADATA.search(file.read(HEAD_BYTES))
    return sum((byte & 0x7F) << 7 * place for place, byte in enumerate(metadata[1])) if metadata else 0


@dataclasses.dataclass(frozen=True)
class Peers:
    """The members that the API server of this master knows."""

    cluster: int
    etcdctl: str
    files: Sequence[str]

    def list_addresses(self) -> set[str]:
        addresses = set()
        for path in self.files:
            with contextlib.suppress(FileNotFoundError):
                addresses.update(re.findall(rf"https://([\d.]+):{PORT}\b", Path(path).read_text(encoding="utf-8")))
        return addresses

    def is_successor(self, address: str) -> bool:
        """Whether this address has a member of another cluster, which has replaced ours."""
        options = [f"--endpoints=https://{address}:{PORT}", f"--dial-timeout={TIMEOUT}s", "--write-out=json"]
        command = [self.etcdctl, *options, "get", f"{PREFIX}{self.cluster:x}", "--consistency=s"]
        with contextlib.suppress(OSError, ValueError, subprocess.SubprocessError):
            answer = json.loads(subprocess.run(command, capture_output=True, timeout=TIMEOUT, check=True).stdout)
            return bool(answer.get("kvs")) and answer["header"]["cluster_id"] != self.cluster
        return False


def is_listening(address: str) -> bool:
    with contextlib.suppress(OSError), socket.create_connection((address, PORT), timeout=TIMEOUT):
        return True
    return False


def check(peers: Peers, fence: Path) -> None:
    # etcdctl would retry a refused connection until its timeout, and delay each start.
    with ThreadPoolExecutor() as threads:
        if any(threads.map(lambda address: is_listening(address) and peers.is_successor(address), peers.list_addresses())):
            fence.touch()


def watch(peers: Peers, fence: Path) -> None:
    if os.fork():
        return
    time.sleep(PAUSE)
    while not any(map(peers.is_successor, peers.list_addresses())):
        time.sleep(PAUSE)
    fence.touch()
    os.kill(int(os.environ["MAINPID"]), signal.SIGKILL)


def main(mode: str, fence_file: str, log_directory: str, etcdctl: str, *files_with_members: str) -> str | None:
    fence = Path(fence_file)
    peers = Peers(read_cluster_id(log_directory), etcdctl, files_with_members)
    if peers.cluster and not fence.exists():
        ask = watch if mode == "watch" else check
        ask(peers, fence)
    if fence.exists():
        return "Error: a restore has replaced the etcd cluster of this member. Run reset for this host, and then site."
    return None


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
