# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: recognizes the groups and settings of Kubespray, k3s-ansible, kubeasz and kubeadm."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ....module_utils._names import parse_ipv4_address, to_node_name
from ....module_utils._problem import Problem, show, show_hosts
from .._model import Inventory


def _invert(table: Mapping[str, str]) -> dict[str, str]:
    """Turn C({"a": "x y"}) into C({"x": "a", "y": "a"})."""
    inverted = {}
    for key, names in table.items():
        for name in names.split():
            inverted[name] = key
    return inverted


GROUPS = _invert(
    {
        "masters": "control_plane controlplane kube_control_plane kube_master kube_masters",
        "workers": "kube_node kube_nodes",
        "etcd": "etcd_members k8s_etcd kube_etcd",
    }
)
"""Groups that mean one of ours in every inventory."""

COMMON_GROUPS = _invert(
    {
        "masters": "control_planes controller controllers cp k3s_server k8s_control_plane k8s_master k8s_masters master_nodes server servers",
        "workers": "agent agents k3s_agent k8s_node k8s_nodes k8s_worker k8s_workers kube_worker kube_workers minions node nodes worker_nodes",
    }
)
"""Groups that mean one of ours only if that one is empty. Inventories have them for other hosts too."""

VARIABLES = _invert(
    {
        "cluster_api_endpoint": "apiserver_endpoint apiserver_loadbalancer_domain_name control_plane_endpoint loadbalancer_apiserver",
        "cluster_api_names": "MASTER_CERT_HOSTS apiserver_cert_extra_sans supplementary_addresses_in_ssl_keys",
        "cluster_api_port": "SECURE_PORT apiserver_port kube_apiserver_port",
        "cluster_api_virtual_address": "kube_vip_address",
        "cluster_domain": "CLUSTER_DNS_DOMAIN cluster_dns_domain",
        "cluster_kube_proxy": "kube_proxy_remove",
        "cluster_name": "CLUSTER_NAME k8s_cluster_name kubernetes_cluster_name",
        "cluster_network": "CLUSTER_NETWORK kube_network_plugin",
        "cluster_network_policy": "enable_network_policy",
        "cluster_pod_network_ipv6": "enable_dual_stack_networks ipv6_stack",
        "cluster_pod_network": "CLUSTER_CIDR cluster_cidr cluster_pod_cidr cluster_pod_subnet k8s_pod_network kube_pods_subnet "
        "kubernetes_pod_network pod_cidr pod_network pod_network_cidr pod_subnet",
        "cluster_service_network": "SERVICE_CIDR cluster_service_cidr cluster_service_subnet kube_service_addresses service_cidr service_subnet",
        "cluster_version": "K8S_VER cluster_kubernetes_version k3s_version k8s_version kube_version kubernetes_version rke2_version",
        "container_runtime_name": "CONTAINER_RUNTIME container_manager container_runtime",
        "container_runtime_registries": "INSECURE_REG containerd_registries containerd_registries_mirrors registries_config_yaml",
        "etcd_data_directory": "ETCD_DATA_DIR etcd_data_dir",
        "etcd_log_directory": "ETCD_WAL_DIR etcd_wal_dir",
        "etcd_quota_bytes": "etcd_quota_backend_bytes",
        "flannel_backend": "FLANNEL_BACKEND flannel_backend_type",
        "masters_admission_plugins": "kube_apiserver_enable_admission_plugins",
        "masters_api_server_flags": "NODE_PORT_RANGE apiserver_extra_args extra_server_args kube_apiserver_feature_gates "
        "kube_apiserver_node_port_range kube_feature_gates kube_kubeadm_apiserver_extra_args server_config_yaml",
        "masters_authentication_config": "kube_oidc_url",
        "masters_controller_manager_flags": "NODE_CIDR_LEN kube_kubeadm_controller_extra_args kube_network_node_prefix",
        "masters_scheduler_flags": "kube_kubeadm_scheduler_extra_args",
        "workers_kube_proxy_mode": "PROXY_MODE kube_proxy_mode",
        "workers_kubelet_config": "MAX_PODS kubelet_config_extra_args kubelet_feature_gates kubelet_max_pods",
        "workers_kubelet_flags": "agent_config_yaml extra_agent_args kubelet_custom_flags kubelet_extra_args",
    }
)
COMMON_VARIABLES = _invert(
    {
        "cluster_api_endpoint": "api_endpoint",
        "cluster_api_port": "api_port",
        "cluster_domain": "dns_domain",
        "cluster_versions": "containerd_version etcd_version flannel_version",
    }
)
"""Variables that mean one of ours only on a host in one of C(INSTALLER_GROUPS).

Other inventories have them for other things.
"""
INSTALLER_GROUPS = frozenset(("k3s_cluster", "kube_control_plane", "kube_master", "kube_node"))

