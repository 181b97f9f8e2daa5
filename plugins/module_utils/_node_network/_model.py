# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the settings of flannel on a node, and what nodes announce to each other."""

from __future__ import annotations

import dataclasses
import ipaddress
import json
import re
from collections.abc import Collection, Mapping, Sequence
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from .._host._netlink import Interface

SUBNET_FILE = "/run/flannel/subnet.env"
NODE_SETTINGS = "/etc/kubernetes/flanneld/net-conf.json"
"""Only nodes that get their subnet from their Node have this file."""
ETCD_COPY = "/etc/kubernetes/flanneld/copy-of-etcd.json"
"""The other nodes have this one, if their configuration has options."""
NFTABLES_SCRIPT = "/etc/kubernetes/flanneld/nftables-mode.sh"
"""It adds the rules that flanneld lacks with flannel_mode: nftables."""
CNI_FILE = "/etc/cni/net.d/10-flannel.conflist"

IPTABLES_VARIANTS = ("iptables-legacy", "iptables-nft", "ip6tables-legacy", "ip6tables-nft")

MIN_IPV6_MTU = 1280
UNICAST_MAC = re.compile(r"(?!(00:){5}00)[0-9a-f][02468ace](:[0-9a-f]{2}){5}")
VXLAN_TUNNEL = re.compile(r"flannel(-v6)?\.\d+")


@dataclasses.dataclass(frozen=True)
class NodeSubnets:
    """What flanneld has written for its CNI plugin.

    Attributes:
        gateways: the address of the bridge in each subnet of the node, IPv4 first.
        networks: the pod network of each version of IP.
        mtu: the MTU of new pods.
        masquerades: whether flanneld masquerades packets that leave the pod network.
    """

    gateways: tuple[Interface, ...]
    networks: Mapping[int, str]
    mtu: int
    masquerades: bool

    @staticmethod
    def parse(content: bytes | None) -> NodeSubnets | None:
        """Parse SUBNET_FILE. Return None if it is missing or damaged."""
        text = (content or b"").decode("utf-8", "replace")
        values = dict(re.findall(r"(?m)^FLANNEL_(\w+)=(\S+)$", text))
        try:
            gateways = [ipaddress.ip_interface(values["SUBNET"])]
            networks = {4: str(ipaddress.ip_network(values["NETWORK"]))}
            if "IPV6_SUBNET" in values:
                gateways.append(ipaddress.ip_interface(values["IPV6_SUBNET"]))
                networks[6] = str(ipaddress.ip_network(values["IPV6_NETWORK"]))
            mtu = int(values["MTU"])
        except (KeyError, ValueError):
            return None
        return NodeSubnets(tuple(gateways), networks, mtu, masquerades=values.get("IPMASQ") == "true")

    def contains(self, address: ipaddress.IPv4Address | ipaddress.IPv6Address) -> bool:
        """Whether an address is in a subnet of this node."""
        return any(address in gateway.network for gateway in self.gateways)


@dataclasses.dataclass(frozen=True)
class FlannelConfig:
    """The network configuration. flannel ignores the case of its keys, so those of C(options) are in lower case."""

    backend: str
    options: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    nftables: bool = False

    @staticmethod
    def parse(content: bytes | None) -> FlannelConfig | None:
        document = _lowercase_keys(parse_object(content))
        options = _lowercase_keys(document.get("backend"))
        if "type" not in options:
            return None
        return FlannelConfig(str(options["type"]), options, nftables=document.get("enablenftables") is True)

    def get_number(self, name: str, default: int) -> int:
        value = self.options.get(name)
        return value if isinstance(value, int) and value > 0 else default


@dataclasses.dataclass(frozen=True)
class Endpoint:
    """What a node announces for one IP version. Other nodes send the packets for C(subnet) to the address C(host)."""

    subnet: str
    host: str
    mac: str = ""

    @property
    def version(self) -> int:
        return get_ip_version(self.subnet)


@dataclasses.dataclass(frozen=True)
class Announcements:
    """The endpoints that nodes have published in the store of flannel.

    Attributes:
        own: the endpoints of this node; none if it is not announced.
        others: the endpoints of some other nodes.
        overwritten: whether the user has replaced the announced address of this node.
    """

    own: Sequence[Endpoint]
    others: Sequence[Endpoint] = ()
    overwritten: bool = False


def parse_node_endpoints(
    node: Mapping[str, Any], *, prefix: str, backend: str, versions: Collection[int]
) -> list[Endpoint]:
    """Parse what flanneld has written into the annotations of a Node. C(prefix) ends with their separator."""
    annotations = node["metadata"].get("annotations") or {}
    subnets = (node.get("spec") or {}).get("podCIDRs") or ()
    if annotations.get(f"{prefix}kube-subnet-manager") != "true" or annotations.get(f"{prefix}backend-type") != backend:
        return []
    keys = {4: ("public-ip", "backend-data"), 6: ("public-ipv6", "backend-v6-data")}
    announced = {}
    for version in versions:
        host_key, data_key = keys[version]
        announced[version] = (annotations.get(prefix + host_key), parse_object(annotations.get(prefix + data_key)))
    return _build_endpoints(subnets, announced, backend)


def parse_lease_endpoints(key: str, value: bytes, *, backend: str, versions: Collection[int]) -> list[Endpoint]:
    """Parse a subnet lease that flanneld has written into etcd."""
    lease = parse_object(value)
    if lease.get("BackendType") != backend:
        return []
    keys = {4: ("PublicIP", "BackendData"), 6: ("PublicIPv6", "BackendV6Data")}
    announced = {}
    for version in versions:
        host_key, data_key = keys[version]
        announced[version] = (lease.get(host_key), lease.get(data_key))
    return _build_endpoints(parse_lease_key(key), announced, backend)


