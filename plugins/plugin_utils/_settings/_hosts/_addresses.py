# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: detects and records the addresses of hosts that have none in the inventory.

An address becomes a part of certificates, and other hosts connect to it. So a host is asked only once, and cannot take
that of another one.
"""

from __future__ import annotations

import collections
import dataclasses
import ipaddress
import re
from collections.abc import Collection, Mapping

from ....module_utils._host_observation import Observation
from ....module_utils._names import check_host_address, parse_ipv4_address
from ....module_utils._problem import show_hosts, show_name
from ..._common._facts._cluster_topology import Host, Topology
from .. import _record
from . import _identity

FILE = "node_addresses.txt"
LINE = re.compile(r"(\S+)\s+has the address\s+(\d+\.\d+\.\d+\.\d+)")

VIRTUAL_INTERFACE = re.compile(
    r"lo|(br-|cali|cilium|cni|docker|flannel|kube-|lxcbr|lxdbr|nodelocaldns|podman|tunl|veth|virbr|weave).*"
)
"""Interfaces that lead to containers and virtual machines, and not to other hosts."""

NAT_GUEST_ADDRESS = "10.0.2.15"
"""VirtualBox and QEMU give it to each machine, such as those of Vagrant.

SSH arrives there, but no other host reaches it.
"""

MAX_SHOWN_ADDRESSES = 6
MAX_SHOWN_HOSTS = 20

HOW_TO_FIND = f"Run site once without --limit. Or get {FILE} from whoever has built the cluster, and put it beside the inventory. Or set node_address"


def parse(text: str) -> dict[str, str]:
    addresses: dict[str, str] = {}
    for host, address in _record.parse(text, LINE, file=FILE, example="HOST has the address 192.0.2.11"):
        if not parse_ipv4_address(address):
            raise _record.RecordError(f"{FILE} gives {host} {address}, which is not an address")
        if addresses.setdefault(host, address) != address:
            raise _record.RecordError(f"{FILE} has two addresses of {host}: {addresses[host]} and {address}")
    return addresses


def render(addresses: Mapping[str, str]) -> str:
    return "".join(f"{host} has the address {address}\n" for host, address in sorted(addresses.items()))


def list_candidates(observation: Observation) -> dict[str, str]:
    """Return the addresses of a host that other hosts may reach, each with its interface."""
    addresses = {}
    for address, interface in observation["system"]["addresses"].items():
        if check_host_address(address) or ipaddress.IPv4Address(address).is_link_local:
            continue
        if not VIRTUAL_INTERFACE.fullmatch(interface):
            addresses[address] = interface
    return addresses


def format_addresses(addresses: Mapping[str, str]) -> str:
    """Format the first addresses with their interfaces, for a message."""
    if not addresses:
        return "no IPv4 address"
    shown = list(addresses.items())[:MAX_SHOWN_ADDRESSES]
    return ", ".join(f"{address} ({show_name(interface)})" for address, interface in shown)


@dataclasses.dataclass(frozen=True)
class DetectedAddresses:
    """The address of each host that needs one, and why others have none: a line each."""

    addresses: Mapping[str, str]
    problems: tuple[str, ...]


def detect(topology: Topology, observations: Mapping[str, Observation]) -> DetectedAddresses:
    """Find the addresses that the topology lacks, or that their hosts do not have.

    Only a host itself, masters and members have a say in its address. If a worker has this address too, the run stops
    and does not choose another one.
    """
    hosts = topology["hosts"]
    trusted_hosts = {*topology["masters"], *topology["etcd"]}
    pending = [name for name, observation in observations.items() if _needs_address(hosts[name], observation)]
    owners = _index_owners(hosts, observations, pending=set(pending)) if pending else {}
    detected = {}
    unclear = []
    for name in pending:
        # Only a master may have the address of the API. Another host would get a certificate that clients accept as
        # that of the API.
        reserved = () if name in topology["masters"] else topology["api"]["addresses"]
        host_addresses = list_candidates(observations[name])
        other_trusted_hosts = trusted_hosts - {name}
        unclaimed = [address for address in host_addresses if owners[address].isdisjoint(other_trusted_hosts)]
        free = [address for address in unclaimed if address not in reserved]
        address = _choose_address(hosts[name], observations[name], free)
        if not address:
            line = f"{name}: It has {format_addresses(host_addresses)}."
            if host_addresses and not free:
                line += " Other hosts have these too, or the inventory names one machine twice."
            unclear.append(line)
        elif others := owners[address] - {name}:
            unclear.append(
                f"{name}: It has {format_addresses(host_addresses)}. {address} is also an address of {show_hosts(others)}."
            )
        else:
            detected[name] = address
    is_behind_nat = any(hosts[name]["address"] for name in pending)
    may_be_public = is_behind_nat and not topology["has_found_addresses"]
    problems = _describe_unclear(unclear) + _check_absent_hosts(topology, observations, may_be_public=may_be_public)
    return DetectedAddresses(detected, tuple(problems))


def _index_owners(
    hosts: Mapping[str, Host], observations: Mapping[str, Observation], *, pending: Collection[str]
) -> dict[str, set[str]]:
    """Map each address to the hosts that have it, on an interface or in the topology."""
    owners: dict[str, set[str]] = collections.defaultdict(set)
    for name, host in hosts.items():
        if name in observations:
            for address in list_candidates(observations[name]):
                owners[address].add(name)
        if name not in pending:
            owners[host["address"]].add(name)
    return owners


def _describe_unclear(host_lines: list[str]) -> list[str]:
    if not host_lines:
        return []
    heading = "The address of these hosts is not clear. Set node_address of each to the one by which the other hosts reach it:"
    lines = [heading, *host_lines[:MAX_SHOWN_HOSTS]]
    if len(host_lines) > MAX_SHOWN_HOSTS:
        lines.append(f"... and {len(host_lines) - MAX_SHOWN_HOSTS} more hosts")
    return lines


def _needs_address(host: Host, observation: Observation) -> bool:
    present = observation["system"]["addresses"]
    if host["address_is_set"] or host["address"] in present:
        return False
    # A host keeps the address that it was built with, until the inventory names another one. The preflight says that it
    # has lost it.
    return (
        not host["address"]
        or host["outside"] in present
        or _identity.read_identity(observation).address != host["address"]
    )


def _choose_address(host: Host, observation: Observation, free: list[str]) -> str:
    """Choose one of the free addresses of a host. Return an empty string if the choice is not clear."""
    certificate_address = _identity.read_identity(observation).address
    if certificate_address:
        if certificate_address in free:
            return certificate_address
        return host["outside"] if host["outside"] in free else ""
    if len(free) > 1:
        free = [address for address in free if address != NAT_GUEST_ADDRESS]
    login_address = observation["system"]["login_address"]
    if login_address in free:
        return login_address
    return free[0] if len(free) == 1 else ""


def _check_absent_hosts(topology: Topology, observed: Collection[str], *, may_be_public: bool) -> list[str]:
    """Report masters and members outside the run whose address is unknown. Every node connects to them.

    With C(may_be_public), their ansible_host does not count, because it may be a public address.
    """
    unknown = []
    for name in {*topology["masters"], *topology["etcd"]}.difference(observed):
        host = topology["hosts"][name]
        if not host["address"] or (may_be_public and not host["address_is_set"]):
            unknown.append(name)
    if not unknown:
        return []
    return [f"The address of {show_hosts(unknown)} is not known, and this run does not ask there. {HOW_TO_FIND}."]
