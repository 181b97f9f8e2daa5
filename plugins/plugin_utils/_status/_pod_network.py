# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks of the pod network."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import _network_findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    BROKEN,
    NETWORK,
    WARNING,
    Finding,
    grouped,
    playbook,
)

MOST_PARTITIONS = 10


def reach(facts: Facts) -> Iterator[Finding]:
    """Nodes that do not reach each other through the tunnel. The one with the most failed connections is named as the cause."""
    reported = facts.reported(NETWORK)
    owners = {host.subnet: name for name, host in facts.hosts.items() if host.subnet and name not in reported}
    pairs = {frozenset((name, owners[subnet])) for name in owners.values() for subnet in facts.hosts[name].silent if subnet in owners}
    others: dict[str, set[str]] = {}
    for pair in pairs:
        for name in pair:
            others.setdefault(name, set()).update(pair - {name})
    causes: set[str] = set()
    for name in sorted(others, key=lambda name: (-len(others[name]), name))[:MOST_PARTITIONS]:
        if unreached := others[name] - causes:
            what = f"pods on {name} do not reach those on {show_hosts(unreached)}: a firewall may block UDP port 8472 between them"
            yield Finding(BROKEN, NETWORK, what, playbook(facts, "smoke_test"), (name,))
        causes.add(name)
    # Only a warning, because a network policy may be meant to do this.
    if confined := tuple(name for name in owners.values() if facts.hosts[name].confined):
        what = f"pods on {show_hosts(confined)} do not reach other nodes: a firewall may drop forwarded packets, or a network policy"
        yield Finding(WARNING, NETWORK, what + " forbids it", playbook(facts, "smoke_test"), confined)
    for what, names in grouped((what, name) for name, host in facts.hosts.items() for what in host.obstacles).items():
        yield Finding(WARNING, NETWORK, f"{show_hosts(names)}: {what}", playbook(facts, "smoke_test"), names)


def policies(facts: Facts) -> Iterator[Finding]:
    names = sorted({policy for name in facts.topology["masters"] if name in facts.hosts for policy in facts.hosts[name].policies})
    if what := _network_findings.unenforced(facts.topology, names):
        yield Finding(WARNING, NETWORK, what, playbook(facts, "site", "--check", "-e cluster_network_policy=enforce"))