FAMILIES = {
    r"(kube|system)_(\w+_)?reserved(_cgroups\w*)?|(KUBE|SYS)_RESERVED_ENABLED|eviction_hard\w*": "workers_kubelet_config",
    r"kubelet_\w*custom_flags|KUBELET_ROOT_DIR": "workers_kubelet_flags",
    r"kubelet_\w+|kube_read_only_port|POD_MAX_PIDS": "workers_kubelet_config",
    r"kube_proxy_\w+": "workers_kube_proxy_config",
    r"kube_oidc_\w+": "masters_authentication_config",
    r"kube_pod_security_\w+": "masters_pod_security_level",
    r"kube_apiserver_\w+|kube_api_runtime_config|event_ttl_duration|audit_log_max(age|backups|size)": "masters_api_server_flags",
    r"kube_controller_\w+": "masters_controller_manager_flags",
    r"kube_scheduler_\w+": "masters_scheduler_config",
    r"additional_sysctl": "node_sysctls",
    r"containerd_(storage_dir|snapshotter|extra_args)": "container_runtime_config",
    r"containerd_registry_auth": "container_runtime_registries",
    r"ingress_nginx_enabled": "addons_ingress",
    r"local_path_provisioner_enabled": "addons_storage",
    r"metallb_enabled": "addons_load_balancer_addresses",
    r"metrics_server_enabled": "addons_metrics_server",
}
"""Further settings, by a pattern of their names. The first match counts.

They give only a warning. A pattern may match a variable of the user, and a cluster can get them later.
"""
_ANY_FAMILY = re.compile("|".join(FAMILIES))

UNSUPPORTED_SETTINGS = _invert(
    {
        "a node is named after its host in the inventory": "k8s_nodename kube_override_hostname",
    }
)
"""Settings that the collection does not have, each with what it does instead."""

HARMLESS_VALUES = _invert(
    {
        "110": "MAX_PODS kubelet_max_pods",
        "24": "NODE_CIDR_LEN kube_network_node_prefix",
        "30000-32767": "NODE_PORT_RANGE kube_apiserver_node_port_range",
        "false": "enable_dual_stack_networks enable_network_policy ipv6_stack kube_proxy_remove",
        "flannel": "CLUSTER_NETWORK kube_network_plugin",
        "podman": "container_runtime",
    }
)
"""Values that ask for what is built anyway, or that cannot be meant for Kubernetes."""

ADDRESSES = ("ip", "access_ip")
NAMES = frozenset((*VARIABLES, *UNSUPPORTED_SETTINGS, *ADDRESSES))

FOREIGN_REMEDY = "If it belongs to something else, add it to cluster_foreign_variables"


def is_setting(name: str, *, groups: Collection[str]) -> bool:
    """Return whether a variable of a host in these groups is a setting of another installer."""
    if name in COMMON_VARIABLES:
        return not INSTALLER_GROUPS.isdisjoint(groups)
    return name in NAMES or _is_of_family(name)


def _is_of_family(name: str) -> bool:
    return name not in NAMES and _ANY_FAMILY.fullmatch(name) is not None


