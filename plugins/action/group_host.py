# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module group_host. It adds a host to groups. No host is contacted."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base


class ActionModule(_base.LocalAction):
    """Add the host to the groups, and set its variables."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "groups": {"type": "list", "elements": "str", "required": True},
        "name": {"type": "str", "required": True},
        "variables": {"type": "dict", "default": {}},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:  # noqa: ARG002 - the interface
        added = _ansible.add_to_groups(
            self, arguments["name"], groups=arguments["groups"], variables=arguments["variables"]
        )
        return {"groups": arguments["groups"], **added}
