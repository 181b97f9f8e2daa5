# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module applications_info."""

from __future__ import annotations

from ..plugin_utils._action import _api
from ..plugin_utils._plan._rollout import _applications_info_action


class ActionModule(_api.ApiAction):
    perform = _applications_info_action.run
