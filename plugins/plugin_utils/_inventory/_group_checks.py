# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the groups of an inventory, and the variables that their hosts must agree on."""

from __future__ import annotations

import fnmatch
import json
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._names import distance
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, show, show_hosts, show_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _other_tools,
    _replacement,
    _text_values,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import (
    GROUPS,
    LEAVING,
    LEAVING_ETCD,
    Inventory,
)

MOST_HOSTS = 6000
"""Hosts in the groups of the cluster. Kubernetes supports 5,000 nodes."""

FOREIGN = "cluster_foreign_groups"
SECRET = ("cluster_remote_settings",)
# They differ from a group of ours by one letter, but are no misspellings.
WORDS = ("casters", "etc", "matters", "rasters")


def problems(inventory: Inventory) -> Iterator[Problem]:
    """Problems with groups, and with variables that must be the same everywhere."""
    if several := several_clusters(inventory):
        yield from several
        return
    yield from _group_problems(inventory)
    yield from _misspelt_groups(inventory)
    yield from _etcd_problems(inventory)
    yield from _spare_problems(inventory)
    yield from _differences(inventory)


def size_problems(hosts: Collection[str]) -> list[Problem]:
    """Whether there are too many hosts. It needs none of their variables."""
    if len(hosts) <= MOST_HOSTS:
        return []
    what = f"the groups {', '.join(GROUPS)} have {len(hosts):,} hosts, but the limit is {MOST_HOSTS:,}. Kubernetes supports 5,000 nodes"
    return [
        Problem(
            place="all hosts", what=what, remedy="Look for a mistake in a range of hosts, or build several clusters"
        )
    ]


def several_clusters(inventory: Inventory) -> list[Problem]:
    """Whether the inventory has several clusters. Advice on anything else would merge them."""
    masters, workers = set(inventory.masters), set(inventory.workers)
    names = {
        name: hosts
        for name, hosts in inventory.values("cluster_name").items()
        if masters.intersection(hosts) and (workers.intersection(hosts) or _have_pools(inventory, hosts))
    }
    if len(names) < 2:
        return []
    shown = "; ".join(f"{show(json.loads(name))} on {show_hosts(hosts)}" for name, hosts in sorted(names.items()))
    return [
        Problem(
            place="all hosts",
            what=f"the inventory has several clusters: cluster_name is {shown}. A run treats all masters and workers as one cluster, even with --limit",
            remedy="Give each cluster an inventory directory of its own. If it is one cluster, set cluster_name in group_vars/all.yml only",
        )
    ]


def _have_pools(inventory: Inventory, hosts: Sequence[str]) -> bool:
    return any(inventory.of(host, "cluster_pools", {}) for host in hosts)


def without_foreign_leaving(
    groups: Mapping[str, Sequence[str]], variables: Mapping[str, Mapping[str, Any]]
) -> tuple[dict[str, Sequence[str]], list[Problem]]:
    """The groups without those named like the groups of the playbook remove, if the inventory has them for other hosts."""
    named = {
        group: {name for own in variables.values() for name in _names(own.get(variable))}
        for group, variable in ((LEAVING, "remove_hosts"), (LEAVING_ETCD, "remove_members"))
    }
    kept, found = dict(groups), []
    for group in named:
        others = set(groups.get(group, ())) - named[group]
        if others:
            kept[group] = [host for host in groups[group] if host not in others]
        # The playbook remove would reset every host of the group.
        if others and (any(named.values()) or others.intersection(variables)):
            what = f"this name is reserved for the hosts that the playbook remove takes out of the cluster, but it has {show_hosts(others)}"
            found.append(
                Problem(
                    place=f"group {group}",
                    what=what,
                    remedy="Rename the group. To remove hosts, run remove with -e remove_hosts=NAME",
                )
            )
    return kept, found


def _names(value: Any) -> list[str]:
    return [
        name
        for item in (value if isinstance(value, list) else [value])
        if item
        for name in _text_values.as_list(str(item))
    ]


def meant_group(name: str) -> str:
    """The group of ours that another name certainly means; empty if there is none."""
    written = name.lower().replace("-", "_")
    if name in GROUPS or written in WORDS:
        return ""
    near = (group for group in GROUPS if abs(len(group) - len(written)) <= 1 and distance(written, group) <= 1)
    return _other_tools.GROUPS.get(written) or next(near, "")


