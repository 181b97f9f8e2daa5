"""What the benchmarks need to measure this checkout beside an earlier commit."""

from __future__ import annotations

import resource
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
COLLECTION = Path("ansible_collections/quorate/kubernetes")


def export_commit(commit: str, collections: Path) -> Path:
    """Install the collection of a commit into a new directory of collections, and return that."""
    (collections / COLLECTION).mkdir(parents=True)
    archive = subprocess.check_output(["git", "archive", commit, "playbooks", "plugins", "meta", "roles"], cwd=ROOT)
    subprocess.run(["tar", "-x"], input=archive, cwd=collections / COLLECTION, check=True)
    subprocess.run([sys.executable, "-m", "compileall", "-q", collections / COLLECTION / "plugins"], check=True)
    return collections


def read_cpu_seconds() -> float:
    """Return the CPU time of all child processes that have ended."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime
