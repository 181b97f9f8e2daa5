"""Each entry point that a release has documented can be used with tasks_from."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from tests.gate import released_names

ENTRY_POINTS = sorted(
    tuple(name.split()[1::2]) for name in released_names.released() if " entry " in name and name.startswith("role ")
)


@pytest.fixture(scope="module")
def tasks(tmp_path_factory):
    """The tasks that Ansible lists for each entry point."""
    plays = [
        {
            "name": f"{role} {entry}",
            "hosts": "all",
            "tasks": [{"import_role": {"name": f"quorate.kubernetes.{role}", "tasks_from": entry}}],
        }
        for role, entry in ENTRY_POINTS
    ]
    playbook = tmp_path_factory.mktemp("entries") / "play.yml"
    playbook.write_text(yaml.safe_dump(plays), encoding="utf-8")
    done = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-i", "m1,", "--list-tasks", playbook],
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(released_names.ROOT / "collections")},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return dict(
        zip(
            ENTRY_POINTS, (play.partition("tasks:")[2].strip() for play in done.stdout.split("play #")[1:]), strict=True
        )
    )


def test_each_entry_point_loads_and_has_tasks(tasks):
    assert len(tasks) > 60
    assert [name for name, listed in tasks.items() if not listed] == []
