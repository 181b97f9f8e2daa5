# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides from the facts about a cluster what is broken, and what to do next."""

from __future__ import annotations

import contextlib
import dataclasses
import re
import shlex
from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import TypeVar

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _maintenance_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._names import node_name
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model as _pki_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _fitness
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations import _upgrade
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority_apply
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts

HEALTHY, WARNING, BROKEN, UNKNOWN = "healthy", "warning", "broken", "unknown"

API, ETCD, NODES, NETWORK, DNS, ADDONS = "api", "etcd", "nodes", "network", "dns", "addons"
LOAD_BALANCERS, CERTIFICATES, KEYS, BACKUPS = "load_balancers", "certificates", "keys", "backups"
VERSIONS, HOSTS, INVENTORY = "versions", "hosts", "inventory"
CATEGORIES = (API, ETCD, NODES, NETWORK, DNS, ADDONS, LOAD_BALANCERS, CERTIFICATES, KEYS, BACKUPS, VERSIONS, HOSTS, INVENTORY)

COMPONENT_CATEGORIES = {
    "api-load-balancer": LOAD_BALANCERS,
    "etcd": ETCD,
    "etcd-snapshot": BACKUPS,
    "flanneld": NETWORK,
    "kube-apiserver": API,
    "kube-controller-manager": API,
    "kube-scheduler": API,
}
"""The category of each component. All others belong to the nodes."""

RUNNING = ("active", "reloading")
UNIT_STATES = {"inactive": "is stopped", "failed": "has failed"}

NEEDED_BY_PODS = re.compile(r"^net\.ipv4\.ip_forward |^net\.bridge\.bridge-nf-call-iptables |module br_netfilter ")
MOST_PARTITIONS = 10

DAY = 86400.0

Key = TypeVar("Key")


@dataclasses.dataclass(frozen=True)
class Finding:
    """A problem, with what to do next.

    Attributes:
        state: BROKEN or WARNING.
        category: one of CATEGORIES.
        what: what is wrong, and where.
        command: a command that repairs it, or shows more about it.
        hosts: the affected hosts.
        since: when it began, in seconds since the epoch; 0 if unknown.
        also: further categories with the same cause.
    """

    state: str
    category: str
    what: str
    command: str
    hosts: tuple[str, ...] = ()
    since: float = 0.0
    also: tuple[str, ...] = ()


def findings(facts: Facts) -> list[Finding]:
    """All problems of the cluster: what is broken first, then in the order of the categories."""
    if facts.hosts and not any(host.problem or host.units for host in facts.hosts.values()):
        return [Finding(BROKEN, INVENTORY, "the cluster is not built yet", _playbook(facts, "site"), tuple(facts.hosts))]
    found = [*_unobserved(facts), *_stopped(facts), *_cut_off(facts), *_drift(facts)]
    # A problem is reported once, with its cause. So the next checks leave out the hosts that have been reported for their category.
    for check, category in ((_etcd, ETCD), (_api, API), (_nodes, NODES), (_network, NETWORK)):
        reported = {host for one in found if one.state == BROKEN and category in (one.category, *one.also) for host in one.hosts}
        found += check(facts, reported)
    for further_check in (_addons, _certificates_of_hosts, _authorities, _keys, _backups, _versions, _hosts, _inventory):
        found += further_check(facts)
    return sorted(found, key=lambda one: (one.state != BROKEN, CATEGORIES.index(one.category)))


def categories(facts: Facts, found: Iterable[Finding]) -> dict[str, str]:
    """The state of each category. It is UNKNOWN if it could not be checked."""
    states = dict.fromkeys(CATEGORIES, HEALTHY)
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


# --- words -------------------------------------------------------------------------------------------------------------


def count(number: int, word: str) -> str:
    """A number with its noun."""
    return f"{number} {word}" if number == 1 else f"{number} {word}s"


def _are(hosts: Collection[str]) -> str:
    return "is" if len(hosts) == 1 else "are"


def _grouped(entries: Iterable[tuple[Key, str]]) -> dict[Key, tuple[str, ...]]:
    """The names for each key, without duplicates. So thousands of hosts with the same problem are one finding."""
    groups: dict[Key, dict[str, None]] = {}
    for key, name in entries:
        groups.setdefault(key, {})[name] = None
    return {key: tuple(names) for key, names in groups.items()}


