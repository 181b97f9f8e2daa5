# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks of the nodes, as the API reports them."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._names import node_name
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._model import POOL
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    BROKEN,
    NODES,
    WARNING,
    Finding,
    are,
    grouped,
    ssh,
)


def ready(facts: Facts) -> Iterator[Finding]:
    reported = facts.reported(NODES)
    nodes = facts.api.nodes
    unready = ((node.reason, name) for name, node in nodes.items() if not node.ready and name not in reported)
    for reason, names in grouped(unready).items():
        what, since = f"{show_hosts(names)} {are(names)} not ready: {reason}", min(nodes[name].since for name in names)
        yield Finding(BROKEN, NODES, what, f"kubectl describe node {node_name(min(names))}", names, since=since)
    # Without any node, the list could not be read.
    built = [name for name in facts.topology["nodes"] if nodes and name in facts.hosts and facts.hosts[name].units]
    if missing := [name for name in built if name not in nodes and name not in reported]:
        what = f"{show_hosts(missing)} {are(missing)} not registered as a node"
        yield Finding(BROKEN, NODES, what, ssh(facts, missing, "systemctl status kubelet"), tuple(missing))


def schedulable(facts: Facts) -> Iterator[Finding]:
    nodes = facts.api.nodes
    if cordoned := [name for name, node in nodes.items() if node.cordoned]:
        what = f"{show_hosts(cordoned)} {are(cordoned)} cordoned"
        yield Finding(WARNING, NODES, what, f"kubectl uncordon {node_name(min(cordoned))}", tuple(cordoned))
    if waiting := [name for name, node in nodes.items() if node.waits_for_cloud]:
        what = f"the cloud controller manager has not initialized {show_hosts(waiting)}, so no pods start there"
        yield Finding(WARNING, NODES, what, "kubectl --namespace=kube-system get pods", tuple(waiting))


def pools(facts: Facts) -> Iterator[Finding]:
    nodes = facts.api.nodes
    for problem, names in grouped((node.problem, name) for name, node in nodes.items() if node.pool and node.problem).items():
        yield Finding(WARNING, NODES, f"the agent of {show_hosts(names)} reports: {problem}", f"kubectl describe node {min(names)}", names)
    for pool, wanted in facts.topology["pools"].items():
        if 0 < wanted["maximum"] <= sum(node.pool == pool for node in nodes.values()):
            what = f"the pool {pool} has its maximum of {wanted['maximum']} nodes, so no machine can join"
            yield Finding(WARNING, NODES, what, f"kubectl get nodes --selector={POOL}={pool}")
