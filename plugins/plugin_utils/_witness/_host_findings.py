# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds out that an inventory lacks hosts of its cluster.

A run with it would restart masters and members without asking the others, and would take them out of the load balancers.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._names import node_name
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _replacement
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness._finding import Finding, Kind
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness._testimony import Peer, Peers, Testimony

UPDATE = "Update the inventory. To work on some hosts only, use --limit: in AWX, slices and disabled hosts make a smaller inventory"


def of_peers(topology: Topology, witnesses: Sequence[Testimony], *, leaving: Collection[str], lost: Collection[str]) -> Iterator[Finding]:
    """Masters and members that the inventory lacks."""
    gone = [*leaving, *topology["leaving"]]
    members = _unknown(topology, _members(topology, witnesses), known=[*topology["etcd"], *topology["etcd_replaced"], *gone])
    # A master that was down during an expulsion still has the expelled one in its load balancer.
    masters = _unknown(topology, _masters(topology, witnesses), known=[*topology["masters"], *topology["expelled"], *gone])
    listed, confirmed = set(map(node_name, topology["hosts"])), set(map(node_name, lost))
    found: dict[Kind, dict[str, Peer]] = {}
    # A user may give a worker the label of a master. And a member that is a master too is named once.
    for peer in (*members, *(one for one in masters if one.runs or one.name not in listed)):
        name = node_name(peer.name)
        if peer.runs or name not in confirmed:
            kind = Kind.OTHER_KIND if name in listed else Kind.RUNNING_HOST if peer.runs else Kind.DEAD_HOST
            found.setdefault(kind, {}).setdefault(name, peer)
    for kind, peers in found.items():
        roles = [
            role for role, some in (("masters", masters), ("etcd members", members)) if peers.keys() & {node_name(p.name) for p in some}
        ]
        yield _lacking(kind, list(peers.values()), roles=" and ".join(roles), spares=topology["etcd_spares"])


def _lacking(kind: Kind, peers: Sequence[Peer], *, roles: str, spares: Collection[str]) -> Finding:
    names = ",".join(one_line(peer.name) for peer in peers)
    shown = ", ".join(one_line(f"{peer.name} ({peer.address})") for peer in peers)
    if kind == Kind.OTHER_KIND and any(peer.name in spares for peer in peers):
        remedy = (
            f"Bring back the current {_replacement.FILE}, or put the spare into the group etcd in place of the member that it has replaced"
        )
        return Finding(kind, f"{shown} is an etcd member, but an unused spare in the inventory", remedy)
    if kind == Kind.OTHER_KIND:
        option = "remove_members" if roles == "etcd members" else "remove_hosts"
        remedy = f"Put them into their groups again, or shrink the cluster with the playbook remove and -e {option}={names}"
        return Finding(kind, f"The inventory does not have {shown} as {roles}, but the cluster does", remedy)
    remove = f"run the playbook remove with -e remove_hosts={names}"
    if kind == Kind.RUNNING_HOST:
        return Finding(kind, f"The inventory lacks {roles} that are running: {shown}", f"{UPDATE}. To shrink the cluster, {remove}")
    remedy = f"If they are lost for good, {remove}, or add -e cluster_lost_hosts={names} to this run. Otherwise update the inventory"
    return Finding(kind, f"The inventory lacks {roles} that do not answer: {shown}", remedy)


def of_addresses(topology: Topology, witnesses: Sequence[Testimony], *, silent: Collection[str]) -> Iterator[Finding]:
    """Masters and members that have moved. If the run reaches one, its address in the inventory is a wanted change."""
    peers = [*_members(topology, witnesses), *_masters(topology, witnesses)]
    running = {node_name(peer.name): peer.address for peer in peers if peer.runs}
    for name in silent:
        address = topology["hosts"][name].get("address") if name in topology["hosts"] else ""
        if address and running.get(node_name(name), address) != address:
            what = f"{name} cannot be reached, and has the address {address} in the inventory, but it runs at {one_line(running[node_name(name)])}"
            yield Finding(Kind.RUNNING_HOST, what, "Update the inventory")


def _lacking_nodes(topology: Topology, witnesses: Sequence[Testimony], *, gone: Collection[str]) -> set[str]:
    known = {node_name(name) for name in (*topology["nodes"], *gone)}
    return {name for one in witnesses if one.host in topology["masters"] for name in one.nodes} - known


def of_job(topology: Topology, witnesses: Sequence[Testimony], *, gone: Collection[str], is_slice: bool) -> Iterator[Finding]:
    """Nodes that AWX has left out of the inventory. Nobody sees that in the project."""
    if nodes := _lacking_nodes(topology, witnesses, gone=[*gone, *topology["leaving"]]):
        what = f"The inventory of this AWX job lacks the nodes {show_hosts(nodes)}"
        if is_slice:
            yield Finding(
                Kind.SLICE, f"{what}, and the job looks like a slice", "Set Job Slicing to 1. To work on some hosts only, use a limit"
            )
        else:
            yield Finding(Kind.ABSENT_WORKER, what, "Enable them in AWX and use a limit, or take them out with the playbook remove")


def of_nodes(topology: Topology, witnesses: Sequence[Testimony], *, lost: Collection[str]) -> Iterator[Finding]:
    """Nodes that the inventory lacks, if the witnesses were asked for them."""
    if nodes := _lacking_nodes(topology, witnesses, gone=lost):
        yield Finding(
            Kind.RUNNING_HOST,
            f"The inventory lacks the nodes {show_hosts(nodes)}. They would get no new certificates, and would be cut off",
            f"{UPDATE}. Remove nodes that are gone with the playbook remove, or name them in -e cluster_lost_hosts=NAME,NAME",
        )


def _members(topology: Topology, witnesses: Sequence[Testimony]) -> Sequence[Peer]:
    """If no member of the inventory answers, those that the API servers use may do."""
    if any(one.members for one in witnesses):
        return _best(one.members for one in witnesses)
    return [peer for one in witnesses if one.host in topology["masters"] for peer in one.endpoints]


def _masters(topology: Topology, witnesses: Sequence[Testimony]) -> Sequence[Peer]:
    return _best(one.masters for one in witnesses if one.host in topology["masters"])


def _best(lists: Iterable[Peers | None]) -> Sequence[Peer]:
    """The shortest of the current lists, so that one host cannot stop the runs by inventing others."""
    return next((one.others for one in sorted(filter(None, lists), key=lambda one: (not one.is_current, len(one.others)))), ())


def _unknown(topology: Topology, peers: Sequence[Peer], *, known: Sequence[str]) -> list[Peer]:
    """A host with a known address has a new name, or takes the place of a lost one. The run finds out which when it observes it."""
    hosts = {**topology["leaving"], **topology["hosts"]}
    names, addresses = set(map(node_name, known)), {hosts[name]["address"] for name in known if name in hosts}
    return [peer for peer in peers if node_name(peer.name) not in names and (not peer.address or peer.address not in addresses)]