def _playbook(facts: Facts, name: str, *options: str) -> str:
    return " ".join(["ansible-playbook", facts.settings.inventory, f"quorate.kubernetes.{name}", *options])


def _ssh(facts: Facts, hosts: Iterable[str], command: str) -> str:
    """A command on the first of some hosts."""
    first = min(hosts)
    return f"ssh {shlex.quote(facts.hosts[first].login if first in facts.hosts else first)} {command}"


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
    for (lost, problem), names in _grouped(((_lost_parts(facts, name), problem), name) for name, problem in unobserved.items()).items():
        command = _ssh(facts, names, "systemctl --failed")
        what = f"{show_hosts(names)} cannot be observed: {problem}" if problem else f"{show_hosts(names)} {_are(names)} unreachable"
        if not lost:
            yield Finding(WARNING, HOSTS, f"{what}, but all components there work", command, names)
            continue
        since = min((facts.api.nodes[name].since for name in names if NODES in lost and name in facts.api.nodes), default=0.0)
        yield Finding(BROKEN, lost[0], what + (_margin(facts) if ETCD in lost else ""), command, names, since=since, also=lost[1:])


def _stopped(facts: Facts) -> Iterator[Finding]:
    """Components that do not run on observed hosts."""
    unready = {name for name, node in facts.api.nodes.items() if not node.ready}
    stopped = [(unit, name) for name, host in facts.hosts.items() for unit in host.units.items() if unit[1] not in RUNNING]
    for (component, state), names in _grouped(stopped).items():
        category = COMPONENT_CATEGORIES.get(component, NODES)
        words = UNIT_STATES.get(state, f"does not run ({state})")
        what = f"{component} {words} on {show_hosts(names)}{_margin(facts) if category == ETCD else ''}"
        # A node does not stay ready without its network or its load balancer.
        also = (NODES,) if category in (NETWORK, LOAD_BALANCERS) and unready.intersection(names) else ()
        yield Finding(BROKEN, category, what, _ssh(facts, names, f"systemctl status {component}"), names, also=also)


def _cut_off(facts: Facts) -> Iterator[Finding]:
    """Processes that reject the certificates of a new CA. Members that cannot be queried for this reason may still have a quorum."""
    for one in facts.cut_off:
        hosts = tuple(sorted({name for names in one.hosts.values() for name in names}))
        first, *others = (COMPONENT_CATEGORIES[component] for component in one.hosts)
        yield Finding(BROKEN, first, str(one), _playbook(facts, "rotate_ca"), hosts, also=(*others, CERTIFICATES))


def _drift(facts: Facts) -> Iterator[Finding]:
    """What something else has taken away from a host. The playbook site restores it."""
    # kubelet has the same cause as flanneld.
    lost = [(one, name) for name, host in facts.hosts.items() for one in host.drift if one[0] != "kubelet"]
    for (component, what), names in _grouped(lost).items():
        if component == "flanneld" or NEEDED_BY_PODS.search(what):
            also = (NODES,) if facts.api.nodes and not facts.api.nodes.keys() >= set(names) else ()
            yield Finding(BROKEN, NETWORK, f"pods on {show_hosts(names)} are cut off: {what}", _playbook(facts, "site"), names, also=also)
        else:
            yield Finding(WARNING, HOSTS, f"{what} on {show_hosts(names)}", _playbook(facts, "site"), names)
    damaged = _grouped((host.damage, name) for name, host in facts.hosts.items() if host.damage)
    for (first, *others), names in damaged.items():
        what = f"{show_hosts(names)}: {first}" + (f", and {count(len(others), 'more difference')}" if others else "")
        yield Finding(WARNING, HOSTS, what, _playbook(facts, "site", "--check", "--diff"), names)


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
            yield Finding(BROKEN, NETWORK, what, _playbook(facts, "smoke_test"), (name,))
        causes.add(name)
    for what, names in _grouped((what, name) for name, host in facts.hosts.items() for what in host.obstacles).items():
        yield Finding(WARNING, NETWORK, f"{show_hosts(names)}: {what}", _playbook(facts, "smoke_test"), names)


# --- etcd, API, nodes --------------------------------------------------------------------------------------------------


