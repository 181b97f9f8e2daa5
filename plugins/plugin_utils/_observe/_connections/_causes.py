# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which failed connections count, and says what blocks them."""

from __future__ import annotations

import collections
import dataclasses
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from ....module_utils._connections._model import DIRECT, NO_ROUTE, PodAttempt
from ....module_utils._host._tcp import LOSES_LARGE, OPEN, REFUSED, SILENT
from ....module_utils._node_network._model import get_ip_version
from ....module_utils._problem import show_hosts, to_one_line
from ._answers import Answers, Failure

MAX_SHOWN_GROUPS = 4
MAX_SHOWN_HOSTS = 8
TUNNELS = {"vxlan": "VXLAN", "wireguard": "WireGuard"}

OPEN_PORTS = "Open these ports in the security groups and firewalls between the hosts, and on the hosts."
OPEN_TUNNEL = "The pod network needs both directions, and each node has to accept packets from cluster_pod_network."
ALLOW_PODS = (
    "Allow all protocols from and to cluster_pod_network between the nodes, and in their chain FORWARD. "
    "In a cloud, turn off the check of source and destination addresses."
)
ALLOW_BACKEND = "Allow the protocol of flannel_backend between the nodes."
LOWER_HOST_MTU = "Set the MTU of the hosts' interfaces to what the network between them carries."
LOWER_POD_MTU = "Set MTU in flannel_backend, or that of the hosts' interfaces, to what the network carries."
ACCEPT_FORWARDED = "Accept the packets from and to cluster_pod_network in the chain FORWARD of the host's firewall."
ADD_ROUTES = (
    "Read journalctl -u flanneld on the node without the route. host-gw needs all nodes in one layer 2 network."
)

Pair = tuple[str, str]


@dataclasses.dataclass(frozen=True)
class Cause:
    """Why connections fail. C(what) has {} in place of the hosts, which are C(pairs), C(directions) or C(sources)."""

    what: str
    remedies: tuple[str, ...]
    hosts: str = "directions"


STOPPED_FIREWALL = Cause(
    "pod-firewall is stopped on {}, so its rules drop the tunnel of new nodes.",
    ("Run site without --limit, which starts it.",),
    hosts="sources",
)


def has_failed(attempt: PodAttempt, *, is_new: bool) -> bool:
    """Whether a connection through the pod network shows a fault.

    A host that is not new gets no pod, and its firewall may treat its own packets differently. Its attempts only add
    whether large packets arrive in that direction.
    """
    if attempt["outcome"] == REFUSED:
        # A refusal has travelled both ways, unless it comes from the chain FORWARD of this node.
        return is_new and attempt["from_host"] == OPEN and attempt["route"] != DIRECT
    if attempt["outcome"] == SILENT:
        return is_new or attempt["route"] == NO_ROUTE
    return attempt["outcome"] == LOSES_LARGE


def confirm(answers: Mapping[str, Answers]) -> list[Failure]:
    """Return the failures whose hosts could have answered all the time. Others may have been shut down meanwhile."""
    confirmed = []
    for source in answers.values():
        for failure in source.failures:
            path = failure.path
            target = answers[path.target].after
            if source.after is None or target is None:
                continue
            if path.port in target["ports"] if path.purpose else path.address in target["pod_addresses"]:
                confirmed.append(failure)
    return confirmed


def list_stopped_firewalls(answers: Mapping[str, Answers]) -> set[str]:
    return {name for name, answer in answers.items() if answer.before and answer.before["has_stopped_firewall"]}


def describe(
    failures: Collection[Failure], peers: Mapping[str, Sequence[str]], *, stopped_firewalls: Collection[str] = ()
) -> tuple[list[str], list[str]]:
    """Return a sentence for each cause, and the remedies."""
    without_route = {
        frozenset((failure.path.source, failure.path.target))
        for failure in failures
        if failure.attempt and failure.attempt["route"] == NO_ROUTE
    }
    pairs_by_cause: dict[Cause, set[Pair]] = collections.defaultdict(set)
    for failure in sorted(failures, key=lambda failure: (not failure.path.purpose, failure.path.port)):
        pair = (failure.path.source, failure.path.target)
        # Its peer has no route for the replies.
        if failure.attempt and failure.attempt["route"] != NO_ROUTE and frozenset(pair) in without_route:
            continue
        stopped = [host for host in pair if host in stopped_firewalls]
        if stopped and failure.attempt and failure.attempt["route"] in TUNNELS:
            pairs_by_cause[STOPPED_FIREWALL].update((host, host) for host in stopped)
        else:
            pairs_by_cause[_find_cause(failure)].add(pair)
    sentences = [cause.what.format(_describe_hosts(cause, pairs, peers)) for cause, pairs in pairs_by_cause.items()]
    remedies = [remedy for cause in pairs_by_cause for remedy in cause.remedies]
    return sentences, list(dict.fromkeys(remedies))


