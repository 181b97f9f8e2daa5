"""Hooks that print when they run."""

from __future__ import annotations

import json
import re
from pathlib import Path

NAMES = [f"{time}_{subject}" for time in ("before", "after") for subject in ("run", "upgrade", "host", "drain")]


def write_hooks(folder: Path) -> str:
    """Write a tasks file for each hook. Returns the argument of ansible-playbook that selects them."""
    paths = {name: str(folder / f"{name}.yml") for name in NAMES}
    for name, path in paths.items():
        message = f"<{name} {{{{ hook_step | default('') }}}} {{{{ inventory_hostname }}}}>"
        Path(path).write_text(
            json.dumps([{"name": "Report", "ansible.builtin.debug": {"msg": message}}]), encoding="utf-8"
        )
    return f"--extra-vars={json.dumps({'cluster_hooks': paths})}"


def hook_calls(output: str) -> list[str]:
    """The hooks in the output of a run, each as its name, its step if it has one, and its host."""
    return [" ".join(call.split()) for call in re.findall(r"<((?:before|after)_[\w ]+)>", output)]
