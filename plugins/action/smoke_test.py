# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module smoke_test."""

from __future__ import annotations

from ..plugin_utils._action import _api
from ..plugin_utils._common._run_files import _journal
from ..plugin_utils._operations._smoke import _smoke_test_action


class ActionModule(_api.ApiAction):
    perform = _smoke_test_action.run

    def list_causes(self, host: str) -> list[_journal.Key]:
        return [(host, *_journal.PODS), (_journal.CLUSTER, "pools", "nodes")]
