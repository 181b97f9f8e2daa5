# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks of the pod network."""

from __future__ import annotations

import ipaddress
import shlex
from collections.abc import Collection, Iterator, Mapping

from ....module_utils import _effects
from ....module_utils._effects import Difference
from ....module_utils._etcd._client import ETCD_ARGUMENTS
from ....module_utils._node_network._model import SUBNET_FILE, build_lease_key
from ....module_utils._problem import ERROR, WARNING, Finding, show_hosts
from ..._common._facts import _cluster_topology
from ..._observe._preflight import _network_policies
from ..._settings._network import _ports
from ._model import ClusterFacts, VxlanTunnel
from ._terms import NETWORK, NODES, format_on_host, format_playbook, group_hosts, group_hosts_by

MAX_PARTITIONS = 10
NEARLY_FULL_SHARE = 0.8

EFFECTS = {
    _effects.HARMLESS: (WARNING, "the pod network of {} differs from its settings"),
    _effects.CUT_OFF: (ERROR, "pods on {} are cut off"),
    _effects.FEWER_ADDRESSES: (WARNING, "fewer pods can start on {}"),
    _effects.NO_FREE_ADDRESS: (ERROR, "no pod can start on {}"),
    _effects.NO_NEW_PODS: (ERROR, "new pods cannot start on {}"),
    _effects.LOST_PACKETS: (ERROR, "pods on {} may lose large packets"),
    _effects.OPEN_LOOPBACK: (WARNING, "pods on {} may reach local ports of their node"),
    _effects.NO_HOST_PORTS: (ERROR, "hostPorts do not work on {}"),
    _effects.NO_SERVICES: (ERROR, "Services do not work on {}"),
    _effects.NO_OTHER_NETWORKS: (ERROR, "pods on {} may not reach other networks"),
}
"""The severity and the words for each effect that a difference has on the pods of a node."""


def build_drift_finding(facts: ClusterFacts, difference: Difference, names: tuple[str, ...]) -> Finding:
    """Return the finding for a difference that some nodes report in their pod network."""
    severity, effect = EFFECTS.get(difference.effect, EFFECTS[_effects.CUT_OFF])
    has_unregistered_node = bool(facts.api.nodes) and any(name not in facts.api.nodes for name in names)
    also = (NODES,) if severity == ERROR and has_unregistered_node else ()
    what = f"{effect.format(show_hosts(names))}: {difference.text}"
    return Finding(severity, what, format_playbook(facts, "site"), names, category=NETWORK, also=also)


def check_pod_interfaces(facts: ClusterFacts) -> Iterator[Finding]:
    """Report the differences that the playbook site repairs without a restart."""
    for difference, names in group_hosts_by(facts, lambda host: host.repairs).items():
        yield build_drift_finding(facts, difference, names)


def check_duplicates(facts: ClusterFacts) -> Iterator[Finding]:
    """Report nodes that share a subnet or the MAC address of their tunnel."""
    reported = facts.get_broken_hosts(NETWORK)
    subnets: list[tuple[str, str]] = []
    macs = []
    for name, host in facts.hosts.items():
        # A node whose subnet is stale has been reported, and may have lost it to another one.
        if name in reported:
            continue
        subnets.extend((subnet, name) for subnet in (host.subnet, host.subnet_ipv6) if subnet)
        if host.tunnel:
            macs.append((host.tunnel.mac, name))
    for subnet, names in group_hosts(subnets).items():
        if len(names) > 1:
            what = f"{show_hosts(names)} have the same subnet {subnet}, so other nodes reach the pods of only one"
            yield Finding(ERROR, what, _format_new_subnet_command(facts, max(names)), names, category=NETWORK)
    for mac, names in group_hosts(macs).items():
        if len(names) > 1:
            what = f"the tunnels of {show_hosts(names)} have the same MAC address {mac}, as cloned machines may get from udev"
            yield Finding(ERROR, what, _format_new_mac_command(facts, min(names)), names, category=NETWORK)


