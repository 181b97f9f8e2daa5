# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: releases revisions to the nodes of pools, and reads what their agents report."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _readiness
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_hosts


def patch(node: _model.Node, release: str, *, now: float) -> dict[str, Any]:
    """The merge patch that lets the agent of a node go to a revision, or leave. Empty if it is there. The problem of an earlier attempt is removed."""
    done = _model.annotation(node, _model.REVISION) == release
    if _model.label(node, _model.RELEASE) in (("", release) if done else (release,)):
        return {}
    labels = {_model.RELEASE: release, _model.RELEASED_AT: str(int(now * 1000))}
    return {"metadata": {"labels": labels, "annotations": {_model.PROBLEM: None}}}


TAKE_BACK: Mapping[str, Any] = {"metadata": {"labels": {_model.RELEASE: None}}}
"""So that the agent does not apply the revision later, when the run has ended."""


def problem(node: _model.Node) -> str:
    """What the agent of a node reports. The text is not trusted."""
    return one_line(_model.annotation(node, _model.PROBLEM))


def outdated_pods(nodes: Mapping[str, _model.Node]) -> list[str]:
    """A warning for each reason that agents report."""
    reasons = {name: one_line(_model.annotation(node, _model.OUTDATED_PODS)) for name, node in nodes.items()}
    return [
        f"Pods on {show_hosts(name for name in reasons if reasons[name] == reason)} still {reason}. Replace these machines, or drain and reboot them."
        for reason in sorted(filter(None, set(reasons.values())))
    ]


def pending(node: _model.Node, release: str) -> str:
    """What is still missing; empty if the node is there."""
    if _model.annotation(node, _model.REVISION) != release:
        return (
            "its agent has not reset the machine"
            if release == _model.LEAVE
            else f"its agent has not applied the revision {release}"
        )
    state = _readiness.readiness({**node, "kind": "Node"})
    return "" if release == _model.LEAVE or state.ready else f"not ready: {state.reason}"
