# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module cluster_info. It sends a client certificate with the module."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import _api


class ActionModule(_api.InfoAction):
    """Run the module with a client certificate."""

    GROUP = _api.NODE_OPERATORS

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        if self._task.args.get("symptoms"):
            # The dry run of a pod needs the right to create one, which is as good as all rights. And RBAC may be what is broken.
            self.GROUP = _api.INSTALLER_GROUP
        return super().perform(task_vars)