def _etcd(facts: Facts, reported: Collection[str]) -> Iterator[Finding]:
    etcd, command = facts.etcd, _ssh(facts, facts.topology["etcd"], "journalctl --unit=etcd --lines=50")
    if etcd.problem:
        yield from _unreachable_etcd(facts, reported, command)
        return
    for member in etcd.members:
        if not member.healthy and member.name not in reported:
            what = f"the member {member.name} is not healthy: {member.cause or 'no cause is known'}{_margin(facts)}"
            # The name of another member comes from etcd. A compromised host could lead the operator to a server of its own.
            known = member.name in facts.topology["etcd"]
            yield Finding(BROKEN, ETCD, what, _ssh(facts, [member.name], "systemctl status etcd") if known else command, (member.name,))
        elif member.learner:
            yield Finding(WARNING, ETCD, f"{member.name} is still a learner and has no vote", _playbook(facts, "site"), (member.name,))
    for alarm in etcd.alarms:
        yield Finding(BROKEN, ETCD, f"there is the alarm {alarm}", _playbook(facts, "maintain_etcd"))
    if not etcd.leader:
        yield Finding(BROKEN, ETCD, "there is no leader", command)
    used = {member.name: 100 * member.size / member.quota for member in etcd.members if member.quota}
    fullest = max(used, key=lambda name: used[name], default="")
    if fullest and used[fullest] >= _maintenance_plan.FULL_PERCENT:
        what = f"the database of {fullest} has {used[fullest]:.0f} % of its maximum size"
        yield Finding(WARNING, ETCD, what, _playbook(facts, "maintain_etcd"), (fullest,))


def _unreachable_etcd(facts: Facts, reported: Collection[str], command: str) -> Iterator[Finding]:
    """What it means that no member has answered."""
    if facts.api.answers or not facts.hosts.keys() & set(facts.topology["etcd"]):
        # An API server is ready only if etcd has quorum. With --limit, the run may have no member.
        yield Finding(WARNING, ETCD, f"the members could not be queried: {facts.etcd.problem}", command)
    elif not set(facts.topology["etcd"]) <= set(reported):
        what = f"there is no quorum, so the API does not work. {facts.etcd.problem}"
        yield Finding(BROKEN, ETCD, what, command, tuple(facts.topology["masters"]), also=(API,))


def _api(facts: Facts, reported: Collection[str]) -> Iterator[Finding]:
    api, masters = facts.api, facts.topology["masters"]
    if api.problem and not set(masters) <= set(reported):
        # With --limit, the run may have no master.
        state = BROKEN if facts.hosts.keys() & set(masters) else WARNING
        yield Finding(state, API, f"no API server could be queried: {api.problem}", _ssh(facts, masters, "systemctl status kube-apiserver"))
    for name, server in api.servers.items():
        if name in masters and server.cause and name not in reported:
            what = f"the API server of {name} is not ready: {server.cause}"
            yield Finding(BROKEN, API, what, _ssh(facts, [name], "systemctl status kube-apiserver"), (name,))
    for line in api.unread if api.answers else ():
        yield Finding(WARNING, API, f"not readable: {line}", _playbook(facts, "site"))


def _nodes(facts: Facts, reported: Collection[str]) -> Iterator[Finding]:
    nodes = facts.api.nodes
    unready = ((node.reason, name) for name, node in nodes.items() if not node.ready and name not in reported)
    for reason, names in _grouped(unready).items():
        what, since = f"{show_hosts(names)} {_are(names)} not ready: {reason}", min(nodes[name].since for name in names)
        yield Finding(BROKEN, NODES, what, f"kubectl describe node {node_name(min(names))}", names, since=since)
    if cordoned := [name for name, node in nodes.items() if node.cordoned]:
        what = f"{show_hosts(cordoned)} {_are(cordoned)} cordoned"
        yield Finding(WARNING, NODES, what, f"kubectl uncordon {node_name(min(cordoned))}", tuple(cordoned))
    # Without any node, the list could not be read.
    built = [name for name in facts.topology["nodes"] if nodes and name in facts.hosts and facts.hosts[name].units]
    if missing := [name for name in built if name not in nodes and name not in reported]:
        what = f"{show_hosts(missing)} {_are(missing)} not registered as a node"
        yield Finding(BROKEN, NODES, what, _ssh(facts, missing, "systemctl status kubelet"), tuple(missing))


