# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks of the hosts and their components.

One such cause can break several categories.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ....module_utils import _component_table, _effects
from ....module_utils._components._model import CRASH_LOOP
from ....module_utils._etcd._snapshot_plan import SNAPSHOT_UNIT, UPLOAD_UNIT
from ....module_utils._problem import ERROR, WARNING, Finding, format_count, show_hosts
from ..._action._contact_causes import ContactFailure
from ..._observe._preflight import _fitness
from ..._settings._hosts import _runtime_rebuild
from . import _pod_network
from ._control_plane import describe_fault_tolerance
from ._model import ClusterFacts, HostState
from ._terms import (
    API,
    CERTIFICATES,
    ETCD,
    HOSTS,
    LOAD_BALANCERS,
    NETWORK,
    NODES,
    conjugate_be,
    format_on_host,
    format_playbook,
    group_hosts,
    group_hosts_by,
)

COMPONENT_CATEGORIES = {
    "api-load-balancer": LOAD_BALANCERS,
    "etcd": ETCD,
    "etcd-events": ETCD,
    **dict.fromkeys((*_component_table.list_pod_network_components(), _component_table.POLICY_ENGINE), NETWORK),
    _component_table.POD_FIREWALL: NETWORK,
    _component_table.POD_SOURCE_CHECK: NETWORK,
    "api-virtual-address": API,
    "etcd-load-balancer": API,
    "kube-apiserver": API,
    "kube-controller-manager": API,
    "kube-scheduler": API,
}
"""The category of each component. All others belong to the nodes."""

RUNNING = ("active", "reloading")
UNIT_STATES = {"inactive": "is stopped", "failed": "has failed", CRASH_LOOP: "is in a crash loop"}


def check_observed(facts: ClusterFacts) -> Iterator[Finding]:
    """Report hosts that could not be observed. It is only a warning if the cluster shows that their components work."""
    unobserved = []
    for name, host in facts.hosts.items():
        if host.problem:
            key = (_find_affected_categories(facts, name), host.unreachable, _get_cause(host))
            unobserved.append((key, name))
    for (categories, is_unreachable, cause), names in group_hosts(unobserved).items():
        problem = f"{conjugate_be(names)} unreachable" if is_unreachable else "cannot be observed"
        what = f"{show_hosts(names)} {problem}: {cause}" if cause else f"{show_hosts(names)} {problem}"
        if not categories:
            what += ", but all components there work"
        elif ETCD in categories:
            what += describe_fault_tolerance(facts)
        contact = facts.hosts[min(names)].contact
        if contact and contact.is_host_up:
            what += f". {contact.remedy}"
        command = _suggest_command(facts, names, contact)
        if not categories:
            yield Finding(WARNING, what, command, names, category=HOSTS)
            continue
        since = 0.0
        if NODES in categories:
            since = min((facts.api.nodes[name].since for name in names if name in facts.api.nodes), default=0.0)
        yield Finding(ERROR, what, command, names, category=categories[0], also=categories[1:], since=since)


def _get_cause(host: HostState) -> str:
    if host.contact:
        return host.contact.cause
    # Other errors of ssh have the address of the host, so no two hosts would share a finding.
    return "" if host.unreachable else host.problem


def _suggest_command(facts: ClusterFacts, names: Sequence[str], contact: ContactFailure | None) -> str:
    if not contact:
        return format_on_host(facts, names, "systemctl --failed")
    return contact.command or format_playbook(facts, "status", *contact.option.split())


def _find_affected_categories(facts: ClusterFacts, name: str) -> tuple[str, ...]:
    """Return a category for the etcd member, API server and node of a host, unless the cluster shows that it works."""
    kinds = facts.topology["hosts"][name]["kinds"]
    server = facts.api.servers.get(name)
    node = facts.api.nodes.get(name)
    categories = []
    if "etcd" in kinds and not any(member.name == name and member.healthy for member in facts.etcd.members):
        categories.append(ETCD)
    if "master" in kinds and (server is None or server.cause):
        categories.append(API)
    if "node" in kinds and (node is None or not node.ready):
        categories.append(NODES)
    return tuple(categories)


def check_wiped(facts: ClusterFacts) -> Iterator[Finding]:
    """Report hosts that have lost all components, while the cluster still counts on them."""
    known = {*facts.api.nodes, *(member.name for member in facts.etcd.members)} - facts.get_broken_hosts()
    empty = [name for name, host in facts.hosts.items() if host.is_empty and not host.has_other_installation]
    wiped = [(_find_affected_categories(facts, name), name) for name in empty if name in known]
    for categories, names in group_hosts(wiped).items():
        # The cluster has not noticed the loss yet. The check of the inventory warns of the host.
        if not categories:
            continue
        what = f"{show_hosts(names)} {conjugate_be(names)} in the cluster, but nothing is installed there"
        if ETCD in categories:
            what += describe_fault_tolerance(facts)
        what += ". After the loss of a disk, site builds the host again"
        if ETCD in categories:
            what += ", and replaces its etcd member"
        also = categories[1:]
        # A node stays Ready for a while without its kubelet.
        if NODES not in categories and not facts.api.nodes.keys().isdisjoint(names):
            also += (NODES,)
        yield Finding(ERROR, what, format_playbook(facts, "site"), names, category=categories[0], also=also)


def check_runtime_data(facts: ClusterFacts) -> Iterator[Finding]:
    for name, host in facts.hosts.items():
        for component, line in host.runtime_damage.items():
            command = format_playbook(facts, "site", _runtime_rebuild.format_options([name]))
            yield Finding(
                ERROR, f"the data of {component} on {name} is damaged: {line}", command, (name,), category=NODES
            )


