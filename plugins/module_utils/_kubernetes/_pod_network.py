# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: observes the network of pods on a node: its subnet, its routes, and whether other nodes answer."""

from __future__ import annotations

import contextlib
import functools
import glob
import ipaddress
import os
import re
from collections.abc import Collection
from typing import TYPE_CHECKING

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _network, _units

if TYPE_CHECKING:
    from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Node, PodNetwork

SUBNET_FILE = "/run/flannel/subnet.env"
NODE_SETTINGS = "/etc/kubernetes/flanneld/net-conf.json"
"""Only nodes that get their subnet from their Node have this file."""

COMPONENT = "flanneld"
SERVICE = f"{COMPONENT}.service"
DELETED = "its Node was deleted"
BRIDGE = "cni0"
TUNNEL = re.compile(r"flannel\.\d+")

NAMESPACES = ("/run/netns/*", "/run/docker/netns/*")
"""Where container runtimes keep the networks of pods."""

PROBED_PEERS, PROBING_PODS = 16, 3
PROBE_PORTS = (9, 10250)
"""First a port on which nothing listens, which no program logs. If a firewall drops that, the port of kubelet."""
PROBE_SECONDS = 1.5


def subnet(path: str = SUBNET_FILE) -> str:
    """The subnet from which new pods get their addresses; empty if flannel has none."""
    found = re.search(rb"(?m)^FLANNEL_SUBNET=(\S+)$", _files.read_file(path) or b"")
    try:
        return str(ipaddress.IPv4Interface(found[1].decode()).network) if found else ""
    except ValueError:
        return ""


def observe(node: Node | None, *, deleted: bool, probe: bool, components: Collection[str] = (COMPONENT,)) -> PodNetwork | None:
    """The section C(pod_network) of an observation. None if the host has no subnet.

    Args:
        node: the Node of the host; None if it could not be read.
        deleted: whether the API has said that there is no such Node.
        probe: whether to connect to other nodes through the tunnel.
        components: those that the host has. Nothing is known about a CNI of the user, but a new Node gets a new subnet.
    """
    if COMPONENT not in components:
        return {"subnet": "", "stale": DELETED, "silent": [], "confined": False} if deleted and "kubelet" in components else None
    own = subnet()
    if not own:
        return None
    assigned = node.get("spec", {}).get("podCIDR") if node and os.path.exists(NODE_SETTINGS) else None
    bridges = [str(address.network) for name, address in _network.addresses() if name == BRIDGE]
    peers = _next_peers(own) if probe else {}
    silent = _silent(peers)
    return {
        "subnet": own,
        "stale": why_stale(own, assigned=assigned, bridges=bridges, deleted=deleted),
        "silent": sorted(peers[peer] for peer in silent),
        "confined": _are_pods_confined(own, peers.keys() - silent),
    }


def why_stale(own: str, *, assigned: str | None, bridges: list[str], deleted: bool) -> str:
    """Why the pods of a node need new addresses; empty if they do not."""
    if deleted:
        return DELETED
    wanted = assigned or own
    former = next((one for one in (own, *bridges) if one != wanted), "")
    return f"its subnet has changed from {former} to {wanted}" if former else ""


def _next_peers(own: str) -> dict[str, str]:
    """Address and subnet of the next nodes. So each node is probed by some others, however large the cluster is."""
    routes = [route for route in _network.routes() if TUNNEL.fullmatch(route.interface)]
    peers = {route.gateway: route.network for route in routes if route.gateway}
    start = ipaddress.IPv4Network(own).network_address
    order = sorted(peers, key=lambda peer: (ipaddress.IPv4Address(peer) < start, ipaddress.IPv4Address(peer)))
    return {peer: peers[peer] for peer in order[:PROBED_PEERS]}


def _silent(peers: Collection[str]) -> set[str]:
    left = set(peers)
    for port in PROBE_PORTS:
        left = _network.silent(left, port=port, timeout=PROBE_SECONDS)
    return left


def _are_pods_confined(own: str, peers: Collection[str]) -> bool:
    """Whether nodes that answer the host answer none of its pods. Only the packets of pods are forwarded, so other rules filter them."""
    tried = 0
    for namespace in sorted(path for pattern in NAMESPACES for path in glob.glob(pattern)) if peers else ():
        # A pod may end at any time.
        with contextlib.suppress(OSError, ImportError):
            if tried < PROBING_PODS and _is_of_pod(namespace, own):
                if len(_network.inside(namespace, functools.partial(_silent, peers))) < len(peers):
                    return False
                tried += 1
    return tried > 0


def _is_of_pod(namespace: str, own: str) -> bool:
    addresses = dict(_network.inside(namespace, _network.addresses))
    return BRIDGE not in addresses and any(one.ip in ipaddress.IPv4Network(own) for one in addresses.values())


def losses() -> list[str]:
    """What flanneld has set up at its start, and does not set up again while it runs."""
    if not subnet():
        return [f"{SUBNET_FILE} is missing"]
    return [loss for name in _tunnels() if (loss := _loss_of_tunnel(name))]


def _tunnels() -> list[str]:
    """The interfaces of the backend vxlan."""
    return sorted(name for name in os.listdir("/sys/class/net") if TUNNEL.fullmatch(name))


def _loss_of_tunnel(name: str) -> str:
    if not int(_files.read_file(f"/sys/class/net/{name}/flags") or b"0", 16) & 1:
        return f"the interface {name} is down"
    if name not in dict(_network.addresses()):
        return f"the interface {name} has no address"

    def unrouted() -> bool:
        routed = {route.gateway for route in _network.routes() if route.interface == name}
        # An interface that was down has lost its neighbours too, but not the addresses of the other ends of the tunnel.
        return bool(_network.permanent_neighbours(name) - routed) if routed else _has_other_ends(name)

    # flanneld adds the route of a new node last.
    return "" if _host.wait_until(lambda: not unrouted(), timeout=0.5) else f"routes of the interface {name} are missing"


def _has_other_ends(name: str) -> bool:
    try:
        return " dst " in _host.run(["bridge", "fdb", "show", "dev", name], check=False).out
    except _host.HostError:
        return bool(_network.permanent_neighbours(name))


def remove_damaged_tunnels() -> None:
    """Let the next start of flanneld set its interface up from nothing, without entries of former nodes."""
    for name in filter(_loss_of_tunnel, _tunnels()):
        # A running flanneld would create the interface again. It keeps no state, so it need not end in order.
        _units.systemctl("stop", "--no-block", SERVICE)
        _host.run(["systemctl", "kill", "--signal=KILL", SERVICE], check=False)
        _units.systemctl("stop", SERVICE)
        with contextlib.suppress(_host.HostError):
            _host.run(["ip", "link", "delete", name])
