# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module plan_note. No host is contacted."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from ..module_utils import _diff
from ..plugin_utils._action import _base
from ..plugin_utils._common._run_files import _journal
from ..plugin_utils._plan._run import _plan_file


class ActionModule(_base.LocalAction):
    """Note a change that no other module describes."""

    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "action": {"type": "str", "required": True},
        "content": {"type": "list", "elements": "raw", "required": True},
        "details": {"type": "list", "elements": "str", "default": []},
        "kind": {"type": "str", "required": True},
        "name": {"type": "str", "required": True},
        "of_cluster": {"type": "bool", "default": False},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:  # noqa: ARG002 - the interface
        change = {name: arguments[name] for name in ("kind", "name", "action", "content", "details")}
        self.notes.add(**change, host=_journal.CLUSTER if arguments["of_cluster"] else None)
        return {
            "changed": True,
            "change": _plan_file.describe_change(change),
            "diff": _diff.format_plan(arguments["details"]),
        }
