# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the entries of cluster_pools, which already have their types."""

from __future__ import annotations

import ipaddress
import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ....module_utils._names import MAX_NODE_NAME_LENGTH, is_label, parse_ipv4_network, to_node_name
from ....module_utils._pools._model import Pool
from ....module_utils._problem import Problem, show, show_hosts
from .._model import Inventory
from .._network import _network
from .._values import _text_values
from . import _label_checks

VARIABLE = "cluster_pools"
FIREWALL = "node_firewall_networks"
NAME_PATTERN = re.compile(r"[a-z0-9.*-]+")
RESERVED_LABEL_PREFIX = "node-restriction.kubernetes.io/quorate-"


def _get_entries(inventory: Inventory) -> Mapping[str, Any]:
    return inventory.get_setting(VARIABLE) if VARIABLE in inventory.defaults else {}


def _make_pool(name: str, entry: Mapping[str, Any]) -> Pool:
    given = {key: value for key, value in entry.items() if key != "settings" and value != []}
    given.setdefault("names", f"{name}-*")
    return Pool(**given)


def read_pools(inventory: Inventory) -> dict[str, Pool]:
    """Return the pools of an inventory that has no errors."""
    return {name: _make_pool(name, entry) for name, entry in sorted(_get_entries(inventory).items())}


def extract_settings(given: Mapping[str, Any]) -> dict[str, Mapping[str, Any]]:
    """Return the settings of each pool in the value of the variable.

    They may have secrets, so they are not in the topology.
    """
    return {name: values.get("settings", {}) for name, values in given.items()}


def get_networks(inventory: Inventory) -> dict[str, str]:
    """Return the network of each pool, as the inventory has it."""
    return {name: values["network"] for name, values in _get_entries(inventory).items()}


def count_max_nodes(inventory: Inventory) -> int:
    """Return how many nodes all pools may have together."""
    return sum(max(0, values["maximum"]) for values in _get_entries(inventory).values())


def make_problem(pool: str, what: str, remedy: str) -> Problem:
    return Problem(place=f"pool {show(pool)[1:-1]}", what=what, remedy=remedy)


def find_problems(inventory: Inventory) -> Iterator[Problem]:
    """Yield all errors in the pools, except in their settings."""
    for name, entry in _get_entries(inventory).items():
        if not is_label(name):
            yield make_problem(
                name, "its name is not up to 63 lower-case letters, digits and dashes", "Name it like web or gpu-large"
            )
            continue
        for what, remedy in _check_pool(_make_pool(name, entry), inventory):
            yield make_problem(name, what, remedy)


def find_warnings(inventory: Inventory) -> Iterator[str]:
    """Warn about networks that a firewall would block.

    They are not errors, because rules of the user may accept them.
    """
    peers = {f"the pool {name}": parse_ipv4_network(text) for name, text in get_networks(inventory).items()}
    if not peers:
        return
    for value, hosts in inventory.values(FIREWALL).items():
        yield from _check_firewall(show_hosts(hosts), json.loads(value), peers=peers)
    # The machines of a pool have to accept the hosts too.
    for host in inventory.hosts:
        peers[show_hosts([host])] = parse_ipv4_network(f"{inventory.get_address(host)}/32")
    for name, pool_settings in extract_settings(_get_entries(inventory)).items():
        yield from _check_firewall(f"the pool {name}", _text_values.as_list(pool_settings.get(FIREWALL)), peers=peers)


def _check_firewall(owner: str, value: Any, *, peers: Mapping[str, ipaddress.IPv4Network | None]) -> Iterator[str]:
    """Warn about the first peer that this value of node_firewall_networks leaves out."""
    if not isinstance(value, list):
        return
    parsed = [parse_ipv4_network(str(text)) for text in value]
    allowed = [cidr for cidr in parsed if cidr]
    if not allowed:
        return
    for name, peer in peers.items():
        if peer and not any(peer.subnet_of(cidr) for cidr in allowed):
            yield f"{FIREWALL} of {owner} lacks {name} ({peer}), so firewalld or ufw would block the traffic between their pods. Add this network."
            return


def _check_pool(pool: Pool, inventory: Inventory) -> Iterator[tuple[str, str]]:
    yield from _network.get_plugin(inventory).check_pools(inventory)
    yield from _check_name_pattern(pool, inventory)
    yield from _check_network(pool, inventory)
    for key, number in (("maximum", pool.maximum), ("token_version", pool.token_version)):
        if number < 0:
            yield f"{key} is {number}, but a number of 0 or more is needed", f"Write it like {key}: 2"
    for what in _label_checks.check_labels_and_taints(pool.labels, pool.taints, prefix=""):
        yield what, "Write them like labels: {gpu: 'true'} and taints: [gpu=true:NoSchedule]"
    for key in pool.labels:
        if key.startswith(RESERVED_LABEL_PREFIX):
            yield f"the label {key} belongs to the collection", "Remove it"


def _check_name_pattern(pool: Pool, inventory: Inventory) -> Iterator[tuple[str, str]]:
    # A name cannot end with a dot or a dash, so a star after one stands for at least one character.
    shortest_name = re.sub(r"(?<=[.-])\*$", "0", pool.names).replace("*", "")
    if not NAME_PATTERN.fullmatch(pool.names):
        yield (
            f"names is {show(pool.names)}, but lower-case letters, digits, dots, dashes and * are needed",
            "Write it like web-*",
        )
    elif len(shortest_name) > MAX_NODE_NAME_LENGTH:
        what = f"no machine could join as {pool.names}, because the name of a node has at most {MAX_NODE_NAME_LENGTH} characters"
        yield what, "Set names to a shorter pattern, such as web-*"
    elif matching := [host for host in inventory.hosts if pool.has_name(to_node_name(host))]:
        yield (
            f"names {pool.names} also matches {show_hosts(matching)}, whose kubelet could then not register",
            "Use a narrower pattern, or give these hosts other names",
        )


def _check_network(pool: Pool, inventory: Inventory) -> Iterator[tuple[str, str]]:
    pool_network = parse_ipv4_network(pool.network)
    if pool_network is None:
        yield (
            f"network {show(pool.network)} is not an IPv4 network (the host bits must be zero)",
            "Write it like 10.0.1.0/24",
        )
        return
    for variable in ("cluster_pod_network", "cluster_service_network"):
        other = parse_ipv4_network(inventory.get_setting(variable))
        if other and pool_network.overlaps(other):
            yield (
                f"network {pool_network} overlaps {variable} {other}, so a node could take the address of a pod or Service",
                "Choose networks that do not overlap",
            )
