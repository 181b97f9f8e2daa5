# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module artifacts."""

from __future__ import annotations

from ..plugin_utils._action import _host_action
from ..plugin_utils._define._artifacts import _artifacts_action


class ActionModule(_host_action.HostAction):
    perform = _artifacts_action.run
