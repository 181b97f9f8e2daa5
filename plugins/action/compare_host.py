# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module compare_host."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _one_pass
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _run_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions

_expressions.preload_roles()


class ActionModule(_base.LocalAction):
    """Return the first comparison that finds a difference."""

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:  # noqa: ARG002
        difference = _one_pass.find_first_difference(self, task_vars)
        survey_number = _run_plan.load_data()["survey"]["number"]
        return {"differs": difference, "phase": self.notes.task.phase, "survey": survey_number}
