# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and writes the record of the size and the defaults that a cluster has."""

from __future__ import annotations

import dataclasses
import os
from collections.abc import Collection
from typing import Any

from ....module_utils._host import _abilities
from ....module_utils._problem import Problem
from ..._common import _local
from ..._common._facts._cluster_topology import Topology
from ..._settings import _inventory_checks, _record
from ..._settings._model import Inventory
from ..._settings._programs import _flag_checks
from ..._settings._sizes import _initial_defaults
from .._pki import _authority

POD_NETWORK = "cluster_pod_network"


def with_initial_defaults(
    inventory: Inventory,
    store: _authority.AuthorityStore | None,
    *,
    abilities: Collection[str] = (),
    directory: str = "",
    becomes_copy: bool = False,
) -> tuple[Inventory, list[Problem]]:
    """Add the record to the inventory, and the default of the pod network that follows from it.

    C(abilities) are the features of all kernels that turn on a default. C(directory) is the cluster directory.
    C(becomes_copy) says whether the run restores the snapshot of another cluster.
    """
    if store is None:
        return inventory, []
    try:
        recorded = _read(store)
    except (_local.LocalError, _record.RecordError) as error:
        remedy = (
            f"Restore it from a backup. Or delete it, and set {POD_NETWORK}, addons_coredns_port, "
            "cluster_isolation, cluster_network_policy, flannel_mode and workers_kube_proxy_mode to what the cluster has"
        )
        return inventory, [Problem(place=store.directory, what=str(error).rstrip("."), remedy=remedy)]
    is_new = not os.path.exists(store.path(_authority.SIGNING_KEY))
    scale = _with_new_defaults(recorded, abilities) if is_new else recorded
    if _abilities.POLICIES in abilities:
        scale = dataclasses.replace(scale, policies=True)
    if becomes_copy:
        scale = dataclasses.replace(scale, is_copy=True)
    if is_new and directory and not scale.label:
        scale = dataclasses.replace(scale, label=_local.name_directory(directory))
    inventory = dataclasses.replace(inventory, scale=scale, is_new=is_new)
    return _choose_pod_network(inventory), []


def record(store: _authority.AuthorityStore, topology: Topology, *, apply: bool) -> list[str]:
    """Write the scale of a topology. Return the changes."""
    old = _read(store)
    new = _initial_defaults.InitialDefaults(**topology["scale"]) if "scale" in topology else old
    if apply and new != old:
        try:
            _local.make_private_directory(store.directory)
            _local.write_private(store.path(_initial_defaults.FILE), _initial_defaults.render(new))
        except _local.LocalError:
            if new.pod_network != old.pod_network or new.dns_port != old.dns_port or new.is_copy != old.is_copy:
                raise
            # A read-only directory has to keep working. The size then follows the inventory in both directions.
            return []
    return _initial_defaults.describe_changes(old, new)


def _read(store: _authority.AuthorityStore) -> _initial_defaults.InitialDefaults:
    return _initial_defaults.parse(_local.read(store.path(_initial_defaults.FILE)))


def _with_new_defaults(
    scale: _initial_defaults.InitialDefaults, abilities: Collection[str]
) -> _initial_defaults.InitialDefaults:
    """Turn on each default for new clusters, unless it needs a feature that a kernel lacks."""
    choices: dict[str, Any] = {
        name: name in abilities or name not in _abilities.REQUIREMENTS
        for name in _initial_defaults.NEW_CLUSTER_DEFAULTS
    }
    if not choices[_abilities.NFTABLES]:
        choices[_abilities.FLANNEL_NFTABLES] = False
    return dataclasses.replace(scale, **choices)


def _choose_pod_network(inventory: Inventory) -> Inventory:
    """Make the recorded pod network the default, or the wide one if the cluster is new and names none."""
    if inventory.scale.pod_network:
        return _with_pod_network(inventory, inventory.scale.pod_network)
    if not inventory.is_new or any(POD_NETWORK in variables for variables in inventory.variables.values()):
        return inventory
    widened = _with_pod_network(inventory, _initial_defaults.WIDE_POD_NETWORK)
    # An inventory whose hosts or Services lie in the wider network has to keep working.
    if _count_problems(widened) > _count_problems(inventory):
        return inventory
    return widened


def _with_pod_network(inventory: Inventory, network: str) -> Inventory:
    scale = dataclasses.replace(inventory.scale, pod_network=network)
    return dataclasses.replace(inventory, scale=scale, defaults={**inventory.defaults, POD_NETWORK: network})


def _count_problems(inventory: Inventory) -> int:
    return len([*_inventory_checks.find_problems(inventory), *_flag_checks.find_problems(inventory)])
