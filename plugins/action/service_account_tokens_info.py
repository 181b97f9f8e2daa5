# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module service_account_tokens_info. It adds the ID of the key that signs tokens."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import _api


class ActionModule(_api.ApiAction):
    def build_arguments(self) -> dict[str, Any]:
        key_id = self.arguments.get("key_id") or self.store().read_service_account_key_id()
        return {**super().build_arguments(), "key_id": key_id}
