# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module components_info."""

from __future__ import annotations

from ..plugin_utils._action import _host_action
from ..plugin_utils._define import _components_action


class ActionModule(_host_action.HostAction):
    perform = _components_action.read_state
