# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: derives the topology of the cluster from the inventory.

plugin_utils/_common/_facts/_cluster_topology.py explains each field.
"""

from __future__ import annotations

import dataclasses
import ipaddress
from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils import _component_table, _version
from ...module_utils._components import _data_directories
from ...module_utils._etcd._snapshot_plan import UPLOAD_KIND
from ...module_utils._names import (
    check_host_address,
    is_domain,
    parse_endpoint,
    parse_ipv4_address,
    parse_ipv6_address,
    to_node_name,
)
from .._common._facts._cluster_topology import Api, Expectations, Host, Network, Remote, Requirements, Topology
from .._common._plain import to_plain
from . import _addon_table, _cluster_checks
from ._hosts import _partial_answers, _pool_checks
from ._model import Inventory
from ._network import _isolation, _metrics_urls, _network, _ports
from ._programs import _sandbox
from ._sizes import _initial_defaults, _size_table
from ._upstream import _repeated_flags
from ._values import _further_images
from ._versions import _versions

CONTROL_PLANE_TAINT = "node-role.kubernetes.io/control-plane:NoSchedule"
LOOPBACK = "127.0.0.1"
STACKED = "stacked"
EXTERNAL = "external"

CIPHER_SUITES = (
    "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
    "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
    "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
    "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
    "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
    "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
)
"""A change, also of their order, restarts etcd, the control plane and all kubelets."""


def build_topology(
    inventory: Inventory,
    *,
    run: str = "",
    directory: str = "",
    inventory_directory: str = "",
    remote: Remote | None = None,
    pool_kinds: Sequence[Sequence[str]] = (),
    trial_refusals: Sequence[str] = (),
) -> Topology:
    """Return the topology of an inventory that has no errors. C(pool_kinds) follow from the settings of each pool.

    The other arguments become the fields of their names.
    """
    services = ipaddress.IPv4Network(inventory.get_setting("cluster_service_network"))
    versions = _version.resolve_package_versions(
        _version.parse(inventory.get_setting("cluster_version")), inventory.versions
    )
    binaries_directory = inventory.get_setting("cluster_binaries_directory")
    masters = inventory.masters
    etcd = inventory.etcd
    unused_spares = set(inventory.etcd_spares).difference(masters, inventory.workers, etcd)
    chosen = inventory.get_setting("cluster_size")
    scale = _initial_defaults.grow(
        inventory.scale, nodes=len(inventory.nodes), in_pools=_pool_checks.count_max_nodes(inventory), chosen=chosen
    )
    by_size = _size_table.compute_settings(size=scale.size, without_pools=scale.without_pools, masters=len(masters))
    events = etcd if _has_events_store(inventory, by_size) else ()
    without_binaries = {*_version.IMAGES, *_component_table.list_control_node_packages()}
    binaries = {
        name: f"{binaries_directory}/{name}/{version}"
        for name, version in versions.items()
        if name not in without_binaries
    }
    network = _network.build_network(inventory, binaries=binaries)
    hosts = {
        host: _build_host(
            inventory, host, binaries_directory=binaries_directory, network=network, events=host in events
        )
        for host in inventory.hosts
    }
    machine_kinds = [host["kinds"] for host in hosts.values()]
    machine_kinds += [[*kinds, *network["node_kinds"]] for kinds in pool_kinds]
    leaving = {}
    for host, lost_kinds in inventory.leaving.items():
        leaving[host] = _build_host(inventory, host, binaries_directory=binaries_directory, network=network)
        leaving[host]["kinds"] = list(lost_kinds)
    api = _build_api(inventory, service=str(services[1]))
    trial = inventory.trial
    return Topology(
        run=run,
        directory=directory,
        inventory_directory=inventory_directory,
        remote=remote or {},
        scale=to_plain(dataclasses.asdict(scale)),
        by_size=by_size,
        dns_port=inventory.dns_port,
        room_for_nodes=_cluster_checks.count_node_subnets(inventory),
        is_new=inventory.is_new,
        name=inventory.get_setting("cluster_name"),
        label=_choose_label(inventory),
        domain=inventory.get_setting("cluster_domain"),
        layout=STACKED if etcd == masters else EXTERNAL,
        versions=versions,
        named_versions=sorted(inventory.choice.named),
        recorded_versions=dict(inventory.choice.recorded),
        upgrade_versions={**versions, **inventory.choice.by_upgrade},
        upgrade_only=list(inventory.choice.only),
        packages=_versions.list_used_packages(machine_kinds),
        binaries=binaries,
        trial={
            "request": trial.request,
            "version": trial.version,
            "emulated": trial.emulated,
            "refusals": list(trial_refusals),
        },
        control_plane={
            "directory": f"{binaries_directory}/kubernetes/{trial.version or versions['kubernetes']}",
            "flags": {"emulated-version": trial.emulated} if trial.version else {},
        },
        images=_build_image_references(inventory, versions),
        further_images=_further_images.build_packages(_further_images.list_references(inventory)),
        components=[component.name for component in _component_table.iter_components()],
        addons=_addon_table.list_recorded_addons(inventory),
        implies_host_ports=_addon_table.implies_host_ports(inventory),
        cipher_suites=list(CIPHER_SUITES),
        flannel_store=network["store"],
        fixed_settings={
            "cluster_domain": inventory.get_setting("cluster_domain"),
            "cluster_pod_network": inventory.get_setting("cluster_pod_network"),
            "cluster_service_network": str(services),
            **_network.collect_fixed_settings(inventory, network),
            "etcd-prefix in masters_api_server_flags": _get_etcd_prefix(inventory),
        },
        sandbox=_sandbox.build_sandbox(inventory),
        has_cloud_provider=inventory.get_setting("cluster_cloud_provider") == "external",
        hooks={name: path for name, path in inventory.get_setting("cluster_hooks").items() if path},
        accept_downtime=list(inventory.get_setting("cluster_accept_downtime") or ()),
        has_window=bool(inventory.get_setting("cluster_window_end")),
        pipeline={
            "json": inventory.get_setting("cluster_plan_json"),
            "markdown": inventory.get_setting("cluster_plan_markdown"),
            "fail_on_drift": inventory.get_setting("cluster_plan_fail_on_drift"),
            "approved": inventory.get_setting("cluster_plan_approved"),
        },
        pools={name: to_plain(dataclasses.asdict(pool)) for name, pool in _pool_checks.read_pools(inventory).items()},
        networks={"pods": inventory.get_setting("cluster_pod_network"), "services": str(services)},
        services={"api": str(services[1]), "dns": network["dns"][0]},
        api=api,
        isolation=_isolation.build_isolation(inventory, hosts=hosts, api=api),
        hosts=hosts,
        network=network,
        leaving=leaving,
        in_use=[host for host in inventory.hosts if host not in unused_spares],
        etcd=list(etcd),
        etcd_urls={host: _format_url(inventory, host, _ports.ETCD_CLIENT) for host in etcd},
        etcd_initial_cluster=",".join(f"{host}={_format_url(inventory, host, _ports.ETCD_PEER)}" for host in etcd),
        etcd_events_urls={host: _format_url(inventory, host, _ports.EVENTS_CLIENT) for host in events},
        etcd_events_initial_cluster=",".join(
            f"{host}={_format_url(inventory, host, _ports.EVENTS_PEER)}" for host in events
        ),
        etcd_spares=list(inventory.etcd_spares),
        etcd_replaced=dict(inventory.etcd_replaced),
        expelled={expulsion.host: str(expulsion) for expulsion in inventory.expulsions},
        maintenance={host: since for host, since in sorted(inventory.maintenance.items()) if host in hosts},
        has_found_addresses=bool(inventory.found_addresses),
        masters=list(masters),
        workers=list(inventory.workers),
        nodes=list(inventory.nodes),
    )


def _choose_label(inventory: Inventory) -> str:
    """Return cluster_name, or the recorded label in place of the default name. Older clusters have no label."""
    name: str = inventory.get_setting("cluster_name")
    if inventory.scale.label and name != inventory.defaults["cluster_name"]:
        return name
    return inventory.scale.label


def _build_image_references(inventory: Inventory, versions: Mapping[str, str]) -> dict[str, dict[str, str]]:
    references = {}
    for name, image in _version.IMAGES.items():
        pinned_digest = inventory.image_digests.get((name, versions[name]), "")
        references[name] = image.references(versions[name], pinned_digest)
    return references


def _has_events_store(inventory: Inventory, by_size: Mapping[str, Any]) -> bool:
    """Return whether the hosts of etcd run a second one for Events."""
    chosen: str = inventory.get_setting("cluster_events_store")
    if chosen == "auto" and not _cluster_checks.find_masters_with_etcd_overrides(inventory):
        chosen = by_size["cluster_events_store"]
    return chosen == "separate"


def _get_etcd_prefix(inventory: Inventory) -> str:
    """Return where etcd has the objects. With another prefix, the cluster would look empty."""
    prefixes = {
        inventory.get_variable(host, "masters_api_server_flags", {}).get("etcd-prefix") or "/registry"
        for host in inventory.masters
    }
    return ", ".join(sorted(map(str, prefixes)))


def _find_public_name(inventory: Inventory, host: str) -> str:
    """Return the public address or DNS name of a host.

    A name without a dot is taken as an alias that only SSH knows.
    """
    connection = inventory.get_connection(host).lower()
    usable = not check_host_address(connection) or (is_domain(connection) and "." in connection)
    return connection if usable and connection != inventory.get_address(host) else ""


def _build_api(inventory: Inventory, *, service: str) -> Api:
    port = inventory.get_setting("cluster_api_port")
    balanced = inventory.get_setting("cluster_api_balanced")
    virtual_address = inventory.get_setting("cluster_api_virtual_address")
    own_endpoint = inventory.get_setting("cluster_api_endpoint")
    if virtual_address and not own_endpoint:
        own_endpoint = f"{virtual_address}:{port}"
    first_master = inventory.masters[0]
    master_address = _find_public_name(inventory, first_master) or inventory.get_address(first_master)
    public_endpoint = own_endpoint or f"{master_address}:{port}"
    local_endpoint = f"{LOOPBACK}:{inventory.get_setting('cluster_api_local_port')}" if balanced else own_endpoint

    alt_names = _collect_api_alt_names(inventory)
    alt_names.add(service)
    if host_and_port := parse_endpoint(own_endpoint):
        alt_names.add(host_and_port[0])
    if virtual_address:
        alt_names.add(virtual_address)
    addresses = {name for name in alt_names if parse_ipv4_address(name)}
    return Api(
        port=port,
        local=f"https://{local_endpoint}",
        balanced=balanced,
        endpoint=f"https://{public_endpoint}",
        has_own_endpoint=bool(own_endpoint),
        virtual_address=virtual_address,
        virtual_router_id=inventory.get_setting("cluster_api_virtual_router_id") or _derive_router_id(virtual_address),
        servers={host: _format_url(inventory, host, port) for host in inventory.masters},
        names=sorted(alt_names - addresses),
        addresses=sorted(addresses, key=ipaddress.IPv4Address),
        token_issuers=_list_token_issuers(inventory),
        own_authorization=[
            host
            for host in inventory.masters
            if "authorization-config" in inventory.get_flags(host, "masters_api_server_flags")
        ],
    )


def _list_token_issuers(inventory: Inventory) -> list[str]:
    flag = "service-account-issuer"
    given = inventory.get_flags(inventory.masters[0], "masters_api_server_flags").get(flag)
    default = f"https://kubernetes.default.svc.{inventory.get_setting('cluster_domain')}"
    return _repeated_flags.list_values(flag, given or default)


def _collect_api_alt_names(inventory: Inventory) -> set[str]:
    """Return the subject alternative names of API servers: the usual ones, the user's and the masters'."""
    names = {
        "kubernetes",
        "kubernetes.default",
        "kubernetes.default.svc",
        f"kubernetes.default.svc.{inventory.get_setting('cluster_domain')}",
        "localhost",
        LOOPBACK,
    }
    names.update(inventory.get_setting("cluster_api_names"))
    for host in inventory.masters:
        if public_name := _find_public_name(inventory, host):
            names.add(public_name)
    return names


def _derive_router_id(virtual_address: str) -> int:
    """Return the last byte of the address. VRRP has no router ID 0, so 255 replaces it."""
    last_byte = int(virtual_address.rpartition(".")[2] or 0)
    return last_byte or 255


def _format_url(inventory: Inventory, host: str, port: int) -> str:
    return f"https://{inventory.get_address(host)}:{port}"


def _build_host(
    inventory: Inventory, host: str, *, binaries_directory: str, network: Network, events: bool = False
) -> Host:
    is_master = host in inventory.masters
    is_worker = inventory.is_worker(host)
    taints = list(inventory.get_variable(host, "node_taints", []))
    if is_master and not is_worker and CONTROL_PLANE_TAINT not in taints:
        taints.append(CONTROL_PLANE_TAINT)
    is_dual_stack = len(network["pods"]) > 1
    ipv6 = parse_ipv6_address(inventory.get_variable(host, "node_address_ipv6", "")) if is_dual_stack else None
    return Host(
        name=to_node_name(host),
        address=inventory.get_address(host),
        address_ipv6=str(ipv6) if ipv6 else "",
        address_is_set=bool(inventory.get_variable(host, "node_address", "")),
        lacks_address=_partial_answers.lacks_address(inventory, host),
        outside=_find_public_name(inventory, host),
        peer_url=_format_url(inventory, host, _ports.ETCD_PEER),
        kinds=_list_kinds(inventory, host, network=network, events=events),
        zone=inventory.get_variable(host, "node_zone", ""),
        region=inventory.get_variable(host, "node_region", ""),
        labels=dict(inventory.get_variable(host, "node_labels", {})),
        taints=taints,
        requirements=_build_requirements(inventory, host),
        expects=_build_expectations(inventory, host, binaries_directory=binaries_directory, network=network),
    )


def _list_kinds(inventory: Inventory, host: str, *, network: Network, events: bool) -> list[str]:
    """Return the kinds of a host, which decide its components. The type C(Host) explains them."""
    is_member = host in inventory.etcd
    is_master = host in inventory.masters
    is_worker = inventory.is_worker(host)
    is_node = is_master or is_worker

    def is_enabled(variable: str) -> bool:
        return bool(inventory.get_variable(host, variable, False))

    has_kind = {
        "etcd": is_member,
        "etcd_events": events,
        "etcd_spare": host in inventory.etcd_spares,
        "master": is_master,
        "node": is_node,
        "worker": is_worker,
    }
    for option in _component_table.list_option_variables():
        has_kind[option] = (is_node or is_member) and is_enabled(option)
    # Not spares, so that the playbook heal needs no repository with rclone.
    has_kind[UPLOAD_KIND] = is_member and is_enabled("cluster_remote_member_settings")
    has_kind["metrics_server"] = is_master and _addon_table.is_on_for_host(
        _addon_table.BUILT_IN["metrics-server"], inventory, host
    )
    for kind in _addon_table.list_node_kinds(inventory):
        has_kind[kind] = is_node
    has_kind["pool_approver"] = is_master and is_enabled("cluster_pools")
    for runtime in _component_table.RUNTIMES:
        has_kind[runtime] = is_node and inventory.get_option(host, "container_runtime_name") == runtime
    has_kind[_component_table.STATIC_CONTAINERD] = is_node and is_enabled("container_runtime_static")
    for kind in _network.list_node_kinds(inventory, host, network):
        has_kind[kind] = is_node
    return [kind for kind, applies in has_kind.items() if applies]


def _build_requirements(inventory: Inventory, host: str) -> Requirements:
    kubelet_config = inventory.get_option(host, "workers_kubelet_config") or {}
    return Requirements(
        clock_skew=inventory.get_option(host, "node_clock_skew"),
        free_space=inventory.get_option(host, "node_free_space"),
        features=list(inventory.get_option(host, "node_features") or ()),
        cgroup_v1=kubelet_config.get("failCgroupV1") is False,
        firewall_configured=inventory.get_option(host, "node_firewall_networks") is not None,
        allows_selinux=inventory.get_variable(host, "node_allow_selinux_enforcing", False),
    )


def _build_expectations(inventory: Inventory, host: str, *, binaries_directory: str, network: Network) -> Expectations:
    is_node = host in inventory.masters or inventory.is_worker(host)
    installs_from_directory = inventory.get_variable(host, "artifacts_source", "") == "directory"
    replaces_containerd = "containerd" in inventory.get_variable(host, "artifacts_extra", {})
    return Expectations(
        modules=list(inventory.get_option(host, "node_modules") or ()) if is_node else [],
        programs_directory=binaries_directory,
        abilities=_network.list_kernel_requirements(inventory, host, network) if is_node else {},
        data_directories=_find_data_directories(inventory, host) if is_node else {},
        moved_ports=_list_moved_ports(inventory, host, network),
        moved_metrics=_find_moved_metrics(inventory, host),
        own_resolver="resolvConf" in inventory.get_variable(host, "workers_kubelet_config", {}),
        own_firewall=inventory.get_option(host, "node_firewall_networks") == [],
        own_programs=installs_from_directory or replaces_containerd,
    )


def _find_data_directories(inventory: Inventory, host: str) -> dict[str, str]:
    directories = {}
    runtime = inventory.get_option(host, "container_runtime_name")
    for setting, default in _data_directories.DEFAULTS.get(runtime, {}).items():
        value = inventory.get_variable(host, "container_runtime_config", {})
        for key in setting.split("."):
            value = value.get(key) if isinstance(value, Mapping) else None
        directories[setting] = str(value or default)
    for flag, default in _data_directories.DEFAULTS["kubelet"].items():
        directories[flag] = str(inventory.get_flags(host, "workers_kubelet_flags").get(flag) or default)
    return directories


def _find_moved_metrics(inventory: Inventory, host: str) -> dict[str, str]:
    urls = {}
    for port, (component, variable, key) in _ports.MOVABLE.items():
        value = inventory.get_variable(host, variable, {}).get(key)
        if url := _metrics_urls.parse_setting(component, value, default_port=port):
            urls[component] = url
    return urls


def _list_moved_ports(inventory: Inventory, host: str, network: Network) -> list[int]:
    moved = {
        port
        for port, (_component, variable, key) in _ports.MOVABLE.items()
        if key in inventory.get_variable(host, variable, {})
    }
    return sorted(moved | _network.PLUGINS[network["plugin"]].list_moved_ports(inventory, host))
