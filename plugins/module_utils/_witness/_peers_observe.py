# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: asks etcd and the API for the members and masters of the cluster.

It needs no quorum and no running API.
"""

from __future__ import annotations

import concurrent.futures
import socket
from collections.abc import Collection, Mapping, Sequence
from typing import TypedDict

from .._etcd import _client, _model
from .._host import _host, _http
from .._kubernetes import _observe
from . import _peers


class PeerObservation(TypedDict):
    """The unexpected members or masters that a host knows of."""

    is_current: bool  # whether a quorum or the API has answered
    others: list[_peers.UnexpectedPeer]


def observe_members(connection: _client.EtcdConnection, *, expected: Mapping[str, str]) -> PeerObservation | None:
    """Ask etcd for its members, or only the local member if there is no quorum. Return None if none answers."""
    client = _client.EtcdClient(connection)
    is_current = True
    try:
        try:
            text = client.run_etcdctl(["member", "list"])
        except _model.NoQuorumError:
            is_current = False
            local = connection.endpoints[:1]
            text = client.run_etcdctl(
                ["member", "list", "--consistency=s"], endpoints=local, timeout=_client.PROBE_SECONDS
            )
        listed = _model.parse_members(text).members
    except (_model.EtcdError, _host.HostError):
        return None
    return {"is_current": is_current, "others": _peers.find_unexpected_members(listed, expected=expected, probe=_probe)}


def observe_masters(*, port: int, balancer: str, expected: Mapping[str, str]) -> PeerObservation:
    """Ask the local API server for the masters. C(balancer) is the configuration of the load balancer."""
    addresses = _observe.read_node_addresses(f"https://127.0.0.1:{port}", selector=_peers.MASTER_LABEL)
    nodes = {name: (address, port) for name, address in (addresses or {}).items()}
    return {
        "is_current": addresses is not None,
        "others": _peers.find_unexpected_masters(nodes, balancer=balancer, expected=expected, probe=_probe),
    }


def observe_endpoints(configuration: str, *, expected: Collection[str]) -> list[_peers.UnexpectedPeer]:
    """Probe the unexpected etcd endpoints in the configuration of an API server."""
    return _peers.find_unexpected_endpoints(configuration, expected=expected, probe=_probe)


def _probe(targets: Sequence[_peers.Target]) -> list[bool]:
    with concurrent.futures.ThreadPoolExecutor(max_workers=len(targets) or 1) as pool:
        return list(pool.map(_is_listening, targets))


def _is_listening(target: _peers.Target) -> bool:
    address, _port = target
    if not address:
        return False
    try:
        with socket.create_connection(target, timeout=_http.OBSERVATION_TIMEOUT):
            return True
    except OSError:
        return False