def _group_problems(inventory: Inventory) -> Iterator[Problem]:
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
            what="in the groups etcd and etcd_spares, but a spare is no member yet",
            remedy="Take it out of one of the two groups",
        )
    yield from _replacement.problems(
        members=inventory.named_members, spares=inventory.group("etcd_spares"), replacements=inventory.replacements
    )


def _misspelt_groups(inventory: Inventory) -> Iterator[Problem]:
    foreign = inventory.setting(FOREIGN) if FOREIGN in inventory.defaults else ()
    for name in sorted(inventory.groups):
        common = _other_tools.COMMON_GROUPS.get(name.lower().replace("-", "_"), "")
        meant = meant_group(name) or ("" if inventory.groups.get(common) else common)
        if not meant or any(fnmatch.fnmatchcase(name, pattern) for pattern in foreign):
            continue
        # Without a group etcd, the masters are the members.
        is_stacked = meant == "etcd" and inventory.group(name) == inventory.named_members
        lost = [] if is_stacked else sorted(set(inventory.groups[name]) - set(inventory.group(meant)))
        if lost:
            yield Problem(
                place=f"group {show_name(name)}",
                what=f"no group of quorate.kubernetes, and {show_hosts(lost)} not in {meant}",
                remedy=f"Did you mean {meant}? Rename it, or put it below {meant} as a child. If it is something else, add it to {FOREIGN}",
            )


def _etcd_problems(inventory: Inventory) -> Iterator[Problem]:
    count = len(inventory.etcd)
    if inventory.members and not count:
        yield Problem(
            place="group etcd",
            what="no member would remain, and all data of the cluster would be lost",
            remedy="Keep at least one, add others first, or remove the whole cluster with the playbook reset",
        )
    # While members are being removed, an even number cannot be avoided.
    if count % 2 or not count or inventory.leaving or inventory.setting("cluster_allow_even_etcd"):
        return
    own = bool(inventory.group("etcd"))
    yield Problem(
        place="group etcd" if own else "group masters",
        what=(
            f"{count} etcd members{'' if own else ' (the masters, as there is no group etcd)'} tolerate the loss of {count // 2 - 1}. "
            f"So does a cluster of {count - 1}, so the extra member adds no fault tolerance"
        ),
        remedy=f"Make it {count - 1} or {count + 1}"
        + ("" if own else ", or name an odd number of hosts in the group etcd")
        + "; cluster_allow_even_etcd: true accepts it",
    )


def _spare_problems(inventory: Inventory) -> Iterator[Problem]:
    """Check the settings of spares now, since healing turns them into members without a user."""
    for name in sorted(
        {name for host in inventory.members for name in inventory.variables.get(host, {}) if name.startswith("etcd_")}
    ):
        found = inventory.values(name, inventory.members)
        if len(found) > 1:
            continue  # the members differ, so there is no value to compare with
        [value] = found
        for own, spares in inventory.values(name, inventory.etcd_spares).items():
            if own != value:
                yield Problem(
                    hosts=tuple(spares),
                    what=f"{name} is {show(json.loads(value))} on the etcd members, but {'not set' if own == 'null' else show(json.loads(own))} here",
                    remedy=f"Set {name} in group_vars/all.yml: a spare needs the same settings as the member that it replaces",
                )


def _differences(inventory: Inventory) -> Iterator[Problem]:
    for name in sorted(inventory.defaults):
        found = inventory.values(name)
        if len(found) < 2:
            continue
        default = json.dumps(inventory.defaults[name], sort_keys=True, default=str)
        order = Counter({value: len(hosts) for value, hosts in found.items()}).most_common()
        shown = [
            f"{'(secret)' if name in SECRET else show(json.loads(value))}{' (the default)' if value == default else ''} on {show_hosts(found[value])}"
            for value, _count in order
        ]
        yield Problem(
            place="all hosts",
            what=f"{name} must be the same everywhere, but is {'; '.join(shown)}",
            remedy=f"Set {name} once, in group_vars/all.yml, and nowhere else",
        )
