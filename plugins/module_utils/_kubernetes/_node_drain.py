# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the state drained of the module node. It cordons the nodes, and C(_drain_apply) evicts their pods."""

from __future__ import annotations

import contextlib
import dataclasses
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import (
    _client,
    _drain_apply,
    _drain_plan,
    _node_apply,
    _node_plan,
)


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
    live, draining = nodes.live(), _draining(nodes)
    try:
        chosen, decisions = _to_drain(nodes, live, draining)
    except _node_plan.NodeError:
        # A new pod can appear between two calls of one long wait. The node is already cordoned then.
        with contextlib.suppress(_client.KubernetesError):
            _uncordon_after_failure(nodes)
        raise
    daemonset_pods = draining.daemonset_pods(chosen)
    nodes.apply(nodes.changes(live))
    try:
        waiting = draining.why_remaining(chosen, draining.drain(chosen, timeout=nodes.timeout))
    except _client.KubernetesError:
        # Uncordoning may fail as well. Report the first cause.
        with contextlib.suppress(_client.KubernetesError):
            _uncordon_after_failure(nodes)
        raise
    if waiting and nodes.is_last_call:
        _uncordon_after_failure(nodes)
    result = _node_plan.report(nodes.done, pods=draining.evicted)
    return {**result, "left": _drain_plan.ignored_pods(decisions), "daemonset_pods": daemonset_pods, "waiting": waiting}


def _uncordon_after_failure(nodes: _node_apply.Nodes) -> None:
    if nodes.options["uncordon_on_failure"]:
        nodes.change(state="uncordoned")


def _draining(nodes: _node_apply.Nodes) -> _drain_apply.Draining:
    options = _drain_plan.Options(**{field.name: nodes.options[field.name] for field in dataclasses.fields(_drain_plan.Options)})
    return _drain_apply.Draining(nodes.client, options=options, grace_period=nodes.options["grace_period"])


def _to_drain(
    nodes: _node_apply.Nodes, live: Mapping[str, Mapping[str, Any]], draining: _drain_apply.Draining
) -> tuple[list[Mapping[str, Any]], list[_drain_plan.Decision]]:
    chosen = [live[want.name] for want in nodes.wanted if want.name in live]
    decisions = draining.survey(chosen)
    if problems := _drain_plan.refused(decisions):
        names = ", ".join(want.name for want in nodes.wanted)
        nothing = ", and nothing was changed" if nodes.changes(live) else ""
        raise _node_plan.NodeError(f"{names} cannot be drained{nothing}: " + "; ".join(problems) + ".")
    return chosen, decisions
