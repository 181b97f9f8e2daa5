# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: a NetworkPolicy is enforced, or the inventory says that it is not."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ....module_utils._component_table import POLICY_ENGINE
from ....module_utils._host import _abilities
from ....module_utils._host_observation import Network, Observation
from ....module_utils._problem import ERROR, NOTE, WARNING, Finding, show_hosts, to_one_line
from ..._common._facts._cluster_topology import Topology
from ..._settings._network._network import POLICY_KIND
from ._model import PreflightFacts

MAX_SHOWN_POLICIES = 20
MANUAL = "See docs/network.md#enforce-networkpolicies."
CHOICE = (
    "Set cluster_network_policy in the inventory: enforce, which closes the connections that they forbid, "
    f"external if you run another policy engine, or none to leave them without effect. {MANUAL}"
)


def _get_network(observation: Observation) -> Network:
    return observation.get("network") or {"abilities": {}}


def list_policies(observation: Observation) -> list[str]:
    """Return the NetworkPolicies that a master has listed."""
    return [to_one_line(name) for name in _get_network(observation).get("policies") or ()]


def _select_masters(topology: Topology, observations: Mapping[str, Observation]) -> list[Observation]:
    return [observations[name] for name in topology["masters"] if name in observations]


def _have_all_answered(masters: Sequence[Observation]) -> bool:
    return all(_get_network(master).get("policies") is not None for master in masters)


def _runs_without_engine(observation: Observation) -> bool:
    components = observation.get("components", ())
    return "kubelet" in components and POLICY_ENGINE not in components


def _lacks_choice(topology: Topology) -> bool:
    """Return whether nothing enforces policies, although the inventory has not said so. A CNI of the user may."""
    network = topology["network"]
    return network["policy"] == "auto" and not network["is_own"] and POLICY_KIND not in network["node_kinds"]


def should_turn_on(topology: Topology, observations: Mapping[str, Observation], *, is_site: bool) -> bool:
    """Return whether a cluster that was built without enforcement gets it by default from now on.

    That must change no connection: either no policy exists, or another checkout has already turned it on.
    Only the nodes of a cluster that may get it are asked about their kernels. See C(_network.list_kernel_requirements).
    """
    asked = [
        name for name in topology["nodes"] if _abilities.POLICIES in topology["hosts"][name]["expects"]["abilities"]
    ]
    masters = _select_masters(topology, observations)
    if not asked or not masters or not _lacks_choice(topology):
        return False
    nodes = [observations.get(name, {}) for name in asked]
    if any(_get_network(node)["abilities"].get(_abilities.POLICIES) != "" for node in nodes):
        return False
    if any(POLICY_ENGINE in node["components"] for node in nodes) and not any(map(_runs_without_engine, nodes)):
        return True
    return is_site and all(_get_network(master).get("policies") == [] for master in masters)


def _show_policies(names: Sequence[str]) -> str:
    more = f" and {len(names) - MAX_SHOWN_POLICIES} more" if len(names) > MAX_SHOWN_POLICIES else ""
    return ", ".join(names[:MAX_SHOWN_POLICIES]) + more


def describe_unenforced(topology: Topology, names: Sequence[str]) -> str:
    """Say which of these NetworkPolicies have no effect; empty if all have. A CNI of the user may enforce them."""
    if not names:
        return ""
    ignoring = [name for name in topology["nodes"] if POLICY_KIND not in topology["hosts"][name]["kinds"]]
    network = topology["network"]
    has_engine = POLICY_KIND in network["node_kinds"]
    if not ignoring or (not has_engine and (network["is_own"] or network["policy"] == "external")):
        return ""
    where = f" on {show_hosts(ignoring)}, because of node_ignores_network_policy" if has_engine else ""
    return f"nothing enforces the NetworkPolicies {_show_policies(names)}{where}"


def explain_refusal(topology: Topology, objects: Iterable[Mapping[str, Any]], *, playbook: str) -> str:
    """Return why a playbook may not apply the NetworkPolicies among these objects; empty if it may."""
    if playbook != "site" or not _lacks_choice(topology):
        return ""
    names = [
        to_one_line(str(manifest["metadata"].get("name")))
        for manifest in objects
        if (manifest["apiVersion"], manifest["kind"]) == ("networking.k8s.io/v1", "NetworkPolicy")
    ]
    return f"Nothing would enforce the NetworkPolicies {_show_policies(names)}. {CHOICE}" if names else ""


def check_engine(facts: PreflightFacts) -> Iterator[Finding]:
    """Refuse to stop enforcing NetworkPolicies, unless the inventory asks for that.

    The masters also count outside of the limit, or a new node could join without the engine.
    """
    network = facts.topology["network"]
    enforcing = facts.list_hosts_with(POLICY_ENGINE)
    if enforcing and network["policy"] == "auto" and POLICY_KIND not in network["node_kinds"]:
        yield Finding(
            ERROR,
            "It enforces NetworkPolicies, but neither the inventory nor scale.json says so. "
            "Set cluster_network_policy to enforce, or to none.",
            hosts=enforcing,
        )


def check_policies(facts: PreflightFacts) -> Iterator[Finding]:
    """Refuse NetworkPolicies without effect or warn of them, and note what this run does with them."""
    topology = facts.topology
    observations = facts.observations
    masters = _select_masters(topology, observations)
    names = sorted({name for master in masters for name in list_policies(master)})
    if problem := describe_unenforced(topology, names):
        sentence = f"{problem[0].upper()}{problem[1:]}."
        is_site = facts.applies_inventory and not facts.upgrades
        if not _lacks_choice(topology):
            yield Finding(WARNING, f"{sentence} {MANUAL}")
        else:
            # If an API server is down, this run may be its repair.
            yield Finding(ERROR if is_site and _have_all_answered(masters) else WARNING, f"{sentence} {CHOICE}")
    starting_nodes = [
        name
        for name, observation in observations.items()
        if POLICY_KIND in topology["hosts"][name]["kinds"] and _runs_without_engine(observation)
    ]
    if starting_nodes:
        notes = _announce_enforcement(topology, observations, hosts=starting_nodes, names=names)
    else:
        notes = _explain_missing_enforcement(topology, observations)
    for text in notes:
        yield Finding(NOTE, text)


def _announce_enforcement(
    topology: Topology, observations: Mapping[str, Observation], *, hosts: Sequence[str], names: Sequence[str]
) -> list[str]:
    start = f"NetworkPolicies begin to be enforced on {show_hosts(hosts)}"
    if names:
        return [f"{start}:"] + [f"  {name}" for name in names]
    is_known = any(_get_network(observations.get(name, {})).get("policies") is not None for name in topology["masters"])
    if is_known:
        return [f"{start}. The cluster has none."]
    return [f"{start}. No master of this run could list them: kubectl get networkpolicies -A"]


def _explain_missing_enforcement(topology: Topology, observations: Mapping[str, Observation]) -> list[str]:
    """Return why a new cluster does not enforce NetworkPolicies."""
    if not topology["is_new"] or topology["network"]["is_own"] or POLICY_KIND in topology["network"]["node_kinds"]:
        return []
    answers = {
        name: _get_network(observation)["abilities"].get(_abilities.POLICIES, "")
        for name, observation in observations.items()
    }
    reasons = {
        name: to_one_line(reason or "its configuration cannot be read")
        for name, reason in answers.items()
        if reason != ""
    }
    if not reasons:
        return []
    return [
        f"This cluster will not enforce NetworkPolicies, because of the kernel of {show_hosts(reasons)}: {min(reasons.values())}."
    ]
