# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: which nodes the smoke test uses, and why its pods do not start there."""

from __future__ import annotations

import hashlib
import itertools
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from .._kubernetes import _readiness
from .._kubernetes._model import KubernetesObject
from .._problem import ERROR, Finding, format_count, show_hosts, to_one_line
from ._model import CheckOutcome, merge_findings

# Words in the message of a kubelet, and the cause that they point to. The first match counts.
POD_CAUSES = (
    (
        ("ErrImage", "ImagePull", "pull image"),
        "The node lacks the image, and cannot pull it. Check its connection to the registry. "
        "With image archives, run systemctl restart container-images there.",
    ),
    (
        ("sandbox", "NetworkNotReady", "network is not ready"),
        "The CNI plugin or the container runtime fails, "
        "for example after the pod subnet of the node has changed. Run the playbook site.",
    ),
    (
        ("Evicted", "Pressure"),
        "The node is short of memory, disk space or process IDs. kubectl describe node says which.",
    ),
    (
        ("probe failed",),
        "The kubelet does not reach a pod on its own node. Check the firewall of the host, and the bridge cni0.",
    ),
)
DEFAULT_POD_CAUSE = (
    "The kubelet or the container runtime does not start the pod, or is slow. Read journalctl -u kubelet there."
)


def select_nodes(
    nodes: Iterable[KubernetesObject], *, wanted: Collection[str], runner: str, size: int, cordoned: bool, seed: str
) -> CheckOutcome:
    """Judge the Node objects, and choose the nodes for the test.

    Args:
        nodes: all Node objects.
        wanted: names of the nodes that have to exist.
        runner: the node that sends the requests. It is in every sample.
        size: largest number of nodes to choose.
        cordoned: whether cordoned nodes may be chosen.
        seed: another one gives another sample.
    """
    known = {node["metadata"]["name"]: node for node in nodes}
    problems = {name: _judge_node(name, known.get(name)) for name in sorted(wanted)}
    findings = merge_findings(finding for finding in problems.values() if finding)
    ready = [name for name, finding in problems.items() if not finding]
    left_out = [name for name in ready if not cordoned and (known[name].get("spec") or {}).get("unschedulable")]
    usable = {name: known[name] for name in sorted(set(ready).difference(left_out))}
    chosen = _choose_sample(usable, runner=runner, size=size, seed=seed)
    summary = f"{len(ready)} of {format_count(len(wanted), 'node')}"
    if left_out:
        summary += f"; cordoned and left out: {show_hosts(left_out)}"
    if len(chosen) < len(usable):
        summary += f"; the test uses a sample of {len(chosen)}"
    if left_out and not chosen:
        remedy = "Uncordon a node, or add -e smoke_test_cordoned=true."
        findings.append(Finding(ERROR, "every Ready node is cordoned", remedy, tuple(left_out)))
    return CheckOutcome(chosen, summary, findings)


def _judge_node(name: str, node: KubernetesObject | None) -> Finding | None:
    if node is None:
        cause = "The Node was deleted, or the host has never joined. Run the playbook site."
        return Finding(ERROR, "the cluster has no such Node", cause, (name,))
    ready = _readiness.get_condition(node, "Ready")
    if ready.get("status") == "True":
        return None
    reason = _readiness.explain_condition(ready, absent="the kubelet has never reported")
    if ready.get("status") == "False":
        cause = (
            "The container runtime or the network of the node is down. See docs/troubleshooting.md#a-node-is-notready."
        )
    else:
        cause = (
            "The host or its kubelet is down, or does not reach the API. "
            "See docs/troubleshooting.md#a-node-is-notready."
        )
    return Finding(ERROR, f"NotReady: {to_one_line(reason)}", cause, (name,))


def _choose_sample(nodes: Mapping[str, KubernetesObject], *, runner: str, size: int, seed: str) -> list[str]:
    """Take nodes from each zone, architecture and container runtime in turn."""
    kinds: dict[tuple[Any, ...], list[str]] = {}
    shuffled = sorted(nodes, key=lambda name: (name != runner, hashlib.sha256(f"{seed} {name}".encode()).digest()))
    for name in shuffled:
        labels = nodes[name]["metadata"].get("labels") or {}
        info = nodes[name]["status"].get("nodeInfo") or {}
        kind = (
            labels.get("topology.kubernetes.io/zone"),
            info.get("architecture"),
            info.get("containerRuntimeVersion"),
        )
        kinds.setdefault(kind, []).append(name)
    in_turn = []
    for names in itertools.zip_longest(*kinds.values()):
        in_turn += [name for name in names if name]
    return sorted(in_turn[:size])


def is_ready(pod: KubernetesObject) -> bool:
    return _readiness.get_condition(pod, "Ready").get("status") == "True"


def has_ended(pod: KubernetesObject) -> bool:
    return (pod.get("status") or {}).get("phase") in ("Failed", "Succeeded")


def is_node_full(pod: KubernetesObject) -> bool:
    """Return whether the kubelet has refused a pod because the node runs as many as it may. This is not a fault."""
    return (pod.get("status") or {}).get("reason") == "OutOfpods"


def explain_pod_failure(pod: KubernetesObject, *, events: Iterable[KubernetesObject]) -> Finding:
    """Return why a pod is not ready. Only its warning events say why a sandbox cannot be created."""
    name = pod["metadata"]["name"]
    node = pod["spec"].get("nodeName")
    warnings = [
        str(event.get("message")) for event in events if (event.get("involvedObject") or {}).get("name") == name
    ]
    state = "".join(_readiness.describe_pod_problems([pod])).removeprefix(f"pod {name}: ") or "it has ended"
    text = f"{(pod.get('status') or {}).get('reason', '')} {state} {' '.join(warnings)}"
    what = f"a pod does not start: {to_one_line(warnings[-1] if warnings else state)}"
    if not node:
        cause = "The scheduler finds no node, or does not run. Read journalctl -u kube-scheduler on the masters."
        return Finding(ERROR, what, cause)
    for keywords, cause in POD_CAUSES:
        if any(keyword in text for keyword in keywords):
            return Finding(ERROR, what, cause, (node,))
    return Finding(ERROR, what, DEFAULT_POD_CAUSE, (node,))


def judge_kubelet_access(node: str, *, logs: str, execute: str) -> list[Finding]:
    """Return the findings for the errors of logs and exec on a node."""
    if not logs and not execute:
        return []
    if not logs:
        cause = (
            "The streaming server of the container runtime fails, or a policy forbids exec. "
            "Read the journal of the runtime there."
        )
        return [Finding(ERROR, f"exec fails: {to_one_line(execute)}", cause, (node,))]
    if "x509" in logs or "tls:" in logs:
        cause = "The API server and the kubelet do not accept each other's certificate. Run the playbook site."
    elif "Forbidden" in logs or "Unauthorized" in logs:
        cause = "The API server has no rights on the kubelet. The playbook site restores its ClusterRoleBinding."
    else:
        cause = "The API server does not reach the kubelet. Check that firewalls allow TCP port 10250 from the masters."
    commands = "logs and exec" if execute else "logs"
    return [Finding(ERROR, f"{commands} fail: {to_one_line(logs)}", cause, (node,))]
