# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the groups of an inventory, and the variables that their hosts must agree on."""

from __future__ import annotations

import fnmatch
import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ....module_utils._names import find_within_edits
from ....module_utils._problem import Problem, show, show_hosts, show_name
from .._model import GROUPS, LEAVING, LEAVING_ETCD, Inventory
from .._values import _text_values
from . import _other_tools, _replacement

MAX_HOSTS = 6000
"""Hosts in the groups of the cluster. Kubernetes supports 5,000 nodes."""

FOREIGN_GROUPS = "cluster_foreign_groups"
SECRET_VARIABLES = ("cluster_remote_settings", "cluster_remote_member_settings")
# They differ from a group of ours by one letter, but are no misspellings.
NOT_MISSPELLINGS = ("casters", "etc", "matters", "rasters")


def find_problems(inventory: Inventory) -> Iterator[Problem]:
    """Report problems with groups, and with variables that must be the same everywhere."""
    if several := check_single_cluster(inventory):
        yield from several
        return
    yield from _check_membership(inventory)
    yield from _check_group_spelling(inventory)
    yield from _check_a_member_remains(inventory)
    yield from _check_spare_settings(inventory)
    yield from _check_cluster_wide_variables(inventory)


def check_host_count(hosts: Collection[str]) -> list[Problem]:
    """Report an inventory with too many hosts. This needs none of their variables."""
    if len(hosts) <= MAX_HOSTS:
        return []
    what = f"the groups {', '.join(GROUPS)} have {len(hosts):,} hosts, but the limit is {MAX_HOSTS:,}. Kubernetes supports 5,000 nodes"
    return [
        Problem(
            place="all hosts", what=what, remedy="Look for a mistake in a range of hosts, or build several clusters"
        )
    ]


def check_single_cluster(inventory: Inventory) -> list[Problem]:
    """Report an inventory that has several clusters. The remedy for any other problem would merge them."""
    masters = set(inventory.masters)
    workers = set(inventory.workers)
    hosts_by_cluster = {}
    for name, hosts in inventory.values("cluster_name").items():
        has_workers = workers.intersection(hosts) or _have_pools(inventory, hosts)
        if has_workers and masters.intersection(hosts):
            hosts_by_cluster[name] = hosts
    if len(hosts_by_cluster) < 2:
        return []
    shown = "; ".join(
        f"{show(json.loads(name))} on {show_hosts(hosts)}" for name, hosts in sorted(hosts_by_cluster.items())
    )
    return [
        Problem(
            place="all hosts",
            what=f"the inventory has several clusters: cluster_name is {shown}. A run treats all masters and workers as one cluster, even with --limit",
            remedy="Give each cluster an inventory directory of its own. If it is one cluster, set cluster_name in group_vars/all.yml only",
        )
    ]


def _have_pools(inventory: Inventory, hosts: Sequence[str]) -> bool:
    return any(inventory.get_variable(host, "cluster_pools", {}) for host in hosts)


def clean_removal_groups(
    groups: Mapping[str, Sequence[str]], variables: Mapping[str, Mapping[str, Any]]
) -> tuple[dict[str, Sequence[str]], list[Problem]]:
    """Keep only the hosts that the user asks to remove in the groups of the playbook remove.

    An inventory may have groups of the same names for other hosts. Return all groups, and the problems.
    """
    requested = {
        LEAVING: _collect_host_names(variables, "remove_hosts"),
        LEAVING_ETCD: _collect_host_names(variables, "remove_members"),
    }
    is_removal = any(requested.values())
    cleaned_groups = dict(groups)
    conflicts = []
    for group, requested_hosts in requested.items():
        others = set(groups.get(group, ())) - requested_hosts
        if not others:
            continue
        cleaned_groups[group] = [host for host in groups[group] if host not in others]
        # The playbook remove would reset every host of the group.
        if is_removal or others.intersection(variables):
            what = f"this name is reserved for the hosts that the playbook remove takes out of the cluster, but it has {show_hosts(others)}"
            remedy = "Rename the group. To remove hosts, run remove with -e remove_hosts=NAME"
            conflicts.append(Problem(place=f"group {group}", what=what, remedy=remedy))
    return cleaned_groups, conflicts


def _collect_host_names(variables: Mapping[str, Mapping[str, Any]], variable: str) -> set[str]:
    """Return the names that this variable has on any host."""
    host_names: set[str] = set()
    for host_variables in variables.values():
        value = host_variables.get(variable)
        items = value if isinstance(value, list) else [value]
        for item in items:
            if item:
                host_names.update(_text_values.as_list(str(item)))
    return host_names


def find_intended_group(name: str) -> str:
    """Return the group of ours that another name certainly means; empty if there is none."""
    normalized = name.lower().replace("-", "_")
    if name in GROUPS or normalized in NOT_MISSPELLINGS:
        return ""
    if normalized in _other_tools.GROUPS:
        return _other_tools.GROUPS[normalized]
    return find_within_edits(normalized, GROUPS, max_edits=1)


