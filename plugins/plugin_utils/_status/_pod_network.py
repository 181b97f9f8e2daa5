# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks of the pod network."""

from __future__ import annotations

import ipaddress
import re
import shlex
from collections.abc import Collection, Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._client import ETCD_ARGUMENTS
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network._model import SUBNET_FILE, key_of_subnets
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _ports
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import _network_findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    BROKEN,
    NETWORK,
    NODES,
    WARNING,
    Finding,
    grouped,
    playbook,
    ssh,
)

MOST_PARTITIONS = 10

OF_PROXY = re.compile(r"rules of kube-proxy |table ip6? kube-proxy ")

EFFECTS = (
    (re.compile(r"no address is free"), BROKEN, "no pod can start on {}"),
    (re.compile(r" leaked address"), WARNING, "fewer pods can start on {}"),
    (re.compile(r"the MTU .* more than"), BROKEN, "pods on {} may lose large packets"),
    (
        re.compile(r"the MTU .* less than|is left over|are still in"),
        WARNING,
        "the pod network of {} differs from its settings",
    ),
    (re.compile(r"from the loopback addresses"), WARNING, "pods on {} may reach local ports of their node"),
    (re.compile(r"hostPorts"), BROKEN, "hostPorts do not work on {}"),
    (OF_PROXY, BROKEN, "Services do not work on {}"),
    (re.compile(r"rules of flannel |table ip6? flannel-"), BROKEN, "pods on {} may not reach other networks"),
    (re.compile(r"has the address .* should have only"), BROKEN, "new pods cannot start on {}"),
    (re.compile(""), BROKEN, "pods on {} are cut off"),
)
"""What a difference that a node reports means for its pods. The first match counts."""


def difference(facts: Facts, what: str, names: tuple[str, ...]) -> Finding:
    """The finding for what some nodes report of their pod network."""
    state, effect = next((state, effect) for pattern, state, effect in EFFECTS if pattern.search(what))
    also = (NODES,) if state == BROKEN and facts.api.nodes and not facts.api.nodes.keys() >= set(names) else ()
    return Finding(
        state, NETWORK, f"{effect.format(show_hosts(names))}: {what}", playbook(facts, "site"), names, also=also
    )


def repairs(facts: Facts) -> Iterator[Finding]:
    for what, names in grouped((what, name) for name, host in facts.hosts.items() for what in host.repairs).items():
        yield difference(facts, what, names)


def duplicates(facts: Facts) -> Iterator[Finding]:
    """What two nodes must not share. A node whose subnet is stale has been reported, and may have lost it to another one."""
    reported = facts.reported(NETWORK)
    hosts = {name: host for name, host in facts.hosts.items() if name not in reported}
    subnets = grouped(
        (subnet, name) for name, host in hosts.items() for subnet in (host.subnet, host.subnet_ipv6) if subnet
    )
    for subnet, names in subnets.items():
        if len(names) > 1:
            what = f"{show_hosts(names)} have the same subnet {subnet}, so other nodes reach the pods of only one"
            yield Finding(BROKEN, NETWORK, what, _new_subnet(facts, max(names)), names)
    for mac, names in grouped((host.tunnel.mac, name) for name, host in hosts.items() if host.tunnel).items():
        if len(names) > 1:
            what = f"the tunnels of {show_hosts(names)} have the same MAC address {mac}, as cloned machines may get from udev"
            yield Finding(BROKEN, NETWORK, what, _new_mac(facts, min(names)), names)


def _new_subnet(facts: Facts, name: str) -> str:
    """Without its lease flanneld starts again, and without its file it chooses other subnets. The playbook site then replaces the pods."""
    prefix, host = facts.topology["fixed_settings"].get("flannel_etcd_prefix"), facts.hosts[name]
    if not prefix:
        return "kubectl get nodes --output=custom-columns=NAME:.metadata.name,SUBNETS:.spec.podCIDRs"
    try:
        key = key_of_subnets(
            str(prefix), [str(ipaddress.ip_network(one)) for one in (host.subnet, host.subnet_ipv6) if one]
        )
    except ValueError:
        return playbook(facts, "site")
    flags = [
        f"--{flag}={ETCD_ARGUMENTS[option]['default']}"
        for flag, option in (("cacert", "ca"), ("cert", "certificate"), ("key", "key"))
    ]
    delete = shlex.join(["sudo", "etcdctl", *flags, "del", key])
    steps = (
        ssh(facts, [name], f"sudo rm {SUBNET_FILE}"),
        ssh(facts, facts.topology["etcd"], shlex.quote(delete)),
        playbook(facts, "site"),
    )
    return " && ".join(steps)


