# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the state drained of the module node.

It cordons the nodes, and C(_drain_apply) evicts their pods.
"""

from __future__ import annotations

import contextlib
import dataclasses
import time
from collections.abc import Mapping
from typing import Any, TypeVar

from . import (
    _client,
    _controllers,
    _drain_apply,
    _drain_plan,
    _node_apply,
    _node_plan,
    _replica_guard,
    _surge,
    _volume_detach,
)

ROUND_SECONDS = 10.0
"""The nodes are read again after this time, because a kubelet may die during the drain."""
UNCORDON_SECONDS = 60.0
"""For the uncordon after a drain whose own time is over."""
SCHEDULER_SECONDS = 1.0
"""The scheduler may still bind a pod to a node for which it has decided just before the cordon."""
MAX_OVERTIME_SECONDS = 1200.0
"""The client certificate of the task is valid for half an hour after the timeout."""
MORE_TIME = (
    "To allow more time, raise workers_drain_timeout (remove_drain_timeout for the playbook remove, "
    "wait_timeout for the module)."
)

Options = TypeVar("Options", _drain_plan.DrainOptions, _replica_guard.GuardOptions)


def preview_drain(nodes: _node_apply.NodeEditor) -> dict[str, Any]:
    """Return the result in check mode."""
    live = nodes.read()
    drainer = _build_drainer(nodes)
    selected, decisions = _plan_drain(nodes, live, drainer)
    evicted = [decision for decision in decisions if decision.action == _drain_plan.EVICT]
    return {
        **_node_plan.build_result(nodes.plan(live), pods=[decision.pod for decision in evicted]),
        "left": _drain_plan.describe_ignored(decisions),
        "daemonset_pods": drainer.list_daemonset_pods(selected),
        "blocked": drainer.explain_blocked(selected, evicted),
    }


def drain_nodes(nodes: _node_apply.NodeEditor) -> dict[str, Any]:
    """Cordon the nodes and evict their pods."""
    drainer = _build_drainer(nodes)
    if _may_evict(nodes, drainer):
        _controllers.await_leader(nodes.client)
    deadline = time.monotonic() + nodes.timeout
    at_start: dict[str, list[str]] = {}
    remaining: list[_drain_plan.PodDecision] = []

    def drain_round() -> list[str]:
        nonlocal remaining
        live = nodes.read()
        if not at_start:
            selected, decisions = _plan_drain(nodes, live, drainer)
            daemonset_pods = drainer.list_daemonset_pods(selected)
            nodes.apply(nodes.plan(live))
            at_start.update(left=_drain_plan.describe_ignored(decisions), daemonset_pods=daemonset_pods)
        selected = _select_nodes(nodes, live)
        if drainer.listed is None:
            time.sleep(SCHEDULER_SECONDS if nodes.done else 0)
            drainer.close_list(selected)
        remaining = drainer.drain(selected, timeout=min(deadline - time.monotonic(), ROUND_SECONDS))
        return drainer.explain_remaining(selected, remaining)

    try:
        waiting = nodes.wait(drain_round)
        if waiting and nodes.is_last_call and (overtime := _compute_overtime(nodes, drainer, remaining)):
            deadline = time.monotonic() + overtime
            waiting = nodes.wait(drain_round, timeout=overtime)
    except _replica_guard.LastReplicaError as error:
        message = " ".join([str(error), *_clean_up_after_failure(nodes, drainer)])
        return {
            **_describe_evictions(nodes, drainer),
            "failed": True,
            "msg": message,
            "kept": [str(error.workload)],
            "waiting": [],
        }
    except (_client.KubernetesError, _node_plan.NodeError) as error:
        # Also after a refusal: a killed run may have left the node cordoned.
        if problems := _clean_up_after_failure(nodes, drainer):
            raise _node_plan.NodeError(f"{error} {problems[0]}") from error
        raise
    pending: list[str] = []
    # Before the uncordon, which makes room. It only advises later drains, so it must not fail this one.
    with contextlib.suppress(_client.KubernetesError):
        pending = drainer.list_pending()
    if waiting and nodes.is_last_call:
        waiting = [*_clean_up_after_failure(nodes, drainer), *waiting]
    volumes = {} if waiting else _volume_detach.await_detach(nodes, timeout=deadline - time.monotonic())
    return {
        **_describe_evictions(nodes, drainer),
        "left": sorted({*at_start.get("left", ()), *_drain_plan.describe_ignored(drainer.latecomers)}),
        "daemonset_pods": at_start.get("daemonset_pods", []),
        "kept": drainer.kept,
        "pending": pending,
        "listed_pods": None if drainer.listed is None else sorted(drainer.listed),
        "waiting": waiting,
        **volumes,
    }


def _describe_evictions(nodes: _node_apply.NodeEditor, drainer: _drain_apply.Drainer) -> dict[str, Any]:
    result = _node_plan.build_result(nodes.done, pods=drainer.evicted)
    return {**result, "downtime": drainer.downtime, "moved": sorted(drainer.moved)}


def _compute_overtime(
    nodes: _node_apply.NodeEditor, drainer: _drain_apply.Drainer, remaining: list[_drain_plan.PodDecision]
) -> float:
    """Return how much longer to wait if only terminating pods are left.

    A pod that had to wait for its replacement gets as much time to terminate as if it had been evicted at once.
    """
    evicted_at = drainer.find_last_deletion(remaining)
    if evicted_at is None:
        return 0.0
    timeout = float(nodes.options["wait_timeout"])
    return max(0.0, min(evicted_at + timeout - time.time(), timeout, MAX_OVERTIME_SECONDS))


def _may_evict(nodes: _node_apply.NodeEditor, drainer: _drain_apply.Drainer) -> bool:
    """Whether the drain may need the controller manager. Masters often have no pod to evict."""
    try:
        decisions = drainer.decide(_select_nodes(nodes, nodes.read()))
    except _client.KubernetesError:
        return True
    return any(decision.action == _drain_plan.EVICT for decision in decisions)


def put_back_released_pods(nodes: _node_apply.NodeEditor) -> list[str]:
    """Undo what a failed or killed drain has begun with the option surge. Return warnings."""
    try:
        pods = _drain_apply.list_pods_on_nodes(nodes.client, [node.name for node in nodes.wanted])
    except _client.KubernetesError as error:
        if error.status != 403:
            raise
        # An API server that starts forbids everything. Otherwise the task has an identity that may only change nodes.
        nodes.client.wait_ready(0)
        return []
    return _surge.put_back(nodes.client, pods)


def _clean_up_after_failure(nodes: _node_apply.NodeEditor, drainer: _drain_apply.Drainer) -> list[str]:
    """Put released pods back, and uncordon the nodes if the task asks for that. Return why that has failed too."""
    uncordons = nodes.options["uncordon_on_failure"]
    has_begun = drainer.listed is not None
    surges = has_begun and any(options.surge for options in _read_options(nodes, _replica_guard.GuardOptions).values())
    if not uncordons and not surges:
        return []
    warnings: list[str] = []

    def clean_up() -> list[str]:
        # Without the option, a killed drain may have left some. It has left its cordon too.
        if surges or nodes.plan(nodes.read(), state="uncordoned"):
            warnings[:] = put_back_released_pods(nodes)
        if uncordons:
            nodes.change(state="uncordoned")
        return []

    try:
        problems = nodes.wait(clean_up, timeout=UNCORDON_SECONDS)
    except _client.KubernetesError as error:
        problems = [str(error)]
    except _node_plan.NodeError:
        # The node does not exist.
        problems = []
    return [f"Cleaning up failed, so the nodes may still be cordoned: {problem}" for problem in problems] + warnings


def _select_nodes(nodes: _node_apply.NodeEditor, live: Mapping[str, Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    return [live[node.name] for node in nodes.wanted if node.name in live]


def _read_options(nodes: _node_apply.NodeEditor, kind: type[Options]) -> dict[str, Options]:
    """Return some options for each node. Its entry in the option C(nodes) wins over the options of the task."""
    entries = {entry["name"]: entry for entry in nodes.options["nodes"]}
    names = [field.name for field in dataclasses.fields(kind)]
    options = {}
    for node in nodes.wanted:
        own = {name: value for name, value in entries.get(node.name, {}).items() if value is not None}
        values = {**nodes.options, **own}
        options[node.name] = kind(**{name: values[name] for name in names if name in values})
    return options


def _build_drainer(nodes: _node_apply.NodeEditor) -> _drain_apply.Drainer:
    guard = _replica_guard.ReplicaGuard(
        nodes.client,
        options=_read_options(nodes, _replica_guard.GuardOptions),
        seconds=nodes.options["wait_timeout"] / 2,
        since=time.time() - nodes.options["waited"],
    )
    return _drain_apply.Drainer(
        nodes.client,
        options=_read_options(nodes, _drain_plan.DrainOptions),
        grace_period=nodes.options["grace_period"],
        guard=guard,
        listed=nodes.options["listed_pods"],
    )


def _plan_drain(
    nodes: _node_apply.NodeEditor, live: Mapping[str, Mapping[str, Any]], drainer: _drain_apply.Drainer
) -> tuple[list[Mapping[str, Any]], list[_drain_plan.PodDecision]]:
    """Return the nodes to drain and the decisions about their pods. Refuse if a pod prevents the drain."""
    selected = _select_nodes(nodes, live)
    decisions = drainer.decide(selected)
    problems = _drain_plan.describe_refused(decisions)
    if problems:
        names = ", ".join(node.name for node in nodes.wanted)
        reassurance = ", and nothing was changed" if nodes.plan(live) else ""
        raise _node_plan.NodeError(f"{names} cannot be drained{reassurance}: " + "; ".join(problems) + ".")
    return selected, decisions
