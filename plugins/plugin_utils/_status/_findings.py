# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides from the facts about a cluster what is broken, and what to do next."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _maintenance_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._names import node_name
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._model import POOL
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import _network_findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status import _upkeep
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    ADDONS,
    API,
    BACKUPS,
    BROKEN,
    CATEGORIES,
    CERTIFICATES,
    DNS,
    ETCD,
    HEALTHY,
    HOSTS,
    INVENTORY,
    LOAD_BALANCERS,
    NETWORK,
    NODES,
    UNKNOWN,
    WARNING,
    Finding,
    are,
    count,
    grouped,
    playbook,
    ssh,
)

COMPONENT_CATEGORIES = {
    "api-load-balancer": LOAD_BALANCERS,
    "etcd": ETCD,
    "etcd-events": ETCD,
    "etcd-snapshot": BACKUPS,
    **dict.fromkeys((*_component_table.of_pod_network(), _component_table.POLICY_ENGINE), NETWORK),
    "api-virtual-address": API,
    "etcd-load-balancer": API,
    "kube-apiserver": API,
    "kube-controller-manager": API,
    "kube-scheduler": API,
}
"""The category of each component. All others belong to the nodes."""

RUNNING = ("active", "reloading")
UNIT_STATES = {"inactive": "is stopped", "failed": "has failed"}

NEEDED_BY_PODS = re.compile(r"^net\.ipv4\.ip_forward |^net\.bridge\.bridge-nf-call-iptables |module br_netfilter ")
MOST_PARTITIONS = 10


def findings(facts: Facts) -> list[Finding]:
    """All problems of the cluster: what is broken first, then in the order of the categories."""
    if facts.hosts and not any(host.problem or host.units for host in facts.hosts.values()):
        return [Finding(BROKEN, INVENTORY, "the cluster is not built yet", playbook(facts, "site"), tuple(facts.hosts))]
    found = [*_unobserved(facts), *_stopped(facts), *_cut_off(facts), *_drift(facts)]
    # A problem is reported once, with its cause. So the next checks leave out the hosts that have been reported for their category.
    for check, category in ((_etcd, ETCD), (_events, ETCD), (_api, API), (_nodes, NODES), (_network, NETWORK)):
        reported = {host for one in found if one.state == BROKEN and category in (one.category, *one.also) for host in one.hosts}
        found += check(facts, reported)
    found += [*_addons(facts), *_policies(facts), *_virtual_address(facts), *_upkeep.findings(facts)]
    return sorted(found, key=lambda one: (one.state != BROKEN, CATEGORIES.index(one.category)))


def categories(facts: Facts, found: Iterable[Finding]) -> dict[str, str]:
    """The state of each category. It is UNKNOWN if it could not be checked."""
    states = dict.fromkeys(CATEGORIES, HEALTHY)
    if facts.is_locked_out:
        states[API] = UNKNOWN
    if not facts.api.complete:
        states.update(dict.fromkeys((NODES, DNS, ADDONS), UNKNOWN))
    elif all(_category_of(addon.name) == DNS for addon in facts.api.addons):
        del states[ADDONS]
    if not facts.topology["api"]["balanced"]:
        del states[LOAD_BALANCERS]
    if not facts.settings.coredns:
        del states[DNS]
    for one in sorted(found, key=lambda one: one.state == BROKEN):
        states.update(dict.fromkeys((one.category, *one.also), one.state))
    return states


def verdict(found: Iterable[Finding]) -> str:
    """The state of the whole cluster."""
    states = {one.state for one in found}
    return BROKEN if BROKEN in states else WARNING if WARNING in states else HEALTHY


def _margin(facts: Facts) -> str:
    """How many more members of etcd may fail."""
    if facts.etcd.problem:
        return ""
    if not facts.etcd.spare:
        return "; no further member may fail"
    return f"; {count(facts.etcd.spare, 'more member')} may fail"


# --- one cause for several categories ----------------------------------------------------------------------------------


def _lost_parts(facts: Facts, name: str) -> tuple[str, ...]:
    """The categories in which a host is missing, because nothing shows that its part works."""
    kinds = facts.topology["hosts"][name]["kinds"]
    server, node = facts.api.servers.get(name), facts.api.nodes.get(name)
    works = {
        ETCD: "etcd" not in kinds or any(member.name == name and member.healthy for member in facts.etcd.members),
        API: "master" not in kinds or (server is not None and not server.cause),
        NODES: "node" not in kinds or (node is not None and node.ready),
    }
    return tuple(category for category, fine in works.items() if not fine)


