# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encrypt and upload the newest snapshot of this member, and delete its oldest uploads. etcd-upload.timer starts it.

Nothing waits on the disk for an upload: after an outage of the storage, only the newest snapshot is sent.

usage: upload_snapshot.py DIRECTORY CONFIG
"""

from __future__ import annotations

import contextlib
import hmac
import json
import math
import os
import re
import subprocess
import sys
import time
from collections.abc import Iterable
from typing import Any

NAME = re.compile(r"\d{8}T\d{6}Z\.db")
UPLOAD_NAME = re.compile(rf"({NAME.pattern})(\.[0-9a-f]+\.bin)?")
# In the directory of the snapshots. It has the name of the oldest upload that this member may delete, or nothing for any.
FIRST_UPLOAD_FILE = ".first-upload"
TAG_LENGTH = 32
# The format of the backend crypt of rclone.
HEADER_BYTES = 32
BLOCK_BYTES = 64 * 1024
BLOCK_OVERHEAD_BYTES = 16
# By default, rclone tries a storage that is down for many minutes.
LIMITS = ("--contimeout=10s", "--timeout=60s", "--retries=2", "--low-level-retries=2")
ALGORITHMS_VARIABLE = "RCLONE_CONFIG_QUORATE_HOST_KEY_ALGORITHMS"
HOST_KEY_ALGORITHMS = ("ssh-ed25519", "ecdsa-sha2-nistp256", "rsa-sha2-512 rsa-sha2-256")
EXIT_DIRECTORY_NOT_FOUND = 3
# For the textfile collector of node_exporter. The directory exists only on a host with metrics.
METRICS_FILE = "/var/lib/quorate/metrics/etcd-upload.prom"
METRICS = """\
# HELP quorate_etcd_upload_time_seconds When the newest snapshot that this member has uploaded was saved, in seconds since the epoch.
# TYPE quorate_etcd_upload_time_seconds gauge
quorate_etcd_upload_time_seconds {:.0f}
"""


class UploadError(Exception):
    """The snapshot cannot be uploaded. The message says why."""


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


def try_host_keys(config: dict[str, Any]) -> tuple[dict[str, Any], dict[str, int]]:
    """Return the configuration with which an SFTP server shows a key that this host knows, and the uploads.

    Unlike ssh, rclone asks for a type of key without a look at the known hosts. It still compares each key with them.
    """
    try:
        return config, list_uploads(config)
    except UploadError as error:
        if "key mismatch" not in str(error) or ALGORITHMS_VARIABLE in config["environment"]:
            raise
        for algorithms in HOST_KEY_ALGORITHMS:
            with_type = {**config, "environment": {**config["environment"], ALGORITHMS_VARIABLE: algorithms}}
            with contextlib.suppress(UploadError):
                return with_type, list_uploads(with_type)
        raise


def connect(config: dict[str, Any]) -> tuple[dict[str, Any], dict[str, int]]:
    """Return the configuration that reaches the storage, and the uploads there.

    The proxy comes second, because it is that for images, and its exceptions need not name a storage nearby.
    """
    try:
        return try_host_keys(config)
    except UploadError as error:
        if not config.get("proxy"):
            raise
        direct_failure = str(error)
    with_proxy = {**config, "environment": {**config["environment"], **config["proxy"]}}
    try:
        return with_proxy, list_uploads(with_proxy)
    except UploadError as error:
        raise UploadError(f"{direct_failure}\nWith container_runtime_proxy: {error}") from None


def compute_encrypted_size(size: int) -> int:
    return HEADER_BYTES + size + BLOCK_OVERHEAD_BYTES * math.ceil(size / BLOCK_BYTES)


def send(config: dict[str, Any], path: str, sizes: dict[str, int]) -> None:
    """Encrypt and upload a snapshot, unless the storage has it. The tag and the salt bind the file to its name."""
    file = os.path.basename(path)
    name = config["directory"] + file
    tag = hmac.new(config["key"].encode(), name.encode(), "sha256").hexdigest()[:TAG_LENGTH]
    # With some backends, an interrupted upload leaves a part of the file.
    if sizes.get(f"{file}.{tag}.bin") == compute_encrypted_size(os.path.getsize(path)):
        return
    salt = run_rclone(config, "obscure", name).strip()
    salted = {**config, "environment": {**config["environment"], "RCLONE_CONFIG_QUORATE_CRYPT_PASSWORD2": salt}}
    # Do not ask for the missing file. Some servers answer 403, because the key may not list the whole bucket.
    run_rclone(salted, "copyto", "--no-check-dest", path, f"quorate_crypt:{file}.{tag}")
    sys.stdout.write(f"{path} is uploaded.\n")


def find_first_upload(directory: str, *, snapshots: list[str], files: Iterable[str]) -> str:
    """Return where the uploads of this member begin. Earlier ones may be all that is left of a former cluster."""
    path = os.path.join(directory, FIRST_UPLOAD_FILE)
    with contextlib.suppress(FileNotFoundError), open(path, encoding="utf-8") as file:
        return file.read()
    has_uploaded_before = any(name.startswith(tuple(snapshots)) for name in files)
    first = "" if has_uploaded_before else snapshots[0]
    with open(f"{path}.new", "w", encoding="utf-8") as file:
        file.write(first)
        file.flush()
        os.fsync(file.fileno())
    os.replace(f"{path}.new", path)
    return first


def delete_expired(config: dict[str, Any], files: Iterable[str], *, first: str, newest: str) -> None:
    snapshots = {match[0]: match[1] for match in map(UPLOAD_NAME.fullmatch, files) if match and match[1] >= first}
    expired = select_snapshots({*snapshots.values(), newest})[: -config["keep"]] if config["keep"] else []
    for file, snapshot in snapshots.items():
        if snapshot in expired and snapshot != newest:
            run_rclone(config, "deletefile", config["destination"] + file)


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
    if not config["key"]:
        raise UploadError("This member has no key that encrypts snapshots. Run the playbook site.")
    # First, so that a wrong key shows before there is a snapshot.
    config, sizes = connect(config)
    snapshots = select_snapshots(os.listdir(directory)) if os.path.isdir(directory) else []
    if not snapshots:
        return

    first = find_first_upload(directory, snapshots=snapshots, files=sizes)
    newest = snapshots[-1]
    path = os.path.join(directory, newest)
    send(config, path, sizes)
    write_metrics(os.path.getmtime(path))
    delete_expired(config, sizes, first=first, newest=newest)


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
