# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module api_clients_info. It sends a client certificate with the module."""

from __future__ import annotations

from ..plugin_utils._action import _api


class ActionModule(_api.InfoAction):
    """Run the module with a client certificate."""
