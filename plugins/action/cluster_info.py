# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module cluster_info."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import _api


class ActionModule(_api.ApiAction):
    def perform(self) -> dict[str, Any]:
        # The dry run of a pod needs the right to create one, which is as good as all rights. And RBAC may be what is broken.
        self.group = _api.INSTALLER_GROUP if self.arguments.get("symptoms") else _api.NODE_OPERATORS
        return self.call_once()
