# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the network that an inventory chooses, and the kinds of hosts that follow from it."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ....module_utils import _component_table
from ....module_utils._artifacts._plan import CNI_DIRECTORY
from ....module_utils._host import _abilities
from ....module_utils._names import parse_ipv4_network
from ..._common._facts._cluster_topology import Network
from .._addon_table import EXTRA, is_enabled
from .._model import NONE, Inventory
from .._sizes._initial_defaults import DNS_PORT
from . import _isolation
from ._flannel_plugin import Flannel
from ._network_plugin import NetworkPlugin

PODS_IPV6 = "cluster_pod_network_ipv6"
SERVICES_IPV6 = "cluster_service_network_ipv6"
POLICY_KIND = "network_policy"
"""The kind of the nodes that enforce NetworkPolicies."""

PEER_NETWORKS = "flannel_peer_networks"
EVERYBODY = "0.0.0.0/0"
"""A node with this peer network does not filter VXLAN, so its kernel needs no nftables."""

EXEMPT_NAMESPACES = "flannel_exempt_namespaces"
EVERY_NAMESPACE = "*"
"""A node with this exempt namespace does not check the addresses of its pods."""

DNS_INDEX = 10  # by convention the DNS Service has the tenth address of the service network

IMPLICIT_FIXED_SETTINGS = {"cluster_network": "flannel", PODS_IPV6: "", SERVICES_IPV6: ""}
"""Settings that cannot change. Hosts record them only if they have another value than this."""

PLUGINS = {"flannel": Flannel(), NONE: NetworkPlugin()}
"""The values of cluster_network. Each but C(none) has a role of its name."""

SETTINGS_FILE = "/etc/kubernetes/cluster.json"
FIXED_SETTINGS_FILES = (SETTINGS_FILE, *(path for plugin in PLUGINS.values() for path in plugin.contents))
"""The files in which a node has the settings that cannot change."""

CNI_CHART = r"(.*/)?(antrea|calico|cilium|flannel|kube-ovn|kube-router|tigera-operator)(-v?\d[^/]*|\.tgz)?/?"
"""The names, addresses and paths of the charts whose add-ons need no C(network: true)."""


def get_plugin(inventory: Inventory) -> NetworkPlugin:
    return PLUGINS[inventory.get_setting("cluster_network")]


def build_network(inventory: Inventory, *, binaries: Mapping[str, str]) -> Network:
    """Build the network part of the topology from an inventory that has no errors."""
    plugin_name = inventory.get_setting("cluster_network")
    plugin = PLUGINS[plugin_name]
    policy = inventory.get_setting("cluster_network_policy")
    pods = _parse_networks(inventory, "cluster_pod_network", PODS_IPV6)
    services = _parse_networks(inventory, "cluster_service_network", SERVICES_IPV6)
    store = plugin.get_store(inventory)
    is_own = plugin_name == NONE

    node_kinds = []
    pki_kinds = []
    components = list(_component_table.list_role_components(plugin_name))
    if is_own:
        node_kinds.append(_component_table.OWN_NETWORK)
    if inventory.get_setting("cluster_kube_proxy"):
        pki_kinds.append("kube_proxy")
    else:
        node_kinds.append(_component_table.OWN_PROXY)
    if policy == "enforce" or (policy == "auto" and inventory.scale.policies and not is_own):
        node_kinds.append(POLICY_KIND)
        components.append(_component_table.POLICY_ENGINE)
    if plugin.has_vxlan(inventory):
        node_kinds.append(_component_table.VXLAN_FILTER)
    if not is_own:
        node_kinds.append(_component_table.SOURCE_CHECK)
    if _isolation.is_enforced(inventory):
        node_kinds.append(_isolation.KIND)
    if store:
        pki_kinds.append(f"{plugin_name}_{store}")
    package_directories = [binaries[name] for name in ("cni_plugins", *plugin.packages)]

    return Network(
        plugin=plugin_name,
        is_own=is_own,
        addons=list_network_addons(inventory) if is_own else [],
        store=store,
        components=components,
        pki_kinds=pki_kinds,
        cni_directories=[*package_directories, CNI_DIRECTORY],
        ready_path=plugin.ready_path,
        pods=[str(cidr) for cidr in pods],
        services=[str(cidr) for cidr in services],
        dns=[str(cidr[DNS_INDEX]) for cidr in services],
        proxy_mode="nftables" if inventory.scale.nftables else "iptables",
        plugin_mode="nftables" if inventory.scale.flannel_nftables else "iptables",
        policy=policy,
        policy_fails_open=inventory.get_setting("cluster_network_policy_failure") == "open",
        node_kinds=node_kinds,
        tunnel_addresses=_list_tunnel_addresses(inventory),
    )


def _list_tunnel_addresses(inventory: Inventory) -> list[str]:
    """Return both addresses of each node that announces another one than it sends from."""
    addresses = set()
    for node in inventory.nodes:
        announced = inventory.get_flags(node, "flannel_flags").get("public-ip")
        if announced:
            addresses.update([str(announced), inventory.get_address(node)])
    # An address that is not detected yet is empty. flanneld itself refuses other values.
    return sorted(address for address in addresses if parse_ipv4_network(f"{address}/32"))


def list_network_addons(inventory: Inventory, *, by_chart: bool = True) -> list[str]:
    """Return the enabled entries of addons_extra that are the CNI. They may not have been checked yet."""
    extra = inventory.get_variable(inventory.masters[0], EXTRA, {}) if inventory.masters else {}
    if not isinstance(extra, Mapping):
        return []
    return [str(name) for name, entry in extra.items() if is_enabled(entry) and _is_network(entry, by_chart=by_chart)]


