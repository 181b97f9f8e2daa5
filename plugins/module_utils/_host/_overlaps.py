# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the addresses and routes of a host that lie in the networks of the cluster."""

from __future__ import annotations

import collections
import ipaddress
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING

from . import _netlink

if TYPE_CHECKING:
    from .._host_observation import Overlap

CLUSTER_INTERFACE = re.compile(r"lo|cni\d+|nodelocaldns|(flannel|kube-|veth).*")
"""Interfaces that have addresses and routes of pods or Services on purpose."""

MAX_PER_INTERFACE = 3
"""With host-gw, an interface has a route for each node."""


def observe(networks: Sequence[str]) -> list[Overlap]:
    """Return the part C(overlaps) of an observation."""
    names = {link.number: link.name for link in _netlink.list_links()}
    return find(networks, names=names, addresses=_netlink.list_addresses(), routes=_netlink.list_routes())


def find(
    networks: Sequence[str],
    *,
    names: Mapping[int, str],
    addresses: Iterable[_netlink.Address],
    routes: Iterable[_netlink.Route],
) -> list[Overlap]:
    """Return what lies in one of the networks. A wider route still leads to all other addresses, so it is left out."""
    foreign = {number: name for number, name in names.items() if not CLUSTER_INTERFACE.fullmatch(name)}
    addresses = [entry for entry in addresses if entry.link in foreign]
    routes = [route for route in routes if route.link in foreign]
    overlaps = []
    counts: collections.Counter[tuple[str, str, str]] = collections.Counter()
    for network in networks:
        for link, kind, destination in _find_within(network, addresses, routes):
            key = (network, foreign[link], kind)
            counts[key] += 1
            if counts[key] <= MAX_PER_INTERFACE:
                overlap: Overlap = {"network": network, "interface": foreign[link], "kind": kind, "what": destination}
                overlaps.append(overlap)
    return overlaps


def _find_within(
    text: str, addresses: Iterable[_netlink.Address], routes: Iterable[_netlink.Route]
) -> Iterator[tuple[int, str, str]]:
    network = ipaddress.ip_network(text)
    attached = set()
    for entry in addresses:
        if entry.address.ip in network:
            attached.add((entry.link, entry.address.network))
            yield entry.link, "address", str(entry.address.network)
    for route in routes:
        destination = ipaddress.ip_network(route.network)
        is_within = destination[0] in network and destination[-1] in network
        if is_within and (route.link, destination) not in attached:
            yield route.link, "gateway" if route.gateway else "link", route.network
