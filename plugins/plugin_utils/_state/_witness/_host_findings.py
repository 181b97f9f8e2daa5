# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: detects an inventory that lacks hosts of its cluster.

A run with it would restart masters and members without asking the missing ones, and would take those out of the load
balancers.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence

from ....module_utils._names import to_node_name
from ....module_utils._problem import ERROR, Finding, show_hosts, to_one_line
from ..._common._facts._cluster_topology import Topology
from ..._settings._hosts import _replacement
from ._categories import Category
from ._host_report import HostReport, Peer, PeerList

UPDATE_INVENTORY = (
    "Update the inventory. To work on some hosts only, use --limit: "
    "in AWX, slices and disabled hosts make a smaller inventory"
)
TURN_OFF_SLICING = "Set Job Slicing to 1. If it is not a slice, give the workflow another name"


def check_peers(
    topology: Topology, reports: Sequence[HostReport], *, leaving: Collection[str], lost: Collection[str]
) -> Iterator[Finding]:
    """Report masters and members of etcd that the inventory lacks."""
    all_leaving = [*leaving, *topology["leaving"]]
    known_members = [*topology["etcd"], *topology["etcd_replaced"], *all_leaving]
    # A master that was down during an expulsion still has the expelled one in its load balancer.
    known_masters = [*topology["masters"], *topology["expelled"], *all_leaving]
    members = _select_unknown(topology, _list_members(topology, reports), known=known_members)
    masters = _select_unknown(topology, _list_masters(topology, reports), known=known_masters)

    in_inventory = {to_node_name(host) for host in topology["hosts"]}
    # A user may give a worker the label of a master.
    real_masters = [master for master in masters if master.runs or master.name not in in_inventory]
    by_category = _group_by_category([*members, *real_masters], in_inventory=in_inventory, lost=lost)
    for category, peers in by_category.items():
        roles = []
        if any(to_node_name(master.name) in peers for master in masters):
            roles.append("masters")
        if any(to_node_name(member.name) in peers for member in members):
            roles.append("etcd members")
        yield _describe_peers(category, list(peers.values()), roles=" and ".join(roles), spares=topology["etcd_spares"])


def _group_by_category(
    peers: Sequence[Peer], *, in_inventory: Collection[str], lost: Collection[str]
) -> dict[Category, dict[str, Peer]]:
    """Group peers by the category of finding and by node name, so that a member that is a master too is named once."""
    lost_nodes = {to_node_name(host) for host in lost}
    by_category: dict[Category, dict[str, Peer]] = {}
    for peer in peers:
        name = to_node_name(peer.name)
        if name in lost_nodes and not peer.runs:
            continue
        if name in in_inventory:
            category = Category.OTHER_KIND
        elif peer.runs:
            category = Category.RUNNING_HOST
        else:
            category = Category.DEAD_HOST
        group = by_category.setdefault(category, {})
        group.setdefault(name, peer)
    return by_category


def _describe_peers(category: Category, peers: Sequence[Peer], *, roles: str, spares: Collection[str]) -> Finding:
    names = ",".join(to_one_line(peer.name) for peer in peers)
    hosts = ", ".join(to_one_line(f"{peer.name} ({peer.address})") for peer in peers)
    remove = f"run the playbook remove with -e remove_hosts={names}"
    if category == Category.RUNNING_HOST:
        what = f"The inventory lacks {roles} that are running: {hosts}"
        remedy = f"{UPDATE_INVENTORY}. To shrink the cluster, {remove}"
    elif category == Category.DEAD_HOST:
        what = f"The inventory lacks {roles} that do not answer: {hosts}"
        remedy = (
            f"If they are lost for good, {remove}, or add -e cluster_lost_hosts={names} to this run. "
            "Otherwise update the inventory"
        )
    elif any(peer.name in spares for peer in peers):
        what = f"{hosts} is an etcd member, but an unused spare in the inventory"
        remedy = (
            f"Bring back the current {_replacement.FILE}, "
            "or put the spare into the group etcd in place of the member that it has replaced"
        )
    else:
        option = "remove_members" if roles == "etcd members" else "remove_hosts"
        what = f"The inventory does not have {hosts} as {roles}, but the cluster does"
        remedy = (
            f"Put them into their groups again, or shrink the cluster with the playbook remove and -e {option}={names}"
        )
    return Finding(ERROR, what, remedy, category=category)


def check_addresses(
    topology: Topology, reports: Sequence[HostReport], *, unreachable: Collection[str]
) -> Iterator[Finding]:
    """Report unreachable masters and members that run at another address than the inventory has.

    If the run does reach such a host, its address in the inventory is a change that the user wants.
    """
    peers = [*_list_members(topology, reports), *_list_masters(topology, reports)]
    running_at = {to_node_name(peer.name): peer.address for peer in peers if peer.runs}
    for host in unreachable:
        if host not in topology["hosts"]:
            continue
        expected = topology["hosts"][host].get("address", "")
        actual = running_at.get(to_node_name(host), expected)
        if expected and actual != expected:
            yield Finding(
                ERROR,
                f"{host} cannot be reached, and has the address {expected} in the inventory, "
                f"but it runs at {to_one_line(actual)}",
                "Update the inventory",
                category=Category.RUNNING_HOST,
            )


