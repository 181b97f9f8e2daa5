# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module package_upgrades_info."""

from __future__ import annotations

from typing import Any

from ..module_utils._problem import strip_unprintable
from ..plugin_utils._action import _base, _package_action


class ActionModule(_package_action.PackageAction):
    """Wait for automatic updates first, because dependencies look broken in the middle of one."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        result = self.run_when_unlocked(lambda: self._execute_module(task_vars=task_vars), task_vars)
        if result.get("failed"):
            cause = strip_unprintable(" ".join(str(result.get("msg")).split()))
            raise _base.Refused(
                f"Looking for upgrades of packages failed: {cause}\n"
                "Repair the package manager or its sources on this host, or omit reboot_upgrade_packages."
            )
        return result
