"""Snapshots of a played etcd."""

from __future__ import annotations

import hashlib
import json
from pathlib import Path


def write(hosts: Path, path: Path, content: dict) -> None:
    """Write the file, and note beside the hosts what a restore of it brings back."""
    text = json.dumps(content)
    database = hashlib.sha256(text.encode()).digest().ljust(4096, b"\0")
    data = database + hashlib.sha256(database).digest()
    for target, written in ((path, data), (_note(hosts, data), text.encode())):
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_bytes(written)


def read(hosts: Path, data: bytes) -> dict:
    return json.loads(_note(hosts, data).read_text())


def _note(hosts: Path, data: bytes) -> Path:
    return hosts / ".snapshots" / hashlib.sha256(data).hexdigest()
