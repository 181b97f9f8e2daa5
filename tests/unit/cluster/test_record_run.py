"""The callback that records the output of -vvv and all started processes, without a change of the normal output."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]


def test_results_and_command_lines_are_recorded(tmp_path: Path) -> None:
    play = "[{hosts: localhost, connection: local, gather_facts: false, tasks: [{command: sleep 0.731}]}]"
    (tmp_path / "play.yml").write_text(play, encoding="utf-8")
    records = tmp_path / "records"
    environment = {
        **os.environ,
        "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
        "ANSIBLE_CALLBACK_PLUGINS": str(ROOT / "tests/cluster/callback"),
        "ANSIBLE_INJECT_INVOCATION": "true",
        "QUORATE_RECORDS_PATH": str(records),
    }
    program = Path(sys.executable).with_name("ansible-playbook")
    with subprocess.Popen(["sleep", "60"], env={}) as other:
        completed = subprocess.run(
            [program, tmp_path / "play.yml"], env=environment, capture_output=True, text=True, check=True
        )
        other.kill()
    assert "0.731" not in completed.stdout
    assert '"invocation": {"module_args": {"_raw_params": "sleep 0.731"' in (records / "output.log").read_text(
        encoding="utf-8"
    )
    commands = (records / "processes.txt").read_text(encoding="utf-8").splitlines()
    assert "sleep 0.731" in commands
    assert "sleep 60" not in commands