def _unobserved(facts: Facts) -> Iterator[Finding]:
    """Hosts that were not observed. It is only a warning if all parts of a host work."""
    unobserved = {name: "" if host.unreachable else host.problem for name, host in facts.hosts.items() if host.problem}
    for (lost, problem), names in grouped(((_lost_parts(facts, name), problem), name) for name, problem in unobserved.items()).items():
        command = ssh(facts, names, "systemctl --failed")
        what = f"{show_hosts(names)} cannot be observed: {problem}" if problem else f"{show_hosts(names)} {are(names)} unreachable"
        if not lost:
            yield Finding(WARNING, HOSTS, f"{what}, but all components there work", command, names)
            continue
        since = min((facts.api.nodes[name].since for name in names if NODES in lost and name in facts.api.nodes), default=0.0)
        yield Finding(BROKEN, lost[0], what + (_margin(facts) if ETCD in lost else ""), command, names, since=since, also=lost[1:])


def _stopped(facts: Facts) -> Iterator[Finding]:
    """Components that do not run on observed hosts."""
    unready = {name for name, node in facts.api.nodes.items() if not node.ready}
    stopped = [(unit, name) for name, host in facts.hosts.items() for unit in host.units.items() if unit[1] not in RUNNING]
    for (component, state), names in grouped(stopped).items():
        category = COMPONENT_CATEGORIES.get(component, NODES)
        words = UNIT_STATES.get(state, f"does not run ({state})")
        what = f"{component} {words} on {show_hosts(names)}{_margin(facts) if component == 'etcd' else ''}"
        # A node does not stay ready without its network or its load balancer.
        also = (NODES,) if category in (NETWORK, LOAD_BALANCERS) and unready.intersection(names) else ()
        yield Finding(BROKEN, category, what, ssh(facts, names, f"systemctl status {component}"), names, also=also)


def _cut_off(facts: Facts) -> Iterator[Finding]:
    """Processes that reject the certificates of a new CA. Members that cannot be queried for this reason may still have a quorum."""
    for one in facts.cut_off:
        hosts = tuple(sorted({name for names in one.hosts.values() for name in names}))
        first, *others = (COMPONENT_CATEGORIES[component] for component in one.hosts)
        yield Finding(BROKEN, first, str(one), playbook(facts, "rotate_ca"), hosts, also=(*others, CERTIFICATES))


def _drift(facts: Facts) -> Iterator[Finding]:
    """What something else has taken away from a host. The playbook site restores it."""
    # kubelet has the same cause as the pod network.
    lost = [(one, name) for name, host in facts.hosts.items() for one in host.drift if one[0] != "kubelet"]
    for (component, what), names in grouped(lost).items():
        if component == _component_table.POLICY_ENGINE:
            yield Finding(BROKEN, NETWORK, f"no NetworkPolicy is enforced on {show_hosts(names)}: {what}", playbook(facts, "site"), names)
        elif component in _component_table.of_pod_network() or NEEDED_BY_PODS.search(what):
            also = (NODES,) if facts.api.nodes and not facts.api.nodes.keys() >= set(names) else ()
            yield Finding(BROKEN, NETWORK, f"pods on {show_hosts(names)} are cut off: {what}", playbook(facts, "site"), names, also=also)
        else:
            yield Finding(WARNING, HOSTS, f"{what} on {show_hosts(names)}", playbook(facts, "site"), names)
    damaged = grouped((host.damage, name) for name, host in facts.hosts.items() if host.damage)
    for (first, *others), names in damaged.items():
        what = f"{show_hosts(names)}: {first}" + (f", and {count(len(others), 'more difference')}" if others else "")
        yield Finding(WARNING, HOSTS, what, playbook(facts, "site", "--check", "--diff"), names)


def _network(facts: Facts, reported: Collection[str]) -> Iterator[Finding]:
    """Nodes that do not reach each other through the tunnel. The one with the most failed connections is named as the cause."""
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


