# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module build_permit. No host is contacted."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from ..plugin_utils._action import _base
from ..plugin_utils._common._facts import _cluster_topology
from ..plugin_utils._state._witness import _former_cluster


class ActionModule(_base.LocalAction):
    """Note that the hosts are empty on purpose."""

    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {}

    def work(self, _arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if not self._task.check_mode:
            _former_cluster.permit_build(_cluster_topology.get_topology(task_vars)["directory"])
        return {"changed": False}