def parse_lease_key(key: str) -> list[str]:
    """Return the subnets in the key of a lease in etcd."""
    name = key.rpartition("/")[2]
    return [part.replace("-", "/") for part in name.split("&")]


def build_lease_key(prefix: str, subnets: Sequence[str]) -> str:
    """Return the key of a lease in etcd, such as C(PREFIX/subnets/10.244.1.0-24&fd00:1::-64)."""
    name = "&".join(subnet.replace("/", "-") for subnet in subnets)
    return f"{prefix.rstrip('/')}/subnets/{name}"


def _build_endpoints(subnets: Sequence[str], announced: Mapping[int, tuple[Any, Any]], backend: str) -> list[Endpoint]:
    """Build the endpoints of a node from its host address and backend data for each IP version.

    Return none if one of them is unusable, because no flanneld has entries for such a node.
    """
    endpoints = []
    for version, (host, backend_data) in announced.items():
        mac = str(_lowercase_keys(backend_data).get("vtepmac", "")).lower()
        try:
            networks = [ipaddress.ip_network(text) for text in subnets]
            [subnet] = [network for network in networks if network.version == version]
            address = ipaddress.ip_address(str(host))
        except ValueError:
            return []
        if address.version != version or address.is_unspecified or address.is_multicast:
            return []
        if backend == "vxlan" and not UNICAST_MAC.fullmatch(mac):
            return []
        endpoints.append(Endpoint(str(subnet), str(address), mac))
    return endpoints


@dataclasses.dataclass(frozen=True)
class CniConfig:
    """How the CNI configuration connects pods.

    Attributes:
        name: the name of the CNI network.
        bridge: the name of the bridge.
        is_bridged: whether the plugin bridge connects the pods. Another plugin may use a bridge too.
        is_gateway: whether the bridge has the first address of each subnet.
        hairpin: whether a pod reaches itself through a Service.
        mtu: the MTU of pods; 0 if flanneld decides.
        reservations: the directory of the plugin host-local; empty if another one gives out the addresses.
        portmap: the settings of the plugin for hostPorts; empty without it.
    """

    name: str
    bridge: str
    is_bridged: bool
    is_gateway: bool
    hairpin: bool
    mtu: int
    reservations: str
    portmap: Mapping[str, Any] = dataclasses.field(default_factory=dict)

    @staticmethod
    def parse(content: bytes | None) -> CniConfig | None:
        """Parse CNI_FILE. Return None if it is missing, damaged, or not for flannel."""
        document = parse_object(content)
        try:
            [flannel] = [plugin for plugin in document["plugins"] if plugin["type"] == "flannel"]
            portmaps = [plugin for plugin in document["plugins"] if plugin["type"] == "portmap"]
            delegate = flannel.get("delegate") or {}
            wants_gateway = bool(delegate.get("isGateway", True) or delegate.get("isDefaultGateway"))
            ipam = flannel.get("ipam") or {}
            is_host_local = ipam.get("type", "host-local") == "host-local"
            data_directory = ipam.get("dataDir") or "/var/lib/cni/networks"
            return CniConfig(
                name=document["name"],
                bridge=delegate.get("bridge", "cni0"),
                is_bridged=delegate.get("type", "bridge") == "bridge",
                is_gateway=wants_gateway and not delegate.get("vlan"),
                hairpin=bool(delegate.get("hairpinMode")),
                mtu=int(delegate.get("mtu") or 0),
                reservations=f"{data_directory}/{document['name']}" if is_host_local else "",
                portmap=portmaps[0] if portmaps else {},
            )
        except (AttributeError, KeyError, TypeError, ValueError):
            return None


def parse_flags(arguments: Sequence[str], environment: Mapping[str, str]) -> dict[str, str]:
    """Return the flags of flanneld. Its command line wins over its environment."""
    flags = {}
    for variable, value in environment.items():
        if variable.startswith("FLANNELD_"):
            name = variable.removeprefix("FLANNELD_").lower().replace("_", "-")
            flags[name] = value
    flags.update(_parse_command_line(arguments))
    return flags


def _parse_command_line(arguments: Sequence[str]) -> dict[str, str]:
    flags: dict[str, str] = {}
    for index, argument in enumerate(arguments):
        if not argument.startswith("-"):
            continue
        name, equals, value = argument.lstrip("-").partition("=")
        # flanneld takes the first of several interfaces, and the last of other values.
        if name == "iface" and name in flags:
            continue
        if equals:
            flags[name] = value
        elif index + 1 < len(arguments) and not arguments[index + 1].startswith("-"):
            flags[name] = arguments[index + 1]
        else:
            flags[name] = "true"
    return flags


def get_ip_version(address: str) -> int:
    return 6 if ":" in address else 4


def is_true(flag: str) -> bool:
    return flag.lower() in ("1", "t", "true")


def parse_object(content: bytes | str | None) -> dict[str, Any]:
    """Parse a JSON object. Return an empty one for anything else."""
    try:
        document = json.loads(content or "")
    except ValueError:
        return {}
    return document if isinstance(document, dict) else {}


def _lowercase_keys(document: Any) -> dict[str, Any]:
    return {name.lower(): value for name, value in document.items()} if isinstance(document, dict) else {}
