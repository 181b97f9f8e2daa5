# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the address of a host whose inventory does not have it, and the record of these addresses.

An address becomes a part of certificates, and other hosts connect to it. So a host is asked only once, and cannot take that of another one.
"""

from __future__ import annotations

import collections
import dataclasses
import ipaddress
import re
from collections.abc import Collection, Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.module_utils._names import address_problem
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts, show_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Host, Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _identity, _record

FILE = "node_addresses.txt"
LINE = re.compile(r"(\S+)\s+has the address\s+(\d+\.\d+\.\d+\.\d+)")

VIRTUAL = re.compile(
    r"lo|(br-|cali|cilium|cni|docker|flannel|kube-|lxcbr|lxdbr|nodelocaldns|podman|tunl|veth|virbr|weave).*"
)
"""Interfaces that lead to containers and virtual machines, and not to other hosts."""

BEHIND_NAT = "10.0.2.15"
"""VirtualBox and QEMU give it to each machine, such as those of Vagrant. SSH arrives there, but no other host reaches it."""

SHOWN = 6

HOW_TO_FIND = f"Run site once without --limit. Or get {FILE} from whoever has built the cluster, and put it beside the inventory. Or set node_address"


def parse(text: str) -> dict[str, str]:
    return {row[0]: row[1] for row in _record.parse(text, LINE, file=FILE, example="HOST has the address 192.0.2.11")}


def render(addresses: Mapping[str, str]) -> str:
    return "".join(f"{host} has the address {address}\n" for host, address in sorted(addresses.items()))


def candidates(observation: Observation) -> dict[str, str]:
    """The addresses of a host that other hosts may reach, each with its interface."""
    return {
        address: interface
        for address, interface in observation["system"]["addresses"].items()
        if not address_problem(address)
        and not ipaddress.IPv4Address(address).is_link_local
        and not VIRTUAL.fullmatch(interface)
    }


def listed(addresses: Mapping[str, str]) -> str:
    """Addresses with their interfaces, for a message."""
    return (
        ", ".join(f"{address} ({show_name(interface)})" for address, interface in [*addresses.items()][:SHOWN])
        or "no IPv4 address"
    )


@dataclasses.dataclass(frozen=True)
class Found:
    """The address of each host that needs one, and why others have none: a line each."""

    addresses: Mapping[str, str]
    problems: tuple[str, ...]


def find(topology: Topology, observations: Mapping[str, Observation]) -> Found:
    """Find the addresses that the topology lacks, or that their hosts do not have.

    Only a host itself, masters and members have a say in its address. If a worker has this address too, the run stops and does not choose another one.
    """
    hosts, trusted = topology["hosts"], {*topology["masters"], *topology["etcd"]}
    needing = dict.fromkeys(name for name, one in observations.items() if _needs_address(hosts[name], one))
    owners: dict[str, set[str]] = collections.defaultdict(set)
    for name, host in hosts.items() if needing else ():
        for address in (
            *(candidates(observations[name]) if name in observations else ()),
            *(() if name in needing else (host["address"],)),
        ):
            owners[address].add(name)
    found, problems = {}, []
    for name in needing:
        # Only a master may have the address of the API. Another host would get a certificate that clients accept as that of the API.
        reserved = () if name in topology["masters"] else topology["api"]["addresses"]
        own = candidates(observations[name])
        free = [address for address in own if owners[address] & trusted <= {name} and address not in reserved]
        address = _choose(hosts[name], observations[name], free)
        if not address:
            shared = (
                " Other hosts have these too, or the inventory names one machine twice." if own and not free else ""
            )
            problems.append(f"{name}: It has {listed(own)}.{shared}")
        elif others := owners[address] - {name}:
            problems.append(f"{name}: It has {listed(own)}. {address} is also an address of {show_hosts(others)}.")
        else:
            found[name] = address
    if problems:
        remedy = "The address of these hosts is not clear. Set node_address of each to the one by which the other hosts reach it:"
        problems = [remedy, *problems[:20], *([f"... and {len(problems) - 20} more hosts"] if problems[20:] else [])]
    behind_nat = any(hosts[name]["address"] for name in needing)
    return Found(
        found, (*problems, *_unasked(topology, observations, doubts=behind_nat and not topology["has_found_addresses"]))
    )


def _needs_address(host: Host, observation: Observation) -> bool:
    present = observation["system"]["addresses"]
    if host["address_is_set"] or host["address"] in present:
        return False
    # A host keeps the address that it was built with, until the inventory names another one. The preflight says that it has lost it.
    return not host["address"] or host["outside"] in present or _identity.of(observation).address != host["address"]


def _choose(host: Host, observation: Observation, free: Collection[str]) -> str:
    built = _identity.of(observation).address
    if built:
        return next((address for address in (built, host["outside"]) if address in free), "")
    free = [address for address in free if address != BEHIND_NAT] or free
    login = observation["system"]["login_address"]
    return login if login in free else next(iter(free)) if len(free) == 1 else ""


def _unasked(topology: Topology, observed: Collection[str], *, doubts: bool) -> list[str]:
    """Every node connects to the masters and members. With C(doubts), their ansible_host may be a public address too."""
    absent = {
        name: topology["hosts"][name] for name in (*topology["masters"], *topology["etcd"]) if name not in observed
    }
    unknown = [name for name, host in absent.items() if not host["address"] or (doubts and not host["address_is_set"])]
    return (
        [f"The address of {show_hosts(unknown)} is not known, and this run does not ask there. {HOW_TO_FIND}."]
        if unknown
        else []
    )
