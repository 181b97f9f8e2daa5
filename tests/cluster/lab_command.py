"""Commands of the lab that act on single hosts."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def run_lab_command(verb: str, *names: str) -> None:
    """Run `python -m lab VERB NAME ...`. The verb is kill, start, restart or replace."""
    done = subprocess.run(
        [sys.executable, "-m", "lab", verb, *names], cwd=ROOT, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
