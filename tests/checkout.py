"""A copy of the collection, for tests of what follows from an edit of its source."""

from __future__ import annotations

import shutil
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]


def copy(folder: Path) -> Path:
    """Like the repository, it has an ansible.cfg that finds the collection in its folder collections."""
    for name in ("collections", "meta", "playbooks", "plugins", "roles"):
        shutil.copytree(ROOT / name, folder / name, symlinks=True)
    for name in ("ansible.cfg", "galaxy.yml"):
        shutil.copy(ROOT / name, folder)
    return folder


def edit(folder: Path, path: str, old: str, new: str) -> None:
    text = (folder / path).read_text()
    assert text.count(old) == 1, f"{path} has {old!r} {text.count(old)} times"
    (folder / path).write_text(text.replace(old, new))


def append(folder: Path, path: str, text: str) -> None:
    with (folder / path).open("a") as file:
        file.write(text)
