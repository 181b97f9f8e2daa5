# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the pods that test the scheduler, and where each one has to run.

Each rule is tested with a pod that it allows and with one that it forbids. No node is changed, so taints are tested
only if a node has one.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _readiness
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke import _objects
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke._model import Finding

Object = Mapping[str, Any]

CONFIGURATION = "The configuration of the scheduler turns this rule off, or an admission webhook changes pods."


@dataclasses.dataclass(frozen=True)
class Case:
    """A pod for the scheduler.

    Attributes:
        name: name of the pod.
        description: what is special about it.
        allowed: the nodes where it may run. Empty if it has to stay Pending.
        spec: fields of its spec.
        requests: its resource requests.
    """

    name: str
    description: str
    allowed: Sequence[str]
    spec: Mapping[str, Any]
    requests: Mapping[str, str] = dataclasses.field(default_factory=dict)


def tainted(nodes: Mapping[str, Object]) -> list[str]:
    """Return the nodes with a taint that keeps pods away.

    Taints of Kubernetes itself come and go, and pods tolerate some by default.
    """
    names = []
    for name, node in nodes.items():
        taints = (node.get("spec") or {}).get("taints") or []
        if any(_keeps_pods_away(taint) for taint in taints):
            names.append(name)
    return names


def _keeps_pods_away(taint: Mapping[str, str]) -> bool:
    return taint["effect"] != "PreferNoSchedule" and not taint["key"].startswith("node.kubernetes.io/")


def cases(nodes: Mapping[str, Object]) -> list[Case]:
    """Return the pods for these nodes, each of which runs a server."""
    first = min(nodes)
    last = max(nodes)
    anywhere = {"affinity": _objects.on_nodes(nodes)}
    hostname = (nodes[last]["metadata"].get("labels") or {}).get(_objects.HOSTNAME, last)
    apart = {**_objects.on_nodes([last]), "podAntiAffinity": _objects.beside_server(last)}
    all_cases = [
        Case("fits", "requests 1 MiB of memory", list(nodes), anywhere, {"memory": "1Mi"}),
        Case("too-large", "requests a million CPUs", [], anywhere, {"cpu": "1000000"}),
        Case("node-affinity", f"has a node affinity to {last}", [last], {"affinity": _objects.on_hostname(hostname)}),
        Case(
            "no-such-node",
            "has a node affinity to a label that no node has",
            [],
            {"affinity": _objects.on_hostname("no_such_node")},
        ),
        Case(
            "pod-affinity",
            f"has an affinity to a pod on {first}",
            [first],
            {"affinity": {"podAffinity": _objects.beside_server(first)}},
        ),
        Case("anti-affinity", f"has an anti-affinity to a pod on {last}, and no other node", [], {"affinity": apart}),
    ]
    tainted_nodes = tainted(nodes)
    if tainted_nodes:
        name = tainted_nodes[0]
        on_tainted_node = {"affinity": _objects.on_nodes([name])}
        all_cases += [
            Case("tolerant", f"tolerates the taints of {name}", [name], on_tainted_node),
            Case("intolerant", f"does not tolerate the taints of {name}", [], {**on_tainted_node, "tolerations": []}),
        ]
    return all_cases


def is_decided(case: Case, pod: Object) -> bool:
    """Return whether waiting can change the verdict no more.

    The scheduler tries again after a refusal, so that is final only where it is right.
    """
    return bool(pod["spec"].get("nodeName")) or (not case.allowed and _is_refused(pod))


def findings(case: Case, pod: Object) -> list[Finding]:
    """Return what is wrong with the place of a pod."""
    node = pod["spec"].get("nodeName")
    if node:
        return (
            [] if node in case.allowed else [Finding((node,), f"it got a pod that {case.description}", CONFIGURATION)]
        )
    scheduled = _readiness.condition(pod, "PodScheduled")
    if not scheduled:
        cause = "No kube-scheduler runs or holds the lease. Read its journal on the masters."
        return [Finding((), "no scheduler looks at new pods", cause)]
    if not case.allowed and _is_refused(pod):
        return []
    what = f"a pod that {case.description} stays Pending: {one_line(_readiness.explanation(scheduled, absent=''))}"
    return [Finding(tuple(case.allowed), what, f"The node is full. If not: {CONFIGURATION}")]


def _is_refused(pod: Object) -> bool:
    return _readiness.condition(pod, "PodScheduled").get("reason") == "Unschedulable"
