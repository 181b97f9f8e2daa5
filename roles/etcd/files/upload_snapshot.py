# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Upload the newest snapshot of this member with rclone, and delete its oldest uploads. etcd-upload.timer starts it.

Nothing waits on the disk for an upload: after an outage of the storage, only the newest snapshot is sent.

usage: upload_snapshot.py DIRECTORY CONFIG
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Iterable
from typing import Any

NAME = re.compile(r"\d{8}T\d{6}Z\.db")
# By default, rclone tries a storage that is down for many minutes.
LIMITS = ("--contimeout=10s", "--timeout=60s", "--retries=2", "--low-level-retries=2")
EXIT_DIRECTORY_NOT_FOUND = 3


class UploadError(Exception):
    """rclone has failed."""


def select_snapshots(names: Iterable[str]) -> list[str]:
    """Return the snapshots, the oldest first. One with a time in the future would stay the newest, so it is left out."""
    now = time.strftime("%Y%m%dT%H%M%SZ.db", time.gmtime())
    return sorted(name for name in names if NAME.fullmatch(name) and name <= now)


def run_rclone(config: dict[str, Any], command: str, *arguments: str) -> str:
    """Run rclone, and return its output. The key is in its environment, because every user can read arguments."""
    result = subprocess.run(
        ["rclone", command, "--quiet", *LIMITS, *arguments],
        env={**os.environ, **config["environment"]},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        errors="replace",
        check=False,
    )
    if command == "lsf" and result.returncode == EXIT_DIRECTORY_NOT_FOUND:
        return ""
    if result.returncode:
        log = result.stderr.strip()
        for secret in config["secrets"]:
            log = log.replace(secret, "(secret)")
        raise UploadError(f"'rclone {command}' has failed: {log[-600:]}")
    return result.stdout


def upload(directory: str, config: dict[str, Any]) -> None:
    """Delete old uploads only once the storage has the newest snapshot."""
    destination = config["destination"]
    # First, so that a wrong key shows before there is a snapshot.
    entries = [
        line.split(";", 1)
        for line in run_rclone(config, "lsf", "--files-only", "--format=sp", destination).split("\n")
        if line
    ]
    sizes = {name: int(size) for size, name in entries}
    snapshots = select_snapshots(os.listdir(directory)) if os.path.isdir(directory) else []
    if not snapshots:
        return

    newest = snapshots[-1]
    path = os.path.join(directory, newest)
    # With some backends, an interrupted upload leaves a part of the file.
    if sizes.get(newest) != os.path.getsize(path):
        run_rclone(config, "copyto", "--ignore-times", path, f"{destination}/{newest}")
        sys.stdout.write(f"{path} is uploaded.\n")

    expired = select_snapshots({*sizes, newest})[: -config["keep"]] if config["keep"] else []
    for name in expired:
        if name != newest:
            run_rclone(config, "deletefile", f"{destination}/{name}")


def main() -> int:
    directory, config_path = sys.argv[1:]
    try:
        with open(config_path, encoding="utf-8") as file:
            _comment, _newline, text = file.read().partition("\n")
        upload(directory, json.loads(text))
    except (UploadError, OSError) as error:
        sys.stderr.write(f"The upload has failed, and its timer will try again: {error}\n")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
