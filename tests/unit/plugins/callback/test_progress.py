"""The callback progress, in real runs of Ansible."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[4]
STAGE = """
- name: Observe
  hosts: all
  gather_facts: false
  tasks:
    - name: Wait for the test
      ansible.builtin.wait_for:
        path: "{{ playbook_dir }}/line_was_read"
        timeout: 60
      when: not ansible_check_mode
      run_once: true

- name: Plan
  hosts: all
  gather_facts: false
  tasks:
    - name: Handle a failure
      block:
        - name: Fail
          returned: {failed: true, msg: handled}
      rescue:
        - name: Go on
          returned: {changed: false}
"""
PLAYBOOK = """
- import_playbook: stages/observe.yml

- name: Change nobody
  hosts: nobody
  gather_facts: false
  tasks: []

- name: Restart etcd, one at a time
  hosts: m1,m2
  serial: 1
  gather_facts: false
  tasks:
    - name: Restart it
      returned: {changed: true}

- name: Finish
  hosts: m1
  gather_facts: false
  tasks:
    - name: Write a file
      returned: {changed: true}
    - name: Use a secret
      returned: {failed: true, msg: "{{ ['PASS', 'WORD'] | join }}"}
      no_log: true
      when: fails | default(false)
    - name: Ask each host
      returned: {failed: "{{ item == 'second' }}", msg: "the {{ item }} item"}
      loop: [first, second, third]
      when: loops | default(false)
"""


def start(folder: Path, *arguments: str) -> subprocess.Popen[str]:
    """Start the playbook, with a pipe for its output."""
    (folder / "stages").mkdir()
    (folder / "stages/observe.yml").write_text(STAGE, encoding="ascii")
    (folder / "book.yml").write_text(PLAYBOOK, encoding="ascii")
    settings = {
        "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
        "ANSIBLE_ACTION_PLUGINS": str(Path(__file__).parent / "fixtures/action_plugins"),
        "ANSIBLE_CALLBACKS_ENABLED": "quorate.kubernetes.progress",
        "ANSIBLE_PYTHON_INTERPRETER": sys.executable,
        "QUORATE_PROGRESS_INTERVAL": "1",
    }
    return subprocess.Popen(
        [
            str(Path(sys.executable).with_name("ansible-playbook")),
            "--inventory=m1,m2,",
            "--connection=local",
            *arguments,
            str(folder / "book.yml"),
        ],
        # Python must not write each line at once by itself.
        env={**{name: value for name, value in os.environ.items() if name != "PYTHONUNBUFFERED"}, **settings},
        cwd=ROOT,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )


def stages(output: str) -> list[str]:
    """The lines at the start of plays, without the time."""
    return re.findall(r"^(\[\d+/\d+\] (?!Still running).*) \(after .*\)$", output, re.M)


def summary(output: str) -> list[str]:
    """The lines after the heading of the summary."""
    return output.partition("\nSUMMARY ")[2].splitlines()[1:]


@pytest.fixture(scope="module")
def output(tmp_path_factory: pytest.TempPathFactory) -> str:
    """Output of a run without a failure. Its first task ends only after the line about it was read, or fails after a minute."""
    folder = tmp_path_factory.mktemp("progress")
    process = start(folder)
    assert process.stdout
    lines = []
    for line in process.stdout:
        lines.append(line)
        if "Still running" in line and "Wait for the test" in line:
            (folder / "stages/line_was_read").touch()
    assert process.wait() == 0, "".join(lines)
    return "".join(lines)


def test_plays_with_hosts_are_announced(output: str) -> None:
    assert stages(output) == [
        "[1/4] Observe: m1, m2",
        "[1/4] Plan: m1, m2",
        "[3/4] Restart etcd, one at a time, 1 of 2: m1",
        "[3/4] Restart etcd, one at a time, 2 of 2: m2",
        "[4/4] Finish: m1",
    ]


def test_long_tasks_are_reported_at_once(output: str) -> None:
    assert "[1/4] Still running after 1 s on m1: Wait for the test" in output


def test_run_without_a_failure_ends_with_its_duration(output: str) -> None:
    assert output.splitlines()[-1].startswith("The run took ")
    assert summary(output) == []


def test_summary_of_a_failure_has_no_secret(tmp_path: Path) -> None:
    output = start(tmp_path, "--check", "--extra-vars=fails=true").communicate()[0]
    first, message, *others = summary(output)
    assert first.startswith("The run failed after ")
    assert first.endswith('on m1, in the task "Use a secret":')
    assert "no_log: true" in message
    assert others == [
        "Planned changes before the failure:",
        "  m1, m2: restart it",
        "  m1: write a file",
        "Next: remove the cause, then run the same command again.",
    ]
    assert "PASSWORD" not in output


def test_summary_of_a_loop_has_the_message_of_the_failed_item(tmp_path: Path) -> None:
    output, _errors = start(tmp_path, "--check", "--extra-vars", '{"loops": true}').communicate()
    assert "  the second item" in summary(output), output
