# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: compares an inventory with what a fresh survey proposes."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _dns,
    _fixed,
    _flannel,
    _given,
    _inventory_check,
    _report,
    _values,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Cluster,
    Need,
    Proposal,
    Refuse,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats._unit_arguments import scalar
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _topology,
)

ACCEPTED = "adopt_accept_differences"


def problems(
    proposal: Proposal, *, topology: Topology, hostvars: Mapping[str, Mapping[str, Any]], template: Callable[[str], str]
) -> list[str]:
    """Why the cluster cannot be adopted with this inventory. C(template) returns the text of a template."""
    cluster = proposal.cluster
    if proposal.is_refused or cluster is None:
        return _report.sentences(proposal, Refuse)
    if found := list(_group_problems(cluster, topology)):
        return found
    surveyed, lacking = _topology.topology(_inventory_check.inventory(cluster, proposal.variables)[0]), Proposal()
    for host in cluster.hosts:
        wanted, variables = proposal.variables[host.name], hostvars[host.name]
        fixed = _fixed.settings(host=host.name, topology=surveyed, variables=wanted)
        found += _fixed.differences(fixed, host=host.name, topology=topology, variables=variables)
        places = [
            path
            for name, value in _values.without(wanted, "node_address").items()
            for path in lost(value, _given.value(variables, name), name)
        ]
        if host.is_master and wanted["addons_coredns"] and _given.value(variables, "addons_coredns"):
            is_same = template(_given.value(variables, _dns.VARIABLE)).split() == _dns.corefile(cluster).split()
            places += [] if is_same else [(_dns.VARIABLE,)]
        needs = [note.variable for note, hosts in proposal.notes.items() if isinstance(note, Need) and host.name in hosts]
        for name, *path in (*places, *((name,) for name in needs if not variables.get(name))):
            if name not in _given.value(variables, ACCEPTED):
                # Without the value of the inventory, which may be secret.
                what = f"{show('.'.join(path)) + ' in ' if path else ''}{name} is not what the cluster has"
                lacking.note(Refuse(what, f"Run adopt_survey to see its value, or add {name} to {ACCEPTED}"), host.name)
    return found or _report.sentences(lacking, Refuse)


def lost(wanted: Any, given: Any, *path: str) -> Iterator[tuple[str, ...]]:
    """The places at which a value lacks what is wanted. It may have further keys, and further items in a list of texts."""
    if isinstance(wanted, Mapping) and isinstance(given, Mapping):
        for key, value in wanted.items():
            yield from lost(value, given[key], *path, key) if key in given else [(*path, key)]
    elif isinstance(wanted, list) and isinstance(given, list):
        if wanted != given and not all(isinstance(item, str) and item in given for item in wanted):
            yield path
    elif scalar(wanted) != scalar(given):
        yield path


def daemon_sets(cluster: Cluster) -> list[str]:
    """Those that units replace."""
    return [one["name"] for one in (*cluster.api["proxy"], *(cluster.api["flannel"] if _flannel.is_replaced(cluster) else ()))]


def _group_problems(cluster: Cluster, topology: Topology) -> Iterator[str]:
    for host in cluster.hosts:
        if host.name != host.given:
            yield f"The host {host.given} has to be named {host.name} in the inventory, like its Node."
    groups = {**cluster.groups, "etcd": cluster.groups["masters"]}
    for group, given in (("masters", topology["masters"]), ("workers", topology["workers"]), ("etcd", topology["etcd"])):
        if missing := set(groups[group]).difference(given):
            yield f"The group {group} lacks {show_hosts(sorted(missing))}. The groups have to describe the cluster as it is."
        if further := set(given).difference(groups[group]):
            yield f"The group {group} has {show_hosts(sorted(further))}, unlike the cluster. Change the groups after adopt_finish."
