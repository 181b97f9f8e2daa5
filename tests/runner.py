"""Prepares a job of ansible-runner, as AWX starts it."""

from __future__ import annotations

import json
import sys


def prepare_job(folder, playbook, *, inventory, options, variables):
    """Write the text of a playbook and its options into a folder. Returns the command, and an environment in which no ansible.cfg counts."""
    for name, text in {
        "project/job.yml": playbook,
        "env/cmdline": options,
        "env/extravars": json.dumps(variables),
        "empty.cfg": "",
    }.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)
    command = [sys.executable, "-m", "ansible_runner", "run", folder, "--playbook=job.yml", f"--inventory={inventory}", "--ident=job"]
    return command, {"ANSIBLE_CONFIG": str(folder / "empty.cfg")}
