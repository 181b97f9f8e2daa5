"""Other versions of ansible-core than that of the tests, and the collection as users install it."""

from __future__ import annotations

import subprocess
from pathlib import Path

from .lab_command import ROOT


def ansible_environment(version: str) -> Path:
    """Create the environment of a version such as 2.19, if it is missing. It has the oldest Python of this machine that the version runs on."""
    done = subprocess.run(
        [ROOT / "tests/gate/ansible_environment.sh", version], stdout=subprocess.PIPE, text=True, check=True
    )
    return Path(done.stdout.strip())


def install_collection(folder: Path) -> Path:
    """Build the collection and install it below a folder."""
    subprocess.run([ROOT / "tests/gate/install.sh", "package", folder], check=True)
    return folder / "ansible_collections"
