# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the network configuration of flannel, and which changes are safe while pods
run.
"""

from __future__ import annotations

import ipaddress
import json
from collections.abc import Collection, Iterator, Mapping
from typing import Any, Optional

from .. import _merge
from .._names import find_closest_name, parse_ipv4_address, parse_ipv4_network
from .._problem import show

# Settings that cannot change while pods run, because running pods keep their addresses and routes.
IMMUTABLE_SETTINGS = (("Network",), ("IPv6Network",), ("EnableIPv4",), ("EnableIPv6",), ("Backend", "Type"))
# More such settings if flannel assigns the subnets of nodes, which it does with etcd as its store. A node whose subnet
# no longer fits gets a new one.
IMMUTABLE_LEASE_SETTINGS = (("IPv6SubnetLen",), ("IPv6SubnetMin",), ("IPv6SubnetMax",))
DEFAULTS = {"EnableIPv4": True, "EnableIPv6": False}

BACKENDS = ("alloc", "extension", "host-gw", "ipip", "ipsec", "tencent-vpc", "udp", "vxlan", "wireguard")
# flannel does not start if a value has the wrong type, and ignores unknown keys.
BOOLEAN = "true or false"
NUMBER = "a whole number"
TEXT = "text"
ADDRESS = "an IPv4 address"
KEYS = {
    "Network": TEXT,
    "IPv6Network": TEXT,
    "SubnetLen": NUMBER,
    "SubnetMin": ADDRESS,
    "SubnetMax": ADDRESS,
    "IPv6SubnetLen": NUMBER,
    "IPv6SubnetMin": TEXT,
    "IPv6SubnetMax": TEXT,
    "EnableIPv4": BOOLEAN,
    "EnableIPv6": BOOLEAN,
    "EnableNFTables": BOOLEAN,
    "Backend": "a mapping of names to values",
}
TLS_FLAGS = ("etcd-cafile", "etcd-certfile", "etcd-keyfile")
# flannel needs at least four addresses in the subnet of a node, and four subnets in the network.
MAX_PREFIX_LENGTH = 30


class FlannelError(Exception):
    """The change would interrupt the network of running pods."""


def parse(value: Optional[bytes], *, ignore_damaged: bool = False) -> Optional[dict[str, Any]]:
    """Parse a stored configuration; None if there is none.

    With C(ignore_damaged) the result is also None if it cannot be read.
    """
    if value is None:
        return None
    try:
        stored = json.loads(value)
    except ValueError:
        stored = None
    if not isinstance(stored, dict):
        if ignore_damaged:
            return None
        raise FlannelError(
            "What is stored as flannel's network configuration is not a JSON object. "
            "Look at it, delete the key, and run again."
        )
    return stored


# --- validation -------------------------------------------------------------------------------------------------------


def check_config(
    *, backend: Mapping[str, Any], further: Mapping[str, Any], pods: str, leases: bool
) -> Iterator[tuple[str, str]]:
    """Yield the errors in the wanted configuration, each with a remedy.

    Args:
        backend: the variable flannel_backend.
        further: the variable flannel_network. It overrides the other values.
        pods: the pod network.
        leases: whether flannel assigns the subnets of nodes, as it does with etcd as its store.
    """
    wanted = _merge.merge({"Network": pods, "Backend": backend}, further)
    yield from _check_backend(wanted, place="flannel_network" if "Backend" in further else "flannel_backend")
    valid = True
    for name, value in further.items():
        if value is not None and not _has_type(value, KEYS.get(name, "")):
            valid = False
            yield (
                f"{name} in flannel_network is {show(value)}, but {KEYS[name]} is needed",
                f"Correct {name} in flannel_network",
            )
        suggestion = find_closest_name(name, KEYS)
        if name not in KEYS and suggestion:
            yield (
                f"{show(name)} in flannel_network is not a key that flannel knows",
                f"Did you mean {suggestion}? If not, remove it",
            )
    if wanted.get("Network") != pods:
        yield (
            f"Network in flannel_network is {show(further['Network'])}, but cluster_pod_network is {show(pods)}",
            "Take Network out of flannel_network, and set cluster_pod_network",
        )
    elif leases and valid:
        yield from _check_subnets(wanted)


def check_flags(flags: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield the errors in the variable flannel_flags if flannel uses etcd as its store, each with a remedy.

    Without its certificate or key flannel uses plain HTTP, and reports that only in its log. If all TLS flags are
    removed, this is taken as intended.
    """
    removed = [name for name in TLS_FLAGS if name in flags and not flags[name]]
    if removed and len(removed) < len(TLS_FLAGS):
        yield (
            f"flannel_flags takes {' and '.join(removed)} away: flannel would ask etcd without TLS, "
            "or trust other CAs than that of etcd",
            f"Take {' and '.join(removed)} out of flannel_flags",
        )


