# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the modules that need only a client certificate from the control node. meta/runtime.yml lists them."""

from __future__ import annotations

from ..plugin_utils._action import _api


class ActionModule(_api.ApiAction):
    """Run the module once."""