def _policies(facts: Facts) -> Iterator[Finding]:
    names = sorted({policy for name in facts.topology["masters"] if name in facts.hosts for policy in facts.hosts[name].policies})
    if what := _network_findings.unenforced(facts.topology, names):
        yield Finding(WARNING, NETWORK, what, playbook(facts, "site", "--check", "-e cluster_network_policy=enforce"))


def _virtual_address(facts: Facts) -> Iterator[Finding]:
    address, masters = facts.topology["api"]["virtual_address"], facts.topology["masters"]
    running = [name for name in masters if address and name in facts.hosts and "api-virtual-address" in facts.hosts[name].units]
    holders = tuple(name for name in running if address in facts.hosts[name].addresses)
    if len(holders) > 1 or (not holders and len(running) == len(masters)):
        what = f"the virtual address {address} is on {show_hosts(holders) if holders else 'no master'}"
        yield Finding(BROKEN, API, what, ssh(facts, holders or running, "journalctl --unit=api-virtual-address --lines=50"), holders)


# --- etcd, API, nodes --------------------------------------------------------------------------------------------------


def _etcd(facts: Facts, reported: Collection[str]) -> Iterator[Finding]:
    etcd, command = facts.etcd, ssh(facts, facts.topology["etcd"], "journalctl --unit=etcd --lines=50")
    if etcd.problem:
        yield from _unreachable_etcd(facts, reported, command)
        return
    for member in etcd.members:
        if not member.healthy and member.name not in reported:
            what = f"the member {member.name} is not healthy: {member.cause or 'no cause is known'}{_margin(facts)}"
            # The name of another member comes from etcd. A compromised host could lead the operator to a server of its own.
            known = member.name in facts.topology["etcd"]
            yield Finding(BROKEN, ETCD, what, ssh(facts, [member.name], "systemctl status etcd") if known else command, (member.name,))
        elif member.learner:
            yield Finding(WARNING, ETCD, f"{member.name} is still a learner and has no vote", playbook(facts, "site"), (member.name,))
    for alarm in etcd.alarms:
        yield Finding(BROKEN, ETCD, f"there is the alarm {alarm}", playbook(facts, "maintain_etcd"))
    if not etcd.leader:
        yield Finding(BROKEN, ETCD, "there is no leader", command)
    used = {member.name: 100 * member.size / member.quota for member in etcd.members if member.quota}
    yield from _filling(facts, used, database="the database of")


def _filling(facts: Facts, used: Mapping[str, float], *, database: str) -> Iterator[Finding]:
    """The fullest database, if it is nearly full. C(used) has the percent of the quota for each member."""
    fullest = max(used, key=lambda name: used[name], default="")
    if fullest and used[fullest] >= _maintenance_plan.FULL_PERCENT:
        what = f"{database} {fullest} has {used[fullest]:.0f} % of its maximum size"
        yield Finding(WARNING, ETCD, what, playbook(facts, "maintain_etcd"), (fullest,))


def _unreachable_etcd(facts: Facts, reported: Collection[str], command: str) -> Iterator[Finding]:
    """What it means that no member has answered."""
    if facts.api.answers or not facts.hosts.keys() & set(facts.topology["etcd"]):
        # An API server is ready only if etcd has quorum. With --limit, the run may have no member.
        yield Finding(WARNING, ETCD, f"the members could not be queried: {facts.etcd.problem}", command)
    elif not set(facts.topology["etcd"]) <= set(reported):
        what = f"there is no quorum, so the API does not work. {facts.etcd.problem}"
        yield Finding(BROKEN, ETCD, what, command, tuple(facts.topology["masters"]), also=(API,))


def _events(facts: Facts, reported: Collection[str]) -> Iterator[Finding]:
    """The etcd for Events. If the other one does not answer either, that comes first."""
    members = {name: one for name, one in facts.hosts.items() if "etcd_events" in facts.topology["hosts"][name]["kinds"]}
    built = {name: one for name, one in members.items() if not one.problem and "etcd-events" in one.units}
    if not built or facts.etcd.problem:
        return
    if not facts.api.answers and not any(one.events_quorum for one in built.values()):
        what = "the etcd for Events has no quorum, so no API server is ready. If site cannot start it, add -e cluster_events_store=shared"
        yield Finding(BROKEN, ETCD, what, playbook(facts, "site"), tuple(facts.topology["masters"]), also=(API,))
        return
    troubled = [((one.events_trouble, one.events_quorum), name) for name, one in built.items() if name not in reported]
    for (trouble, quorum), names in grouped(troubled).items():
        # A member with a quorum reports only alarms.
        command = playbook(facts, "maintain_etcd") if quorum else ssh(facts, names, "systemctl status etcd-events")
        if trouble or not quorum:
            yield Finding(
                BROKEN, ETCD, f"etcd-events is not healthy on {show_hosts(names)}: {trouble or 'it does not answer'}", command, names
            )
    for finding in _filling(facts, {name: one.events_percent for name, one in built.items()}, database="the database of etcd-events on"):
        if not built[finding.hosts[0]].events_trouble:
            yield finding


