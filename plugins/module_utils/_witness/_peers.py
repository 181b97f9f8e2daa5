# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the members of etcd and the masters whose name or address an inventory does not have."""

from __future__ import annotations

import re
import urllib.parse
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._model import Member
from ansible_collections.quorate.kubernetes.plugins.module_utils._names import node_name

MASTER_LABEL = "node-role.kubernetes.io/control-plane"
SERVER = re.compile(r"(?m)^ *server (\S+) ([\d.]+):(\d+)")
"""An API server in the configuration of the load balancer."""
ENDPOINT = re.compile(r"\b(?!127\.)(\d+\.\d+\.\d+\.\d+):(2379)\b")
"""A member of etcd in the unit of the API server, or in the configuration of its load balancer."""

Target = tuple[str, int]
Probe = Callable[[Sequence[Target]], Iterable[bool]]
"""Says of each address whether its port is open."""


def members(listed: Iterable[Member], *, expected: Mapping[str, str], probe: Probe) -> list[dict[str, Any]]:
    """Learners are left out. They have no vote, and the next run removes one whose join was interrupted."""
    urls = {
        one.name or f"{one.identity:x}": urllib.parse.urlsplit(one.peers[0])
        for one in listed
        if one.peers and not one.learner
    }
    return _others(
        {name: (url.hostname or "", url.port or 0) for name, url in urls.items()}, expected=expected, probe=probe
    )


def masters(
    nodes: Mapping[str, Target], *, balancer: str, expected: Mapping[str, str], probe: Probe
) -> list[dict[str, Any]]:
    """The masters among the Nodes, and in the configuration of the load balancer.

    The API may have the Node of a master that a restore has left behind, and the load balancer a master that was reset. So one that does not run
    counts only if both know it.
    """
    balanced = {node_name(name): (address, int(port)) for name, address, port in SERVER.findall(balancer)}
    others = _others({**balanced, **nodes}, expected=expected, probe=probe)
    return [one for one in others if one["runs"] or one["name"] in balanced.keys() & nodes.keys()]


def endpoints(configuration: str, *, expected: Collection[str], probe: Probe) -> list[dict[str, Any]]:
    """The running members that an API server uses, at other addresses than the expected ones. Their names are not known."""
    found = {
        address: (address, int(port)) for address, port in ENDPOINT.findall(configuration) if address not in expected
    }
    return [one for one in _others(found, expected={}, probe=probe) if one["runs"]]


def _others(found: Mapping[str, Target], *, expected: Mapping[str, str], probe: Probe) -> list[dict[str, Any]]:
    others = {name: target for name, target in found.items() if expected.get(name) != target[0]}
    return [
        {"name": name, "address": others[name][0], "runs": runs}
        for name, runs in zip(others, probe(list(others.values())))
    ]
