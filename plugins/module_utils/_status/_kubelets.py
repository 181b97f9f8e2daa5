# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds kubelets that an API server cannot reach.

A node is Ready as long as it reaches the API. Logs, exec and port forwarding need the other direction.
"""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Optional

from .._kubernetes import _client
from . import _nodes
from ._model import SILENT, Symptom, get_field
from ._reader import ProbeContext

ANSWER_SECONDS = 7.0
TOTAL_SECONDS = 10.0
"""After this time no further request begins."""
THREADS = 32
MAX_NODES_FOR_ALL_SERVERS = 100
"""Further nodes are asked through one API server each."""


def probe_kubelets(context: ProbeContext) -> Iterator[Symptom]:
    """Ask each kubelet through the API servers. The subject of a symptom is the master that has failed."""
    ports = _find_ports(context)
    deadline = time.monotonic() + TOTAL_SECONDS
    server_errors: dict[str, _client.KubernetesError] = {}

    def ask(pair: tuple[str, str]) -> Optional[str]:
        """Return None if the time is over, or if the API server is silent itself."""
        if time.monotonic() >= deadline:
            return None
        server, node = pair
        if server in server_errors:
            return None
        try:
            return _ask_kubelet(context, server=server, node=node, port=ports[node])
        except _client.KubernetesError as error:
            server_errors[server] = error
            return None

    pairs = choose_pairs(list(context.reader.servers), list(ports))
    with ThreadPoolExecutor(THREADS) as pool:
        causes = list(pool.map(ask, pairs))
    if None in causes:
        context.limits.append(f"{causes.count(None)} of {len(pairs)} connections")
    for (server, name), cause in zip(pairs, causes):
        if cause:
            yield Symptom(server, cause, is_serious=True, node=name)
    # Last, so that what the other API servers have found stays in the result.
    if server_errors:
        raise server_errors[min(server_errors)]


def _find_ports(context: ProbeContext) -> dict[str, int]:
    """Return the port of the kubelet on each ready node."""
    ports = {}
    for node in _nodes.list_ready_nodes(context):
        # A simulated node has no kubelet, and names no port.
        if port := get_field(node, "status", "daemonEndpoints", "kubeletEndpoint", "Port"):
            ports[node["metadata"]["name"]] = port
    return ports


def choose_pairs(servers: Sequence[str], nodes: Sequence[str]) -> list[tuple[str, str]]:
    """Return pairs of an API server and a node. Each node has its first pair before any has a second."""
    pairs = []
    for turn in range(len(servers)):
        for index, node in enumerate(nodes[:MAX_NODES_FOR_ALL_SERVERS] if turn else nodes):
            pairs.append((servers[(index + turn) % len(servers)], node))
    return pairs


def _ask_kubelet(context: ProbeContext, *, server: str, node: str, port: int) -> str:
    """Return why the API server gets no answer; empty if it does, or if this request cannot tell."""
    with context.reader.connect(server, timeout=ANSWER_SECONDS) as client:
        try:
            client.get_text(_client.NODES.path(name=node) / "proxy" / "healthz")
        except _client.KubernetesError as error:
            if error.status in (404, 429):  # The node has just been deleted, or the API server is busy.
                return ""
            if error.status:
                return str(error).partition(" failed: ")[2]
            # Raise the error of an API server that is silent itself, so that no node is blamed.
            client.get_text(_client.ApiPath("version"))
            return f"TCP port {port} {SILENT} within {ANSWER_SECONDS:g} s"
    return ""
