# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of all modules that need no data from the control node. meta/runtime.yml lists them."""

from __future__ import annotations

from ..plugin_utils._action import _host_action, _plain_modules
from ..plugin_utils._common._run_files import _journal


class ActionModule(_host_action.HostAction):
    perform = _plain_modules.run

    def list_causes(self, host: str) -> list[_journal.Key]:
        return _plain_modules.list_causes(self, host)
