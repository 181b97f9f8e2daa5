# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module bundled_packages."""

from __future__ import annotations

from ..plugin_utils._action import _package_action
from ..plugin_utils._common._run_files import _journal
from ..plugin_utils._operations._bundle import _bundled_packages_action


class ActionModule(_package_action.PackageAction):
    errors = _bundled_packages_action.ERRORS
    perform = _bundled_packages_action.run

    def list_causes(self, host: str) -> list[_journal.Key]:
        return [(host, *_journal.PACKAGES)]