def _find_cause(failure: Failure) -> Cause:
    if failure.attempt:
        return _find_pod_cause(failure.attempt, version=get_ip_version(failure.path.address))
    port = f"TCP port {failure.path.port} ({failure.path.purpose})"
    if failure.outcome == LOSES_LARGE:
        return Cause(f"{port} loses large packets {{}}.", (LOWER_HOST_MTU,))
    return Cause(f"{port} is blocked {{}}.", (OPEN_PORTS,))


def _find_pod_cause(attempt: PodAttempt, *, version: int) -> Cause:
    network = "the pod network" if version == 4 else "the IPv6 pod network"
    route = attempt["route"]
    if route == NO_ROUTE:
        return Cause(f"Routes of {network} are missing {{}}.", (ADD_ROUTES,))
    subject = f"The traffic of {network}"
    if route in TUNNELS:
        subject = f"UDP port {attempt['port']} ({TUNNELS[route]} of {network})"
    if attempt["outcome"] == LOSES_LARGE:
        # The other backends, such as host-gw, have no key MTU.
        remedy = LOWER_POD_MTU if route in TUNNELS else LOWER_HOST_MTU
        return Cause(f"{subject} loses large packets {{}}.", (remedy,))
    if attempt["from_host"] != SILENT and attempt["outcome"] != attempt["from_host"]:
        if program := attempt["drop_policy"]:
            return Cause(
                f"Packets of {network} are dropped on {{}}: the chain FORWARD of {program} has the policy DROP.",
                (f"Run {program} --policy FORWARD ACCEPT there, and remove what sets this policy at boot.",),
                hosts="sources",
            )
        if route != DIRECT:
            return Cause(f"Packets of {network} are not forwarded on {{}}.", (ACCEPT_FORWARDED,), hosts="sources")
    remedies = (OPEN_PORTS, OPEN_TUNNEL) if route in TUNNELS else (ALLOW_PODS if route == DIRECT else ALLOW_BACKEND,)
    # A request and its reply are separate flows for a firewall, and nothing tells which of them was lost.
    return Cause(f"{subject} is blocked {{}}, in one or both directions.", remedies, hosts="pairs")


def _describe_hosts(cause: Cause, pairs: set[Pair], peers: Mapping[str, Sequence[str]]) -> str:
    if cause.hosts == "sources":
        return _show({source for source, _target in pairs})
    is_mutual = cause.hosts == "pairs"
    if is_mutual:
        pairs = pairs | _reverse(pairs)
    groups = []
    for sources, targets in _group_pairs(pairs, peers, is_mutual=is_mutual):
        if sources == targets:
            groups.append(f"between {_show(sources)}")
        elif is_mutual:
            groups.append(f"between {_show(sources)} and {_show(targets)}")
        else:
            groups.append(f"from {_show(sources)} to {_show(targets)}")
    if len(groups) > MAX_SHOWN_GROUPS:
        groups[MAX_SHOWN_GROUPS:] = ["and for more hosts"]
    return "; ".join(groups)


def _group_pairs(
    pairs: set[Pair], peers: Mapping[str, Sequence[str]], *, is_mutual: bool
) -> Iterator[tuple[set[str], set[str]]]:
    """Yield a few groups of sources and targets. No group has a pair that was tried and works."""
    remaining = set(pairs)
    for _group in range(MAX_SHOWN_GROUPS + 1):
        if not remaining:
            return
        sources = collections.Counter(source for source, _target in sorted(remaining))
        targets = collections.Counter(target for _source, target in sorted(remaining))
        if all((source, peer) in pairs for source in sources for peer in peers[source] if peer in targets):
            yield set(sources), set(targets)
            return
        [(source, sent)] = sources.most_common(1)
        [(target, received)] = targets.most_common(1)
        group = {pair for pair in remaining if (pair[0] == source if sent >= received else pair[1] == target)}
        yield {pair[0] for pair in group}, {pair[1] for pair in group}
        remaining -= group | _reverse(group) if is_mutual else group


def _reverse(pairs: Iterable[Pair]) -> set[Pair]:
    return {(target, source) for source, target in pairs}


def _show(hosts: Iterable[str]) -> str:
    return show_hosts(hosts, most=MAX_SHOWN_HOSTS)


def blame_workers(failures: Iterable[Failure], *, workers: Collection[str], most: int) -> list[str]:
    """Return up to C(most) of these workers, without which no failure remains. Empty if there are no such workers."""
    pairs = sorted({(failure.path.source, failure.path.target) for failure in failures})
    blamed: list[str] = []
    while pairs:
        counts = collections.Counter(name for pair in pairs for name in pair if name in workers)
        if not counts or len(blamed) >= most:
            return []
        [(worst, _count)] = counts.most_common(1)
        blamed.append(worst)
        pairs = [pair for pair in pairs if worst not in pair]
    return blamed


def find_unchecked(answers: Mapping[str, Answers], *, flannel_nodes: Collection[str]) -> dict[str, str]:
    """Return why each of some new hosts has not completed the check."""
    reasons = {}
    for name, answer in answers.items():
        if answer.error:
            reasons[name] = to_one_line(answer.error)
        elif answer.before and name in flannel_nodes and not answer.before["runs_flannel"]:
            reasons[name] = "flanneld does not run. Read journalctl -u flanneld there."
    return reasons
