# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the settings that cannot change before adopt_finish, because running pods or the way back need them."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _survey_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _containerd,
    _given,
    _values,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats._unit_arguments import scalar

KINDS = ("etcd", "etcd_events", "master", "node", "worker")
OF_NODES = (
    ("cluster_kube_proxy",),
    ("container_runtime_name",),
    ("container_runtime_config", "root"),
    ("container_runtime_config", "state"),
    ("container_runtime_config", "plugins", _containerd.IMAGES, "snapshotter"),
    ("container_runtime_config", "plugins", _containerd.RUNTIME, "containerd", "runtimes", "runc", "options", "SystemdCgroup"),
    *(
        ("workers_kubelet_config", key)
        for key in ("cgroupDriver", "cgroupRoot", "cpuManagerPolicy", "memoryManagerPolicy", "staticPodPath")
    ),
    *(("workers_kubelet_flags", key) for key in ("root-dir", "cpu-manager-policy", "memory-manager-policy")),
    ("workers_kube_proxy_mode",),
    ("workers_kube_proxy_config", "mode"),
    ("flannel_mode",),
    *(("flannel_backend", key) for key in ("Type", "VNI", "Port")),
)
OF_MASTERS = (
    ("addons_coredns_port",),
    ("etcd_data_directory",),
    ("etcd_log_directory",),
    *(("etcd_flags", key) for key in ("name", "data-dir", "wal-dir")),
    ("masters_encryption",),
    ("masters_encrypted_resources",),
    *(
        ("masters_api_server_flags", key)
        for key in ("service-account-issuer", "api-audiences", "etcd-servers-overrides", _survey_model.ENCRYPTION)
    ),
)


def settings(*, host: str, topology: Topology, variables: Mapping[str, Any]) -> dict[str, str]:
    """The fixed settings of a host, by their names in messages. Hosts store the result, so the names must stay."""
    own = topology["hosts"][host]
    found = {
        **topology["fixed_settings"],
        **{f"the version of {package}": topology["versions"][package] for package in ("kubernetes", "etcd", "containerd")},
        "the role of the host": [kind for kind in KINDS if kind in own["kinds"]],
        "node_address": own["address"],
        "node_address_ipv6": own["address_ipv6"],
        "cluster_api_port": topology["api"]["port"],
        "cluster_api_virtual_address": topology["api"]["virtual_address"],
        "cluster_network": topology["network"]["plugin"],
        "cluster_network_policy": topology["network"]["policy"],
        "cluster_pools": sorted(topology["pools"]),
        "flannel_store": topology["flannel_store"],
    }
    for name, *path in (*OF_NODES, *(OF_MASTERS if "master" in own["kinds"] else ())):
        found[f"{path[-1]} in {name}" if path else name] = _values.at(_given.value(variables, name), *path)
    return {name: "" if value is None else scalar(value) for name, value in found.items()}


def differences(fixed: Mapping[str, Any], *, host: str, topology: Topology, variables: Mapping[str, Any]) -> list[str]:
    """One sentence for each fixed setting that the inventory changes. C(fixed) comes from the host, so it may be anything."""
    if host not in topology["hosts"]:
        return [f"{host} is missing in the inventory, but no host can leave before adopt_finish."]
    now = settings(host=host, topology=topology, variables=variables)
    if not all(isinstance(_values.at(fixed, name), str) for name in now):
        return [f"The record of the adoption on {host} is damaged: it lacks settings of the cluster."]
    return [
        f"On {host}, {name} is {_shown(value)} in the inventory, but has to be {_shown(fixed[name])} until adopt_finish."
        for name, value in now.items()
        if value != fixed[name]
    ]


def _shown(value: str) -> str:
    return show(value) if value else "unset"
