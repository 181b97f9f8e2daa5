# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the settings that cannot change before adopt_finish.

Running pods or the rollback depend on them. Each is written as a variable, followed by the keys that lead to it.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .....module_utils._adoption import _survey_model
from .....module_utils._adoption._model import ENCRYPTION_SETTING
from .....module_utils._problem import show
from ...._common._facts._cluster_topology import Topology
from ...._common._formats._unit_arguments import format_scalar
from . import _containerd, _user_inventory, _values

HOST_KINDS = ("etcd", "etcd_events", "master", "node", "worker")
_RUNC_OPTIONS = ("plugins", _containerd.RUNTIME_PLUGIN, "containerd", "runtimes", "runc", "options")
NODE_SETTINGS = (
    ("cluster_kube_proxy",),
    ("container_runtime_name",),
    ("container_runtime_config", "root"),
    ("container_runtime_config", "state"),
    ("container_runtime_config", "plugins", _containerd.IMAGES_PLUGIN, "snapshotter"),
    ("container_runtime_config", *_RUNC_OPTIONS, "SystemdCgroup"),
    ("workers_kubelet_config", "cgroupDriver"),
    ("workers_kubelet_config", "cgroupRoot"),
    ("workers_kubelet_config", "cpuManagerPolicy"),
    ("workers_kubelet_config", "memoryManagerPolicy"),
    ("workers_kubelet_config", "staticPodPath"),
    ("workers_kubelet_flags", "root-dir"),
    ("workers_kubelet_flags", "cpu-manager-policy"),
    ("workers_kubelet_flags", "memory-manager-policy"),
    ("workers_kube_proxy_mode",),
    ("workers_kube_proxy_config", "mode"),
    ("flannel_mode",),
    ("flannel_backend", "Type"),
    ("flannel_backend", "VNI"),
    ("flannel_backend", "Port"),
)
MASTER_SETTINGS = (
    ("addons_coredns_port",),
    ("etcd_data_directory",),
    ("etcd_log_directory",),
    ("etcd_flags", "name"),
    ("etcd_flags", "data-dir"),
    ("etcd_flags", "wal-dir"),
    (ENCRYPTION_SETTING,),
    ("masters_encrypted_resources",),
    ("masters_api_server_flags", "service-account-issuer"),
    ("masters_api_server_flags", "api-audiences"),
    ("masters_api_server_flags", "etcd-servers-overrides"),
    ("masters_api_server_flags", _survey_model.ENCRYPTION),
)


def collect_settings(*, host: str, topology: Topology, variables: Mapping[str, Any]) -> dict[str, str]:
    """Return the frozen settings of a host by their names in messages. Hosts store these names, so they must stay."""
    host_topology = topology["hosts"][host]
    settings = {
        **topology["fixed_settings"],
        "the version of kubernetes": topology["versions"]["kubernetes"],
        "the version of etcd": topology["versions"]["etcd"],
        "the version of containerd": topology["versions"]["containerd"],
        "the role of the host": [kind for kind in HOST_KINDS if kind in host_topology["kinds"]],
        "node_address": host_topology["address"],
        "node_address_ipv6": host_topology["address_ipv6"],
        "cluster_api_port": topology["api"]["port"],
        "cluster_api_virtual_address": topology["api"]["virtual_address"],
        "cluster_network": topology["network"]["plugin"],
        "cluster_network_policy": topology["network"]["policy"],
        "cluster_pools": sorted(topology["pools"]),
        "flannel_store": topology["flannel_store"],
    }
    paths: list[tuple[str, ...]] = list(NODE_SETTINGS)
    if "master" in host_topology["kinds"]:
        paths += MASTER_SETTINGS
    for variable, *keys in paths:
        name = f"{keys[-1]} in {variable}" if keys else variable
        value = _user_inventory.read_variable(variables, variable)
        settings[name] = _values.get_nested(value, *keys)
    return {name: "" if value is None else format_scalar(value) for name, value in settings.items()}


def find_differences(
    recorded: Mapping[str, Any], *, host: str, topology: Topology, variables: Mapping[str, Any], finishes: bool = False
) -> list[str]:
    """Return a sentence for each frozen setting that the inventory changes.

    C(recorded) comes from the host, so it may be anything. C(finishes) is true in adopt_finish, which turns the
    encryption on. Until then, an inventory that does not name it leaves it off.
    """
    if host not in topology["hosts"]:
        return [f"{host} is missing in the inventory, but no host can leave before adopt_finish."]
    differences = []
    for name, value in collect_settings(host=host, topology=topology, variables=variables).items():
        recorded_value = _values.get_nested(recorded, name)
        if not isinstance(recorded_value, str):
            return [f"The record of the adoption on {host} is damaged: it lacks settings of the cluster."]
        if (name, recorded_value) == (ENCRYPTION_SETTING, "false") and (finishes or variables.get(name) is None):
            continue
        if value != recorded_value:
            differences.append(
                f"On {host}, {name} is {_format_value(value)} in the inventory, "
                f"but has to be {_format_value(recorded_value)} until adopt_finish."
            )
    return differences


def _format_value(value: str) -> str:
    return show(value) if value else "unset"
