"""Facts of an example cluster, for the tests of this directory: three masters with etcd, and workers in three zones."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status._model import (
    ApiServerState,
    ApiState,
    CertificateExpiry,
    ClusterFacts,
    EtcdState,
    HostState,
    MemberState,
    NodeState,
    SystemWorkload,
)
from tests.observations import NETWORK

NOW = 1_800_000_000.0  # 2027-01-15 08:00 UTC
DAY = 86400.0
MASTERS = ("m1", "m2", "m3")
PACKAGES = _component_table.get_component_packages()
VERSIONS = {**_component_table.versions("1.37"), "kubernetes": "1.37.1", "etcd": "3.7.3"}


def topology(workers: int = 3, *, external: bool = False, **changes: Any) -> dict[str, Any]:
    """The parts of cluster_topology that the status needs."""
    members = ("e1", "e2", "e3") if external else MASTERS
    kinds: dict[str, list[str]] = {name: ["etcd"] for name in members}
    for name in MASTERS:
        kinds.setdefault(name, []).extend(["master", "node", "containerd"])
    names = [f"w{number}" for number in range(1, workers + 1)]
    kinds |= {name: ["node", "worker", "containerd"] for name in names}
    hosts = {
        name: {
            "kinds": kinds[name],
            "address": f"192.0.2.{number % 256}",
            "zone": "abc"[number % 3],
            "taints": [],
            "requirements": {"clock_skew": 5.0},
        }
        for number, name in enumerate(kinds)
    }
    return {
        "name": "production",
        "api": {"balanced": True, "virtual_address": ""},
        "network": NETWORK,
        "services": {"dns": "10.96.0.10"},
        "versions": VERSIONS,
        "recorded_versions": VERSIONS,
        "scale": {"node_protection": True},
        "sandbox": {"is_strict": True},
        "upgrade_versions": VERSIONS,
        "packages": [],  # so that the notes do not follow the defaults
        "hosts": hosts,
        "in_use": [*hosts],
        "etcd": [*members],
        "etcd_replaced": {},
        "pools": {},
        "has_cloud_provider": False,
        "fixed_settings": {},
        "masters": [*MASTERS],
        "workers": names,
        "nodes": [*MASTERS, *names],
        **changes,
    }


def host(kinds: list[str], **changes: Any) -> HostState:
    """A host on which all components run."""
    units = dict.fromkeys(_component_table.list_host_components(kinds), "active")
    return HostState(
        **{
            "units": units,
            "versions": {unit: VERSIONS[PACKAGES[unit]] for unit in units if unit in PACKAGES},
            "certificates": (CertificateExpiry("kubelet" if "node" in kinds else "etcd", NOW + 200 * DAY),),
            "keys": {"encryption": "1", "service_account": "2"} if "master" in kinds else {},
            "free": 5e9,
            **changes,
        },
    )


def facts(
    *,
    workers: int = 3,
    external: bool = False,
    wanted: Mapping[str, Any] | None = None,
    hosts: Mapping[str, Mapping[str, Any]] | None = None,
    members: Mapping[str, Mapping[str, Any]] | None = None,
    servers: Mapping[str, str] | None = None,
    nodes: Mapping[str, Mapping[str, Any]] | None = None,
    etcd: Mapping[str, Any] | None = None,
    api: Mapping[str, Any] | None = None,
    **changes: Any,
) -> ClusterFacts:
    """Facts of a healthy cluster, with changes.

    Args:
        workers: number of workers.
        external: whether etcd has hosts of its own.
        wanted: changes of the topology.
        hosts: changes of hosts.
        members: changes of members of etcd.
        servers: why API servers are not ready.
        nodes: changes of nodes.
        etcd: changes of the state of etcd.
        api: changes of what the API returned.
        changes: changes of the facts themselves.
    """
    wants = topology(workers, external=external, **(wanted or {}))
    entries = {
        name: MemberState(name, leader=name == wants["etcd"][0], version="3.7.3", size=50 << 20, quota=2 << 30)
        for name in wants["etcd"]
    }
    entries = {name: dataclasses.replace(one, **(members or {}).get(name, {})) for name, one in entries.items()}
    spare = sum(one.healthy for one in entries.values()) - 2
    found = {
        "servers": {
            name: ApiServerState("" if (servers or {}).get(name) else "1.37.1", (servers or {}).get(name, ""))
            for name in wants["masters"]
        },
        "nodes": {
            name: NodeState(**{"version": "1.37.1", "since": NOW - 9 * DAY, **(nodes or {}).get(name, {})})
            for name in wants["nodes"]
        },
        "addons": (SystemWorkload("Deployment", "coredns"),),
        **(api or {}),
    }
    return ClusterFacts(
        **{
            "now": NOW,
            "topology": wants,
            "hosts": {name: host(one["kinds"], **(hosts or {}).get(name, {})) for name, one in wants["hosts"].items()},
            "api": ApiState(**found),
            "etcd": EtcdState(**{"members": tuple(entries.values()), "spare": spare, **(etcd or {})}),
            "authorities": dict.fromkeys(("kubernetes", "etcd", "front_proxy"), NOW + 3000 * DAY),
            "snapshot": NOW - 3600,
            "backup": NOW - 3600,
            "backup_has_keys": True,
            **changes,
        }
    )


UNREACHABLE = {
    "problem": "No route to host",
    "unreachable": True,
    "units": {},
    "versions": {},
    "certificates": (),
    "keys": {},
}