def _is_network(entry: Mapping[str, Any], *, by_chart: bool) -> bool:
    if entry.get("network") not in (None, ""):
        return bool(boolean(str(entry["network"]), strict=False))
    return by_chart and bool(re.fullmatch(CNI_CHART, str(entry.get("chart"))))


def _parse_networks(inventory: Inventory, *variables: str) -> list[ipaddress.IPv4Network | ipaddress.IPv6Network]:
    texts = [inventory.get_setting(variable) for variable in variables]
    return [ipaddress.ip_network(text) for text in texts if text]


def collect_fixed_settings(inventory: Inventory, cluster_network: Network) -> dict[str, str]:
    """Return the network settings that nodes record, because they cannot change in an existing cluster."""
    values = {
        "cluster_network": cluster_network["plugin"],
        PODS_IPV6: "".join(cluster_network["pods"][1:]),
        SERVICES_IPV6: "".join(cluster_network["services"][1:]),
    }
    settings = {name: value for name, value in values.items() if value != IMPLICIT_FIXED_SETTINGS[name]}
    settings.update(PLUGINS[cluster_network["plugin"]].collect_fixed_settings(inventory))
    return settings


def list_node_kinds(inventory: Inventory, node: str, cluster_network: Network) -> list[str]:
    """Return the kinds of a master or worker."""
    node_kinds = [
        kind for kind in cluster_network["node_kinds"] if kind != POLICY_KIND or not _ignores_policy(inventory, node)
    ]
    node_kinds = apply_exemptions(
        node_kinds,
        peer_networks=inventory.get_variable(node, PEER_NETWORKS, []),
        namespaces=inventory.get_variable(node, EXEMPT_NAMESPACES, []),
    )
    if node in inventory.masters:
        if _prefers_local_etcd(inventory, node):
            node_kinds.append("etcd_balancer")
        if inventory.get_variable(node, "cluster_api_virtual_address", ""):
            node_kinds.append("virtual_address")
    return node_kinds


def apply_exemptions(kinds: Sequence[str], *, peer_networks: Sequence[str], namespaces: Sequence[str]) -> list[str]:
    """Return the kinds of a node, without those of the filters from which everybody is exempt."""
    is_off = {
        _component_table.VXLAN_FILTER: EVERYBODY in peer_networks,
        _component_table.SOURCE_CHECK: EVERY_NAMESPACE in namespaces,
    }
    return [kind for kind in kinds if not is_off.get(kind)]


def list_kernel_requirements(inventory: Inventory, node: str, cluster_network: Network) -> dict[str, bool]:
    """Return the kernel features to probe on a node, each with whether the node needs it.

    The features that it does not need decide the defaults of a new cluster, and whether another one begins to enforce
    NetworkPolicies.
    """
    proxy_config = inventory.get_variable(node, "workers_kube_proxy_config", {})
    mode = proxy_config.get("mode") or inventory.get_variable(node, "workers_kube_proxy_mode", "auto")
    if mode == "auto" and inventory.is_new and inventory.asks_for_iptables:
        mode = "iptables"
    needed = PLUGINS[cluster_network["plugin"]].list_kernel_requirements(
        inventory, node, by_default=cluster_network["plugin_mode"]
    )
    if _component_table.OWN_PROXY not in cluster_network["node_kinds"]:
        possible = (_abilities.IPTABLES, _abilities.NFTABLES) if mode == "auto" else (mode,)
        for proxy_mode in _abilities.PROXY_MODES:
            if proxy_mode in possible:
                needed[proxy_mode] = proxy_mode in (mode, cluster_network["proxy_mode"])
    node_kinds = list_node_kinds(inventory, node, cluster_network)
    if _component_table.VXLAN_FILTER in node_kinds:
        needed[_abilities.POD_FIREWALL] = True
    if _component_table.SOURCE_CHECK in node_kinds:
        needed[_abilities.SOURCE_CHECK] = True
    if not _ignores_policy(inventory, node) and cluster_network["policy"] in ("auto", "enforce"):
        needed[_abilities.POLICIES] = POLICY_KIND in cluster_network["node_kinds"]
    if _isolation.is_enforced(inventory):
        needed[_abilities.ISOLATION] = True
    if inventory.is_new:
        return needed
    optional = [_abilities.POLICIES] if _may_begin_to_enforce(inventory, cluster_network) else []
    return {name: needs for name, needs in needed.items() if needs or name in optional}


def _may_begin_to_enforce(inventory: Inventory, cluster_network: Network) -> bool:
    """The usual policies would block DNS on another port than 53. No run sees the kernels of a pool's machines."""
    has_pools = bool(inventory.get_setting("cluster_pools"))
    return not cluster_network["is_own"] and inventory.dns_port == DNS_PORT and not has_pools


def _ignores_policy(inventory: Inventory, node: str) -> bool:
    return bool(inventory.get_variable(node, "node_ignores_network_policy", False))


def _prefers_local_etcd(inventory: Inventory, master: str) -> bool:
    """Return whether the API server of a master prefers the etcd member on its own host."""
    if master not in inventory.etcd or len(inventory.etcd) < 2:
        return False
    if "etcd-servers" in inventory.get_variable(master, "masters_api_server_flags", {}):
        return False
    preference = inventory.get_variable(master, "cluster_etcd_preference", "auto")
    if preference == "auto":
        return bool(inventory.get_variable(master, "cluster_api_balanced", True))
    return bool(preference == "local")