def check_components(facts: ClusterFacts) -> Iterator[Finding]:
    """Report components that do not run on observed hosts."""
    not_ready = {name for name, node in facts.api.nodes.items() if not node.ready}
    for (component, state), names in group_hosts_by(facts, _list_stopped_units).items():
        category = COMPONENT_CATEGORIES.get(component, NODES)
        state_text = UNIT_STATES.get(state, f"does not run ({state})")
        what = f"{component} {state_text} on {show_hosts(names)}"
        if component == "etcd":
            what += describe_fault_tolerance(facts)
        # A node does not stay ready without its network or its load balancer.
        also = (NODES,) if category in (NETWORK, LOAD_BALANCERS) and not_ready.intersection(names) else ()
        # It starts the unit, and prints its journal if that fails.
        yield Finding(ERROR, what, format_playbook(facts, "site"), names, category=category, also=also)


def _list_stopped_units(host: HostState) -> Iterator[tuple[str, str]]:
    """Yield name and state of each component that does not run, unless a new address or damage explains it."""
    if host.lost_address:
        return
    for component, state in host.units.items():
        if state in RUNNING or component in host.etcd_damage:
            continue
        # The cluster works without them. The checks of the backups report them.
        if component in (SNAPSHOT_UNIT, UPLOAD_UNIT):
            continue
        if host.runtime_damage and component in _runtime_rebuild.AFFECTED_COMPONENTS:
            continue
        yield component, state


def check_trust(facts: ClusterFacts) -> Iterator[Finding]:
    """Report processes that reject the certificates of a new CA.

    etcd members that cannot be queried for this reason may still have a quorum.
    """
    for problem in facts.cut_off:
        hosts: set[str] = set()
        categories = []
        for component, names in problem.hosts.items():
            hosts.update(names)
            categories.append(COMPONENT_CATEGORIES[component])
        command = format_playbook(facts, "rotate_ca")
        also = (*categories[1:], CERTIFICATES)
        yield Finding(ERROR, str(problem), command, tuple(sorted(hosts)), category=categories[0], also=also)


def check_drift(facts: ClusterFacts) -> Iterator[Finding]:
    """Report what something else has removed or changed on a host. The playbook site restores it."""
    site = format_playbook(facts, "site")
    for (component, drift), names in group_hosts_by(
        facts, lambda host: () if host.lost_address else host.drift
    ).items():
        if component == "kubelet":
            continue  # Its drift has the same cause as that of the pod network.
        if component == _component_table.POLICY_ENGINE:
            what = f"no NetworkPolicy is enforced on {show_hosts(names)}: {drift.text}"
            yield Finding(ERROR, what, site, names, category=NETWORK)
        elif component in (_component_table.POD_FIREWALL, _component_table.POD_SOURCE_CHECK):
            what = f"the pod network is not protected on {show_hosts(names)}: {drift.text}"
            yield Finding(ERROR, what, site, names, category=NETWORK)
        elif drift.effect != _effects.NOT_ON_NETWORK:
            yield _pod_network.build_drift_finding(facts, drift, names)
        else:
            yield Finding(WARNING, f"{drift.text} on {show_hosts(names)}", site, names, category=HOSTS)
    damaged = group_hosts((host.damage, name) for name, host in facts.hosts.items() if host.damage)
    for differences, names in damaged.items():
        what = f"{show_hosts(names)}: {differences[0]}"
        if len(differences) > 1:
            what += f", and {format_count(len(differences) - 1, 'more difference')}"
        yield Finding(WARNING, what, format_playbook(facts, "site", "--check", "--diff"), names, category=HOSTS)


def build_notes(facts: ClusterFacts) -> Iterator[dict[str, str]]:
    """Name the copies of former data. They take disk space until the user deletes them."""
    for paths, names in group_hosts_by(facts, lambda host: [host.data_copies] if host.data_copies else []).items():
        what = f"former data takes disk space on {show_hosts(names)} until you delete it: {', '.join(paths)}"
        yield {"category": HOSTS, "what": what}


def check_fitness(facts: ClusterFacts) -> Iterator[Finding]:
    """Report full disks, wrong clocks and pending reboots."""
    observed = {name: host for name, host in facts.hosts.items() if not host.problem}
    nearly_full = tuple(name for name, host in observed.items() if host.free < _fitness.LOW_DISK_BYTES)
    if nearly_full:
        what = f"less than 1 GiB is free on a disk of {show_hosts(nearly_full)}"
        yield Finding(WARNING, what, format_on_host(facts, nearly_full, "df -h"), nearly_full, category=HOSTS)

    max_skew = {name: facts.topology["hosts"][name]["requirements"]["clock_skew"] for name in observed}
    skewed = tuple(name for name, host in observed.items() if abs(host.clock_skew) > max_skew[name])
    if skewed:
        what = f"the clock is wrong on {show_hosts(skewed)}"
        yield Finding(WARNING, what, format_on_host(facts, skewed, "timedatectl"), skewed, category=HOSTS)

    pending_reboots = group_hosts((host.reboot, name) for name, host in observed.items() if host.reboot)
    for reasons, names in pending_reboots.items():
        what = f"a reboot is pending on {show_hosts(names)}: {'; '.join(reasons)}"
        yield Finding(WARNING, what, format_playbook(facts, "reboot"), names, category=HOSTS)
