# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the check of the way from the pods of each node to their DNS server."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Dns
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke import _dns
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms import _cluster_dns
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms import _model as _symptoms_model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status import _symptoms
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts, text
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    BROKEN,
    DNS,
    NETWORK,
    NODES,
    WARNING,
    Finding,
    grouped,
    playbook,
)


def is_usual_address_used(facts: Facts) -> bool:
    """False if the inventory gives the Service and all kubelets another address."""
    servers = {server for host in facts.hosts.values() if host.dns for server in host.dns["servers"]}
    return not servers or facts.topology["services"]["dns"] in servers


def check(facts: Facts) -> Iterator[Finding]:
    if not facts.settings.coredns or not facts.api.complete or DNS in facts.broken:
        return
    reported = facts.reported(NODES, NETWORK)
    policies = {policy for host in facts.hosts.values() for policy in host.policies}
    verdicts = []
    for name, host in facts.hosts.items():
        if host.dns and name not in reported and (verdict := _judge(facts, name, host.dns, policies=policies)):
            verdicts.append((verdict, name))
    for (state, what), names in grouped(verdicts).items():
        command = playbook(facts, "smoke_test", f"--limit {min(names)}")
        yield Finding(state, DNS, f"pods on {show_hosts(names)} {text(what)}", command, names)


def _judge(facts: Facts, node: str, dns: Dns, *, policies: set[str]) -> tuple[str, str] | None:
    """The state and the words of a node's problem; None if it has none, or if the silence may be intended."""
    if not dns["servers"]:
        return BROKEN, "get no DNS server of the cluster, because kubelet has no clusterDNS"
    lookup = dns["pods"] or dns["host"]
    if not lookup or not (lookup["udp"] or lookup["tcp"]):
        return None
    problem = lookup["udp"] or lookup["tcp"]
    state = BROKEN if lookup["udp"] else WARNING
    protocol = "UDP" if lookup["udp"] else "TCP"
    what = f"cannot resolve {dns['name']} over {protocol} at {', '.join(dns['servers'])}, the clusterDNS of kubelet: {problem}"
    if _dns.has_answered(problem):
        return state, what
    if _is_silence_explained(facts, node, dns, policies=policies):
        return None
    if dns["host"] and (dns["host"]["udp"] if lookup["udp"] else dns["host"]["tcp"]):
        return state, what
    # Only pods have failed. A sandbox such as Kata takes over the network of its pod, so that proves less.
    return None if policies else (WARNING, what)


def _is_silence_explained(facts: Facts, node: str, dns: Dns, *, policies: set[str]) -> bool:
    # A CNI of the user has policies of its own kinds.
    if facts.topology["network"]["is_own"] or any(
        policy.startswith(f"{_cluster_dns.NAMESPACE}/") for policy in policies
    ):
        return True
    if facts.topology["services"]["dns"] in dns["servers"]:
        # While one of the servers is silent, queries fail on random nodes.
        return bool(_symptoms.of(facts, _symptoms_model.DNS))
    # The DaemonSet of a node-local cache may leave out a node that takes no pods.
    return dns["pods"] is None and node in facts.api.nodes and bool(facts.api.nodes[node].taints)
