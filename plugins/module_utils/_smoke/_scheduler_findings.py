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

from .._kubernetes import _readiness
from .._kubernetes._model import KubernetesObject
from .._problem import ERROR, Finding, to_one_line
from . import _objects

CONFIGURATION_CAUSE = "The configuration of the scheduler turns this rule off, or an admission webhook changes pods."


@dataclasses.dataclass(frozen=True)
class SchedulingCase:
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


def list_tainted_nodes(nodes: Mapping[str, KubernetesObject]) -> list[str]:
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


def build_cases(nodes: Mapping[str, KubernetesObject]) -> list[SchedulingCase]:
    """Return the pods for these nodes, each of which runs a server."""
    first = min(nodes)
    last = max(nodes)
    anywhere = {"affinity": _objects.build_node_affinity(nodes)}
    hostname = (nodes[last]["metadata"].get("labels") or {}).get(_objects.HOSTNAME, last)
    apart = {**_objects.build_node_affinity([last]), "podAntiAffinity": _objects.build_server_affinity(last)}
    all_cases = [
        SchedulingCase("fits", "requests 1 MiB of memory", list(nodes), anywhere, {"memory": "1Mi"}),
        SchedulingCase("too-large", "requests a million CPUs", [], anywhere, {"cpu": "1000000"}),
        SchedulingCase(
            "node-affinity",
            f"has a node affinity to {last}",
            [last],
            {"affinity": _objects.build_hostname_affinity(hostname)},
        ),
        SchedulingCase(
            "no-such-node",
            "has a node affinity to a label that no node has",
            [],
            {"affinity": _objects.build_hostname_affinity("no_such_node")},
        ),
        SchedulingCase(
            "pod-affinity",
            f"has an affinity to a pod on {first}",
            [first],
            {"affinity": {"podAffinity": _objects.build_server_affinity(first)}},
        ),
        SchedulingCase(
            "anti-affinity", f"has an anti-affinity to a pod on {last}, and no other node", [], {"affinity": apart}
        ),
    ]
    tainted_nodes = list_tainted_nodes(nodes)
    if tainted_nodes:
        name = tainted_nodes[0]
        on_tainted_node = {"affinity": _objects.build_node_affinity([name])}
        all_cases += [
            SchedulingCase("tolerant", f"tolerates the taints of {name}", [name], on_tainted_node),
            SchedulingCase(
                "intolerant", f"does not tolerate the taints of {name}", [], {**on_tainted_node, "tolerations": []}
            ),
        ]
    return all_cases


def is_decided(case: SchedulingCase, pod: KubernetesObject) -> bool:
    """Return whether waiting can change the verdict no more.

    The scheduler tries again after a refusal, so that is final only where it is right.
    """
    return bool(pod["spec"].get("nodeName")) or (not case.allowed and _is_refused(pod))


def judge_placement(case: SchedulingCase, pod: KubernetesObject) -> list[Finding]:
    """Return what is wrong with the place of a pod."""
    node = pod["spec"].get("nodeName")
    if node:
        return (
            []
            if node in case.allowed
            else [Finding(ERROR, f"it got a pod that {case.description}", CONFIGURATION_CAUSE, (node,))]
        )
    scheduled = _readiness.get_condition(pod, "PodScheduled")
    if not scheduled:
        cause = "No kube-scheduler runs or holds the lease. Read its journal on the masters."
        return [Finding(ERROR, "no scheduler looks at new pods", cause)]
    if not case.allowed and _is_refused(pod):
        return []
    what = f"a pod that {case.description} stays Pending: {to_one_line(_readiness.explain_condition(scheduled, absent=''))}"
    return [Finding(ERROR, what, f"The node is full. If not: {CONFIGURATION_CAUSE}", tuple(case.allowed))]


def _is_refused(pod: KubernetesObject) -> bool:
    return _readiness.get_condition(pod, "PodScheduled").get("reason") == "Unschedulable"
