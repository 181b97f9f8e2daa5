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

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _abilities
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Cni
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _flannel
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network._model import (
    NODE_SETTINGS,
    SMALLEST_IPV6_MTU,
    SUBNET_FILE,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network._tunnel_plan import OVERHEAD
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, show, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _ports
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import KUBERNETES, Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._network_plugin import (
    Findings,
    Plugin,
    Subnets,
    Together,
)

DUAL_STACK_BACKENDS = ("host-gw", "vxlan", "wireguard")

ABILITIES = {"iptables": _abilities.FLANNEL_IPTABLES, "nftables": _abilities.FLANNEL_NFTABLES}

CNI_FILE = "10-flannel.conflist"
CNI_OF_ADDONS = ("flannel", "multus", "multus-shim")
"""Plugins that give pods the addresses of flannel."""


class Flannel(Plugin):
    """cluster_network: flannel."""

    packages = ("flannel_cni",)
    ready_path = SUBNET_FILE
    contents = (NODE_SETTINGS,)
    flags = ("flannel_flags",)
    common = ("flannel_backend", "flannel_network", "flannel_store")

    def store(self, inventory: Inventory) -> str:
        return (
            str(inventory.option(inventory.nodes[0], "flannel_store") or KUBERNETES) if inventory.nodes else KUBERNETES
        )

    def subnets(self, inventory: Inventory, pods: ipaddress.IPv4Network) -> Subnets | None:
        given, shortest = inventory.of(inventory.nodes[0], "flannel_network", {}), pods.prefixlen + 2
        prefix = str(given.get("SubnetLen") or _flannel.default_length(pods))
        if (
            given.keys() & {"SubnetMin", "SubnetMax"}
            or not re.fullmatch(r"[0-9]{1,2}", prefix)
            or not shortest <= int(prefix) <= _flannel.LONGEST
        ):
            return None
        # flannel leaves the first subnet out.
        return Subnets(2 ** (int(prefix) - pods.prefixlen) - 1, int(prefix), "SubnetLen in flannel_network")

    def fixed_settings(self, inventory: Inventory) -> dict[str, str]:
        found = {"flannel_store": self.store(inventory)}
        if self.store(inventory) == "etcd":
            found["flannel_etcd_prefix"] = str(inventory.option(inventory.nodes[0], "flannel_etcd_prefix"))
        return found

    def abilities(self, inventory: Inventory, node: str, *, by_default: str) -> dict[str, bool]:
        mode, further = inventory.of(node, "flannel_mode", "auto"), inventory.of(node, "flannel_network", {})
        if "EnableNFTables" in further:
            mode = "nftables" if further["EnableNFTables"] else "iptables"
        return {ability: one in (mode, by_default) for one, ability in ABILITIES.items() if mode in (one, "auto")}

    def moved_ports(self, inventory: Inventory, host: str) -> set[int]:
        backend = inventory.of(host, "flannel_backend", {})
        return {_ports.VXLAN} if "Port" in backend or backend.get("Type", "vxlan") != "vxlan" else set()

    def cluster_problems(self, inventory: Inventory) -> Findings:
        stores = {host: str(inventory.option(host, "flannel_store")) for host in inventory.nodes}
        if len(set(stores.values())) > 1:
            shown = "; ".join(
                f"{show_hosts(host for host in stores if stores[host] == one)}: {one}"
                for one in sorted(set(stores.values()))
            )
            yield (
                f"flannel_store is not the same for all nodes ({shown}), so they would not reach each other's pods",
                "Correct flannel_store, in group_vars/all.yml",
            )
        elif (
            self.store(inventory) == "etcd"
            and len({inventory.of(host, "flannel_mode", "auto") for host in inventory.nodes}) > 1
        ):
            yield (
                "flannel_mode is not the same for all nodes, but with flannel_store: etcd they share one configuration",
                "Set flannel_mode only in group_vars/all.yml",
            )

    def dual_stack_problems(self, inventory: Inventory, node: str) -> Findings:
        if (backend := inventory.of(node, "flannel_backend", {}).get("Type", "vxlan")) not in DUAL_STACK_BACKENDS:
            yield (
                f"the backend {show(backend)} of flannel has no IPv6",
                f"Set flannel_backend to one of {', '.join(DUAL_STACK_BACKENDS)}",
            )
        mtu = inventory.of(node, "flannel_backend", {}).get("MTU")
        if (
            isinstance(mtu, int)
            and backend != "host-gw"
            and mtu < (smallest := SMALLEST_IPV6_MTU + OVERHEAD.get(str(backend), 0))
        ):
            yield (
                f"MTU {mtu} in flannel_backend leaves pods less than the {SMALLEST_IPV6_MTU} bytes that IPv6 needs",
                f"Set it to {smallest} or more",
            )
        for key in sorted(
            inventory.of(node, "flannel_network", {}).keys() & {"EnableIPv4", "EnableIPv6", "IPv6Network"}
        ):
            yield (
                f"flannel_network has {key}, which follows from cluster_pod_network_ipv6",
                f"Take {key} out of flannel_network",
            )

    def pool_problems(self, inventory: Inventory) -> Findings:
        if self.store(inventory) == "etcd":
            yield (
                "flannel_store is etcd, but the nodes of pools get no certificate for etcd",
                "Use pools in a cluster with the default store",
            )

    def value_problems(self, together: Together, *, pods: str) -> Iterable[Problem]:
        for host, values in together(self.common):
            leases = values["flannel_store"] == "etcd"
            found = _flannel.problems(
                backend=values["flannel_backend"], further=values["flannel_network"], pods=pods, leases=leases
            )
            yield from (Problem(what=what, remedy=remedy, hosts=(host,)) for what, remedy in found)
        for host, values in together(("flannel_flags", "flannel_store")):
            if values["flannel_store"] == "etcd":
                found = _flannel.flag_problems(values["flannel_flags"])
                yield from (Problem(what=what, remedy=remedy, hosts=(host,)) for what, remedy in found)

    def change_problems(self, wanted: Mapping[str, Any], contents: Mapping[str, str | None]) -> Iterable[str]:
        # A damaged file cannot be compared. It is replaced.
        present = _flannel.parse((contents.get(NODE_SETTINGS) or "").encode(), ignore_damaged=True)
        return _flannel.change_problems(wanted, present) if present else ()

    def cni_problems(self, first: Cni) -> Iterable[str]:
        if posixpath.basename(first["path"]) < CNI_FILE and not set(first["types"]) & set(CNI_OF_ADDONS):
            yield (
                f"Its pods would use {first['path']} of another network instead of flannel, because it is the first by name. Move that file out "
                "of its directory."
            )
