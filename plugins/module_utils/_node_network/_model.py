# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the settings of flannel on a node, and what nodes announce to each other."""

from __future__ import annotations

import contextlib
import dataclasses
import ipaddress
import json
import re
from collections.abc import Collection, Mapping, Sequence
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from ansible_collections.quorate.kubernetes.plugins.module_utils._host._netlink import Interface

SUBNET_FILE = "/run/flannel/subnet.env"
NODE_SETTINGS = "/etc/kubernetes/flanneld/net-conf.json"
"""Only nodes that get their subnet from their Node have this file."""
ETCD_COPY = "/etc/kubernetes/flanneld/copy-of-etcd.json"
"""The other nodes have this one, if their configuration has options."""
NFTABLES_SCRIPT = "/etc/kubernetes/flanneld/nftables-mode.sh"
"""It adds the rules that flanneld lacks with flannel_mode: nftables."""
CNI_FILE = "/etc/cni/net.d/10-flannel.conflist"

SMALLEST_IPV6_MTU = 1280
UNICAST = re.compile(r"(?!(00:){5}00)[0-9a-f][02468ace](:[0-9a-f]{2}){5}")
VXLAN_TUNNEL = re.compile(r"flannel(-v6)?\.\d+")


@dataclasses.dataclass(frozen=True)
class Subnets:
    """What flanneld has written for its CNI plugin.

    Attributes:
        gateways: the address of the bridge in each subnet of the node, IPv4 first.
        networks: the pod network of each version of IP.
        mtu: that of new pods.
        masquerades: whether flanneld has rules for that.
    """

    gateways: tuple[Interface, ...]
    networks: Mapping[int, str]
    mtu: int
    masquerades: bool

    @staticmethod
    def parse(content: bytes | None) -> Subnets | None:
        found = dict(re.findall(r"(?m)^FLANNEL_(\w+)=(\S+)$", (content or b"").decode("utf-8", "replace")))
        prefixes = {4: "", 6: "IPV6_"} if "IPV6_SUBNET" in found else {4: ""}
        try:
            gateways = tuple(ipaddress.ip_interface(found[f"{prefix}SUBNET"]) for prefix in prefixes.values())
            networks = {
                version: str(ipaddress.ip_network(found[f"{prefix}NETWORK"])) for version, prefix in prefixes.items()
            }
            return Subnets(gateways, networks, int(found["MTU"]), found.get("IPMASQ") == "true")
        except (KeyError, ValueError):
            return None


@dataclasses.dataclass(frozen=True)
class Config:
    """The network configuration. flannel ignores the case of its keys, so those of C(options) are in lower case."""

    backend: str
    options: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    nftables: bool = False

    @staticmethod
    def parse(content: bytes | None) -> Config | None:
        found = _lowered(parse_object(content))
        options = _lowered(found.get("backend"))
        return Config(str(options["type"]), options, found.get("enablenftables") is True) if "type" in options else None

    def number(self, name: str, default: int) -> int:
        value = self.options.get(name)
        return value if isinstance(value, int) and value > 0 else default


@dataclasses.dataclass(frozen=True)
class End:
    """What a node announces for one version of IP. C(host) is the address to which others send the packets for its subnet."""

    subnet: str
    host: str
    mac: str = ""

    @property
    def version(self) -> int:
        return 6 if ":" in self.subnet else 4


@dataclasses.dataclass(frozen=True)
class Announcements:
    """What the store of flannel has.

    Attributes:
        own: the ends of this node; none if it is not announced.
        others: the ends of some other nodes.
        overwritten: whether the user has replaced the announced address of this node.
    """

    own: Sequence[End]
    others: Sequence[End] = ()
    overwritten: bool = False


def ends_of_node(node: Mapping[str, Any], *, prefix: str, backend: str, versions: Collection[int]) -> list[End]:
    """What flanneld has written into the annotations of a Node. C(prefix) ends with their separator."""
    notes, subnets = node["metadata"].get("annotations") or {}, (node.get("spec") or {}).get("podCIDRs") or ()
    if notes.get(f"{prefix}kube-subnet-manager") != "true" or notes.get(f"{prefix}backend-type") != backend:
        return []
    keys = {4: ("public-ip", "backend-data"), 6: ("public-ipv6", "backend-v6-data")}
    parts = {
        version: (notes.get(prefix + keys[version][0]), parse_object(notes.get(prefix + keys[version][1])))
        for version in versions
    }
    return _ends(subnets, parts, backend)