def check_awx_job(
    topology: Topology, reports: Sequence[HostReport], *, gone: Collection[str], is_slice: bool
) -> Iterator[Finding]:
    """Report nodes that AWX has left out of the inventory, which nobody can see in the files of the project."""
    nodes = _find_missing_nodes(topology, reports, gone=[*gone, *topology["leaving"]])
    if not nodes:
        return
    what = f"The inventory of this AWX job lacks the nodes {show_hosts(nodes)}"
    if is_slice:
        remedy = "Set Job Slicing to 1. To work on some hosts only, use a limit"
        yield Finding(ERROR, f"{what}, and the job looks like a slice", remedy, category=Category.SLICE)
    else:
        remedy = "Enable them in AWX and use a limit, or take them out with the playbook remove"
        yield Finding(ERROR, what, remedy, category=Category.ABSENT_WORKER)


def check_nodes(topology: Topology, reports: Sequence[HostReport], *, lost: Collection[str]) -> Iterator[Finding]:
    """Report nodes that the inventory lacks, if the masters were asked for them."""
    nodes = _find_missing_nodes(topology, reports, gone=lost)
    if nodes:
        yield Finding(
            ERROR,
            f"The inventory lacks the nodes {show_hosts(nodes)}. "
            "They would get no new certificates, and would be cut off",
            f"{UPDATE_INVENTORY}. Remove nodes that are gone with the playbook remove, "
            "or name them in -e cluster_lost_hosts=NAME,NAME",
            category=Category.RUNNING_HOST,
        )


def check_nodes_are_listed(topology: Topology, reports: Sequence[HostReport], *, is_slice: bool) -> Iterator[Finding]:
    """Report that API servers answer, but none has listed the nodes.

    A cluster without a working API server is not refused, because the run may be its repair.
    """
    masters = [report for report in reports if report.host in topology["masters"] and report.has_reached_api]
    if not masters or any(master.nodes is not None for master in masters):
        return
    what = (
        f"Listing the nodes failed on {show_hosts([master.host for master in masters])}, "
        "so the run cannot confirm that the inventory has all of them"
    )
    if is_slice:
        yield Finding(ERROR, f"{what}. This AWX job looks like a slice", TURN_OFF_SLICING, category=Category.SLICE)
    else:
        yield Finding(
            ERROR, what, "Check the API servers with the playbook status, and run again", category=Category.NO_WITNESS
        )


def _find_missing_nodes(topology: Topology, reports: Sequence[HostReport], *, gone: Collection[str]) -> set[str]:
    nodes: set[str] = set()
    for report in reports:
        if report.host in topology["masters"]:
            nodes.update(report.nodes or ())
    known = {to_node_name(host) for host in (*topology["nodes"], *gone)}
    return nodes - known


def _list_members(topology: Topology, reports: Sequence[HostReport]) -> Sequence[Peer]:
    """Return the unexpected members. If no member of the inventory answers, take those that the API servers use."""
    if any(report.members for report in reports):
        return _choose_peer_list(report.members for report in reports)
    endpoints: list[Peer] = []
    for report in reports:
        if report.host in topology["masters"]:
            endpoints.extend(report.endpoints)
    return endpoints


def _list_masters(topology: Topology, reports: Sequence[HostReport]) -> Sequence[Peer]:
    return _choose_peer_list(report.masters for report in reports if report.host in topology["masters"])


def _choose_peer_list(peer_lists: Iterable[PeerList | None]) -> Sequence[Peer]:
    """Prefer current lists and take the shortest, so that one host cannot stop all runs by inventing peers."""
    available = [peer_list for peer_list in peer_lists if peer_list]
    current = [peer_list for peer_list in available if peer_list.is_current]
    candidates = [peer_list.others for peer_list in current or available]
    return min(candidates, key=len, default=())


def _select_unknown(topology: Topology, peers: Sequence[Peer], *, known: Sequence[str]) -> list[Peer]:
    """Return the peers that have neither the name nor the address of a known host.

    A host with a known address has a new name, or takes the place of a lost one. The run finds out which of the two
    when it observes the host.
    """
    hosts = {**topology["leaving"], **topology["hosts"]}
    names = {to_node_name(host) for host in known}
    addresses = {hosts[host]["address"] for host in known if host in hosts}
    addresses.discard("")
    return [peer for peer in peers if to_node_name(peer.name) not in names and peer.address not in addresses]
