"""When each scenario last passed on this machine. This records a pass: python -m tests.gate.passes SCENARIO SECONDS"""

from __future__ import annotations

import dataclasses
import json
import os
import subprocess
import sys
import time
from pathlib import Path

from lab import paths


@dataclasses.dataclass(frozen=True)
class Pass:
    """The last pass of a scenario: its end in seconds since the epoch, its duration, and the code that passed."""

    ended: float
    seconds: float
    commit: str


def default_path() -> Path:
    """The file is in the cache of the user, so it survives `make clean` and is the same for all checkouts."""
    return paths.cache().root / "passes.json"


def read(path: Path) -> dict[str, Pass]:
    """The passes by scenario. Without a readable file, no scenario counts as passed."""
    try:
        entries = json.loads(path.read_text(encoding="utf-8"))
        return {
            name: Pass(float(entry["ended"]), float(entry["seconds"]), str(entry["commit"]))
            for name, entry in entries.items()
        }
    except FileNotFoundError:
        return {}
    except (AttributeError, KeyError, TypeError, ValueError):
        print(f"{path} is damaged, so no scenario counts as passed. The next pass replaces it.", file=sys.stderr)
        return {}


def record(path: Path, scenario: str, latest: Pass) -> None:
    entries = {name: dataclasses.asdict(one) for name, one in {**read(path), scenario: latest}.items()}
    path.parent.mkdir(parents=True, exist_ok=True)
    new = path.with_suffix(".new")
    new.write_text(json.dumps(entries, indent=2, sort_keys=True) + "\n", encoding="utf-8")
    new.replace(path)


def is_whole_run() -> bool:
    """Return whether the run has left out no tests."""
    if any(os.environ.get(name) for name in ("QUORATE_TEST_SHORT", "QUORATE_TEST_FILES", "PYTEST_ADDOPTS")):
        return False
    return os.environ.get("QUORATE_TEST_RELEASE") != "no"


def describe_commit() -> str:
    """Return the commit of the checkout, with -dirty if a file differs from it."""
    command = ["git", "describe", "--always", "--dirty", "--abbrev=8"]
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout.strip() or "an unknown commit"


if __name__ == "__main__" and is_whole_run():
    latest = Pass(ended=round(time.time()), seconds=int(sys.argv[2]), commit=describe_commit())
    record(default_path(), sys.argv[1], latest)
