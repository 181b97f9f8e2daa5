# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: adds hosts to groups, for the modules that offer this to playbooks of users.

The playbooks of the collection do not use it. They take their hosts from the plan of the run, because Ansible has no
stable way for a module to add a group.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ansible.plugins.action import ActionBase

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible

MASTERS = "masters_reachable"
OTHER_VERSION = "host_other_version"
REBOOT_INTERRUPTED = "reboot_interrupted"


def add_to_groups(action: ActionBase, task_vars: Mapping[str, Any], groups: Iterable[str]) -> dict[str, Any]:
    """Add the host of a task to groups for later plays. Empty names are ignored.

    The caller has to merge the returned keys into the result of the task.
    """
    names = [name for name in groups if name]
    if not names:
        return {}
    host = str(task_vars["inventory_hostname"])
    return _ansible.add_to_groups(action, host, groups=names, variables={})
