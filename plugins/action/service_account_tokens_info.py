# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module service_account_tokens_info.

It sends a client certificate with the module, and the ID of the key that signs tokens.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..plugin_utils._action import _api


class ActionModule(_api.InfoAction):
    """Run the module with a client certificate."""

    def build_arguments(self, task_vars: Mapping[str, Any]) -> dict[str, Any]:
        arguments = super().build_arguments(task_vars)
        if not arguments.get("key_id"):
            arguments["key_id"] = self.store(task_vars).read_service_account_key_id()
        return arguments