def _check_membership(inventory: Inventory) -> Iterator[Problem]:
    if not inventory.masters and inventory.group("masters"):
        yield Problem(
            place="group masters",
            what="no host would remain in it, so there would be no API server",
            remedy="Keep at least one, or remove the whole cluster with the playbook reset",
        )
    elif not inventory.masters:
        yield Problem(
            place="group masters",
            what="there is no host in it, so there would be no API server",
            remedy="Put one host, or better three, into the group masters of the inventory",
        )
    elif not inventory.workers and inventory.group("workers") and not _have_pools(inventory, inventory.masters):
        yield Problem(
            place="group workers",
            what=f"no host would remain in it without {show_hosts(inventory.group('workers'))}, so no pod could run",
            remedy="First add another worker with site. To run pods on the masters, put them into that group too",
        )
    elif not inventory.workers and not _have_pools(inventory, inventory.masters):
        yield Problem(
            place="group workers",
            what="there is no host in it, so no pod could run: masters run pods only if they are also in the group workers",
            remedy="Put hosts into the group workers, or set cluster_pools. To run pods on the masters, put them into that group too",
        )
    both = set(inventory.group("etcd")) & set(inventory.group("etcd_spares"))
    if both:
        yield Problem(
            hosts=tuple(sorted(both)),
            what="in the groups etcd and etcd_spares, but a spare is not a member yet",
            remedy="Take it out of one of the two groups",
        )
    yield from _replacement.find_problems(
        members=inventory.named_members, spares=inventory.group("etcd_spares"), replacements=inventory.replacements
    )


def _check_group_spelling(inventory: Inventory) -> Iterator[Problem]:
    foreign = inventory.get_setting(FOREIGN_GROUPS) if FOREIGN_GROUPS in inventory.defaults else ()
    for name in sorted(inventory.groups):
        common = _other_tools.COMMON_GROUPS.get(name.lower().replace("-", "_"), "")
        intended = find_intended_group(name)
        if not intended and not inventory.groups.get(common):
            intended = common
        if not intended or any(fnmatch.fnmatchcase(name, pattern) for pattern in foreign):
            continue
        # Without a group etcd, the masters are the members.
        is_stacked = intended == "etcd" and inventory.group(name) == inventory.named_members
        missing_hosts = [] if is_stacked else sorted(set(inventory.groups[name]) - set(inventory.group(intended)))
        if missing_hosts:
            yield Problem(
                place=f"group {show_name(name)}",
                what=f"not a group of quorate.kubernetes, and {show_hosts(missing_hosts)} not in {intended}",
                remedy=f"Did you mean {intended}? Rename it, or put it below {intended} as a child. If it is something else, add it to {FOREIGN_GROUPS}",
            )


def _check_a_member_remains(inventory: Inventory) -> Iterator[Problem]:
    if inventory.members and not inventory.etcd:
        yield Problem(
            place="group etcd",
            what="no member would remain, and all data of the cluster would be lost",
            remedy="Keep at least one, add others first, or remove the whole cluster with the playbook reset",
        )


def check_member_count(inventory: Inventory) -> Iterator[Problem]:
    """Report an even number of etcd members."""
    count = len(inventory.etcd)
    if count % 2 or not count or inventory.get_setting("cluster_allow_even_etcd"):
        return
    if inventory.group("etcd"):
        place = "group etcd"
        members = f"{count} etcd members"
        alternative = ""
    else:
        place = "group masters"
        members = f"{count} etcd members (the masters, as there is no group etcd)"
        alternative = ", or name an odd number of hosts in the group etcd"
    yield Problem(
        place=place,
        what=(
            f"{members} tolerate the loss of {count // 2 - 1}. "
            f"So does a cluster of {count - 1}, so the extra member adds no fault tolerance"
        ),
        remedy=f"Make it {count - 1} or {count + 1}{alternative}; cluster_allow_even_etcd: true accepts it",
    )


def _check_spare_settings(inventory: Inventory) -> Iterator[Problem]:
    """Check the settings of spares now, since healing turns them into members without a user."""
    etcd_variables: set[str] = set()
    for host in inventory.members:
        etcd_variables.update(name for name in inventory.variables.get(host, {}) if name.startswith("etcd_"))
    for name in sorted(etcd_variables):
        hosts_by_value = inventory.values(name, inventory.members)
        if len(hosts_by_value) > 1:
            continue  # the members differ, so there is no value to compare with
        [value] = hosts_by_value
        for spare_value, spares in inventory.values(name, inventory.etcd_spares).items():
            if spare_value != value:
                shown = "not set" if spare_value == "null" else show(json.loads(spare_value))
                yield Problem(
                    hosts=tuple(spares),
                    what=f"{name} is {show(json.loads(value))} on the etcd members, but {shown} here",
                    remedy=f"Set {name} in group_vars/all.yml: a spare needs the same settings as the member that it replaces",
                )


def _check_cluster_wide_variables(inventory: Inventory) -> Iterator[Problem]:
    for name in sorted(inventory.defaults):
        hosts_by_value = inventory.values(name)
        if len(hosts_by_value) < 2:
            continue
        default = json.dumps(inventory.defaults[name], sort_keys=True, default=str)
        most_common_first = sorted(hosts_by_value.items(), key=lambda item: len(item[1]), reverse=True)
        shown = []
        for value, hosts in most_common_first:
            text = "(secret)" if name in SECRET_VARIABLES else show(json.loads(value))
            if value == default:
                text += " (the default)"
            shown.append(f"{text} on {show_hosts(hosts)}")
        yield Problem(
            place="all hosts",
            what=f"{name} must be the same everywhere, but is {'; '.join(shown)}",
            remedy=f"Set {name} once, in group_vars/all.yml, and nowhere else",
        )
