# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module package_repository."""

from __future__ import annotations

from ..plugin_utils._action import _host_action
from ..plugin_utils._common._run_files import _journal
from ..plugin_utils._operations._bundle import _package_repository_action


class ActionModule(_host_action.HostAction):
    place = _journal.CONTROL_NODE
    perform = _package_repository_action.run
