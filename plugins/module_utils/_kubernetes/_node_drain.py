# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the state drained of the module node. It cordons the nodes, and C(_drain_apply) evicts their pods."""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import (
    _client,
    _controllers,
    _drain_apply,
    _drain_plan,
    _node_apply,
    _node_plan,
)

ROUND_SECONDS = 10.0
"""The nodes are read again after this time, because a kubelet may die during the drain."""
UNCORDON_SECONDS = 60.0
"""For the uncordon after a drain whose own time is over."""


def planned(nodes: _node_apply.Nodes) -> dict[str, Any]:
    """The result in check mode."""
    live, draining = nodes.live(), _draining(nodes)
    chosen, decisions = _to_drain(nodes, live, draining)
    evicted = [decision for decision in decisions if decision.action == _drain_plan.EVICT]
    return {
        **_node_plan.report(nodes.changes(live), pods=[decision.pod for decision in evicted]),
        "left": _drain_plan.ignored_pods(decisions),
        "daemonset_pods": draining.daemonset_pods(chosen),
        "blocked": draining.blocked(chosen, evicted),
    }


def drained(nodes: _node_apply.Nodes) -> dict[str, Any]:
    """Cordon the nodes and evict their pods."""
    _controllers.await_leader(nodes.client)
    draining, end = _draining(nodes), time.monotonic() + nodes.timeout
    at_start: dict[str, list[str]] = {}

    def pending() -> list[str]:
        live = nodes.live()
        if not at_start:
            chosen, decisions = _to_drain(nodes, live, draining)
            daemonset_pods = draining.daemonset_pods(chosen)
            nodes.apply(nodes.changes(live))
            at_start.update(left=_drain_plan.ignored_pods(decisions), daemonset_pods=daemonset_pods)
        chosen = _chosen(nodes, live)
        return draining.why_remaining(
            chosen, draining.drain(chosen, timeout=min(end - time.monotonic(), ROUND_SECONDS))
        )

    try:
        waiting = nodes.wait(pending)
    except (_client.KubernetesError, _node_plan.NodeError) as error:
        # Also after a refusal: a new pod can appear between two calls of one long wait. The node is already cordoned then.
        if still_cordoned := _uncordon_after_failure(nodes):
            raise _node_plan.NodeError(f"{error} {still_cordoned[0]}") from error
        raise
    if waiting and nodes.is_last_call:
        waiting = [*_uncordon_after_failure(nodes), *waiting]
    return {
        **_node_plan.report(nodes.done, pods=draining.evicted),
        "left": [],
        "daemonset_pods": [],
        **at_start,
        "waiting": waiting,
    }


def _uncordon_after_failure(nodes: _node_apply.Nodes) -> list[str]:
    """Returns why that has failed too, if it has."""
    if not nodes.options["uncordon_on_failure"]:
        return []
    try:
        problems = nodes.change_patiently(state="uncordoned", timeout=UNCORDON_SECONDS)
    except _client.KubernetesError as error:
        problems = [str(error)]
    except _node_plan.NodeError:
        # The node does not exist.
        problems = []
    return [f"Uncordoning failed, so the nodes may still be cordoned: {problem}" for problem in problems]


def _chosen(nodes: _node_apply.Nodes, live: Mapping[str, Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    return [live[want.name] for want in nodes.wanted if want.name in live]


def _draining(nodes: _node_apply.Nodes) -> _drain_apply.Draining:
    options = _drain_plan.Options(
        **{field.name: nodes.options[field.name] for field in dataclasses.fields(_drain_plan.Options)}
    )
    return _drain_apply.Draining(nodes.client, options=options, grace_period=nodes.options["grace_period"])


def _to_drain(
    nodes: _node_apply.Nodes, live: Mapping[str, Mapping[str, Any]], draining: _drain_apply.Draining
) -> tuple[list[Mapping[str, Any]], list[_drain_plan.Decision]]:
    chosen = _chosen(nodes, live)
    decisions = draining.survey(chosen)
    if problems := _drain_plan.refused(decisions):
        names = ", ".join(want.name for want in nodes.wanted)
        nothing = ", and nothing was changed" if nodes.changes(live) else ""
        raise _node_plan.NodeError(f"{names} cannot be drained{nothing}: " + "; ".join(problems) + ".")
    return chosen, decisions
