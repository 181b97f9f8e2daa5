# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module witness."""

from __future__ import annotations

from ..plugin_utils._action import _host_action
from ..plugin_utils._state._witness import _witness_action


class ActionModule(_host_action.HostAction):
    checks_root = True
    perform = _witness_action.run
