"""What ansible-doc tells a user about the collection."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[1]
COLLECTION = "quorate.kubernetes"


def list_plugins(kind: str) -> dict[str, Any]:
    """The entries of ansible-doc --list, by their names within the collection."""
    done = subprocess.run(
        [sys.executable, "-m", "ansible", "doc", "--type", kind, "--list", "--json", COLLECTION],
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections")},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=True,
    )
    return {name.removeprefix(f"{COLLECTION}."): entry for name, entry in json.loads(done.stdout).items()}
