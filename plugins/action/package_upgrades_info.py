# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module package_upgrades_info."""

from __future__ import annotations

from ..plugin_utils._action import _package_action


class ActionModule(_package_action.PackageAction):
    perform = _package_action.list_upgrades
