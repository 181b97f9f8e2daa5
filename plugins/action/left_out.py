# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module left_out. No host is contacted."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from ansible.errors import AnsibleConnectionFailure

from ..module_utils._problem import to_one_line
from ..plugin_utils._action import _base, _contact


class ActionModule(_base.LocalAction):
    """Make the host unreachable."""

    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {"reason": {"type": "str", "required": True}}

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        # Its command must not be truncated.
        problem = _contact.read_failure(task_vars["inventory_hostname"])
        raise AnsibleConnectionFailure(f"Left out: {problem or to_one_line(arguments['reason'])}")
