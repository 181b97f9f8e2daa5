# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node decides and checks for flannel."""

from __future__ import annotations

import ipaddress
import posixpath
import re
from collections.abc import Iterable, Mapping
from typing import Any

from ....module_utils._host import _abilities
from ....module_utils._host_observation import CniConfiguration
from ....module_utils._kubernetes import _flannel
from ....module_utils._node_network._model import MIN_IPV6_MTU, NODE_SETTINGS, SUBNET_FILE
from ....module_utils._node_network._tunnel_plan import OVERHEAD
from ....module_utils._problem import Problem, show, show_hosts
from .._model import KUBERNETES, Inventory, ProblemTexts
from . import _ports
from ._network_plugin import NetworkPlugin, NodeSubnets, VariableSelector

DUAL_STACK_BACKENDS = ("host-gw", "vxlan", "wireguard")

ABILITIES = {"iptables": _abilities.FLANNEL_IPTABLES, "nftables": _abilities.FLANNEL_NFTABLES}

CNI_FILE = "10-flannel.conflist"
CNI_OF_ADDONS = ("flannel", "multus", "multus-shim")
"""Plugins that give pods the addresses of flannel."""


def read_backend(inventory: Inventory, node: str) -> dict[str, Any]:
    """Return the options of the backend that the inventory sets. They are in lower case, because flannel ignores it."""
    further = inventory.get_variable(node, "flannel_network", {}).get("Backend")
    backend = {
        **inventory.get_variable(node, "flannel_backend", {}),
        **(further if isinstance(further, Mapping) else {}),
    }
    return {str(name).lower(): value for name, value in backend.items()}