def find_problems(
    inventory: Inventory, *, found: Mapping[str, Mapping[str, Any]], given: Mapping[str, Collection[str]]
) -> Iterator[Problem]:
    """Report settings of other installers that ask for another cluster than the one that would be built.

    Args:
        inventory: the inventory.
        found: for each host, its settings of other installers.
        given: for each host, the names of our variables that it sets. Whoever sets ours, for any host, knows about the
            other one.
    """
    configured = set().union(*given.values())
    for host in inventory.hosts:
        for name, value in found.get(host, {}).items():
            if name in ADDRESSES:
                if "node_address" not in given[host]:
                    yield from _check_address(inventory, host, name=name, value=value)
            elif not _is_of_family(name) and _find_equivalent(name) not in configured:
                yield from _check_setting(inventory, host, name=name, value=value)


def find_warnings(*, found: Mapping[str, Mapping[str, Any]], given: Mapping[str, Collection[str]]) -> list[str]:
    """Warn about the settings of C(FAMILIES) that are not off. The arguments are those of L(find_problems)."""
    configured = set().union(*given.values())
    names: set[str] = set()
    for settings in found.values():
        names.update(name for name, value in settings.items() if value and str(value).lower() not in ("false", "no"))
    names_by_equivalent: dict[str, list[str]] = {}
    for name in filter(_is_of_family, sorted(names)):
        equivalent = next(ours for pattern, ours in FAMILIES.items() if re.fullmatch(pattern, name))
        names_by_equivalent.setdefault(equivalent, []).append(name)
    return [
        f"{show_hosts(ignored)}: settings of another installer have no effect. Set {equivalent} instead. {FOREIGN_REMEDY}."
        for equivalent, ignored in names_by_equivalent.items()
        if equivalent not in configured
    ]


def asks_for_iptables(found: Mapping[str, Mapping[str, Any]]) -> bool:
    """Return whether a host has this mode of kube-proxy in the setting of another installer.

    A new cluster then gets it.
    """
    for settings in found.values():
        for name, value in settings.items():
            if VARIABLES.get(name) == "workers_kube_proxy_mode" and value == "iptables":
                return True
    return False


def _find_equivalent(name: str) -> str:
    """Return the variable of this collection for a setting of another installer; empty if there is none."""
    return VARIABLES.get(name) or COMMON_VARIABLES.get(name, "")


def _check_address(inventory: Inventory, host: str, *, name: str, value: Any) -> Iterator[Problem]:
    if parse_ipv4_address(str(value)) and value != inventory.get_address(host):
        yield Problem(
            hosts=(host,),
            what=f"{name} is {show(value)} and would have no effect: the node could get another address",
            remedy=f'Set node_address to the address that the other nodes use, such as node_address: "{{{{ {name} }}}}". {FOREIGN_REMEDY}',
        )


def _check_setting(inventory: Inventory, host: str, *, name: str, value: Any) -> Iterator[Problem]:
    if value in (None, "", [], {}) or _is_harmless(inventory, host, name=name, value=value):
        return
    what = f"{name} is a setting of another installer and would have no effect"
    if equivalent := _find_equivalent(name):
        yield Problem(hosts=(host,), what=what, remedy=f"Set {equivalent} instead. {FOREIGN_REMEDY}")
    else:
        yield Problem(
            hosts=(host,), what=f"{what}: {UNSUPPORTED_SETTINGS[name]}", remedy=f"Remove it. {FOREIGN_REMEDY}"
        )


def _is_harmless(inventory: Inventory, host: str, *, name: str, value: Any) -> bool:
    """Return whether the cluster is as this setting asks."""
    if name in ("k8s_nodename", "kube_override_hostname"):
        return to_node_name(str(value)) == to_node_name(host)
    if name == "kube_vip_address":
        return str(inventory.get_variable(host, "cluster_api_endpoint", "")).rpartition(":")[0] == value
    if name == "api_endpoint":
        return any(
            value in (master, inventory.get_connection(master), inventory.get_address(master))
            for master in inventory.masters
        )
    equivalent = _find_equivalent(name)
    if equivalent == "workers_kube_proxy_mode":
        return str(value) == ("nftables" if inventory.scale.nftables else "iptables")
    default = inventory.defaults.get(equivalent, inventory.host_defaults.get(equivalent))
    # A version may start with v, and a domain may end with a dot.
    normalized = str(value).lower().removeprefix("v").removesuffix(".")
    is_default_backend = default == {"Type": value}
    return normalized in (HARMLESS_VALUES.get(name), str(default)) or is_default_backend