def ends_of_lease(key: str, value: bytes, *, backend: str, versions: Collection[int]) -> list[End]:
    """What flanneld has written into a key of etcd."""
    lease, keys = parse_object(value), {4: ("PublicIP", "BackendData"), 6: ("PublicIPv6", "BackendV6Data")}
    parts = {version: (lease.get(keys[version][0]), lease.get(keys[version][1])) for version in versions}
    return _ends(subnets_of_key(key), parts, backend) if lease.get("BackendType") == backend else []


def subnets_of_key(key: str) -> list[str]:
    return [part.replace("-", "/") for part in key.rpartition("/")[2].split("&")]


def key_of_subnets(prefix: str, subnets: Sequence[str]) -> str:
    """The key of a lease in etcd, such as C(PREFIX/subnets/10.244.1.0-24&fd00:1::-64)."""
    return f"{prefix.rstrip('/')}/subnets/" + "&".join(subnet.replace("/", "-") for subnet in subnets)


def _ends(subnets: Sequence[str], parts: Mapping[int, tuple[Any, Any]], backend: str) -> list[End]:
    """C(parts) has the host and the data of the backend for each version of IP. No flanneld has entries for a node if one of them is unusable."""
    found = []
    for version, (host, data) in parts.items():
        mac = str(_lowered(data).get("vtepmac", "")).lower()
        try:
            [subnet] = [one for one in map(ipaddress.ip_network, subnets) if one.version == version]
            address = ipaddress.ip_address(str(host))
        except ValueError:
            return []
        if (
            address.version != version
            or address.is_unspecified
            or address.is_multicast
            or (backend == "vxlan" and not UNICAST.fullmatch(mac))
        ):
            return []
        found.append(End(str(subnet), str(address), mac))
    return found


@dataclasses.dataclass(frozen=True)
class Cni:
    """How the CNI configuration connects pods.

    Attributes:
        name: that of the network.
        bridge: the name of the bridge.
        is_bridged: whether the plugin bridge connects the pods. Another plugin may use a bridge too.
        is_gateway: whether the bridge has the first address of each subnet.
        hairpin: whether a pod reaches itself through a Service.
        mtu: that of pods; 0 if flanneld decides.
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
    def parse(content: bytes | None) -> Cni | None:
        found = parse_object(content)
        try:
            [plugin] = [one for one in found["plugins"] if one["type"] == "flannel"]
            delegate, ipam = plugin.get("delegate") or {}, plugin.get("ipam") or {}
            folder = f"{ipam.get('dataDir') or '/var/lib/cni/networks'}/{found['name']}"
            return Cni(
                name=found["name"],
                bridge=delegate.get("bridge", "cni0"),
                is_bridged=delegate.get("type", "bridge") == "bridge",
                is_gateway=bool(delegate.get("isGateway", True) or delegate.get("isDefaultGateway"))
                and not delegate.get("vlan"),
                hairpin=bool(delegate.get("hairpinMode")),
                mtu=int(delegate.get("mtu") or 0),
                reservations=folder if ipam.get("type", "host-local") == "host-local" else "",
                portmap=next((one for one in found["plugins"] if one["type"] == "portmap"), {}),
            )
        except (AttributeError, KeyError, TypeError, ValueError):
            return None


def parse_flags(arguments: Sequence[str], environment: Mapping[str, str]) -> dict[str, str]:
    """The flags of flanneld. The environment has those that the command line lacks."""
    flags = {
        name[9:].lower().replace("_", "-"): value for name, value in environment.items() if name.startswith("FLANNELD_")
    }
    given: dict[str, str] = {}
    for word, following in zip(arguments, [*arguments[1:], "-"]):
        name, equals, value = word.lstrip("-").partition("=")
        # flanneld takes the first of several interfaces, and the last of other values.
        if word.startswith("-") and not (name == "iface" and name in given):
            given[name] = value if equals else "true" if following.startswith("-") else following
    return {**flags, **given}


def is_true(flag: str) -> bool:
    return flag.lower() in ("1", "t", "true")


def parse_object(content: bytes | str | None) -> dict[str, Any]:
    """A JSON object; empty for anything else."""
    with contextlib.suppress(ValueError):
        if isinstance(found := json.loads(content or ""), dict):
            return found
    return {}


def _lowered(found: Any) -> dict[str, Any]:
    return {name.lower(): value for name, value in found.items()} if isinstance(found, dict) else {}
