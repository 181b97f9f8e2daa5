# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a step of the control node: the function C(run) in the file of plugin_utils that the argument C(run) names."""

from __future__ import annotations

from ..plugin_utils._action import _step
from ..plugin_utils._common import _by_path
from ..plugin_utils._define import _host_definition

PRELOADED = (
    "_define/_compare_host_step.py",
    "_plan/_run/_run_plan_step.py",
    "_settings/_topology_step.py",
    "_state/_lock/_cluster_lock_step.py",
)
"""Ansible imports an action before it forks. So no task pays for these steps, which import most of what the others need."""

for path in PRELOADED:
    _by_path.import_file(path)
_host_definition.preload()


class ActionModule(_step.StepAction):
    """See plugin_utils/_action/README.md."""
