# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module units_info.

It keeps the answer in the directory of the run, so no variable and no output has it.
"""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError

from ..plugin_utils._action import _host_action
from ..plugin_utils._common import _ansible
from ..plugin_utils._common._plain import to_plain
from ..plugin_utils._operations._diagnosis import _answers

ANSWER_SECONDS = 180


class ActionModule(_host_action.HostAction):
    """Ask the host. If it does not answer, the archive says why."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        try:
            with _ansible.limit_time(ANSWER_SECONDS):
                answer = self._execute_module(task_vars=task_vars)
        except _ansible.NoAnswer:
            answer = {"failed": True, "msg": f"it has not answered within {ANSWER_SECONDS} s"}
        except (AnsibleError, OSError) as error:
            answer = {"failed": True, "msg": str(error)}
        _answers.save(self.notes.task.host, _answers.parse(to_plain(answer)))
        return {"changed": False}
