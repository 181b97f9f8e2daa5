# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks of the nodes, as the API reports them."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Collection, Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._names import node_name
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._model import POOL
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms import _model as _symptoms_model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status import _symptoms
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    BROKEN,
    NETWORK,
    NODES,
    WARNING,
    Finding,
    are,
    grouped,
    ssh,
)

CONTROL_PLANE = "node-role.kubernetes.io/control-plane"
EFFECTS = {
    "DiskPressure": ", so kubelet evicts pods and takes no new ones",
    "MemoryPressure": ", so kubelet evicts pods",
    "PIDPressure": ", so kubelet evicts pods and takes no new ones",
    "NetworkUnavailable": ", so no new pods start there",
}


def ready(facts: Facts) -> Iterator[Finding]:
    reported = facts.reported(NODES)
    nodes = facts.api.nodes
    unready = ((node.reason, name) for name, node in nodes.items() if not node.ready and name not in reported)
    for reason, names in grouped(unready).items():
        what, since = f"{show_hosts(names)} {are(names)} not ready: {reason}", min(nodes[name].since for name in names)
        yield Finding(BROKEN, NODES, what, _describe(min(names)), names, since=since)
    # Without any node, the list could not be read.
    built = [name for name in facts.topology["nodes"] if nodes and name in facts.hosts and facts.hosts[name].units]
    if missing := [name for name in built if name not in nodes and name not in reported]:
        what = f"{show_hosts(missing)} {are(missing)} not registered as a node"
        yield Finding(BROKEN, NODES, what, ssh(facts, missing, "systemctl status kubelet"), tuple(missing))


def conditions(facts: Facts) -> Iterator[Finding]:
    reported = facts.reported(NODES, NETWORK)
    symptoms = [one for one in _symptoms.of(facts, _symptoms_model.CONDITIONS) if one.node not in reported]
    for group in _symptoms.groups(symptoms, lambda one: one.subject):
        first, names = group[0], _symptoms.nodes_of(group)
        what = f"{show_hosts(names)} {'has' if len(names) == 1 else 'have'} {_symptoms.subjects(group)} ({first.cause})"
        effect = EFFECTS.get(first.subject, "")
        yield Finding(_symptoms.state_of(first), NODES, what + effect, _describe(first.node), names, since=first.since)


def _describe(name: str) -> str:
    return f"kubectl describe node {node_name(name)}"


def _unplanned_taints(facts: Facts, name: str) -> list[str]:
    """The taints of a node that the inventory has not given to it."""
    node = facts.api.nodes[name]
    if not node.taints:
        return []
    planned = facts.topology["hosts"].get(name) or facts.topology["pools"].get(node.pool)
    keys = {re.split("[=:]", taint)[0] for taint in planned["taints"]} if planned else set()
    return [key for key in node.taints if key not in keys]


def schedulable(facts: Facts) -> Iterator[Finding]:
    """A closed node is a warning, unless no other one takes the pods of applications."""
    nodes, reported = facts.api.nodes, facts.reported(NODES)
    candidates = [
        name for name, node in nodes.items() if CONTROL_PLANE not in node.taints or name in facts.topology["workers"]
    ]
    is_full_stop = not any(
        nodes[name].ready and not nodes[name].cordoned and not _unplanned_taints(facts, name) for name in candidates
    )
    blocking = set(candidates) - reported if is_full_stop else set()
    for found in _closed(facts, blocking):
        if blocking.intersection(found.hosts):
            yield dataclasses.replace(found, state=BROKEN, what=f"{found.what}, and no other node takes new pods")
        else:
            yield found


def _closed(facts: Facts, blocking: Collection[str]) -> Iterator[Finding]:
    """Nodes that take no pods. Taints of users and of other software count only on the nodes in C(blocking)."""
    nodes = facts.api.nodes
    if cordoned := [name for name, node in nodes.items() if node.cordoned]:
        first = min(cordoned, key=lambda name: (name not in blocking, name))
        yield Finding(
            WARNING,
            NODES,
            f"{show_hosts(cordoned)} {are(cordoned)} cordoned",
            f"kubectl uncordon {node_name(first)}",
            tuple(cordoned),
        )
    if waiting := [name for name, node in nodes.items() if node.waits_for_cloud]:
        what = f"the cloud controller manager has not initialized {show_hosts(waiting)}, so no pods start there"
        yield Finding(WARNING, NODES, what, "kubectl --namespace=kube-system get pods", tuple(waiting))
    stale = {(one.node, one.subject): one.cause for one in _symptoms.of(facts, _symptoms_model.TAINTS)}
    tainted = (
        ((key, stale.get((name, key), "")), name)
        for name, node in nodes.items()
        if node.ready and not node.cordoned and not node.waits_for_cloud
        for key in _unplanned_taints(facts, name)
        if name in blocking or (name, key) in stale
    )
    for (key, state), names in grouped(tainted).items():
        what = f"the taint {key} keeps pods off {show_hosts(names)}" + (f", although {state}" if state else "")
        yield Finding(WARNING, NODES, what, f"kubectl taint node {node_name(min(names))} {key}-", names)


def pools(facts: Facts) -> Iterator[Finding]:
    nodes = facts.api.nodes
    for problem, names in grouped(
        (node.problem, name) for name, node in nodes.items() if node.pool and node.problem
    ).items():
        yield Finding(
            WARNING,
            NODES,
            f"the agent of {show_hosts(names)} reports: {problem}",
            f"kubectl describe node {min(names)}",
            names,
        )
    for pool, wanted in facts.topology["pools"].items():
        if 0 < wanted["maximum"] <= sum(node.pool == pool for node in nodes.values()):
            what = f"the pool {pool} has its maximum of {wanted['maximum']} nodes, so no machine can join"
            yield Finding(WARNING, NODES, what, f"kubectl get nodes --selector={POOL}={pool}")