def _addons(facts: Facts) -> Iterator[Finding]:
    for addon in facts.api.addons:
        if addon.reason:
            command = f"kubectl --namespace=kube-system describe {addon.kind.lower()} {addon.name}"
            yield Finding(BROKEN, _category_of(addon.name), f"{addon.name} is not ready: {addon.reason}", command)
    if facts.settings.coredns and facts.api.complete and not any(_category_of(addon.name) == DNS for addon in facts.api.addons):
        yield Finding(BROKEN, DNS, "there is no Deployment coredns", _playbook(facts, "site"))


def _category_of(addon: str) -> str:
    return DNS if addon == "coredns" else ADDONS


# --- certificates, keys, backups ---------------------------------------------------------------------------------------


def _certificates_of_hosts(facts: Facts) -> Iterator[Finding]:
    """Certificates that have expired, and those that should have been renewed. Each of the two is one finding."""
    known = sorted((one.not_after, name, one.component) for name, host in facts.hosts.items() for one in host.certificates)
    expired = [one for one in known if one[0] <= facts.now]
    ending = [one for one in known if facts.now < one[0] < facts.now + facts.settings.certificate_seconds]
    for state, entries in ((BROKEN, expired), (WARNING, ending)):
        if entries:
            not_after, first, component = entries[0]
            what = f"{first}: the certificate of {component} {_ends(not_after, facts.now)}"
            if len(entries) > 1:
                what += f", and {count(len(entries) - 1, 'other')} {'cannot be used either' if state == BROKEN else 'soon after it'}"
            hosts = tuple(sorted({name for _not_after, name, _component in entries}))
            # Only site also starts components that have stopped because of it.
            yield Finding(state, CERTIFICATES, what, _playbook(facts, "site" if state == BROKEN else "renew_certificates"), hosts)


