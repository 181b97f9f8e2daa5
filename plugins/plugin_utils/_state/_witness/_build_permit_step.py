# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to note that the hosts of a cluster are empty on purpose.

The playbook C(site) then builds a new cluster, although the cluster directory has the records or backups of a former
one.
"""

from __future__ import annotations

import dataclasses
from typing import Any

from ..._action import _base
from ..._common._facts import _cluster_topology
from . import _former_cluster


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The step has none."""


def run(task: _base.Action, _arguments: Arguments) -> dict[str, Any]:
    if not task.check_mode:
        _former_cluster.permit_build(_cluster_topology.get_topology(task.variables)["directory"])
    return {"changed": False}