def _api(facts: Facts, reported: Collection[str]) -> Iterator[Finding]:
    api, masters = facts.api, facts.topology["masters"]
    if facts.is_locked_out:
        return
    if api.problem and not set(masters) <= set(reported):
        # With --limit, the run may have no master.
        state = BROKEN if facts.hosts.keys() & set(masters) else WARNING
        yield Finding(state, API, f"no API server could be queried: {api.problem}", ssh(facts, masters, "systemctl status kube-apiserver"))
    for name, server in api.servers.items():
        if name in masters and server.cause and name not in reported:
            what = f"the API server of {name} is not ready: {server.cause}"
            yield Finding(BROKEN, API, what, ssh(facts, [name], "systemctl status kube-apiserver"), (name,))
    for line in api.unread if api.answers else ():
        yield Finding(WARNING, API, f"not readable: {line}", playbook(facts, "site"))


def _nodes(facts: Facts, reported: Collection[str]) -> Iterator[Finding]:
    nodes = facts.api.nodes
    unready = ((node.reason, name) for name, node in nodes.items() if not node.ready and name not in reported)
    for reason, names in grouped(unready).items():
        what, since = f"{show_hosts(names)} {are(names)} not ready: {reason}", min(nodes[name].since for name in names)
        yield Finding(BROKEN, NODES, what, f"kubectl describe node {node_name(min(names))}", names, since=since)
    if cordoned := [name for name, node in nodes.items() if node.cordoned]:
        what = f"{show_hosts(cordoned)} {are(cordoned)} cordoned"
        yield Finding(WARNING, NODES, what, f"kubectl uncordon {node_name(min(cordoned))}", tuple(cordoned))
    if waiting := [name for name, node in nodes.items() if node.waits_for_cloud]:
        what = f"the cloud controller manager has not initialized {show_hosts(waiting)}, so no pods start there"
        yield Finding(WARNING, NODES, what, "kubectl --namespace=kube-system get pods", tuple(waiting))
    for problem, names in grouped((node.problem, name) for name, node in nodes.items() if node.pool and node.problem).items():
        yield Finding(WARNING, NODES, f"the agent of {show_hosts(names)} reports: {problem}", f"kubectl describe node {min(names)}", names)
    for pool, wanted in facts.topology["pools"].items():
        if 0 < wanted["maximum"] <= sum(node.pool == pool for node in nodes.values()):
            what = f"the pool {pool} has its maximum of {wanted['maximum']} nodes, so no machine can join"
            yield Finding(WARNING, NODES, what, f"kubectl get nodes --selector={POOL}={pool}")
    # Without any node, the list could not be read.
    built = [name for name in facts.topology["nodes"] if nodes and name in facts.hosts and facts.hosts[name].units]
    if missing := [name for name in built if name not in nodes and name not in reported]:
        what = f"{show_hosts(missing)} {are(missing)} not registered as a node"
        yield Finding(BROKEN, NODES, what, ssh(facts, missing, "systemctl status kubelet"), tuple(missing))


def _addons(facts: Facts) -> Iterator[Finding]:
    for addon in facts.api.addons:
        if addon.reason:
            command = f"kubectl --namespace=kube-system describe {addon.kind.lower()} {addon.name}"
            yield Finding(BROKEN, _category_of(addon.name), f"{addon.name} is not ready: {addon.reason}", command)
    if facts.settings.coredns and facts.api.complete and not any(_category_of(addon.name) == DNS for addon in facts.api.addons):
        yield Finding(BROKEN, DNS, "there is no Deployment coredns", playbook(facts, "site"))


def _category_of(addon: str) -> str:
    return DNS if addon == "coredns" else ADDONS
