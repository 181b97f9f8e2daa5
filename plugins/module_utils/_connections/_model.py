# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the module connection_probe takes and returns.

The control node validates the answers against these types.
"""

from __future__ import annotations

from typing import TypedDict

UNCHECKED_FILE = "/var/lib/quorate/network-unchecked"
"""A new host has it until it has passed the check, so that every later run repeats the check."""

# How a node sends the packets for the pods of another one, if it has no tunnel of a kind such as vxlan.
DIRECT = "direct"
NO_ROUTE = "none"


class HostState(TypedDict):
    """What other hosts can expect of a host."""

    is_running: bool  # whether etcd or kubelet runs
    ports: list[int]  # those of the requested ones on which it listens
    runs_flannel: bool
    has_stopped_firewall: bool  # then its rules stay, and do not learn of new nodes
    pod_addresses: list[str]  # its own address in the pod network, for each IP version that has one


class Target(TypedDict):
    address: str
    port: int


class PodAttempt(TypedDict):
    """The connection to the address of another node in the pod network. All but C(outcome) explains a failure."""

    outcome: str  # from a pod, or from the host if it has none for the check
    from_host: str
    route: str  # the kind of its tunnel, DIRECT or NO_ROUTE
    port: int  # UDP port of the tunnel; 0 if it has none, or an unknown one
    drop_policy: str  # a variant of iptables that drops forwarded packets; empty if none is known


class Attempts(TypedDict):
    """The outcomes, in the order of the targets."""

    ports: list[str]
    pods: list[PodAttempt]
    pod_problem: str  # why the host has got no pod for the check; empty if it has one, or needs none
