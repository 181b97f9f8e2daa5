# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module components_info. It adds the downtime of the components to the facts of the host."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import _host_action
from ..plugin_utils._common._facts import _observation
from ..plugin_utils._report import _restarts


class ActionModule(_host_action.HostAction):
    """Run the module, and update the facts."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        result = self._execute_module(task_vars=task_vars)
        observation = _observation.get_current(task_vars)
        downtimes = _restarts.collect_downtimes(_observation.get_returned_sections(result), observation)
        for name, downtime in downtimes.items():
            if name in observation.get("components", ()):
                self.notes.add(kind="component", name=name, action="restart", downtime=downtime)
        return _observation.with_updated_facts(result, task_vars)