def _ends(not_after: float, now: float) -> str:
    if not not_after:
        return "cannot be read"
    days = count(int(abs(not_after - now) // DAY), "day")
    return f"expired {days} ago" if not_after <= now else f"expires in {days}"


def _authorities(facts: Facts) -> Iterator[Finding]:
    for name, not_after in facts.authorities.items():
        if not_after - facts.now < _authority_apply.ENDS_SOON_DAYS * DAY:
            state = BROKEN if not_after <= facts.now else WARNING
            command = _playbook(facts, "rotate_ca", f"-e rotate_only={name}")
            yield Finding(state, CERTIFICATES, f"the CA {name} {_ends(not_after, facts.now)}", command)
    yield from _rotation(facts, CERTIFICATES, "rotate_ca", [name for name in facts.rotations if name in _pki_model.AUTHORITIES])


def _rotation(facts: Facts, category: str, playbook: str, names: Sequence[str]) -> Iterator[Finding]:
    if names:
        what = f"the rotation of {', '.join(names)} has not ended"
        yield Finding(WARNING, category, what, _playbook(facts, playbook, f"-e rotate_only={','.join(names)}"))


def _keys(facts: Facts) -> Iterator[Finding]:
    yield from _rotation(facts, KEYS, "rotate_keys", [name for name in facts.rotations if name not in _pki_model.AUTHORITIES])
    for key, words in (("encryption", "encrypt Secrets"), ("service_account", "sign tokens")):
        digests = {name: host.keys[key] for name, host in facts.hosts.items() if key in host.keys}
        if len(set(digests.values())) > 1:
            what = f"{show_hosts(digests)} do not have the same keys that {words}"
            yield Finding(BROKEN, KEYS, what, _playbook(facts, "site"), tuple(digests))


def _backups(facts: Facts) -> Iterator[Finding]:
    newest = newest_snapshot(facts)
    if not newest:
        yield Finding(WARNING, BACKUPS, "there is no snapshot of etcd", _playbook(facts, "backup"))
    elif facts.now - newest > facts.settings.backup_days * DAY:
        what = f"the last snapshot of etcd is {count(int((facts.now - newest) // DAY), 'day')} old"
        yield Finding(WARNING, BACKUPS, what, _playbook(facts, "backup"))


def newest_snapshot(facts: Facts) -> float:
    """Time of the newest snapshot on the control node and on the members; 0 if there is none."""
    return max([facts.snapshot, *(host.snapshot for host in facts.hosts.values())])


# --- versions, hosts, inventory ----------------------------------------------------------------------------------------


def _versions(facts: Facts) -> Iterator[Finding]:
    wanted = facts.topology["versions"]
    running = [(_upgrade.PACKAGES[one], version, name) for name, host in facts.hosts.items() for one, version in host.versions.items()]
    other = [
        (f"{package} {version} runs instead of {wanted[package]}", name) for package, version, name in running if version != wanted[package]
    ]
    for what, names in _grouped([*other, *_skew(facts)]).items():
        # A preview, because the upgrade is a downgrade if the inventory was not updated after the last one.
        yield Finding(WARNING, VERSIONS, f"{what} (on {show_hosts(names)})", _playbook(facts, "upgrade", "--check"), names)


def _skew(facts: Facts) -> Iterator[tuple[str, str]]:
    """Violations of the version skew policy of Kubernetes, each with its host."""
    parsed = {name: {one: _version.parse(version) for one, version in host.versions.items()} for name, host in facts.hosts.items()}
    servers = {versions["kube-apiserver"] for versions in parsed.values() if "kube-apiserver" in versions}
    for name, versions in parsed.items():
        # A compromised host may report another major version, which cannot be compared.
        with contextlib.suppress(_version.VersionError):
            problem = _version.api_servers_problem(servers) if "kube-apiserver" in versions else ""
            if "kubelet" in versions and not problem:
                problem = _version.kubelet_problem(kubelet=versions["kubelet"], api_servers=servers)
            if problem:
                yield f"unsupported by Kubernetes: {problem}", name


def _hosts(facts: Facts) -> Iterator[Finding]:
    observed = {name: host for name, host in facts.hosts.items() if not host.problem}
    allowed = {name: facts.topology["hosts"][name]["requirements"]["clock_skew"] for name in observed}
    problems = {
        "less than 1 GiB is free on a disk of": ([name for name, host in observed.items() if host.free < _fitness.NEARLY_FULL], "df -h"),
        "the clock is wrong on": ([name for name, host in observed.items() if abs(host.clock_skew) > allowed[name]], "timedatectl"),
    }
    for what, (names, command) in problems.items():
        if names:
            yield Finding(WARNING, HOSTS, f"{what} {show_hosts(names)}", _ssh(facts, names, command), tuple(names))
    if pending := tuple(name for name, host in observed.items() if host.reboot):
        yield Finding(WARNING, HOSTS, f"a reboot is pending on {show_hosts(pending)}", _playbook(facts, "reboot"), pending)


def _inventory(facts: Facts) -> Iterator[Finding]:
    """Differences between the inventory and the cluster that are visible without a plan."""
    topology, site = facts.topology, _playbook(facts, "site")
    if new := tuple(name for name, host in facts.hosts.items() if not host.problem and not host.units):
        yield Finding(WARNING, INVENTORY, f"{show_hosts(new)} {_are(new)} in the inventory, but not built yet", site, new)
    for component, names in _grouped(_missing_components(facts)).items():
        yield Finding(WARNING, INVENTORY, f"{component} is not installed yet on {show_hosts(names)}", site, names)
    if nodes := sorted(facts.api.nodes.keys() - topology["hosts"].keys()):
        what = f"{show_hosts(nodes)} {_are(nodes)} in the cluster, but not in the inventory"
        yield Finding(WARNING, INVENTORY, what, f"kubectl describe node {nodes[0]}")
    if members := sorted({member.name for member in facts.etcd.members} - set(topology["etcd"])):
        what = f"{show_hosts(members)} {_are(members)} in etcd, but not in the inventory"
        yield Finding(WARNING, INVENTORY, what, _playbook(facts, "remove", f"-e remove_members={members[0]}", "--check"))
    for member, spare in topology["etcd_replaced"].items():
        what = f"{spare} has replaced {member} in etcd, but not in the inventory"
        yield Finding(WARNING, INVENTORY, what, _playbook(facts, "heal", "--check"), (member, spare))


def _missing_components(facts: Facts) -> Iterator[tuple[str, str]]:
    """Components that the inventory wants on a host, but that no run has installed there yet."""
    for name, host in facts.hosts.items():
        for component in _component_table.on_host(facts.topology["hosts"][name]["kinds"]) if host.units else ():
            if component not in host.units and (component != "api-load-balancer" or facts.topology["api"]["balanced"]):
                yield component, name
