"""Runs the script of a claim for a host that is only a folder."""

from __future__ import annotations

import subprocess
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _history_files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock import _claim


def is_script(program: bytes) -> bool:
    return program.startswith(b"verb=")


def directory(root: Path) -> Path:
    return root / _claim.DIRECTORY.lstrip("/")


def history(root: Path) -> Path:
    return root / _history_files.DIRECTORY.lstrip("/")


def run(script: bytes, *, root: Path) -> bytes:
    directory(root).parent.mkdir(parents=True, exist_ok=True)
    moved = script
    for name in ("claims", "history", "records"):
        moved = moved.replace(f"\n{name}=".encode(), f"\n{name}={root}".encode(), 1)
    return subprocess.run(["/bin/sh"], input=moved, capture_output=True, check=True).stdout
