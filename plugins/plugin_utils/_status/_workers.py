# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the check of a cluster whose workers all come from pools."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import NODES, WARNING, Finding, playbook


def exist(facts: Facts) -> Iterator[Finding]:
    """Only a warning, because an autoscaler may have scaled the pools to zero."""
    topology, nodes = facts.topology, facts.api.nodes
    if topology["pools"] and not topology["workers"] and nodes and not any(node.pool for node in nodes.values()):
        what = "the inventory has no worker and no machine has joined a pool, so pods stay Pending"
        yield Finding(WARNING, NODES, what, playbook(facts, "user_data"))
