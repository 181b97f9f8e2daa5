# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Upload the newest snapshot of this member with rclone, and delete its oldest uploads. etcd-upload.timer starts it.

Nothing waits on the disk for an upload: after an outage of the storage, only the newest snapshot is sent.

usage: upload_snapshot.py DIRECTORY CONFIG
"""

from __future__ import annotations

import contextlib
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
# For the textfile collector of node_exporter. The directory exists only on a host with metrics.
METRICS_FILE = "/var/lib/quorate/metrics/etcd-upload.prom"
METRICS = """\
# HELP quorate_etcd_upload_time_seconds When the newest snapshot that this member has uploaded was saved, in seconds since the epoch.
# TYPE quorate_etcd_upload_time_seconds gauge
quorate_etcd_upload_time_seconds {:.0f}
"""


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


def list_uploads(config: dict[str, Any]) -> dict[str, int]:
    """Return the size of each file in the directory of this member."""
    listing = run_rclone(config, "lsf", "--files-only", "--format=sp", config["destination"])
    entries = [line.split(";", 1) for line in listing.split("\n") if line]
    return {name: int(size) for size, name in entries}


def connect(config: dict[str, Any]) -> tuple[dict[str, Any], dict[str, int]]:
    """Return the configuration that reaches the storage, and the uploads there.

    The proxy comes second, because it is that for images, and its exceptions need not name a storage nearby.
    """
    try:
        return config, list_uploads(config)
    except UploadError as error:
        if not config.get("proxy"):
            raise
        direct_failure = str(error)
    with_proxy = {**config, "environment": {**config["environment"], **config["proxy"]}}
    try:
        return with_proxy, list_uploads(with_proxy)
    except UploadError as error:
        raise UploadError(f"{direct_failure}\nWith container_runtime_proxy: {error}") from None


def write_metrics(saved_at: float) -> None:
    """An alert reports a missing or old file, so a failure here does not stop the upload."""
    partial = f"{METRICS_FILE}.new"
    with contextlib.suppress(OSError):
        with open(partial, "w", encoding="utf-8") as file:
            file.write(METRICS.format(saved_at))
        os.chmod(partial, 0o644)
        os.replace(partial, METRICS_FILE)


def upload(directory: str, config: dict[str, Any]) -> None:
    """Delete old uploads only once the storage has the newest snapshot."""
    destination = config["destination"]
    # First, so that a wrong key shows before there is a snapshot.
    config, sizes = connect(config)
    snapshots = select_snapshots(os.listdir(directory)) if os.path.isdir(directory) else []
    if not snapshots:
        return

    newest = snapshots[-1]
    path = os.path.join(directory, newest)
    # With some backends, an interrupted upload leaves a part of the file.
    if sizes.get(newest) != os.path.getsize(path):
        # Do not ask for the missing file. Some servers answer 403, because the key may not list the whole bucket.
        run_rclone(config, "copyto", "--no-check-dest", path, f"{destination}/{newest}")
        sys.stdout.write(f"{path} is uploaded.\n")
    write_metrics(os.path.getmtime(path))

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
