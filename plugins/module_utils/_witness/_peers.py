# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds etcd members and masters whose name or address the inventory lacks."""

from __future__ import annotations

import re
import urllib.parse
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import TypedDict

from .._etcd._model import Member
from .._names import to_node_name

MASTER_LABEL = "node-role.kubernetes.io/control-plane"
SERVER_PATTERN = re.compile(r"(?m)^ *server (\S+) ([\d.]+):(\d+)")
"""An API server in the configuration of the load balancer."""
ENDPOINT_PATTERN = re.compile(r"\b(?!127\.)(\d+\.\d+\.\d+\.\d+):(2379)\b")
"""A member of etcd in the unit of the API server, or in the configuration of its load balancer."""

Target = tuple[str, int]
Probe = Callable[[Sequence[Target]], Iterable[bool]]
"""Says of each address whether its port is open."""


class UnexpectedPeer(TypedDict):
    """A member or master that the inventory lacks, or has at another address."""

    name: str
    address: str
    runs: bool  # whether its port is open


def find_unexpected_members(
    listed: Iterable[Member], *, expected: Mapping[str, str], probe: Probe
) -> list[UnexpectedPeer]:
    """Return the voters that are not among the expected ones, which are addresses by name.

    Learners are left out. They have no vote, and the next run removes one whose join was interrupted.
    """
    targets = {}
    for member in listed:
        if member.peers and not member.learner:
            name = member.name or f"{member.identity:x}"
            url = urllib.parse.urlsplit(member.peers[0])
            targets[name] = (url.hostname or "", url.port or 0)
    return _probe_unexpected(targets, expected=expected, probe=probe)


def find_unexpected_masters(
    nodes: Mapping[str, Target], *, balancer: str, expected: Mapping[str, str], probe: Probe
) -> list[UnexpectedPeer]:
    """Return the unexpected masters among the Nodes, and in the configuration of the load balancer.

    The API may have the Node of a master that a restore has left behind, and the load balancer a master that was reset.
    So a master that does not run counts only if both know it.
    """
    backends = {to_node_name(name): (address, int(port)) for name, address, port in SERVER_PATTERN.findall(balancer)}
    known_to_both = backends.keys() & nodes.keys()
    peers = _probe_unexpected({**backends, **nodes}, expected=expected, probe=probe)
    return [peer for peer in peers if peer["runs"] or peer["name"] in known_to_both]


def find_unexpected_endpoints(configuration: str, *, expected: Collection[str], probe: Probe) -> list[UnexpectedPeer]:
    """Return the running members that an API server uses at unexpected addresses. Their names are not known."""
    targets = {}
    for address, port in ENDPOINT_PATTERN.findall(configuration):
        if address not in expected:
            targets[address] = (address, int(port))
    peers = _probe_unexpected(targets, expected={}, probe=probe)
    return [peer for peer in peers if peer["runs"]]


def _probe_unexpected(
    targets: Mapping[str, Target], *, expected: Mapping[str, str], probe: Probe
) -> list[UnexpectedPeer]:
    unexpected = {name: (address, port) for name, (address, port) in targets.items() if expected.get(name) != address}
    answers = probe(list(unexpected.values()))
    peers = []
    for name, is_listening in zip(unexpected, answers):
        address, _port = unexpected[name]
        peers.append(UnexpectedPeer(name=name, address=address, runs=is_listening))
    return peers
