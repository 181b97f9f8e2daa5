# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: which paths the smoke test tries, and which node is to blame if some fail."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Mapping, Sequence

from .._problem import ERROR, Finding, show_hosts
from ._model import LARGE, TCP, UDP, merge_findings

MAX_PEERS = 9
"""Number of other nodes that each client sends to. So the requests grow with the nodes, and not with their square."""

NODE_CAUSE = (
    "The node does not forward packets (net.ipv4.ip_forward, or the chain FORWARD of its firewall), "
    "its CNI is down, or its pod subnet has "
    "changed. The playbook site repairs what it manages. "
    "Then check that firewalls allow the traffic of the CNI, by default UDP port 8472."
)
FIREWALL_CAUSE = (
    "A firewall between these hosts blocks the traffic of the CNI, by default UDP port 8472, or a node lacks a route. "
    "See docs/reference/ports.md."
)
BRIDGE_CAUSE = "The firewall of the host drops packets on the bridge cni0. Check its chain FORWARD."
MTU_CAUSE = (
    "The MTU of the pods is too large for the network between the hosts. "
    "Compare the MTU of the tunnel, such as flannel.1, with what this network carries."
)
PROTOCOL_CAUSE = (
    "A firewall filters this protocol, or checksum offloading corrupts packets: "
    "try ethtool -K TUNNEL tx-checksum-ip-generic off."
)


@dataclasses.dataclass(frozen=True)
class NetworkPath:
    """The way to a pod.

    Attributes:
        source: the node that sends.
        target: the node of the pod.
        from_host: whether the host itself sends, instead of a pod on it. Its packets are not forwarded there.
    """

    source: str
    target: str
    from_host: bool = False


PathFailures = Mapping[NetworkPath, Collection[str]]
"""The kinds of requests that have failed on each path that was tried."""


def plan_paths(sources: Collection[str], targets: Sequence[str]) -> list[NetworkPath]:
    """Return the paths from the pod of each source to its own node, and to the next ones in a ring."""
    planned = []
    for index, source in enumerate(targets):
        if source not in sources:
            continue
        for step in range(min(len(targets), MAX_PEERS + 1)):
            target = targets[(index + step) % len(targets)]
            planned.append(NetworkPath(source, target))
    return planned


def judge_network(results: PathFailures) -> tuple[list[Finding], set[str]]:
    """Return the findings, and the nodes that later checks must leave out.

    A node is blamed only if a path without it works.
    """
    between_nodes = {path: kinds for path, kinds in results.items() if path.source != path.target}
    findings = []
    blamed = set()
    if between_nodes and all(between_nodes.values()):
        sources = {path.source for path in between_nodes}
        blamed = {path.target for path in between_nodes}
        what = (
            f"no request from {show_hosts(sources)} reaches a pod on another "
            f"node{_describe_kinds(between_nodes.values())}"
        )
        cause = _choose_cause(between_nodes.values(), f"{FIREWALL_CAUSE} Or: {NODE_CAUSE}")
        findings.append(Finding(ERROR, what, cause, tuple(sorted(sources | blamed))))
    else:
        for node, (what, failed) in _find_broken_nodes(between_nodes).items():
            blamed.add(node)
            findings.append(Finding(ERROR, what + _describe_kinds(failed), _choose_cause(failed, NODE_CAUSE), (node,)))
    unexplained = {path: kinds for path, kinds in results.items() if kinds and not {path.source, path.target} & blamed}
    for path, kinds in unexplained.items():
        if path.source != path.target:
            what = f"requests from {path.source} do not reach a pod on {path.target}{_describe_kinds([kinds])}"
            findings.append(Finding(ERROR, what, _choose_cause([kinds], FIREWALL_CAUSE), (path.source, path.target)))
        else:
            what = f"requests do not reach a pod on the same node{_describe_kinds([kinds])}"
            findings.append(Finding(ERROR, what, BRIDGE_CAUSE, (path.source,)))
    return merge_findings(findings), blamed | {path.target for path in unexplained}


def _find_broken_nodes(between_nodes: PathFailures) -> dict[str, tuple[str, list[Collection[str]]]]:
    """Return what each broken node does not do, and the failed kinds of each of its paths."""
    reached = {path.target for path, kinds in between_nodes.items() if not kinds}
    outgoing: dict[str, list[Collection[str]]] = {}
    incoming: dict[str, list[Collection[str]]] = {}
    # Hosts count only if no pod of theirs was asked: a host that does not forward still reaches other nodes itself.
    asked = {path.source for path in between_nodes if not path.from_host}
    for path, kinds in between_nodes.items():
        if path.target in reached and not (path.from_host and path.source in asked):
            outgoing.setdefault(path.source, []).append(kinds)
    failing_senders = {node: failed for node, failed in outgoing.items() if all(failed)}
    for path, kinds in between_nodes.items():
        if path.target not in reached and path.source not in failing_senders:
            incoming.setdefault(path.target, []).append(kinds)
    broken = {}
    for node, failed in failing_senders.items():
        broken[node] = ("its pods do not reach other nodes", failed)
    for node, failed in incoming.items():
        broken[node] = ("other nodes do not reach its pods", failed)
    return broken


