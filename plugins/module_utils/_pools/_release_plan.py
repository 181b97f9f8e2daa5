# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: releases revisions to the nodes of pools, and reads what their agents report."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .._kubernetes import _readiness
from .._problem import show_hosts, to_one_line
from . import _model


def build_release_patch(node: _model.Node, target: str, *, now: float) -> dict[str, Any]:
    """Build the merge patch that lets the agent of a node apply a revision, or leave. It is empty if none is needed.

    It also removes the problem of an earlier attempt.
    """
    current_target = _model.get_label(node, _model.RELEASE)
    is_applied = _model.get_annotation(node, _model.REVISION) == target
    if current_target == target or (is_applied and not current_target):
        return {}
    labels = {_model.RELEASE: target, _model.RELEASED_AT: str(int(now * 1000))}
    return {"metadata": {"labels": labels, "annotations": {_model.PROBLEM: None}}}


WITHDRAWAL_PATCH: Mapping[str, Any] = {"metadata": {"labels": {_model.RELEASE: None}}}
"""Withdraws a release, so that the agent does not apply the revision later, when the run has ended."""


def get_reported_problem(node: _model.Node) -> str:
    """Return the problem that the agent of a node reports. The text is not trusted."""
    return to_one_line(_model.get_annotation(node, _model.PROBLEM))


def describe_outdated_pods(nodes: Mapping[str, _model.Node]) -> list[str]:
    """Return a warning for each reason why agents report outdated pods."""
    names_by_reason: dict[str, list[str]] = {}
    for name, node in nodes.items():
        reason = to_one_line(_model.get_annotation(node, _model.OUTDATED_PODS))
        if reason:
            names_by_reason.setdefault(reason, []).append(name)
    return [
        f"Pods on {show_hosts(names)} still {reason}. Replace these machines, or drain and reboot them."
        for reason, names in sorted(names_by_reason.items())
    ]


def describe_pending(node: _model.Node, target: str) -> str:
    """Return what a run still waits for after a release, or an empty string if the agent has finished."""
    is_applied = _model.get_annotation(node, _model.REVISION) == target
    if target == _model.LEAVE:
        return "" if is_applied else "its agent has not reset the machine"
    if not is_applied:
        return f"its agent has not applied the revision {target}"
    state = _readiness.check_readiness({**node, "kind": "Node"})
    return "" if state.ready else f"not ready: {state.reason}"
