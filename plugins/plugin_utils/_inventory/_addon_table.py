# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the table of add-ons. The variable addons_extra adds the rows of users."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._addons._model import Sign
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._manifests_plan import Identity
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory

EXTRA = "addons_extra"
INGRESS_PORTS = (80, 443)


@dataclasses.dataclass(frozen=True)
class Addon:
    """A row.

    Attributes:
        name: for messages, its record, C(needs) and addons_remove.
        switch: the variable that turns an add-on of the collection on.
        template: the variable that names the template of its objects.
        definitions: the packages with its CustomResourceDefinitions.
        kind: that of the nodes which get its images.
        manifests: the keys C(files), C(objects) and C(text) of a row of the user.
        chart: likewise the keys of a chart.
        needs: the add-ons that are ready before it is applied.
        health: what has to be healthy besides its workloads.
        wait: whether a run waits until it is healthy.
        timeout: for so many seconds; 0 means addons_ready_timeout.
        prune: whether what it no longer has is deleted.
        is_recorded: whether it has a record in the cluster. Without one, nothing of it is ever deleted.
        predates_records: whether a cluster may have it without a record. Its Deployment has its name.
    """

    name: str
    switch: str = ""
    template: str = ""
    definitions: tuple[str, ...] = ()
    kind: str = ""
    manifests: Mapping[str, Any] = dataclasses.field(default_factory=dict, repr=False)
    chart: Mapping[str, Any] = dataclasses.field(default_factory=dict, repr=False)
    needs: tuple[str, ...] = ()
    health: tuple[Sign, ...] = ()
    wait: bool = True
    timeout: int = 0
    prune: bool = True
    is_recorded: bool = True
    predates_records: bool = False


def _of_kind(name: str, kind: str, template: str, *, health: tuple[Sign, ...] = ()) -> Addon:
    """An add-on whose switch and packages follow from its kind in the table of components, which hosts read too."""
    packages = _component_table.of_addons()
    definitions = tuple(one for one in _component_table.on_control_node() if packages.get(one) == kind)
    return Addon(name, f"addons_{kind}", template, definitions, kind=kind, health=health)


_ROWS = (
    # Users turn it off to manage the running CoreDNS by other means.
    Addon("coredns", "addons_coredns", "addons_coredns_template", is_recorded=False),
    Addon("metrics-server", "addons_metrics_server", "addons_metrics_server_template", predates_records=True),
    Addon("headlamp", "addons_headlamp", "addons_headlamp_template", predates_records=True),
    _of_kind("storage", _component_table.STORAGE, "addons_storage_template"),
    _of_kind("load-balancer", _component_table.ADDRESSES, "addons_load_balancer_template"),
    _of_kind(
        "ingress",
        _component_table.INGRESS,
        "addons_ingress_template",
        # Not the Gateway, whose certificate may come with the objects of the user.
        health=(
            Sign(Identity("gateway.networking.k8s.io/v1", "GatewayClass", "", "traefik"), "Accepted"),
            Sign(Identity("v1", "Service", "kube-system", "traefik")),
        ),
    ),
)
BUILT_IN: Mapping[str, Addon] = {row.name: row for row in _ROWS}


def is_enabled(row: Any) -> bool:
    """For a row of the user, which may not have been checked."""
    return isinstance(row, Mapping) and bool(boolean(str(row.get("enabled", True)), strict=False))


def _is_on(row: Addon, inventory: Inventory) -> bool:
    """Any master may apply the add-ons, so the variables of each one count."""
    return any(inventory.of(one, row.switch, False) for one in inventory.masters)


def kinds(inventory: Inventory) -> list[str]:
    """Those that the add-ons of an inventory give to all nodes."""
    return [row.kind for row in _ROWS if row.kind and _is_on(row, inventory)]


def implies_host_ports(inventory: Inventory) -> bool:
    """Whether Traefik gets the ports of nodes because it can have no address, and not because the inventory says so."""
    master = inventory.masters[0]
    has_address = (
        _is_on(BUILT_IN["load-balancer"], inventory) or inventory.setting("cluster_cloud_provider") == "external"
    )
    return (
        _is_on(BUILT_IN["ingress"], inventory)
        and not has_address
        and inventory.of(master, "addons_ingress_host_ports", None) is None
    )


def recorded(inventory: Inventory) -> list[str]:
    """The add-ons of an inventory that have a record."""
    master = inventory.masters[0]
    built_in = [row.name for row in _ROWS if row.is_recorded and _is_on(row, inventory)]
    return [*built_in, *(str(name) for name, row in inventory.of(master, EXTRA, {}).items() if is_enabled(row))]
