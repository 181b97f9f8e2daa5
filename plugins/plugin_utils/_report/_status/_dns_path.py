# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks whether the pods of each node reach their DNS server, and resolve external names."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils._host import _dns
from ....module_utils._host_observation import Dns
from ....module_utils._problem import ERROR, WARNING, Finding, Severity, show_hosts
from ....module_utils._status import _cluster_dns
from ....module_utils._status import _model as _probes
from . import _symptoms
from ._model import ClusterFacts
from ._parse import sanitize_text
from ._terms import DNS, NETWORK, NODES, format_playbook, group_hosts


def is_usual_address_used(facts: ClusterFacts) -> bool:
    """Whether pods use the default DNS address. The inventory may give the Service and all kubelets another one."""
    servers: set[str] = set()
    for host in facts.hosts.values():
        if host.dns:
            servers.update(host.dns["servers"])
    return not servers or facts.topology["services"]["dns"] in servers


def check_dns_path(facts: ClusterFacts) -> Iterator[Finding]:
    if not facts.settings.coredns or not facts.api.is_complete or DNS in facts.broken:
        return
    reported = facts.get_broken_hosts(NODES, NETWORK)
    policies = _list_policies(facts)
    problems = []
    for name, host in facts.hosts.items():
        if not host.dns or name in reported:
            continue
        problem = _find_problem(facts, name, host.dns, policies=policies)
        if problem:
            problems.append((problem, name))
    for (severity, what), names in group_hosts(problems).items():
        command = format_playbook(facts, "smoke_test", f"--limit {min(names)}")
        yield Finding(severity, f"pods on {show_hosts(names)} {sanitize_text(what)}", command, names, category=DNS)


def list_unchecked(facts: ClusterFacts) -> Iterator[tuple[str, str]]:
    """Name the nodes whose lookup has failed, although that is no finding."""
    if not facts.settings.coredns or not facts.api.is_complete:
        return
    policies = _list_policies(facts)
    names = [
        name
        for name, host in facts.hosts.items()
        if host.dns and _has_failed(host.dns) and not _find_problem(facts, name, host.dns, policies=policies)
    ]
    if names:
        yield DNS, f"DNS on {show_hosts(names)} (queries get no answer, but may be blocked on purpose)"


def _list_policies(facts: ClusterFacts) -> set[str]:
    policies: set[str] = set()
    for host in facts.hosts.values():
        policies.update(host.policies)
    return policies


def _has_failed(dns: Dns) -> bool:
    lookup = dns["pods"] or dns["host"]
    return bool(lookup and (lookup["udp"] or lookup["tcp"]))


def _find_problem(facts: ClusterFacts, node: str, dns: Dns, *, policies: set[str]) -> tuple[Severity, str] | None:
    """Return the severity and text of a node's problem.

    None if it has none, or if its queries may be blocked on purpose.
    """
    if not dns["servers"]:
        return ERROR, "get no DNS server of the cluster, because kubelet has no clusterDNS"
    lookup = dns["pods"] or dns["host"]
    if not lookup or not _has_failed(dns):
        return None
    problem = lookup["udp"] or lookup["tcp"]
    severity = ERROR if lookup["udp"] else WARNING
    protocol = "UDP" if lookup["udp"] else "TCP"
    what = f"cannot resolve {dns['name']} over {protocol} at {', '.join(dns['servers'])}, the clusterDNS of kubelet: {problem}"
    if _dns.has_answered(problem):
        return severity, what
    if _is_silence_explained(facts, node, dns, policies=policies):
        return None
    if dns["host"]:
        host_problem = dns["host"]["udp"] if protocol == "UDP" else dns["host"]["tcp"]
        if host_problem:
            return severity, what
    # Only pods have failed. A sandbox such as Kata takes over the network of its pod, so that proves less.
    return None if policies else (WARNING, what)


def _is_silence_explained(facts: ClusterFacts, node: str, dns: Dns, *, policies: set[str]) -> bool:
    """Whether queries may go unanswered for a reason that is no fault of this node."""
    # A CNI of the user has policies of its own kinds.
    if facts.topology["network"]["is_own"]:
        return True
    # Only masters report the NetworkPolicies.
    if facts.hosts.keys().isdisjoint(facts.topology["masters"]):
        return True
    if any(policy.startswith(f"{_cluster_dns.NAMESPACE}/") for policy in policies):
        return True
    if facts.topology["services"]["dns"] in dns["servers"]:
        # While one of the servers is silent, queries fail on random nodes.
        return bool(_symptoms.get_symptoms(facts, _probes.DNS))
    # The DaemonSet of a node-local cache may leave out a node that takes no pods.
    return dns["pods"] is None and node in facts.api.nodes and bool(facts.api.nodes[node].taints)


def check_external_names(facts: ClusterFacts) -> Iterator[Finding]:
    """Report CoreDNS pods that resolve no external name, although a master does."""
    name_servers = {name: set(host.dns["name_servers"]) for name, host in facts.hosts.items() if host.dns}
    # The first master that could be observed runs the probes.
    master = next((name for name in facts.topology["masters"] if name in name_servers), "")

    def has_other_servers(symptom: _probes.Symptom) -> bool:
        return symptom.node in name_servers and name_servers[symptom.node] != name_servers.get(master)

    symptoms = _symptoms.get_unexplained_symptoms(facts, _probes.EXTERNAL_DNS)
    for group in _symptoms.group_symptoms(symptoms, key=has_other_servers):
        first = group[0]
        nodes = _symptoms.list_nodes(group)
        what = f"CoreDNS on {show_hosts(nodes)} resolves no external name ({first.cause}), although {master} does. "
        severity = WARNING
        command = f"kubectl --namespace=kube-system logs --tail=20 {first.name}"
        if has_other_servers(first):
            # Such a node may be cut off on purpose.
            what += "Its node has other name servers"
        elif not first.is_serious or facts.topology["network"]["is_own"]:
            what += "It may still use former name servers, or a NetworkPolicy or the CNI keeps it from them"
        else:
            what += "It keeps the name servers that its node had when the pod started"
            severity = ERROR
            command = "kubectl --namespace=kube-system rollout restart deployment coredns"
        yield Finding(severity, what, command, nodes, category=DNS)


def check_search_domains(facts: ClusterFacts) -> Iterator[Finding]:
    """Report nodes whose pods get the address of a wildcard record for each external name."""
    wildcards = [(tuple(host.dns["wildcards"]), name) for name, host in facts.hosts.items() if host.dns]
    for domains, names in group_hosts(wildcards).items():
        if domains:
            what = (
                f"pods on {show_hosts(names)} get a wrong address for external names, because the search domain "
                f"{sanitize_text(', '.join(domains))} has a wildcard record. "
                "First set workers_drop_wildcard_search: true. See docs/network.md#search-domains-with-a-wildcard"
            )
            yield Finding(ERROR, what, format_playbook(facts, "site"), names, category=DNS)
