# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the arguments of a task in action plugins."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.plugins.action import ActionBase

from .._common import _plain


def validate(action: ActionBase, specification: Mapping[str, Any]) -> dict[str, Any]:
    """Return the arguments of the task with their defaults. An invalid argument fails the task."""
    # Ansible copies them to validate them. With its own type of strings, that takes a sixth of the time of some tasks.
    action._task.args = _plain.to_plain(action._task.args)
    _validation, arguments = action.validate_argument_spec(specification)
    return dict(arguments)
