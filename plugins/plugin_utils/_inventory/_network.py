# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the network that an inventory chooses, and the kinds of hosts that follow from it."""

from __future__ import annotations

import ipaddress
from collections.abc import Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import CNI_FOLDER
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _abilities
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Network
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._flannel_plugin import Flannel
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import NONE, Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._network_plugin import Plugin

PODS_IPV6, SERVICES_IPV6 = "cluster_pod_network_ipv6", "cluster_service_network_ipv6"
POLICY = "network_policy"
"""The kind of the nodes that enforce NetworkPolicies."""

DNS_INDEX = 10  # by convention the DNS Service has the tenth address of the service network

UNRECORDED = {"cluster_network": "flannel", PODS_IPV6: "", SERVICES_IPV6: ""}
"""Settings that cannot change. Hosts record them only if they have another value than this."""

PLUGINS = {"flannel": Flannel(), NONE: Plugin()}
"""The values of cluster_network. Each but C(none) has a role of its name."""


def plugin_of(inventory: Inventory) -> Plugin:
    return PLUGINS[inventory.setting("cluster_network")]


def network(inventory: Inventory, *, binaries: Mapping[str, str]) -> Network:
    """The network of an inventory that has no errors."""
    plugin, policy = inventory.setting("cluster_network"), inventory.setting("cluster_network_policy")
    pods, services = (
        [ipaddress.ip_network(text) for text in map(inventory.setting, names) if text]
        for names in (("cluster_pod_network", PODS_IPV6), ("cluster_service_network", SERVICES_IPV6))
    )
    kinds = {
        _component_table.OWN_NETWORK: plugin == NONE,
        _component_table.OWN_PROXY: not inventory.setting("cluster_kube_proxy"),
        POLICY: policy == "enforce" or (policy == "auto" and inventory.scale.policies and plugin != NONE),
    }
    store = PLUGINS[plugin].store(inventory)
    return Network(
        plugin=plugin,
        is_own=plugin == NONE,
        store=store,
        components=[*_component_table.of_role(plugin), *[_component_table.POLICY_ENGINE] * kinds[POLICY]],
        pki_kinds=[*["kube_proxy"] * (not kinds[_component_table.OWN_PROXY]), *[f"{plugin}_{store}"] * bool(store)],
        cni_directories=[*(binaries[name] for name in ("cni_plugins", *PLUGINS[plugin].packages)), CNI_FOLDER],
        ready_path=PLUGINS[plugin].ready_path,
        pods=list(map(str, pods)),
        services=list(map(str, services)),
        dns=[str(one[DNS_INDEX]) for one in services],
        proxy_mode="nftables" if inventory.scale.nftables else "iptables",
        plugin_mode="nftables" if inventory.scale.flannel_nftables else "iptables",
        policy=policy,
        policy_fails_open=inventory.setting("cluster_network_policy_failure") == "open",
        node_kinds=[kind for kind, applies in kinds.items() if applies],
    )


def fixed_settings(inventory: Inventory, chosen: Network) -> dict[str, str]:
    values = {
        "cluster_network": chosen["plugin"],
        PODS_IPV6: "".join(chosen["pods"][1:]),
        SERVICES_IPV6: "".join(chosen["services"][1:]),
    }
    return {name: value for name, value in values.items() if value != UNRECORDED[name]} | PLUGINS[
        chosen["plugin"]
    ].fixed_settings(inventory)


def kinds(inventory: Inventory, node: str, chosen: Network) -> list[str]:
    """The kinds of a master or worker."""
    found = [kind for kind in chosen["node_kinds"] if kind != POLICY or not _ignores_policy(inventory, node)]
    if node in inventory.masters:
        found += ["etcd_balancer"] * _prefers_local_etcd(inventory, node)
        found += ["virtual_address"] * bool(inventory.of(node, "cluster_api_virtual_address", ""))
    return found


def abilities(inventory: Inventory, node: str, chosen: Network) -> dict[str, bool]:
    """What the kernel of a node is asked for, and whether the node needs it. The other answers decide the defaults of a new cluster."""
    mode = inventory.of(node, "workers_kube_proxy_config", {}).get("mode") or inventory.of(
        node, "workers_kube_proxy_mode", "auto"
    )
    if mode == "auto" and inventory.is_new and inventory.asks_for_iptables:
        mode = "iptables"
    needed = PLUGINS[chosen["plugin"]].abilities(inventory, node, by_default=chosen["plugin_mode"])
    if _component_table.OWN_PROXY not in chosen["node_kinds"]:
        possible = (_abilities.IPTABLES, _abilities.NFTABLES) if mode == "auto" else (mode,)
        needed |= {one: one in (mode, chosen["proxy_mode"]) for one in _abilities.PROXY_MODES if one in possible}
    if not _ignores_policy(inventory, node) and chosen["policy"] in ("auto", "enforce"):
        needed[_abilities.POLICIES] = POLICY in chosen["node_kinds"]
    return {name: needs for name, needs in needed.items() if needs or inventory.is_new}


def _ignores_policy(inventory: Inventory, node: str) -> bool:
    return bool(inventory.of(node, "node_ignores_network_policy", False))


def _prefers_local_etcd(inventory: Inventory, master: str) -> bool:
    preference = inventory.of(master, "cluster_etcd_preference", "auto")
    by_default = inventory.scale.local_etcd and inventory.of(master, "cluster_api_balanced", True)
    has_choice = (
        master in inventory.etcd
        and len(inventory.etcd) > 1
        and "etcd-servers" not in inventory.of(master, "masters_api_server_flags", {})
    )
    return has_choice and bool(preference == "local" or (preference == "auto" and by_default))
