"""The ansible.cfg that the manual recommends."""

from __future__ import annotations

import os
import sys
from pathlib import Path

from tests.manual.pages import ROOT
from tests.manual.reader import PLAYBOOK, Reader


def test_missing_inventory_is_an_error_with_a_limit(tmp_path):
    """No play has a host then, so the collection cannot refuse it."""
    directory = tmp_path / "cluster"
    shell = {
        "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}",
        "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"),
        "ANSIBLE_CONFIG": str(directory / "ansible.cfg"),
    }
    reader = Reader(directory, {}, shell)
    reader.follow("ansible-cfg")
    assert "No inventory was parsed" in reader.type(f"{PLAYBOOK}status --limit w1", fails=True).flat_output