def _check_backend(wanted: Mapping[str, Any], *, place: str) -> Iterator[tuple[str, str]]:
    kind = _get_setting(wanted, ("Backend", "Type"))
    if not isinstance(kind, str) or not kind:
        yield (
            f"with {place}, the Type of flannel's Backend is {show(kind)}, but the name of a backend is needed",
            f"Give {'Backend in ' if place == 'flannel_network' else ''}{place} a Type: "
            "vxlan, host-gw if all nodes are in one layer 2 network, or wireguard to encrypt the packets",
        )
    elif kind not in BACKENDS and find_closest_name(kind.lower(), BACKENDS):
        yield (
            f"{show(kind)} in {place} is not a flannel backend",
            f"Did you mean {find_closest_name(kind.lower(), BACKENDS)}?",
        )


def _has_type(value: Any, kind: str) -> bool:
    checks = {
        BOOLEAN: isinstance(value, bool),
        NUMBER: isinstance(value, int) and not isinstance(value, bool),
        TEXT: isinstance(value, str),
        ADDRESS: parse_ipv4_address(value) is not None,
        KEYS["Backend"]: isinstance(value, Mapping),
    }
    return checks.get(kind, True)


def _check_subnets(wanted: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    pods = parse_ipv4_network(wanted["Network"])
    length = _get_prefix_length(wanted)
    if pods is None or length is None:
        return
    if not pods.prefixlen + 2 <= length <= MAX_PREFIX_LENGTH:
        yield (
            f"the subnets of nodes would be /{length}, "
            f"but in cluster_pod_network {pods} flannel needs them from /{pods.prefixlen + 2} to /{MAX_PREFIX_LENGTH}",
            "Set SubnetLen in flannel_network to one of these, or choose a larger cluster_pod_network",
        )
        return
    for name in ("SubnetMin", "SubnetMax"):
        bound = parse_ipv4_address(wanted.get(name))
        if bound and (bound not in pods or int(bound) % (1 << (32 - length))):
            yield (
                f"{name} {bound} in flannel_network is not the beginning of a subnet /{length} inside "
                f"cluster_pod_network {pods}",
                f"Correct {name} in flannel_network",
            )


# --- changes while pods run -------------------------------------------------------------------------------------------


def find_unsafe_changes(wanted: Mapping[str, Any], stored: Mapping[str, Any], *, leases: bool = True) -> list[str]:
    """Return the changes that are not possible while pods run.

    With C(leases) flannel has assigned the subnets of nodes.
    """
    changes = []
    paths = IMMUTABLE_SETTINGS + IMMUTABLE_LEASE_SETTINGS if leases else IMMUTABLE_SETTINGS
    for path in paths:
        before = _get_setting(stored, path)
        after = _get_setting(wanted, path)
        if before != after:
            changes.append(_describe_change(path, before, after))
    if leases and _get_prefix_length(wanted) != _get_prefix_length(stored):
        changes.append(_describe_change(("SubnetLen",), _get_prefix_length(stored), _get_prefix_length(wanted)))
    elif leases and not changes:
        changes = _find_narrowed_bounds(wanted, stored)
    return changes


def check_change(wanted: Mapping[str, Any], stored: Mapping[str, Any]) -> list[str]:
    """Return why the configuration cannot replace that of a running node, which gets its subnet from Kubernetes: one
    sentence, or none.
    """
    changes = find_unsafe_changes(wanted, stored, leases=False) if wanted else []
    if not changes:
        return []
    return [
        f"The pod network would change {' and '.join(changes)}. "
        "Nodes that have changed would not reach those that have not. Restore "
        "cluster_pod_network, flannel_backend and flannel_network, "
        "or build another cluster and move your workloads there."
    ]


def _find_narrowed_bounds(wanted: Mapping[str, Any], stored: Mapping[str, Any]) -> list[str]:
    """Return the narrower bounds, which may exclude subnets that nodes already have. Wider bounds are safe."""
    old_lowest, old_highest = _compute_bounds(stored)
    new_lowest, new_highest = _compute_bounds(wanted)
    names = []
    if new_lowest > old_lowest:
        names.append("SubnetMin")
    if new_highest < old_highest:
        names.append("SubnetMax")
    return [_describe_change((name,), stored.get(name), wanted.get(name)) for name in names]


def _compute_bounds(values: Mapping[str, Any]) -> tuple[int, int]:
    """Return the addresses of the first and the last subnet that flannel may assign, as numbers."""
    pods = parse_ipv4_network(str(values.get("Network")))
    length = _get_prefix_length(values)
    if pods is None or length is None or not 0 < length <= 32:
        return 0, 0
    size = 1 << (32 - length)
    # By default flannel does not use the first subnet.
    lowest = int(pods.network_address) + size
    highest = int(pods.broadcast_address) + 1 - size
    return int(parse_ipv4_address(values.get("SubnetMin")) or lowest), int(
        parse_ipv4_address(values.get("SubnetMax")) or highest
    )


def find_free_subnets(values: Mapping[str, Any], taken: Collection[str]) -> Iterator[tuple[str, str]]:
    """Return the pairs of an IPv4 and an IPv6 subnet that flannel would accept for a node of a dual-stack cluster,
    without those that are taken.
    """
    lowest, highest = _compute_bounds(values)
    length = _get_prefix_length(values) or 32
    ipv4 = (ipaddress.IPv4Network((start, length)) for start in range(lowest, highest + 1, 1 << (32 - length)))
    pods = ipaddress.IPv6Network(values["IPv6Network"])
    length_ipv6 = values.get("IPv6SubnetLen") or max(64, pods.prefixlen + 2)
    size = 1 << (128 - length_ipv6)
    first = int(ipaddress.IPv6Address(values.get("IPv6SubnetMin") or pods.network_address + size))
    last = int(ipaddress.IPv6Address(values.get("IPv6SubnetMax") or pods.broadcast_address))
    ipv6 = (ipaddress.IPv6Network((start, length_ipv6)) for start in range(first, last + 1, size))
    free_ipv4 = (str(subnet) for subnet in ipv4 if str(subnet) not in taken)
    free_ipv6 = (str(subnet) for subnet in ipv6 if str(subnet) not in taken)
    return zip(free_ipv4, free_ipv6)


def compute_default_prefix_length(pods: ipaddress.IPv4Network) -> int:
    """Return the prefix length of each node's subnet without SubnetLen."""
    return max(24, pods.prefixlen + 2)


def _get_prefix_length(values: Mapping[str, Any]) -> Optional[int]:
    """Return the prefix length of each node's subnet: the configured one, or flannel's default."""
    length = values.get("SubnetLen")
    pods = parse_ipv4_network(str(values.get("Network")))
    if isinstance(length, int) and length:
        return length
    return None if pods is None else compute_default_prefix_length(pods)


def _describe_change(path: tuple[str, ...], before: Any, after: Any) -> str:
    return f"{'.'.join(path)} from {json.dumps(before)} to {json.dumps(after)}"


def refuse_changes(changes: list[str], key: str) -> None:
    if changes:
        raise FlannelError(
            f"{key} would change {' and '.join(changes)}. "
            "Running pods keep their addresses and routes, so this needs downtime: drain all nodes and "
            "stop flannel everywhere, then run again with force, or restore the old values."
        )


def _get_setting(values: Mapping[str, Any], path: tuple[str, ...]) -> Any:
    value: Any = values
    for name in path:
        value = value.get(name) if isinstance(value, Mapping) else None
    return DEFAULTS.get(path[-1]) if value is None else value


def serialize(values: Mapping[str, Any]) -> str:
    return json.dumps(values, sort_keys=True, separators=(",", ":"))