class Flannel(NetworkPlugin):
    """The pod network for cluster_network: flannel. The base class documents the methods."""

    packages = ("flannel_cni",)
    ready_path = SUBNET_FILE
    contents = (NODE_SETTINGS,)
    flags = ("flannel_flags",)
    common = ("flannel_backend", "flannel_network", "flannel_store")

    def get_store(self, inventory: Inventory) -> str:
        if not inventory.nodes:
            return KUBERNETES
        return str(inventory.get_option(inventory.nodes[0], "flannel_store") or KUBERNETES)

    def compute_subnets(self, inventory: Inventory, pods: ipaddress.IPv4Network) -> NodeSubnets | None:
        config = inventory.get_variable(inventory.nodes[0], "flannel_network", {})
        prefix_text = str(config.get("SubnetLen") or _flannel.compute_default_prefix_length(pods))
        if "SubnetMin" in config or "SubnetMax" in config or not re.fullmatch(r"[0-9]{1,2}", prefix_text):
            return None
        prefix = int(prefix_text)
        min_prefix = pods.prefixlen + 2
        if not min_prefix <= prefix <= _flannel.MAX_PREFIX_LENGTH:
            return None
        # flannel leaves the first subnet out.
        return NodeSubnets(
            room=2 ** (prefix - pods.prefixlen) - 1, prefix=prefix, setting="SubnetLen in flannel_network"
        )

    def collect_fixed_settings(self, inventory: Inventory) -> dict[str, str]:
        settings = {"flannel_store": self.get_store(inventory)}
        if self.get_store(inventory) == "etcd":
            settings["flannel_etcd_prefix"] = str(inventory.get_option(inventory.nodes[0], "flannel_etcd_prefix"))
        return settings

    def list_kernel_requirements(self, inventory: Inventory, node: str, *, by_default: str) -> dict[str, bool]:
        mode = inventory.get_variable(node, "flannel_mode", "auto")
        config = inventory.get_variable(node, "flannel_network", {})
        if "EnableNFTables" in config:
            mode = "nftables" if config["EnableNFTables"] else "iptables"
        if mode == "auto":
            return {ability: name == by_default for name, ability in ABILITIES.items()}
        return {ability: True for name, ability in ABILITIES.items() if name == mode}

    def has_vxlan(self, inventory: Inventory) -> bool:
        return any(read_backend(inventory, node).get("type", "vxlan") == "vxlan" for node in inventory.nodes)

    def list_moved_ports(self, inventory: Inventory, host: str) -> set[int]:
        backend = inventory.get_variable(host, "flannel_backend", {})
        return {_ports.VXLAN} if "Port" in backend or backend.get("Type", "vxlan") != "vxlan" else set()

    def check_cluster(self, inventory: Inventory) -> ProblemTexts:
        nodes_by_store: dict[str, list[str]] = {}
        for node in inventory.nodes:
            nodes_by_store.setdefault(str(inventory.get_option(node, "flannel_store")), []).append(node)
        modes = {inventory.get_variable(node, "flannel_mode", "auto") for node in inventory.nodes}
        if len(nodes_by_store) > 1:
            shown = "; ".join(f"{show_hosts(nodes)}: {store}" for store, nodes in sorted(nodes_by_store.items()))
            yield (
                f"flannel_store is not the same for all nodes ({shown}), so they would not reach each other's pods",
                "Correct flannel_store, in group_vars/all.yml",
            )
        elif self.get_store(inventory) == "etcd" and len(modes) > 1:
            yield (
                "flannel_mode is not the same for all nodes, but with flannel_store: etcd they share one configuration",
                "Set flannel_mode only in group_vars/all.yml",
            )

    def check_dual_stack(self, inventory: Inventory, node: str) -> ProblemTexts:
        backend_config = inventory.get_variable(node, "flannel_backend", {})
        backend = backend_config.get("Type", "vxlan")
        if backend not in DUAL_STACK_BACKENDS:
            yield (
                f"the backend {show(backend)} of flannel has no IPv6",
                f"Set flannel_backend to one of {', '.join(DUAL_STACK_BACKENDS)}",
            )
        mtu = backend_config.get("MTU")
        min_mtu = MIN_IPV6_MTU + OVERHEAD.get(str(backend), 0)
        if isinstance(mtu, int) and backend != "host-gw" and mtu < min_mtu:
            yield (
                f"MTU {mtu} in flannel_backend leaves pods less than the {MIN_IPV6_MTU} bytes that IPv6 needs",
                f"Set it to {min_mtu} or more",
            )
        config = inventory.get_variable(node, "flannel_network", {})
        for key in sorted(config.keys() & {"EnableIPv4", "EnableIPv6", "IPv6Network"}):
            yield (
                f"flannel_network has {key}, which follows from cluster_pod_network_ipv6",
                f"Take {key} out of flannel_network",
            )

    def check_pools(self, inventory: Inventory) -> ProblemTexts:
        if self.get_store(inventory) == "etcd":
            yield (
                "flannel_store is etcd, but the nodes of pools get no certificate for etcd",
                "Use pools in a cluster with the default store",
            )

    def check_values(self, select_variables: VariableSelector, *, pods: str) -> Iterable[Problem]:
        for host, values in select_variables(self.common):
            leases = values["flannel_store"] == "etcd"
            problems = _flannel.check_config(
                backend=values["flannel_backend"], further=values["flannel_network"], pods=pods, leases=leases
            )
            for what, remedy in problems:
                yield Problem(what=what, remedy=remedy, hosts=(host,))
        for host, values in select_variables(("flannel_flags", "flannel_store")):
            if values["flannel_store"] == "etcd":
                for what, remedy in _flannel.check_flags(values["flannel_flags"]):
                    yield Problem(what=what, remedy=remedy, hosts=(host,))

    def check_changes(self, wanted: Mapping[str, Any], contents: Mapping[str, str | None]) -> Iterable[str]:
        # A damaged file cannot be compared. It is replaced.
        present = _flannel.parse((contents.get(NODE_SETTINGS) or "").encode(), ignore_damaged=True)
        return _flannel.check_change(wanted, present) if present else ()

    def check_cni(self, first: CniConfiguration) -> Iterable[str]:
        if posixpath.basename(first["path"]) < CNI_FILE and not set(first["types"]) & set(CNI_OF_ADDONS):
            yield (
                f"Its pods would use {first['path']} of another network instead of flannel, because it is the first by name. Move that file out "
                "of its directory."
            )
