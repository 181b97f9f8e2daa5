# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the groups of an inventory, and the variables that their hosts must agree on."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._names import closest
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, show, show_hosts, show_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _replacement
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import GROUPS, LEAVING, LEAVING_ETCD, Inventory

# Group names of other tools.
OTHER_NAMES = {
    "control_plane": "masters",
    "controlplane": "masters",
    "controllers": "masters",
    "kube_control_plane": "masters",
    "kube_master": "masters",
    "kube_masters": "masters",
    "kube_node": "workers",
    "kube_nodes": "workers",
    "node": "workers",
    "nodes": "workers",
    "agents": "workers",
    "etcd_members": "etcd",
}


def problems(inventory: Inventory) -> Iterator[Problem]:
    """Problems with groups, and with variables that must be the same everywhere."""
    yield from _group_problems(inventory)
    yield from _misspelt_groups(inventory)
    yield from _etcd_problems(inventory)
    yield from _spare_problems(inventory)
    yield from _differences(inventory)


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
    elif not inventory.workers:
        yield Problem(
            place="group workers",
            what="there is no host in it, so no pod could run: masters take none unless they are workers too",
            remedy="Put hosts into the group workers; for a cluster without hosts of their own, the masters",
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
    for name in sorted(inventory.groups):
        meant = "" if name in (*GROUPS, LEAVING, LEAVING_ETCD, "all", "ungrouped") else OTHER_NAMES.get(name) or closest(name, GROUPS)
        if not meant:
            continue
        lost = sorted(set(inventory.groups[name]) - set(inventory.group(meant)))
        if lost:
            yield Problem(
                place=f"group {show_name(name)}",
                what=f"no group of quorate.kubernetes, and {show_hosts(lost)} not in {meant}",
                remedy=f"Did you mean {meant}? Rename it, or put it below {meant} as a child; if it is something else, call it otherwise",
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
            f"So does a cluster of {count - 1}, which has one member less that can fail"
        ),
        remedy=f"Make it {count - 1} or {count + 1}"
        + ("" if own else ", or name an odd number of hosts in the group etcd")
        + "; cluster_allow_even_etcd: true accepts it",
    )


def _spare_problems(inventory: Inventory) -> Iterator[Problem]:
    """Check the settings of spares now, since healing turns them into members without a user."""
    for name in sorted({name for host in inventory.members for name in inventory.variables.get(host, {}) if name.startswith("etcd_")}):
        found = inventory.values(name, inventory.members)
        if len(found) > 1:
            continue  # the members differ, so there is no value to compare with
        [value] = found
        for own, spares in inventory.values(name, inventory.etcd_spares).items():
            if own != value:
                yield Problem(
                    hosts=tuple(spares),
                    what=f"{name} is {show(json.loads(value))} on the members of etcd, but {'not set' if own == 'null' else show(json.loads(own))} here",
                    remedy=f"Set {name} in group_vars/all.yml: a spare has to be what the member was whose place it takes",
                )


def _differences(inventory: Inventory) -> Iterator[Problem]:
    for name in sorted(inventory.defaults):
        found = inventory.values(name)
        if len(found) < 2:
            continue
        default = json.dumps(inventory.defaults[name], sort_keys=True, default=str)
        order = Counter({value: len(hosts) for value, hosts in found.items()}).most_common()
        shown = [
            f"{show(json.loads(value))}{' (the default)' if value == default else ''} on {show_hosts(found[value])}"
            for value, _count in order
        ]
        yield Problem(
            place="all hosts",
            what=f"{name} must be the same everywhere, but is {'; '.join(shown)}",
            remedy=f"Set {name} once, in group_vars/all.yml, and nowhere else",
        )
