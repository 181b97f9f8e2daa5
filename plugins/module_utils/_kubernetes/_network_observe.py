# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: gathers the network facts of a host for NetworkPolicies, the mode of kube-proxy,
dual stack and the virtual address.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Callable, Collection, Iterator, Mapping
from typing import TYPE_CHECKING, Any

from .. import _component_table
from .._host import _abilities, _files, _network, _overlaps
from .._node_network import _model
from . import _observe

if TYPE_CHECKING:
    from .._host_observation import Network, VirtualAddress

PROXY_SETTINGS = "/etc/kubernetes/kube-proxy/config.yaml"
GUARD_SETTINGS = "/etc/kubernetes/virtual-address/guard.json"
ARPHRD_ETHER = b"1\n"


def observe(options: Mapping[str, Any], *, components: Collection[str]) -> Network:
    """Return the section C(network) of an observation. It has only the parts that are asked for."""
    # What a host uses already is not checked again, so that a failed preflight check cannot block a repair.
    in_use = set(list_needed_abilities(components, read=_files.read_file))
    if _component_table.POLICY_ENGINE in components:
        in_use.add(_abilities.POLICIES)
    if _component_table.POD_ISOLATION in components:
        in_use.add(_abilities.ISOLATION)
    # For each kernel feature, the reason why the host lacks it. An empty text means that it is supported.
    abilities = {name: "" if name in in_use else _abilities.observe(name) for name in options["abilities"]}
    section: Network = {"abilities": abilities}
    if options["ipv6"]:
        section["ipv6"] = {
            "addresses": _network.list_ipv6_addresses(),
            "advertised": _network.find_advertised_interfaces(),
        }
    if options["reserved"]:
        section["overlaps"] = _overlaps.observe(options["reserved"])
    if options["virtual_address"]:
        section["virtual_address"] = observe_virtual_address(options["virtual_address"])
    if options["policies_server"]:
        section["policies"] = _observe.list_network_policies(options["policies_server"])
    return section


def list_needed_abilities(components: Collection[str], *, read: Callable[[str], bytes | None]) -> Iterator[str]:
    """Yield the kernel features that the rules for pods, and the configurations of kube-proxy and flannel, require."""
    proxy_config = read(PROXY_SETTINGS) or b""
    for mode in _abilities.PROXY_MODES:
        if f"\nmode: {mode}\n".encode() in proxy_config:
            yield mode
    if "flanneld" in components:
        config = _model.FlannelConfig.parse(read(_model.NODE_SETTINGS) or read(_model.ETCD_COPY))
        yield _abilities.FLANNEL_NFTABLES if config and config.nftables else _abilities.FLANNEL_IPTABLES
    if _component_table.POD_FIREWALL in components:
        yield _abilities.POD_FIREWALL
    if _component_table.POD_SOURCE_CHECK in components:
        yield _abilities.SOURCE_CHECK


def observe_virtual_address(text: str) -> VirtualAddress:
    """Return the Ethernet interfaces whose network has the address, whether this host is set up for it, and otherwise
    the MAC address that answers ARP requests for it.
    """
    address = ipaddress.IPv4Address(text)
    in_same_network = {
        name.partition(":")[0]
        for name, interface in _network.list_ipv4_addresses()
        if interface.network.network_address < address < interface.network.broadcast_address
    }
    links = sorted(name for name in in_same_network if _is_active_ethernet(name))
    guard_settings = _files.read_json(GUARD_SETTINGS) or {}
    managed = guard_settings.get("address") == text
    owner = "" if managed else _find_owner(text, links)
    return {"links": links, "managed": managed, "owner": owner}


def _is_active_ethernet(name: str) -> bool:
    if _files.read_file(f"/sys/class/net/{name}/type") != ARPHRD_ETHER:
        return False
    return _files.read_file(f"/sys/class/net/{name}/operstate") != b"down\n"


def _find_owner(address: str, links: list[str]) -> str:
    for name in links:
        owner = _network.find_address_owner(address, interface=name)
        if owner:
            return owner
    return ""
