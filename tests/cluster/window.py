"""A maintenance window that ends at a point of a run, however fast the machine is."""

from __future__ import annotations

import json
from pathlib import Path

FAR_AWAY = "2099-01-01T00:00Z"
LONG_AGO = "2001-01-01T00:00Z"
WINDOW_ENDED = 4


def write_window(folder: Path, *, ends_at: str = "", hook: str = "before_host") -> Path:
    """Write a file of variables with a window that ends as soon as a hook runs, and return its path.

    `ends_at` is the host for which that hook has to run. By default it is any host.
    """
    end, tasks, variables = (folder / name for name in ("window_end.txt", "end_window.json", "window_variables.json"))
    end.write_text(FAR_AWAY, encoding="utf-8")
    task = {
        "name": "End the window",
        "ansible.builtin.copy": {"content": LONG_AGO, "dest": str(end), "mode": "0600"},
        "delegate_to": "localhost",
        "vars": {
            "ansible_become": False,
            "ansible_connection": "local",
            "ansible_python_interpreter": "{{ ansible_playbook_python }}",
        },
        "changed_when": False,
        "when": f"inventory_hostname == '{ends_at}'" if ends_at else True,
    }
    tasks.write_text(json.dumps([task]), encoding="utf-8")
    settings = {
        "cluster_window_end": f"{{{{ lookup('ansible.builtin.file', '{end}') }}}}",
        "cluster_hooks": {hook: str(tasks)},
    }
    variables.write_text(json.dumps(settings), encoding="utf-8")
    return variables
