# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: explains pods that are not ready, also with their Events."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Mapping
from typing import Any

from . import _client, _readiness

MAX_PODS = 3
"""For each request, the API server reads all Events of the namespace."""


def describe_pod_problems(client: _client.Client, pods: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return why pods are not ready."""
    pods = list(pods)
    return _readiness.describe_pod_problems(pods, warnings=read_warnings(client, pods))


def read_warnings(client: _client.Client, pods: Iterable[Mapping[str, Any]]) -> dict[str, str]:
    """Return the last warning of some pods, by name. Their status does not say why a sandbox or a volume is missing."""
    unexplained = [pod for pod in pods if _readiness.is_being_created(pod)]
    warnings = {}
    for pod in unexplained[:MAX_PODS]:
        # Without Events, the status is still worth showing.
        with contextlib.suppress(_client.KubernetesError):
            warnings[pod["metadata"]["name"]] = _read_last_warning(client, pod)
    return warnings


def _read_last_warning(client: _client.Client, pod: Mapping[str, Any]) -> str:
    path = _client.EVENTS.path(namespace=pod["metadata"]["namespace"])
    events = client.list_objects(path, query=_client.select_by_field("involvedObject.uid", pod["metadata"]["uid"]))
    warnings = [event for event in events if event.get("type") == "Warning"]
    # The scheduler may have complained before it found the node.
    warnings = [event for event in warnings if event.get("reason") != "FailedScheduling"]
    last = max(warnings, key=lambda event: event.get("lastTimestamp") or event.get("eventTime") or "", default={})
    return _readiness.explain_condition(last, absent="")
