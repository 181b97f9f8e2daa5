# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to report a worker that a run has left out.

Reports the host as unreachable, so that the run ends with the exit code 4. A run that has stopped ends with 2.
"""

from __future__ import annotations

import dataclasses
from typing import Any

from ansible.errors import AnsibleConnectionFailure

from ...module_utils._problem import to_one_line
from .._action import _base, _contact


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    reason: str


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    # Its command must not be truncated.
    problem = _contact.read_failure(task.variables["inventory_hostname"])
    raise AnsibleConnectionFailure(f"Left out: {problem or to_one_line(arguments.reason)}")
