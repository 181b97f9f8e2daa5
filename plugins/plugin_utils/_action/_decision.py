# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the former names of L(_base.LocalAction) and L(_base.Refused)."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base

Refused = _base.Refused


class DecisionAction(_base.LocalAction):
    """A local action whose method is named C(decide)."""

    def decide(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        raise NotImplementedError

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        return self.decide(arguments, task_vars)