def _format_new_subnet_command(facts: ClusterFacts, name: str) -> str:
    prefix = facts.topology["fixed_settings"].get("flannel_etcd_prefix")
    if not prefix:
        return "kubectl get nodes --output=custom-columns=NAME:.metadata.name,SUBNETS:.spec.podCIDRs"
    host = facts.hosts[name]
    site = format_playbook(facts, "site")
    try:
        subnets = [str(ipaddress.ip_network(subnet)) for subnet in (host.subnet, host.subnet_ipv6) if subnet]
    except ValueError:
        return site
    etcdctl = [
        "etcdctl",
        f"--cacert={ETCD_ARGUMENTS['ca']['default']}",
        f"--cert={ETCD_ARGUMENTS['certificate']['default']}",
        f"--key={ETCD_ARGUMENTS['key']['default']}",
        "del",
        build_lease_key(str(prefix), subnets),
    ]
    # Without its lease flanneld starts again, and without its file it chooses other subnets. site replaces the pods.
    delete_file = format_on_host(facts, [name], f"rm {SUBNET_FILE}")
    delete_lease = format_on_host(facts, facts.topology["etcd"], shlex.join(etcdctl))
    return f"{delete_file} && {delete_lease} && {site}"


def _format_new_mac_command(facts: ClusterFacts, name: str) -> str:
    tunnel = facts.hosts[name].tunnel
    vni = tunnel.vni if tunnel else 1
    address = ipaddress.IPv4Address(facts.topology["hosts"][name]["address"])
    unique_mac = f"02:00:{address.packed.hex(':')}"
    # flanneld announces the MAC address that its tunnel has at its start.
    script = f"ip link set flannel.{vni} address {unique_mac} && systemctl restart flanneld"
    set_mac = format_on_host(facts, [name], script)
    return f"{set_mac} && {format_playbook(facts, 'site')}"


def check_connectivity(facts: ClusterFacts) -> Iterator[Finding]:
    """Report nodes whose pods do not reach those of other nodes."""
    reported = facts.get_broken_hosts(NETWORK)
    node_by_subnet = {host.subnet: name for name, host in facts.hosts.items() if host.subnet and name not in reported}
    yield from _check_partitions(facts, node_by_subnet)

    smoke_test = format_playbook(facts, "smoke_test")
    confined = [(facts.hosts[name].drop_policy, name) for name in node_by_subnet.values() if facts.hosts[name].confined]
    for program, names in group_hosts(confined).items():
        what = f"pods on {show_hosts(names)} do not reach other nodes"
        if program:
            cause = f"the chain FORWARD of {program} has the policy DROP, which the command iptables does not show"
            command = format_on_host(facts, names, f"{program} --policy FORWARD ACCEPT")
            yield Finding(ERROR, f"{what}: {cause}", command, names, category=NETWORK)
        else:
            cause = "a firewall may drop forwarded packets, or a network policy forbids it"
            # Only a warning, because a network policy may be meant to do this.
            yield Finding(WARNING, f"{what}: {cause}", smoke_test, names, category=NETWORK)
    for obstacle, names in group_hosts_by(facts, lambda host: host.obstacles).items():
        yield Finding(WARNING, f"{show_hosts(names)}: {obstacle}", smoke_test, names, category=NETWORK)


def _check_partitions(facts: ClusterFacts, node_by_subnet: Mapping[str, str]) -> Iterator[Finding]:
    """Report each failed connection once, at the node that has more of them."""
    unreachable = _find_unreachable_peers(facts, node_by_subnet)
    worst_first = sorted(unreachable, key=lambda name: (-len(unreachable[name]), name))
    blamed: set[str] = set()
    for name in worst_first[:MAX_PARTITIONS]:
        peers = sorted(unreachable[name] - blamed)
        explanations = [(_explain_partition(facts, name, peer, node_by_subnet.values()), peer) for peer in peers]
        for (cause, command), names in group_hosts(explanations).items():
            what = f"pods on {name} do not reach those on {show_hosts(names)}: {cause}"
            yield Finding(ERROR, what, command, (name,), category=NETWORK)
        blamed.add(name)


