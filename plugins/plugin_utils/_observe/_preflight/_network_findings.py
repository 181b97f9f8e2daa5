# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks whether the observed hosts can have the network that the inventory chooses."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ....module_utils._component_table import OWN_NETWORK, OWN_PROXY, POD_ISOLATION
from ....module_utils._host import _abilities
from ....module_utils._host_observation import Network, Observation
from ....module_utils._problem import ERROR, WARNING, Finding, show_hosts, show_name, to_one_line
from ..._common._facts import _cluster_topology
from ..._common._facts._cluster_topology import Host, Topology
from ..._settings._hosts._addresses import VIRTUAL_INTERFACE
from ._model import PreflightFacts


def _get_network(observation: Observation) -> Network:
    return observation.get("network") or {"abilities": {}}


def find_common_abilities(topology: Topology, observations: Mapping[str, Observation]) -> list[str]:
    """Return the features that all probed kernels have."""
    answers: dict[str, set[str | None]] = {}
    for name, observation in observations.items():
        for ability in topology["hosts"][name]["expects"]["abilities"]:
            answers.setdefault(ability, set()).add(_get_network(observation)["abilities"].get(ability))
    return sorted(ability for ability, reasons in answers.items() if reasons == {""})


def check_kernel(_facts: PreflightFacts, host: Host, observation: Observation) -> Iterator[Finding]:
    """Check that the kernel has the features that the network needs."""
    for ability, needed in host["expects"]["abilities"].items():
        if needed and (reason := _get_network(observation)["abilities"].get(ability)):
            yield Finding(ERROR, _abilities.format_problem(ability, to_one_line(reason)))


def check_proxy(_facts: PreflightFacts, host: Host, observation: Observation) -> Iterator[Finding]:
    """Refuse to take kube-proxy away from a running node."""
    if OWN_PROXY in host["kinds"] and "kube-proxy" in observation["components"]:
        yield Finding(
            ERROR,
            "It runs kube-proxy, and open connections to Services depend on its rules. Restore cluster_kube_proxy: true, or build another cluster "
            "and move your workloads there.",
        )


def check_isolation(facts: PreflightFacts) -> Iterator[Finding]:
    """Refuse to end the isolation, unless the inventory asks for that. An older checkout may lack the variable.

    The masters also count outside of the limit, or a new node could join without the rules.
    """
    isolated = facts.list_hosts_with(POD_ISOLATION)
    if isolated and facts.topology["isolation"]["mode"] == "auto":
        yield Finding(
            ERROR,
            "Its pods are isolated, but the inventory does not say so. Set cluster_isolation: enforce. "
            "With none, they reach all that the host reaches.",
            hosts=isolated,
        )


def _find_interface(host: Host, observation: Observation) -> str:
    return observation["system"]["addresses"].get(host["address"], "").partition(":")[0]


def check_ipv6(_facts: PreflightFacts, host: Host, observation: Observation) -> Iterator[Finding]:
    """Check the IPv6 address and the routes of a dual-stack node."""
    probe = _get_network(observation).get("ipv6")
    if "node" not in host["kinds"] or not probe:
        return
    wanted = host["address_ipv6"]
    is_new = "kubelet" not in observation["components"]
    if wanted not in probe["addresses"]:
        usable = [
            address for address, interface in probe["addresses"].items() if not VIRTUAL_INTERFACE.fullmatch(interface)
        ]
        present = to_one_line(", ".join(usable)) or "no global IPv6 address"
        yield Finding(
            ERROR,
            f"None of its interfaces has its node_address_ipv6 {wanted}. It has {present}. Correct the variable, or add the address.",
        )
    elif OWN_NETWORK not in host["kinds"] and _find_interface(host, observation) not in (
        "",
        probe["addresses"][wanted],
    ):
        yield Finding(
            ERROR,
            f"The pod network needs {host['address']} and {wanted} on the same interface. Choose another node_address_ipv6.",
        )
    for name in map(show_name, probe["advertised"]):
        yield Finding(
            ERROR if is_new else WARNING,
            f"It would lose the IPv6 routes of {name}, because a kernel that forwards packets ignores router advertisements. Set "
            f"net.ipv6.conf.{name}.accept_ra = 2 in its network configuration, or give it a static route.",
        )


def check_virtual_address(facts: PreflightFacts) -> Iterator[Finding]:
    """Check that the virtual address is free, and on the link of each master."""
    topology = facts.topology
    address = topology["api"]["virtual_address"]
    if not address:
        return
    masters = {name: facts.observations[name] for name in topology["masters"] if name in facts.observations}
    answers = {}
    for name, observation in masters.items():
        if probe := _get_network(observation).get("virtual_address"):
            answers[name] = probe
    is_ours = any(probe["managed"] for probe in answers.values())
    absent = set(topology["masters"]) - masters.keys()
    for name, probe in answers.items():
        interface = _find_interface(topology["hosts"][name], masters[name])
        if interface and (interface not in probe["links"] or not re.fullmatch(r"[\w.-]+", interface)):
            text = (
                f"cluster_api_virtual_address {address} is not on the Ethernet link of its interface {show_name(interface)}. Choose a free address in "
                "a network that all masters share. If there is none, set cluster_api_endpoint to an external load balancer instead."
            )
        elif not probe["managed"] and address in masters[name]["system"]["addresses"]:
            text = f"cluster_api_virtual_address {address} is in use: another program has put it on this host. Stop that, or choose a free address."
        elif probe["owner"] and not is_ours:
            limit = f" If that is {show_hosts(absent)}, add it to the run." if absent else ""
            text = f"cluster_api_virtual_address {address} is in use by the machine {to_one_line(probe['owner'])}. Choose a free address.{limit}"
        else:
            continue
        yield Finding(ERROR, text, hosts=(name,))


def check_room(facts: PreflightFacts) -> Iterator[Finding]:
    """Refuse new nodes that would get no subnet. The inventory check cannot see that other nodes have larger ones."""
    topology = facts.topology
    nodes = [observation.get("node") for observation in facts.observations.values()]
    subnets = [node["spec"].get("podCIDR") or "" for node in nodes if node]
    room = _cluster_topology.count_room_for_nodes(topology, subnets)
    if not room or room >= len(topology["nodes"]):
        return
    observed_nodes = [facts.observations[name] for name in topology["nodes"] if name in facts.observations]
    if any(
        not observation.get("node") and "kubelet" not in observation["components"] for observation in observed_nodes
    ):
        yield Finding(
            ERROR,
            f"The pod network {topology['networks']['pods']} has room for {room} nodes, but there are "
            f"{len(topology['nodes'])}. Existing nodes keep the larger subnets from before node-cidr-mask-size changed. "
            "See docs/network.md#the-pod-network-is-used-up.",
        )
