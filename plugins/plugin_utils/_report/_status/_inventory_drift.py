# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks whether the inventory and pki of this control node match the cluster."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils import _component_table
from ....module_utils._problem import ERROR, WARNING, Finding, Severity, show_hosts
from ..._state._witness._categories import Category
from ..._state._witness._validation import KEY_CATEGORIES
from ._model import ClusterFacts
from ._terms import ETCD, INVENTORY, KEYS, NODES, conjugate_be, format_playbook, group_hosts

HOST_CATEGORIES = (Category.RUNNING_HOST, Category.DEAD_HOST, Category.OTHER_KIND)
"""The findings of the checkout validation that are about hosts."""


def check_checkout(facts: ClusterFacts) -> Iterator[Finding]:
    """Report an outdated checkout. It is only a warning if the run could still check the cluster."""
    for problem in facts.outdated:
        if facts.is_locked_out and problem.category == Category.OTHER_AUTHORITIES:
            what = f"no API server could be queried from this checkout. {problem.what}"
            yield Finding(ERROR, what, problem.remedy, category=KEYS)
            continue
        category = KEYS if problem.category in KEY_CATEGORIES else INVENTORY
        yield Finding(WARNING, f"site would refuse this checkout. {problem.what}", problem.remedy, category=category)


def check_inventory(facts: ClusterFacts) -> Iterator[Finding]:
    """Report the differences between the inventory and the cluster that are visible without a plan."""
    yield from _check_installed(facts)
    yield from _check_unknown_nodes(facts)
    yield from _check_unknown_members(facts)


def _check_installed(facts: ClusterFacts) -> Iterator[Finding]:
    site = format_playbook(facts, "site")
    reported = facts.get_broken_hosts(ETCD, NODES)
    empty = [name for name, host in facts.hosts.items() if host.is_empty and name not in reported]
    if foreign := tuple(name for name in empty if facts.hosts[name].has_other_installation):
        yield report_other_installation(facts, foreign, severity=WARNING)
    if new_hosts := tuple(name for name in empty if name not in foreign):
        what = f"{show_hosts(new_hosts)} {conjugate_be(new_hosts)} in the inventory, but not built yet"
        yield Finding(WARNING, what, site, new_hosts, category=INVENTORY)
    for component, names in group_hosts(_find_missing_components(facts)).items():
        yield Finding(
            WARNING, f"{component} is not installed yet on {show_hosts(names)}", site, names, category=INVENTORY
        )


def report_other_installation(facts: ClusterFacts, hosts: tuple[str, ...], *, severity: Severity) -> Finding:
    """Report hosts that the playbook site would refuse."""
    what = (
        f"another installer's kubelet or containerd runs on {show_hosts(hosts)}. "
        "The playbook adopt takes over a cluster of kubeadm, after a survey"
    )
    return Finding(severity, what, format_playbook(facts, "adopt_survey"), hosts, category=INVENTORY)


def _find_missing_components(facts: ClusterFacts) -> Iterator[tuple[str, str]]:
    """Yield each component that the inventory wants and no run has installed yet, with its host."""
    for name, host in facts.hosts.items():
        if not host.units:
            continue
        for component in _component_table.list_host_components(facts.topology["hosts"][name]["kinds"]):
            is_needed = component != "api-load-balancer" or facts.topology["api"]["balanced"]
            if is_needed and component not in host.units:
                yield component, name


def _check_unknown_nodes(facts: ClusterFacts) -> Iterator[Finding]:
    hosts = facts.topology["hosts"]
    pools = facts.topology["pools"]
    unknown = sorted(name for name, node in facts.api.nodes.items() if name not in hosts and node.pool not in pools)
    if unknown:
        what = f"{show_hosts(unknown)} {conjugate_be(unknown)} in the cluster, but not in the inventory"
        yield Finding(WARNING, what, f"kubectl describe node {unknown[0]}", category=INVENTORY)


def _check_unknown_members(facts: ClusterFacts) -> Iterator[Finding]:
    unknown = sorted({member.name for member in facts.etcd.members} - set(facts.topology["etcd"]))
    # The checkout validation names them too, and knows whether they run.
    if unknown and not facts.is_outdated(HOST_CATEGORIES):
        what = f"{show_hosts(unknown)} {conjugate_be(unknown)} in etcd, but not in the inventory"
        command = format_playbook(facts, "remove", f"-e remove_members={unknown[0]}", "--check")
        yield Finding(WARNING, what, command, category=INVENTORY)
    for member, spare in facts.topology["etcd_replaced"].items():
        what = f"{spare} has replaced {member} in etcd, but not in the inventory"
        yield Finding(WARNING, what, format_playbook(facts, "heal", "--check"), (member, spare), category=INVENTORY)