def _new_mac(facts: Facts, name: str) -> str:
    """flanneld announces the address that its tunnel has at its start. That of the host makes it unique."""
    tunnel, address = facts.hosts[name].tunnel, ipaddress.IPv4Address(facts.topology["hosts"][name]["address"])
    script = f"sudo ip link set flannel.{tunnel.vni if tunnel else 1} address 02:00:{address.packed.hex(':')} && sudo systemctl restart flanneld"
    return " && ".join([ssh(facts, [name], shlex.quote(script)), playbook(facts, "site")])


def reach(facts: Facts) -> Iterator[Finding]:
    """Nodes that do not reach each other through the tunnel. The one with the most failed connections is named as the cause."""
    reported = facts.reported(NETWORK)
    owners = {host.subnet: name for name, host in facts.hosts.items() if host.subnet and name not in reported}
    pairs = {
        frozenset((name, owners[subnet]))
        for name in owners.values()
        for subnet in facts.hosts[name].silent
        if subnet in owners
    }
    others: dict[str, set[str]] = {}
    for pair in pairs:
        for name in pair:
            others.setdefault(name, set()).update(pair - {name})
    causes: set[str] = set()
    for name in sorted(others, key=lambda name: (-len(others[name]), name))[:MOST_PARTITIONS]:
        if unreached := others[name] - causes:
            for (cause, command), names in grouped(
                (_cause(facts, name, one, owners.values()), one) for one in sorted(unreached)
            ).items():
                yield Finding(
                    BROKEN,
                    NETWORK,
                    f"pods on {name} do not reach those on {show_hosts(names)}: {cause}",
                    command,
                    (name,),
                )
        causes.add(name)
    # Only a warning, because a network policy may be meant to do this.
    if confined := tuple(name for name in owners.values() if facts.hosts[name].confined):
        what = f"pods on {show_hosts(confined)} do not reach other nodes: a firewall may drop forwarded packets, or a network policy"
        yield Finding(WARNING, NETWORK, what + " forbids it", playbook(facts, "smoke_test"), confined)
    for what, names in grouped((what, name) for name, host in facts.hosts.items() for what in host.obstacles).items():
        yield Finding(WARNING, NETWORK, f"{show_hosts(names)}: {what}", playbook(facts, "smoke_test"), names)


def _cause(facts: Facts, name: str, other: str, nodes: Collection[str]) -> tuple[str, str]:
    """Why two nodes do not reach each other, and a command. In a large cluster a node does not compare its entries with the store."""
    here, there = facts.hosts[name].tunnel, facts.hosts[other].tunnel
    if here and there:
        if (here.vni, here.port) != (there.vni, there.port):
            return (
                f"its tunnel has VNI {here.vni} and UDP port {here.port}, and theirs {there.vni} and {there.port}",
                playbook(facts, "site"),
            )
        for sender, sending, receiver, receiving in ((name, here, other, there), (other, there, name, here)):
            restart = ssh(facts, [sender], "sudo systemctl restart flanneld")
            mac, host = sending.sends_to.get(facts.hosts[receiver].subnet, (receiving.mac, receiving.local))
            if mac != receiving.mac:
                return (
                    f"{sender} sends to the MAC address {mac}, but the tunnel of {receiver} has {receiving.mac}",
                    restart,
                )
            # An annotation of the Node may announce an address that no node has.
            if host != receiving.local and any(
                (one := facts.hosts[node].tunnel) and one.local == host for node in nodes
            ):
                return f"{sender} sends the packets for {receiver} to {host}, which is another node", restart
            if sending.routes < len(nodes) - 1:
                return f"{sender} has routes to only {sending.routes} of {len(nodes) - 1} other nodes", restart
    port = here.port if here else _ports.VXLAN
    return f"a firewall may block UDP port {port} between them", playbook(facts, "smoke_test")


def policies(facts: Facts) -> Iterator[Finding]:
    names = sorted(
        {policy for name in facts.topology["masters"] if name in facts.hosts for policy in facts.hosts[name].policies}
    )
    if what := _network_findings.unenforced(facts.topology, names):
        yield Finding(WARNING, NETWORK, what, playbook(facts, "site", "--check", "-e cluster_network_policy=enforce"))
