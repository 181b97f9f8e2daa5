# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks of the hosts and their components. One such cause can break several categories."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._components._model import CRASH_LOOP
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout import _runtime_rebuild
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status import _pod_network
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._control_plane import margin
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    API,
    BACKUPS,
    BROKEN,
    CERTIFICATES,
    ETCD,
    HOSTS,
    LOAD_BALANCERS,
    NETWORK,
    NODES,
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
UNIT_STATES = {"inactive": "is stopped", "failed": "has failed", CRASH_LOOP: "is in a crash loop"}

NEEDED_BY_PODS = re.compile(r"^net\.ipv4\.ip_forward |^net\.bridge\.bridge-nf-call-iptables |module br_netfilter ")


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


def unobserved(facts: Facts) -> Iterator[Finding]:
    """Hosts that were not observed. It is only a warning if all parts of a host work."""
    problems = {name: "" if host.unreachable else host.problem for name, host in facts.hosts.items() if host.problem}
    for (lost, problem), names in grouped(
        ((_lost_parts(facts, name), problem), name) for name, problem in problems.items()
    ).items():
        command = ssh(facts, names, "systemctl --failed")
        what = (
            f"{show_hosts(names)} cannot be observed: {problem}"
            if problem
            else f"{show_hosts(names)} {are(names)} unreachable"
        )
        if not lost:
            yield Finding(WARNING, HOSTS, f"{what}, but all components there work", command, names)
            continue
        since = min(
            (facts.api.nodes[name].since for name in names if NODES in lost and name in facts.api.nodes), default=0.0
        )
        yield Finding(
            BROKEN, lost[0], what + (margin(facts) if ETCD in lost else ""), command, names, since=since, also=lost[1:]
        )


def damaged_runtimes(facts: Facts) -> Iterator[Finding]:
    for name, host in facts.hosts.items():
        for component, line in host.runtime_damage.items():
            command = playbook(facts, "site", _runtime_rebuild.format_options([name]))
            yield Finding(BROKEN, NODES, f"the data of {component} on {name} is damaged: {line}", command, (name,))


def stopped(facts: Facts) -> Iterator[Finding]:
    """Components that do not run on observed hosts."""
    unready = {name for name, node in facts.api.nodes.items() if not node.ready}
    down = [(unit, name) for name, host in facts.hosts.items() for unit in host.units.items() if unit[1] not in RUNNING]
    down = [(unit, name) for unit, name in down if unit[0] not in facts.hosts[name].etcd_damage]
    down = [
        (unit, name)
        for unit, name in down
        if not (facts.hosts[name].runtime_damage and unit[0] in _runtime_rebuild.AFFECTED)
    ]
    for (component, state), names in grouped(down).items():
        category = COMPONENT_CATEGORIES.get(component, NODES)
        words = UNIT_STATES.get(state, f"does not run ({state})")
        what = f"{component} {words} on {show_hosts(names)}{margin(facts) if component == 'etcd' else ''}"
        # A node does not stay ready without its network or its load balancer.
        also = (NODES,) if category in (NETWORK, LOAD_BALANCERS) and unready.intersection(names) else ()
        yield Finding(BROKEN, category, what, ssh(facts, names, f"systemctl status {component}"), names, also=also)


def cut_off(facts: Facts) -> Iterator[Finding]:
    """Processes that reject the certificates of a new CA. Members that cannot be queried for this reason may still have a quorum."""
    for one in facts.cut_off:
        hosts = tuple(sorted({name for names in one.hosts.values() for name in names}))
        first, *others = (COMPONENT_CATEGORIES[component] for component in one.hosts)
        yield Finding(BROKEN, first, str(one), playbook(facts, "rotate_ca"), hosts, also=(*others, CERTIFICATES))


def drift(facts: Facts) -> Iterator[Finding]:
    """What something else has taken away from a host. The playbook site restores it."""
    # kubelet has the same cause as the pod network.
    lost = [(one, name) for name, host in facts.hosts.items() for one in host.drift if one[0] != "kubelet"]
    for (component, what), names in grouped(lost).items():
        if component == _component_table.POLICY_ENGINE:
            yield Finding(
                BROKEN,
                NETWORK,
                f"no NetworkPolicy is enforced on {show_hosts(names)}: {what}",
                playbook(facts, "site"),
                names,
            )
        elif (
            component in _component_table.of_pod_network()
            or NEEDED_BY_PODS.search(what)
            or _pod_network.OF_PROXY.search(what)
        ):
            yield _pod_network.difference(facts, what, names)
        else:
            yield Finding(WARNING, HOSTS, f"{what} on {show_hosts(names)}", playbook(facts, "site"), names)
    damaged = grouped((host.damage, name) for name, host in facts.hosts.items() if host.damage)
    for (first, *others), names in damaged.items():
        what = f"{show_hosts(names)}: {first}" + (f", and {count(len(others), 'more difference')}" if others else "")
        yield Finding(WARNING, HOSTS, what, playbook(facts, "site", "--check", "--diff"), names)
