# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a module of ansible.builtin on a host, and drops the facts that it returns."""

from __future__ import annotations

from ..plugin_utils._action import _builtin_modules, _package_action
from ..plugin_utils._common._run_files import _journal


class ActionModule(_package_action.PackageAction):
    perform = _builtin_modules.run

    def list_causes(self, host: str) -> list[_journal.Key]:
        return [(host, *_journal.PACKAGES)] if self.notes.task.module in ("package", "command") else []
