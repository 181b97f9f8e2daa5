"""Pages that have moved. docs/site/moved.txt lists them."""

from __future__ import annotations

import os
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


@dataclass(frozen=True)
class Move:
    old: str
    new: str  # may have an anchor
    has_forward: bool


def moves() -> list[Move]:
    lines = (ROOT / "docs/site/moved.txt").read_text(encoding="utf-8").splitlines()
    rows = [line.split() for line in lines if line and not line.startswith("#")]
    return [Move(old, new, has_forward=rest == ["forward"]) for old, new, *rest in rows]


def forwards() -> dict[Path, str]:
    """The content of each forward page, by its path."""
    return {
        ROOT
        / move.old: f"# This page has moved\nSee [{move.new}]({os.path.relpath(move.new, os.path.dirname(move.old))}).\n"
        for move in moves()
        if move.has_forward
    }
