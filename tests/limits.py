"""Caps for the tests of huge inputs. Without one, a missing refusal would pass slowly, or exhaust the machine."""

from __future__ import annotations

from pathlib import Path

MEMORY_BYTES = 1 << 30
CPU_SECONDS = 60

CAPPED = ("prlimit", f"--data={MEMORY_BYTES}", f"--cpu={CPU_SECONDS}")
"""The beginning of a command whose processes each get these caps."""


def write_huge_file(path: Path) -> None:
    """Write a file that does not fit into the capped memory. It takes no space on the disk."""
    with path.open("wb") as file:
        file.truncate(2 * MEMORY_BYTES)
