# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: derives the topology of the cluster from the inventory."""

from __future__ import annotations

import dataclasses
import ipaddress
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._names import (
    address,
    address_problem,
    endpoint,
    ipv6_address,
    is_domain,
    node_name,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import (
    Api,
    Expectations,
    Host,
    Network,
    Remote,
    Requirements,
    Topology,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _addon_table,
    _cluster_checks,
    _expulsion,
    _further_images,
    _group_checks,
    _host_checks,
    _label_checks,
    _network,
    _network_checks,
    _pool_checks,
    _ports,
    _scale,
    _size_table,
    _version_checks,
    _versions,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain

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


def problems(inventory: Inventory) -> Iterator[Problem]:
    """All errors in an inventory."""
    yield from _group_checks.problems(inventory)
    yield from _host_checks.problems(inventory)
    yield from _expulsion.problems(inventory.hosts, inventory.expulsions)
    yield from _label_checks.problems(inventory)
    yield from _cluster_checks.problems(inventory)
    yield from _network_checks.problems(inventory)
    yield from _pool_checks.problems(inventory)
    yield from _version_checks.name_problems(inventory, addons=_addon_table.kinds(inventory))


def topology(
    inventory: Inventory,
    *,
    run: str = "",
    directory: str = "",
    inventory_directory: str = "",
    remote: Remote | None = None,
    pool_kinds: Sequence[Sequence[str]] = (),
) -> Topology:
    """The topology of an inventory that has no errors. C(pool_kinds) follow from the settings of each pool.

    The other arguments become the fields of their names.
    """
    services = ipaddress.IPv4Network(inventory.setting("cluster_service_network"))
    versions = _version.packages(_version.parse(inventory.setting("cluster_version")), inventory.versions)
    programs = inventory.setting("cluster_binaries_directory")
    masters, etcd = inventory.masters, inventory.etcd
    unused_spares = set(inventory.etcd_spares).difference(masters, inventory.workers, etcd)
    chosen = inventory.setting("cluster_size")
    scale = _scale.grown(
        inventory.scale, nodes=len(inventory.nodes), in_pools=_pool_checks.maximum(inventory), chosen=chosen
    )
    by_size = _size_table.settings(size=scale.size, without_pools=scale.without_pools, masters=len(masters))
    events = etcd if _separates_events(inventory, by_size) else ()
    without_binaries = {*_version.IMAGES, *_component_table.on_control_node()}
    binaries = {
        name: f"{programs}/{name}/{version}" for name, version in versions.items() if name not in without_binaries
    }
    network = _network.network(inventory, binaries=binaries)
    hosts = {
        host: _host(inventory, host, programs=programs, network=network, events=host in events)
        for host in inventory.hosts
    }
    return Topology(
        run=run,
        directory=directory,
        inventory_directory=inventory_directory,
        remote=remote or {},
        scale=plain(dataclasses.asdict(scale)),
        by_size=by_size,
        dns_port=inventory.dns_port,
        room_for_nodes=_cluster_checks.room_for_nodes(inventory),
        is_new=inventory.is_new,
        name=inventory.setting("cluster_name"),
        domain=inventory.setting("cluster_domain"),
        layout=STACKED if etcd == masters else EXTERNAL,
        versions=versions,
        named_versions=sorted(inventory.choice.named),
        recorded_versions=dict(inventory.choice.recorded),
        upgrade_versions={**versions, **inventory.choice.by_upgrade},
        upgrade_only=list(inventory.choice.only),
        packages=_versions.used(
            [*(host["kinds"] for host in hosts.values()), *([*own, *network["node_kinds"]] for own in pool_kinds)]
        ),
        binaries=binaries,
        images={
            name: image.references(versions[name], inventory.image_digests.get((name, versions[name]), ""))
            for name, image in _version.IMAGES.items()
        },
        further_images=_further_images.packages(_further_images.references(inventory)),
        components=[component.name for component in _component_table.components()],
        addons=_addon_table.recorded(inventory),
        implies_host_ports=_addon_table.implies_host_ports(inventory),
        cipher_suites=list(CIPHER_SUITES),
        flannel_store=network["store"],
        fixed_settings={
            "cluster_domain": inventory.setting("cluster_domain"),
            "cluster_pod_network": inventory.setting("cluster_pod_network"),
            "cluster_service_network": str(services),
            **_network.fixed_settings(inventory, network),
            "etcd-prefix in masters_api_server_flags": _etcd_prefix(inventory),
        },
        has_cloud_provider=inventory.setting("cluster_cloud_provider") == "external",
        hooks={name: path for name, path in inventory.setting("cluster_hooks").items() if path},
        pipeline={
            "json": inventory.setting("cluster_plan_json"),
            "markdown": inventory.setting("cluster_plan_markdown"),
            "fail_on_drift": inventory.setting("cluster_plan_fail_on_drift"),
            "approved": inventory.setting("cluster_plan_approved"),
        },
        pools={name: plain(dataclasses.asdict(pool)) for name, pool in _pool_checks.pools(inventory).items()},
        networks={"pods": inventory.setting("cluster_pod_network"), "services": str(services)},
        services={"api": str(services[1]), "dns": network["dns"][0]},
        api=_api(inventory, service=str(services[1])),
        hosts=hosts,
        network=network,
        leaving={
            host: {**_host(inventory, host, programs=programs, network=network), "kinds": list(kinds)}
            for host, kinds in inventory.leaving.items()
        },
        in_use=[host for host in inventory.hosts if host not in unused_spares],
        etcd=list(etcd),
        etcd_urls={host: _url(inventory, host, _ports.ETCD_CLIENT) for host in etcd},
        etcd_initial_cluster=",".join(f"{host}={_url(inventory, host, _ports.ETCD_PEER)}" for host in etcd),
        etcd_events_urls={host: _url(inventory, host, _ports.EVENTS_CLIENT) for host in events},
        etcd_events_initial_cluster=",".join(f"{host}={_url(inventory, host, _ports.EVENTS_PEER)}" for host in events),
        etcd_spares=list(inventory.etcd_spares),
        etcd_replaced=dict(inventory.etcd_replaced),
        expelled={one.host: str(one) for one in inventory.expulsions},
        has_found_addresses=bool(inventory.found_addresses),
        masters=list(masters),
        workers=list(inventory.workers),
        nodes=list(inventory.nodes),
    )


def _separates_events(inventory: Inventory, by_size: Mapping[str, Any]) -> bool:
    """Whether the hosts of etcd run a second one for Events."""
    chosen: str = inventory.setting("cluster_events_store")
    if chosen == "auto" and inventory.scale.events_by_size and not _cluster_checks.masters_with_overrides(inventory):
        chosen = by_size["cluster_events_store"]
    return chosen == "separate"


def _etcd_prefix(inventory: Inventory) -> str:
    """Where etcd has the objects. With another prefix, the cluster would look empty."""
    prefixes = {
        inventory.of(host, "masters_api_server_flags", {}).get("etcd-prefix") or "/registry"
        for host in inventory.masters
    }
    return ", ".join(sorted(map(str, prefixes)))


def _outside(inventory: Inventory, host: str) -> str:
    """The public address or DNS name of a host. A name without a dot is taken as an alias that only SSH knows."""
    connection = inventory.connection(host).lower()
    usable = not address_problem(connection) or (is_domain(connection) and "." in connection)
    return connection if usable and connection != inventory.address(host) else ""


def _api(inventory: Inventory, *, service: str) -> Api:
    port = inventory.setting("cluster_api_port")
    balanced = inventory.setting("cluster_api_balanced")
    virtual = inventory.setting("cluster_api_virtual_address")
    text = inventory.setting("cluster_api_endpoint") or (virtual and f"{virtual}:{port}")
    parsed = endpoint(text)
    outside = [name for host in inventory.masters if (name := _outside(inventory, host))]
    extra_names = [
        *inventory.setting("cluster_api_names"),
        *([parsed[0]] if parsed else []),
        *outside,
        *([virtual] if virtual else []),
    ]
    cluster = (
        "kubernetes",
        "kubernetes.default",
        "kubernetes.default.svc",
        f"kubernetes.default.svc.{inventory.setting('cluster_domain')}",
    )
    first = inventory.masters[0]
    public_endpoint = text or f"{_outside(inventory, first) or inventory.address(first)}:{port}"
    return Api(
        port=port,
        local=f"https://{LOOPBACK}:{inventory.setting('cluster_api_local_port')}" if balanced else f"https://{text}",
        balanced=balanced,
        endpoint=f"https://{public_endpoint}",
        has_own_endpoint=bool(text),
        virtual_address=virtual,
        virtual_router_id=inventory.setting("cluster_api_virtual_router_id")
        or int(virtual.rpartition(".")[2] or 0)
        or 255,
        servers={host: f"https://{inventory.address(host)}:{port}" for host in inventory.masters},
        names=sorted({*cluster, "localhost", *(name for name in extra_names if not address(name))}),
        addresses=sorted(
            {LOOPBACK, service, *(name for name in extra_names if address(name))}, key=ipaddress.IPv4Address
        ),
    )


def _url(inventory: Inventory, host: str, port: int) -> str:
    return f"https://{inventory.address(host)}:{port}"


def _host(inventory: Inventory, host: str, *, programs: str, network: Network, events: bool = False) -> Host:
    member, master, worker = host in inventory.etcd, host in inventory.masters, inventory.is_worker(host)
    kinds = {
        "etcd": member,
        "etcd_events": events,
        "etcd_spare": host in inventory.etcd_spares,
        "master": master,
        "node": master or worker,
        "worker": worker,
        **{
            option: (master or worker or member) and bool(inventory.of(host, option, False))
            for option in _component_table.options()
        },
        "metrics_server": master and bool(inventory.of(host, "addons_metrics_server", False)),
        **dict.fromkeys(_addon_table.kinds(inventory), master or worker),
        "pool_approver": master and bool(inventory.of(host, "cluster_pools", {})),
        **{
            name: (master or worker) and inventory.option(host, "container_runtime_name") == name
            for name in _component_table.RUNTIMES
        },
        _component_table.STATIC_CONTAINERD: (master or worker)
        and bool(inventory.of(host, "container_runtime_static", False)),
        **dict.fromkeys(_network.kinds(inventory, host, network), master or worker),
    }
    taints = list(inventory.of(host, "node_taints", []))
    if master and not worker and CONTROL_PLANE_TAINT not in taints:
        taints.append(CONTROL_PLANE_TAINT)
    return Host(
        name=node_name(host),
        address=inventory.address(host),
        address_ipv6=str(ipv6_address(inventory.of(host, "node_address_ipv6", "")) or "")
        if network["pods"][1:]
        else "",
        address_is_set=bool(inventory.of(host, "node_address", "")),
        outside=_outside(inventory, host),
        peer_url=_url(inventory, host, _ports.ETCD_PEER),
        kinds=[kind for kind, applies in kinds.items() if applies],
        zone=inventory.of(host, "node_zone", ""),
        region=inventory.of(host, "node_region", ""),
        labels=dict(inventory.of(host, "node_labels", {})),
        taints=taints,
        requirements=Requirements(
            clock_skew=inventory.option(host, "node_clock_skew"),
            free_space=inventory.option(host, "node_free_space"),
            features=list(inventory.option(host, "node_features") or ()),
            cgroup_v1=(inventory.option(host, "workers_kubelet_config") or {}).get("failCgroupV1") is False,
            firewall_configured=inventory.option(host, "node_firewall_networks") is not None,
            allows_selinux=inventory.of(host, "node_allow_selinux_enforcing", False),
        ),
        expects=Expectations(
            modules=list(inventory.option(host, "node_modules") or ()) if master or worker else [],
            programs_directory=programs,
            abilities=_network.abilities(inventory, host, network) if master or worker else {},
            moved_ports=_moved_ports(inventory, host, network),
            own_resolver="resolvConf" in inventory.of(host, "workers_kubelet_config", {}),
            own_programs=inventory.of(host, "artifacts_source", "") == "directory"
            or "containerd" in inventory.of(host, "artifacts_extra", {}),
        ),
    )


def _moved_ports(inventory: Inventory, host: str, network: Network) -> list[int]:
    moved = {port for port, (variable, key) in _ports.MOVABLE.items() if key in inventory.of(host, variable, {})}
    return sorted(moved | _network.PLUGINS[network["plugin"]].moved_ports(inventory, host))
