"""The callback quiet, in real runs of Ansible with the ansible.cfg of the example."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[4]
HOSTS = ",".join(f"w{number}" for number in range(10, 30))
PLAYBOOK = """
- name: Play without hosts
  hosts: all:!all
  gather_facts: false
  tasks: []

- name: Play with hosts
  hosts: w10,w11
  gather_facts: false
  tasks:
    - name: Change nothing
      returned: {changed: false}
    - name: Skip
      returned: {changed: true}
      when: false
    - name: Change in a loop
      returned: {changed: true, diff: {before: "old\\n", after: "new\\n"}}
      loop: [a, b]
      when: item == "a" and inventory_hostname == "w10"
    - name: Warn
      returned: {changed: false, warnings: [be careful]}
    - name: Report
      ansible.builtin.debug:
        msg: [a report, in two lines]
      run_once: true
    - name: Handle a failure
      block:
        - name: Fail at first
          returned: {failed: true, msg: handled}
      rescue:
        - name: Go on
          ansible.builtin.debug: {msg: gone on}

- name: Fail everywhere
  hosts: "{{ 'all' if fails | default(false) else 'all:!all' }}"
  gather_facts: false
  tasks:
    - name: Start it
      returned: {failed: true, msg: "{{ 'no space' if inventory_hostname == 'w29' else 'port busy on ' ~ inventory_hostname }}"}
"""
REPORT = [
    "[2/3] Play with hosts: w10, w11",
    'w10: changed by the task "Change in a loop"',
    "[WARNING]: be careful",
    "a report",
    "in two lines",
    "w10, w11: gone on",
]


def run(folder: Path, *arguments: str, **settings: str) -> list[str]:
    """The lines of a run, without the times."""
    (folder / "book.yml").write_text(PLAYBOOK, encoding="ascii")
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment.update(
        settings,
        ANSIBLE_ACTION_PLUGINS=str(Path(__file__).parent / "fixtures/action_plugins"),
        ANSIBLE_COLLECTIONS_PATH=str(ROOT / "collections"),
        ANSIBLE_CONFIG=str(ROOT / "examples/cluster/ansible.cfg"),
        PYTHONUNBUFFERED="",
        # Those that libraries have for Ansible itself.
        PYTHONWARNINGS="ignore",
        QUORATE_PROGRESS_INTERVAL="600",
    )
    program = Path(sys.executable).with_name("ansible-playbook")
    completed = subprocess.run(
        [program, f"--inventory={HOSTS}", "--connection=local", *arguments, folder / "book.yml"],
        env=environment,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    return [line.partition(" (after ")[0] for line in completed.stdout.splitlines()]


@pytest.mark.parametrize("settings", [{}, {"ANSIBLE_CALLBACKS_ENABLED": "quorate.kubernetes.progress"}])
def test_only_changes_reports_and_warnings_are_shown(settings: dict[str, str], tmp_path: Path) -> None:
    *lines, last = run(tmp_path, **settings)
    assert lines == REPORT
    assert last.startswith("The run took ")


def test_error_of_twenty_hosts_stands_once_at_the_end(tmp_path: Path) -> None:
    lines = run(tmp_path, '--extra-vars={"fails": true}')[len(REPORT) :]
    text = "\n".join(lines)
    assert (text.count("port busy"), text.count("no space"), text.count("handled")) == (1, 1, 0), text
    assert "w10, w11, w12, w13, w14, w15, w16, w17 and 11 more" in text
    assert lines[-1].startswith("Next: ")
    assert len(lines) < 10
    assert "{" not in text


def test_diff_is_shown_on_request(tmp_path: Path) -> None:
    assert {"-old", "+new"} <= set(run(tmp_path, "--diff"))


def test_verbose_output_is_that_of_ansible(tmp_path: Path) -> None:
    # Hosts answer in any order.
    assert sorted(run(tmp_path, "-v")) == sorted(run(tmp_path, "-v", ANSIBLE_STDOUT_CALLBACK="default"))
