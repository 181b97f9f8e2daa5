# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: compares an inventory with what a fresh survey proposes, before the adoption."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from .....module_utils._adoption._model import ENCRYPTION_SETTING
from .....module_utils._problem import Problem, show, show_hosts
from ...._common._facts._cluster_topology import Topology
from ...._common._formats._unit_arguments import format_scalar
from ...._settings import _topology
from . import _dns, _flannel, _frozen_settings, _inventory_check, _report, _user_inventory, _values
from ._model import KubeadmCluster, KubeadmHost, ManualSetting, Proposal

ACCEPT_VARIABLE = "adopt_accept_differences"

SettingPath = tuple[str, ...]
"""The name of a variable, followed by the keys that lead to a value in it."""


def find_problems(
    proposal: Proposal,
    *,
    topology: Topology,
    hostvars: Mapping[str, Mapping[str, Any]],
    read_template: Callable[[str], str],
) -> list[str]:
    """Return the reasons why the cluster cannot be adopted with this inventory.

    Only the gravest kind is returned: refusals of the survey, wrong groups, changed frozen settings, or lost settings.
    """
    cluster = proposal.cluster
    if proposal.is_refused or cluster is None:
        return _report.format_notes(proposal, Problem)
    group_problems = list(_check_groups(cluster, topology))
    if group_problems:
        return group_problems

    proposed_inventory, _problems = _inventory_check.build_inventory(cluster, proposal.variables)
    proposed_topology = _topology.build_topology(proposed_inventory)
    frozen_problems = []
    losses = Proposal()
    for host in cluster.hosts:
        variables = hostvars[host.name]
        frozen = _frozen_settings.collect_settings(
            host=host.name, topology=proposed_topology, variables=proposal.variables[host.name]
        )
        frozen_problems += _frozen_settings.find_differences(
            frozen, host=host.name, topology=topology, variables=variables
        )
        for name, *keys in _find_lost_settings(proposal, cluster, host, variables, read_template, topology["versions"]):
            if name not in _user_inventory.read_variable(variables, ACCEPT_VARIABLE):
                losses.add_note(_explain_loss(name, keys), host.name)
    return frozen_problems or _report.format_notes(losses, Problem)


def list_replaced_daemon_sets(cluster: KubeadmCluster) -> list[str]:
    """Return the names of the DaemonSets that systemd units replace."""
    daemon_sets = list(cluster.api["proxy"])
    if _flannel.is_replaced(cluster):
        daemon_sets += cluster.api["flannel"]
    return [daemon_set["name"] for daemon_set in daemon_sets]


def _find_lost_settings(
    proposal: Proposal,
    cluster: KubeadmCluster,
    host: KubeadmHost,
    variables: Mapping[str, Any],
    read_template: Callable[[str], str],
    versions: Mapping[str, str],
) -> list[SettingPath]:
    """Return the settings that a host has today, and would lose with these inventory variables."""
    proposed = proposal.variables[host.name]
    lost = list(_find_missing_values(proposed["cluster_versions"], versions, "cluster_versions"))
    for name, value in _values.without_keys(proposed, "cluster_versions", "node_address", ENCRYPTION_SETTING).items():
        lost += _find_missing_values(value, _user_inventory.read_variable(variables, name), name)

    if host.is_master and proposed["addons_coredns"] and _user_inventory.read_variable(variables, "addons_coredns"):
        template = _user_inventory.read_variable(variables, _dns.COREFILE_VARIABLE)
        if read_template(template).split() != _dns.get_corefile(cluster).split():
            lost.append((_dns.COREFILE_VARIABLE,))

    for note, hosts in proposal.notes.items():
        if isinstance(note, ManualSetting) and host.name in hosts and not variables.get(note.variable):
            lost.append((note.variable,))
    return lost


def _find_missing_values(expected: Any, actual: Any, *path: str) -> Iterator[SettingPath]:
    """Yield where C(actual) lacks what is expected. It may have more keys, and more items in a list of strings."""
    if isinstance(expected, Mapping) and isinstance(actual, Mapping):
        for key, value in expected.items():
            if key in actual:
                yield from _find_missing_values(value, actual[key], *path, key)
            else:
                yield (*path, key)
    elif isinstance(expected, list) and isinstance(actual, list):
        has_all_strings = all(isinstance(item, str) and item in actual for item in expected)
        if expected != actual and not has_all_strings:
            yield path
    elif format_scalar(expected) != format_scalar(actual):
        yield path


def _explain_loss(variable: str, keys: Sequence[str]) -> Problem:
    """Name a lost setting without its value in the inventory, which may be secret."""
    place = f"{show('.'.join(keys))} in {variable}" if keys else variable
    return Problem(
        f"{place} is not what the cluster has",
        f"Run adopt_survey to see its value, or add {variable} to {ACCEPT_VARIABLE}",
    )


def _check_groups(cluster: KubeadmCluster, topology: Topology) -> Iterator[str]:
    for host in cluster.hosts:
        if host.name != host.original_name:
            yield f"The host {host.original_name} has to be named {host.name} in the inventory, like its Node."

    cluster_groups = {**cluster.groups, "etcd": cluster.groups["masters"]}
    inventory_groups = {"masters": topology["masters"], "workers": topology["workers"], "etcd": topology["etcd"]}
    for group, members in inventory_groups.items():
        missing = sorted(set(cluster_groups[group]) - set(members))
        extra = sorted(set(members) - set(cluster_groups[group]))
        if missing:
            yield f"The group {group} lacks {show_hosts(missing)}. The groups have to describe the cluster as it is."
        if extra:
            yield (
                f"The group {group} has {show_hosts(extra)}, unlike the cluster. Change the groups after adopt_finish."
            )