def _collect_kinds(failed: Iterable[Collection[str]]) -> set[str]:
    """Return all kinds of requests that have failed. Large packets use TCP, so they say nothing new if TCP fails."""
    kinds: set[str] = set()
    for path_kinds in failed:
        kinds.update(path_kinds)
    return kinds - {LARGE} if TCP in kinds else kinds


def _describe_kinds(failed: Iterable[Collection[str]]) -> str:
    """Return a suffix such as C( with UDP) if only some kinds of requests fail."""
    kinds = _collect_kinds(failed)
    return "" if {TCP, UDP} <= kinds else f" with {' or '.join(sorted(kinds))}"


def _choose_cause(failed: Iterable[Collection[str]], otherwise: str) -> str:
    kinds = _collect_kinds(failed)
    if kinds == {LARGE}:
        return MTU_CAUSE
    return otherwise if {TCP, UDP} <= kinds else PROTOCOL_CAUSE


def judge_services(
    *, any_node: Mapping[str, Collection[str]], same_node: Mapping[str, Collection[str]]
) -> list[Finding]:
    """Return the findings for the failed kinds of requests of each node, to a Service with endpoints on all nodes, and
    to one with a local endpoint.
    """
    proxy_cause = "kube-proxy is down there, or cannot write its rules. Read journalctl -u kube-proxy."
    bridge_cause = (
        "Replies on the bridge bypass the rules of kube-proxy: net.bridge.bridge-nf-call-iptables is not 1. "
        "Run the playbook site."
    )
    findings = []
    for node, kinds in any_node.items():
        if kinds:
            # With one node, every endpoint is local.
            cause = proxy_cause if len(any_node) > 1 else f"{proxy_cause} Or: {bridge_cause}"
            findings.append(
                Finding(ERROR, f"its pods do not reach a Service{_describe_kinds([kinds])}", cause, (node,))
            )
        elif same_node[node]:
            what = f"its pods do not reach a Service's endpoint on the same node{_describe_kinds([same_node[node]])}"
            findings.append(Finding(ERROR, what, bridge_cause, (node,)))
    return merge_findings(findings)


def judge_service_from_host(master: str, error: str) -> list[Finding]:
    """Return the findings for the error of a master's own request to a Service that pods reach."""
    if not error:
        return []
    what = f"the host does not reach a Service, so its API server reaches no webhook: {error}"
    cause = (
        "It has no route to the Service network, or its firewall drops the packets. "
        "See docs/downloads.md#route-the-service-network."
    )
    return [Finding(ERROR, what, cause, (master,))]


def judge_search_domains(nodes: Iterable[str]) -> list[Finding]:
    """Return the finding for the nodes whose pods get an address for any name."""
    what = "its pods get a wrong address for external names"
    remedy = (
        "A search domain of the host has a wildcard record. Set workers_drop_wildcard_search: true, and run site. "
        "See docs/network.md#search-domains-with-a-wildcard."
    )
    return merge_findings([Finding(ERROR, what, remedy, (node,)) for node in nodes])


def judge_dns(*, clients: Mapping[str, Mapping[str, str]], servers: Mapping[str, str]) -> list[Finding]:
    """Return the findings for look-ups.

    Args:
        clients: for each node, the error of each protocol with which its pod does not resolve a Service.
        servers: for each node with a ready DNS server, the error if this server is asked directly, or an empty text.
    """
    findings = [
        Finding(
            ERROR,
            f"the DNS server on this node does not resolve a new Service: {error}",
            "The network of the node is broken, or CoreDNS does not reach the API. "
            "Read kubectl logs -n kube-system -l k8s-app=kube-dns.",
            (node,),
        )
        for node, error in servers.items()
        if error
    ]
    if findings:
        # Any client may have got the broken server, so their failures say nothing about their nodes.
        return merge_findings(findings)
    if not servers:
        cause = (
            "No CoreDNS pod is ready. "
            "See kubectl get pods -n kube-system -l k8s-app=kube-dns, and run the playbook site."
        )
    else:
        cause = (
            "The DNS servers work. "
            "Check clusterDNS of the kubelet, the Service kube-dns, and NetworkPolicies in kube-system."
        )
    findings = [
        Finding(
            ERROR,
            f"its pods do not resolve a Service{_describe_kinds([errors])}: {min(errors.values())}",
            cause,
            (node,),
        )
        for node, errors in clients.items()
        if errors
    ]
    return merge_findings(findings)
