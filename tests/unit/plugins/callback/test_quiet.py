"""The callback quiet, in a real run of Ansible."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[4]
PLAYBOOK = """
- name: Play without hosts
  hosts: nobody
  gather_facts: false
  tasks: []

- name: Play with hosts
  hosts: m1
  gather_facts: false
  tasks:
    - name: Change nothing
      returned: {changed: false}
    - name: Skip
      returned: {changed: true}
      when: false
    - name: Change nothing in a loop
      returned: {changed: false}
      loop: [a, b]
    - name: Change
      returned: {changed: true}
    - name: Warn
      returned: {changed: false, warnings: [be careful]}
    - name: Report
      ansible.builtin.debug:
        msg: a report
    - name: Fail
      returned: {failed: true, msg: a failure}
"""
SHOWN = """
TASK [Change]
changed: [m1]
TASK [Warn]
[WARNING]: be careful
ok: [m1]
TASK [Report]
ok: [m1] =>
TASK [Fail]
fatal: [m1]: FAILED! =>
PLAY RECAP
"""
# Other lines have details of a result.
WORDS = ("PLAY", "TASK", "ok:", "changed:", "skipping:", "included:", "fatal:", "[WARNING]")


def test_only_changes_reports_warnings_and_failures_are_shown(tmp_path: Path) -> None:
    (tmp_path / "book.yml").write_text(PLAYBOOK, encoding="ascii")
    settings = {
        "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
        "ANSIBLE_ACTION_PLUGINS": str(Path(__file__).parent / "fixtures/action_plugins"),
        "ANSIBLE_CALLBACKS_ENABLED": "quorate.kubernetes.quiet",
        "ANSIBLE_STDOUT_CALLBACK": "quorate.kubernetes.quiet",
    }
    completed = subprocess.run(
        [
            str(Path(sys.executable).with_name("ansible-playbook")),
            "--inventory=m1,",
            "--connection=local",
            str(tmp_path / "book.yml"),
        ],
        env={**os.environ, **settings, "PYTHONUNBUFFERED": ""},
        cwd=ROOT,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    lines = [line.strip(" *") for line in completed.stdout.splitlines() if line.startswith(WORDS)]
    assert lines == SHOWN.strip().splitlines(), completed.stdout
