# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds pod and Service networks that take another network away from a node.

They cannot change later. So an overlap stops the build of a cluster, and is a warning once the cluster runs.
"""

from __future__ import annotations

import collections
from collections.abc import Iterator

from ....module_utils._host_observation import Observation, Overlap
from ....module_utils._problem import ERROR, WARNING, Finding, show_name, to_one_line
from ..._common._facts._cluster_topology import Host, Network
from ._model import PreflightFacts

MANUAL = "docs/network.md#choose-the-address-ranges"


def check(facts: PreflightFacts) -> Iterator[Finding]:
    """Report each network of the cluster that has an address or a route of a node."""
    network = facts.topology["network"]
    # The empty masters of a new cluster report too.
    has_built_master = any(any(settings.values()) for settings in facts.witnesses.values())
    is_fixed = facts.restores or has_built_master or any(map(_runs_pods, facts.observations.values()))
    for name, observation in facts.observations.items():
        taken = collections.defaultdict(list)
        for overlap in (observation.get("network") or {"abilities": {}}).get("overlaps", ()):
            if _is_foreign(overlap, facts.topology["hosts"][name], observation, network=network):
                taken[overlap["network"]].append(overlap)
        for cidr, overlaps in taken.items():
            is_for_pods = cidr in network["pods"]
            variable = f"cluster_{'pod' if is_for_pods else 'service'}_network{'_ipv6' if ':' in cidr else ''}"
            remedy = f"Choose another {variable} now, because it cannot change later"
            if is_fixed:
                remedy = f"{variable} cannot change, so give that network other addresses, or build another cluster"
            # A CNI of the user may give pods the addresses of a real network.
            is_error = not is_fixed and not (is_for_pods and network["is_own"])
            yield Finding(
                ERROR if is_error else WARNING,
                f"{variable} {cidr} overlaps {_describe(overlaps)}. "
                f"The host and its pods may not reach the machines there. {remedy}. See {MANUAL}.",
                hosts=(name,),
            )


def _runs_pods(observation: Observation) -> bool:
    services = {*observation.get("components", ()), *observation.get("unmanaged_services", ())}
    return not services.isdisjoint(("kubelet", "flanneld"))


def _is_foreign(overlap: Overlap, host: Host, observation: Observation, *, network: Network) -> bool:
    """Return whether an address or a route is not one that the cluster needs."""
    if overlap["network"] in network["services"]:
        # A node without a default route needs one for the whole Service network.
        return overlap["kind"] == "address" or overlap["what"] != overlap["network"]
    if overlap["network"] not in network["pods"]:
        return False
    if not _runs_pods(observation):
        return True
    # The interfaces and routes of another CNI cannot be told from those of the host.
    if network["is_own"]:
        return False
    uplink = observation["system"]["addresses"].get(host["address"], "").partition(":")[0]
    leads_to_node = overlap["kind"] == "gateway" and overlap["interface"] == uplink
    return not leads_to_node


def _describe(overlaps: list[Overlap]) -> str:
    """Name the networks without the address of the host, so that hosts share a line."""
    descriptions = [
        f"{'the network' if overlap['kind'] == 'address' else 'the route to'} {to_one_line(overlap['what'])} "
        f"of its interface {show_name(overlap['interface'])}"
        for overlap in overlaps
    ]
    return ", and ".join(dict.fromkeys(descriptions))