def _find_unreachable_peers(facts: ClusterFacts, node_by_subnet: Mapping[str, str]) -> dict[str, set[str]]:
    """Return the peers of each node to which the tunnel fails, whichever of the two has noticed it."""
    unreachable: dict[str, set[str]] = {}
    for name in node_by_subnet.values():
        for subnet in facts.hosts[name].silent:
            peer = node_by_subnet.get(subnet)
            if peer is not None and peer != name:
                unreachable.setdefault(name, set()).add(peer)
                unreachable.setdefault(peer, set()).add(name)
    return unreachable


def _explain_partition(facts: ClusterFacts, name: str, peer: str, nodes: Collection[str]) -> tuple[str, str]:
    """Return why two nodes do not reach each other, and a command that helps."""
    ours = facts.hosts[name].tunnel
    theirs = facts.hosts[peer].tunnel
    if ours and theirs:
        if ours.vni != theirs.vni or ours.port != theirs.port:
            cause = f"its tunnel has VNI {ours.vni} and UDP port {ours.port}, and theirs {theirs.vni} and {theirs.port}"
            return cause, format_playbook(facts, "site")
        tunnels = {name: ours, peer: theirs}
        for sender, receiver in ((name, peer), (peer, name)):
            cause = _find_stale_entry(facts, tunnels, sender=sender, receiver=receiver, nodes=nodes)
            if cause:
                return cause, format_on_host(facts, [sender], "systemctl restart flanneld")
    port = ours.port if ours else _ports.VXLAN
    return f"a firewall may block UDP port {port} between them", format_playbook(facts, "smoke_test")


def _find_stale_entry(
    facts: ClusterFacts, tunnels: Mapping[str, VxlanTunnel], *, sender: str, receiver: str, nodes: Collection[str]
) -> str:
    """Describe a wrong or missing entry in the tunnel of the sender. Empty if none is known.

    In a large cluster, a node does not compare its entries with the store of flannel itself.
    """
    source = tunnels[sender]
    target = tunnels[receiver]
    entry = source.sends_to.get(facts.hosts[receiver].subnet)
    if entry:
        mac, address = entry
        if mac != target.mac:
            return f"{sender} sends to the MAC address {mac}, but the tunnel of {receiver} has {target.mac}"
        # An annotation of the Node may announce an address that no node has.
        all_tunnels = (facts.hosts[node].tunnel for node in nodes)
        if address != target.local and any(tunnel.local == address for tunnel in all_tunnels if tunnel):
            return f"{sender} sends the packets for {receiver} to {address}, which is another node"
    if source.routes < len(nodes) - 1:
        return f"{sender} has routes to only {source.routes} of {len(nodes) - 1} other nodes"
    return ""


def check_policies(facts: ClusterFacts) -> Iterator[Finding]:
    """Report NetworkPolicies that nothing enforces."""
    policy_names: set[str] = set()
    for name in facts.topology["masters"]:
        if name in facts.hosts:
            policy_names.update(facts.hosts[name].policies)
    what = _network_policies.describe_unenforced(facts.topology, sorted(policy_names))
    if what:
        command = format_playbook(facts, "site", "--check", "-e cluster_network_policy=enforce")
        yield Finding(WARNING, what, command, category=NETWORK)


def check_capacity(facts: ClusterFacts) -> Iterator[Finding]:
    """Warn before the pod network runs out of subnets for new nodes."""
    capacity = _cluster_topology.count_room_for_nodes(facts.topology, facts.api.pod_subnets)
    node_count = len(facts.api.nodes)
    if capacity and node_count >= capacity * NEARLY_FULL_SHARE:
        network = facts.topology["networks"]["pods"]
        what = f"{node_count} nodes use the pod network {network}, which has room for {capacity} and cannot grow"
        command = "kubectl get nodes --output=custom-columns=NAME:.metadata.name,SUBNET:.spec.podCIDR"
        yield Finding(WARNING, what, command, category=NETWORK)
