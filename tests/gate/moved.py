"""Pages that have moved. docs/site/moved.txt lists them."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


@dataclass(frozen=True)
class Move:
    old: str
    new: str  # may have an anchor


def moves() -> list[Move]:
    lines = (ROOT / "docs/site/moved.txt").read_text(encoding="utf-8").splitlines()
    rows = [line.split() for line in lines if line and not line.startswith("#")]
    return [Move(old, new) for old, new in rows]
