# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: observes what NetworkPolicies, the mode of kube-proxy, dual stack and the virtual address need of a host."""

from __future__ import annotations

import ipaddress
from collections.abc import Callable, Collection, Iterator, Mapping
from typing import TYPE_CHECKING, Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _abilities, _files, _network
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network import _model

if TYPE_CHECKING:
    from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Network, VirtualAddress

PROXY_SETTINGS = "/etc/kubernetes/kube-proxy/config.yaml"
GUARD_SETTINGS = "/etc/kubernetes/virtual-address/guard.json"
ETHERNET = b"1\n"


def observe(asked: Mapping[str, Any], *, components: Collection[str]) -> Network:
    """The section C(network) of an observation. It has only the parts that are asked for."""
    # What a host uses already is not checked again, so that no finding can prevent a repair.
    in_use = {
        *modes(components, read=_files.read_file),
        *[_abilities.POLICIES] * (_component_table.POLICY_ENGINE in components),
    }
    found: Network = {
        "abilities": {name: "" if name in in_use else _abilities.observe(name) for name in asked["abilities"]}
    }
    if asked["ipv6"]:
        found["ipv6"] = {"addresses": _network.ipv6_addresses(), "advertised": _network.advertised_interfaces()}
    if asked["virtual_address"]:
        found["virtual_address"] = virtual_address(asked["virtual_address"])
    if asked["policies_server"]:
        found["policies"] = _observe.policies(asked["policies_server"])
    return found


def modes(components: Collection[str], *, read: Callable[[str], bytes | None]) -> Iterator[str]:
    """The abilities that kube-proxy and flannel need with the files that C(read) returns."""
    proxy = read(PROXY_SETTINGS) or b""
    yield from (mode for mode in _abilities.PROXY_MODES if f"\nmode: {mode}\n".encode() in proxy)
    if "flanneld" in components:
        config = _model.Config.parse(read(_model.NODE_SETTINGS) or read(_model.ETCD_COPY))
        yield _abilities.FLANNEL_NFTABLES if config and config.nftables else _abilities.FLANNEL_IPTABLES


def virtual_address(text: str) -> VirtualAddress:
    """The Ethernet interfaces whose network has the address, whether this host is set up for it, and otherwise who answers for it."""
    address = ipaddress.IPv4Address(text)
    near = {
        name.partition(":")[0]
        for name, one in _network.addresses()
        if one.network.network_address < address < one.network.broadcast_address
    }
    links = sorted(
        name
        for name in near
        if _files.read_file(f"/sys/class/net/{name}/type") == ETHERNET
        and _files.read_file(f"/sys/class/net/{name}/operstate") != b"down\n"
    )
    managed = (_files.read_json(GUARD_SETTINGS) or {}).get("address") == text
    owners = (_network.owner(text, interface=name) for name in links if not managed)
    return {"links": links, "managed": managed, "owner": next(filter(None, owners), "")}
