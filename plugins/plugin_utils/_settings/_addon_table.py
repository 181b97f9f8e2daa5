# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: declares the built-in add-ons.

Users add their own with addons_extra. The checks of the inventory, the preflight and bundles read this table.
tests/unit/roles/test_addon_table.py compares it with the templates, and with the lists that hosts need.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils import _component_table
from ...module_utils._addons._model import HealthCondition
from ...module_utils._kubernetes._manifests_plan import ObjectIdentity
from ._model import Inventory

EXTRA = "addons_extra"


@dataclasses.dataclass(frozen=True)
class Addon:
    """The declaration of an add-on.

    Attributes:
        name: for messages, its record, C(needs) and addons_remove.
        switch: the variable that turns an add-on of the collection on.
        implied_by: the add-on that turns this one on, unless the inventory sets its switch.
        template: the variable that names the template of its objects.
        definitions: the packages with its CustomResourceDefinitions.
        kind: the kind of host, in the component table, that gets its images. Its smoke test has the same name.
        product: the name of its software, for messages about its ports.
        images: each variable that names one of its images, with the package in the component table.
            An image without a package is added to bundles under its tag, which its template then has to use.
        pods: how the NAMESPACE/NAME of its pods begins. A copy of a cluster starts only these.
        node_account: NAMESPACE/NAME of the ServiceAccount of its pods that use the network or files of their node.
        host_ports: the ports that it may take on nodes.
        host_paths: the fixed paths of nodes that its pods mount.
        directories: the variables that name its data directories on nodes.
        manifests: the keys C(files), C(objects) and C(text) of an add-on in addons_extra.
        chart: likewise the keys of a chart.
        namespace: its key C(namespace), which a run creates.
        pod_security: the Pod Security level of that namespace.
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
    implied_by: str = ""
    template: str = ""
    definitions: tuple[str, ...] = ()
    kind: str = ""
    product: str = ""
    images: Mapping[str, str | None] = dataclasses.field(default_factory=dict)
    pods: tuple[str, ...] = ()
    node_account: str = ""
    host_ports: tuple[int, ...] = ()
    host_paths: tuple[str, ...] = ()
    directories: tuple[str, ...] = ()
    manifests: Mapping[str, Any] = dataclasses.field(default_factory=dict, repr=False)
    chart: Mapping[str, Any] = dataclasses.field(default_factory=dict, repr=False)
    namespace: str = ""
    pod_security: str = ""
    needs: tuple[str, ...] = ()
    health: tuple[HealthCondition, ...] = ()
    wait: bool = True
    timeout: int = 0
    prune: bool = True
    is_recorded: bool = True
    predates_records: bool = False


def _list_definitions(kind: str) -> tuple[str, ...]:
    """Return the packages with CustomResourceDefinitions that the component table has for a kind of host."""
    package_kinds = _component_table.get_addon_packages()
    return tuple(
        package for package in _component_table.list_control_node_packages() if package_kinds.get(package) == kind
    )


_ADDONS = (
    Addon(
        "coredns",
        switch="addons_coredns",
        template="addons_coredns_template",
        pods=("kube-system/coredns-",),
        images={"addons_coredns_image": "coredns"},
        # Users turn it off to manage the running CoreDNS by other means.
        is_recorded=False,
    ),
    Addon(
        "metrics-server",
        switch="addons_metrics_server",
        implied_by="headlamp",
        template="addons_metrics_server_template",
        pods=("kube-system/metrics-server-",),
        node_account="kube-system/metrics-server",
        images={"addons_metrics_server_image": "metrics_server"},
        host_paths=("/etc/kubernetes/metrics-server",),
        predates_records=True,
    ),
    Addon(
        "headlamp",
        switch="addons_headlamp",
        template="addons_headlamp_template",
        pods=("kube-system/headlamp-",),
        images={"addons_headlamp_image": None},
        predates_records=True,
    ),
    Addon(
        "storage",
        switch="addons_storage",
        template="addons_storage_template",
        pods=(
            "kube-system/local-path-provisioner-",
            "kube-system/local-path-create-",
            "kube-system/local-path-delete-",
        ),
        node_account="kube-system/local-path-helper",
        kind=_component_table.STORAGE,
        images={"addons_storage_image": "local_path_provisioner", "addons_storage_helper_image": "busybox"},
        directories=("addons_storage_directory",),
    ),
    Addon(
        "load-balancer",
        switch="addons_load_balancer_addresses",
        template="addons_load_balancer_template",
        pods=("metallb-system/metallb-controller-", "metallb-system/metallb-speaker-"),
        node_account="metallb-system/metallb-speaker",
        kind=_component_table.ADDRESSES,
        definitions=_list_definitions(_component_table.ADDRESSES),
        product="MetalLB",
        images={
            "addons_load_balancer_controller_image": "metallb_controller",
            "addons_load_balancer_speaker_image": "metallb_speaker",
        },
        host_ports=(7946, 9120, 17472),
    ),
    Addon(
        "ingress",
        switch="addons_ingress",
        template="addons_ingress_template",
        pods=("kube-system/traefik-",),
        kind=_component_table.INGRESS,
        definitions=_list_definitions(_component_table.INGRESS),
        product="Traefik",
        images={"addons_ingress_image": "traefik"},
        host_ports=(80, 443),
        # Not the Gateway, whose certificate may come with the objects of the user.
        health=(
            HealthCondition(ObjectIdentity("gateway.networking.k8s.io/v1", "GatewayClass", "", "traefik"), "Accepted"),
            HealthCondition(ObjectIdentity("v1", "Service", "kube-system", "traefik")),
        ),
    ),
)
BUILT_IN: Mapping[str, Addon] = {addon.name: addon for addon in _ADDONS}


def is_enabled(settings: Any) -> bool:
    """Return whether an entry of addons_extra is enabled. It may not have been checked yet."""
    if not isinstance(settings, Mapping):
        return False
    return bool(boolean(str(settings.get("enabled", True)), strict=False))


def is_on_for_host(addon: Addon, inventory: Inventory, host: str) -> bool:
    """Return whether the variables of a host turn a built-in add-on on."""
    if addon.implied_by and inventory.get_variable(host, addon.switch, None) is None:
        return _is_on(BUILT_IN[addon.implied_by], inventory)
    return bool(inventory.get_option(host, addon.switch))


def _is_on(addon: Addon, inventory: Inventory) -> bool:
    """Return whether any master turns a built-in add-on on. Each of them may be the one that applies it."""
    return any(is_on_for_host(addon, inventory, master) for master in inventory.masters)


def list_node_kinds(inventory: Inventory) -> list[str]:
    """Return the kinds of hosts that the enabled add-ons give to all nodes."""
    return [addon.kind for addon in _ADDONS if addon.kind and _is_on(addon, inventory)]


def implies_host_ports(inventory: Inventory) -> bool:
    """Return whether Traefik gets the ports of nodes because it can have no address, and not because the inventory says
    so.
    """
    master = inventory.masters[0]
    has_address = (
        _is_on(BUILT_IN["load-balancer"], inventory) or inventory.get_setting("cluster_cloud_provider") == "external"
    )
    return (
        _is_on(BUILT_IN["ingress"], inventory)
        and not has_address
        and inventory.get_variable(master, "addons_ingress_host_ports", None) is None
    )


def list_recorded_addons(inventory: Inventory) -> list[str]:
    """Return the add-ons of an inventory that have a record."""
    master = inventory.masters[0]
    built_in = [addon.name for addon in _ADDONS if addon.is_recorded and _is_on(addon, inventory)]
    extra = [str(name) for name, settings in inventory.get_variable(master, EXTRA, {}).items() if is_enabled(settings)]
    return built_in + extra
