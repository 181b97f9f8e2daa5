"""Prepares a job of ansible-runner, as AWX starts it."""

from __future__ import annotations

import json
import subprocess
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
    command = [
        sys.executable,
        "-m",
        "ansible_runner",
        "run",
        folder,
        "--playbook=job.yml",
        f"--inventory={inventory}",
        "--ident=job",
    ]
    return command, {"ANSIBLE_CONFIG": str(folder / "empty.cfg")}


def sync_inventory(source, folder, *, disabled=()):
    """Import an inventory as AWX does, without a vault password. Returns the script that a job in this folder gets in its place."""
    command = [sys.executable, "-m", "ansible", "inventory", f"--inventory={source}", "--list", "--export"]
    data = json.loads(subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, check=True).stdout)
    for group in data.values():
        group.update({"hosts": [name for name in group["hosts"] if name not in disabled]} if "hosts" in group else {})
    data["_meta"] = {
        "hostvars": {
            name: {
                **variables,
                **{
                    f"remote_{kind}_{key}": value
                    for kind in ("host", "tower")
                    for key, value in (("enabled", "true"), ("id", number))
                },
            }
            for number, (name, variables) in enumerate(data["_meta"]["hostvars"].items())
            if name not in disabled
        }
    }
    (script := folder / "inventory/hosts").parent.mkdir()
    script.write_text(f"#!{sys.executable}\nprint({json.dumps(data)!r})\n")
    script.chmod(0o700)
    return script
