# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds out from Events why controllers cannot create their pods."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from . import _client, _pod_security

MAX_SHOWN_WORKLOADS = 3

_CONTROLLERS = {"DaemonSet": "apps/v1", "ReplicaSet": "apps/v1", "StatefulSet": "apps/v1", "Job": "batch/v1"}


def explain(client: _client.Client, namespaces: Iterable[str]) -> list[str]:
    """Return a line for the first workloads in these namespaces whose pods are refused, also those of operators."""
    lines: list[str] = []
    # This only adds to the report of another failure.
    with contextlib.suppress(_client.KubernetesError):
        for namespace in sorted(set(namespaces) - {""}):
            lines.extend(_explain_namespace(client, namespace))
    return lines[:MAX_SHOWN_WORKLOADS]


def _explain_namespace(client: _client.Client, namespace: str) -> Iterator[str]:
    path = _client.NAMESPACES.path(name=namespace) / "events"
    events = client.list_objects(path, query=_client.select_by_field("reason", "FailedCreate"))
    events.sort(key=lambda event: event.get("lastTimestamp") or "")
    last_events = {event["involvedObject"].get("uid"): event for event in events}
    for uid, event in last_events.items():
        kind = event["involvedObject"].get("kind")
        resource = client.find_resource(_CONTROLLERS[kind], kind) if kind in _CONTROLLERS else None
        if not resource:
            continue
        name = event["involvedObject"].get("name", "")
        live = client.get(resource.path(name=name, namespace=namespace))
        if live and live["metadata"].get("uid") == uid and _lacks_pods(live):
            cause = event.get("message", "").rpartition(" is forbidden: ")[2]
            remedy = f". {_pod_security.advise(namespace)}" if "PodSecurity" in cause else ""
            yield f"{kind} {namespace}/{name} cannot create pods: {cause}{remedy}"


def _lacks_pods(live: Mapping[str, Any]) -> bool:
    status = live.get("status") or {}
    if live["kind"] == "Job":
        return not status.get("active") and not status.get("succeeded")
    if live["kind"] == "DaemonSet":
        return bool(status.get("currentNumberScheduled", 0) < status.get("desiredNumberScheduled", 0))
    return bool(status.get("replicas", 0) < live["spec"].get("replicas", 1))
