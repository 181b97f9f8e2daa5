# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module plan_note. No host is contacted."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _decision
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _plan_file, _preview


class ActionModule(_decision.DecisionAction):
    """Note a change that no other module of the preview notes."""

    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "action": {"type": "str", "required": True},
        "content": {"type": "list", "elements": "raw", "required": True},
        "details": {"type": "list", "elements": "str", "default": []},
        "kind": {"type": "str", "required": True},
        "name": {"type": "str", "required": True},
        "of_cluster": {"type": "bool", "default": False},
    }

    def decide(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        change = {name: arguments[name] for name in ("kind", "name", "action", "content", "details")}
        _preview.Notes(task_vars).add(**change, host=_plan_file.CLUSTER if arguments["of_cluster"] else None)
        return {"change": _plan_file.words(change)}
