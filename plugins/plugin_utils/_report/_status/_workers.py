# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the check of a cluster whose workers all come from pools."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils._problem import WARNING, Finding
from ._model import ClusterFacts
from ._terms import NODES, format_playbook


def check_workers(facts: ClusterFacts) -> Iterator[Finding]:
    """Report a cluster without workers. It is only a warning, because an autoscaler may have emptied the pools."""
    if facts.topology["workers"] or not facts.topology["pools"]:
        return
    nodes = facts.api.nodes
    if nodes and not any(node.pool for node in nodes.values()):
        what = "the inventory has no worker and no machine has joined a pool, so pods stay Pending"
        yield Finding(WARNING, what, format_playbook(facts, "user_data"), category=NODES)
