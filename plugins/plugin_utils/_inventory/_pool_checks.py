# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and checks the variable cluster_pools."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ARCHITECTURES
from ansible_collections.quorate.kubernetes.plugins.module_utils._names import is_label, network, node_name
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._model import Pool
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, show, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _label_checks, _network, _variables
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory

VARIABLE = "cluster_pools"
FIREWALL = "node_firewall_networks"
SPEC: Mapping[str, Any] = {
    "type": "dict",
    "options": {
        "names": {"type": "str"},
        "network": {"type": "str", "required": True},
        "maximum": {"type": "int", "required": True},
        "labels": {"type": "dict"},
        "taints": {"type": "list", "elements": "str"},
        "architectures": {"type": "list", "elements": "str", "choices": list(ARCHITECTURES)},
        "name_command": {"type": "str"},
        "token_version": {"type": "int"},
        "settings": {"type": "dict", "no_log": True},
    },
}
NAMES = re.compile(r"[a-z0-9.*-]+")
OWN_LABELS = "node-restriction.kubernetes.io/quorate-"


def _given(inventory: Inventory) -> Mapping[str, Any]:
    return inventory.setting(VARIABLE) if VARIABLE in inventory.defaults else {}


def _parse(name: str, entry: Any) -> dict[str, Any]:
    values = _variables.coerce({} if entry is None else entry, spec=SPEC)
    return {"names": f"{name}-*", **{key: value for key, value in values.items() if value not in (None, "", []) or key == "network"}}


def _pool(values: Mapping[str, Any]) -> Pool:
    return Pool(**{key: value for key, value in values.items() if key != "settings"})


def pools(inventory: Inventory) -> dict[str, Pool]:
    """The pools of an inventory that has no errors."""
    return {name: _pool(_parse(name, entry)) for name, entry in sorted(_given(inventory).items())}


def _valid(given: Mapping[str, Any]) -> Iterator[tuple[str, dict[str, Any]]]:
    for name, entry in given.items():
        with contextlib.suppress(_variables.VariableError):
            yield name, _parse(name, entry)


def settings(given: Mapping[str, Any]) -> dict[str, Mapping[str, Any]]:
    """The settings of each pool in the value of the variable. They may have secrets, so they are not in the topology."""
    return {name: values.get("settings", {}) for name, values in _valid(given)}


def networks(inventory: Inventory) -> dict[str, str]:
    """The network of each pool, as the inventory has it."""
    return {name: values["network"] for name, values in _valid(_given(inventory))}


def maximum(inventory: Inventory) -> int:
    """How many nodes all pools may have together."""
    return sum(max(0, values["maximum"]) for _name, values in _valid(_given(inventory)))


def problem(pool: str, what: str, remedy: str = "") -> Problem:
    return Problem(place=f"pool {show(pool)[1:-1]}", what=what, remedy=remedy or f"Correct {VARIABLE}; see docs/pools.md")


def problems(inventory: Inventory) -> Iterator[Problem]:
    """All errors in the pools, except in their settings."""
    for name, entry in _given(inventory).items():
        if not is_label(name):
            yield problem(name, "its name is not up to 63 lower-case letters, digits and dashes")
            continue
        try:
            values = _parse(name, entry)
        except _variables.VariableError as error:
            yield problem(name, f"{VARIABLE}.{name}{error}")
            continue
        yield from (problem(name, *found) for found in _problems(_pool(values), inventory))


def warnings(inventory: Inventory) -> Iterator[str]:
    """Networks that a firewall would block. They are no errors, because rules of the user may accept them."""
    pooled = {f"the pool {name}": network(text) for name, text in networks(inventory).items()}
    if not pooled:
        return
    of_hosts = [(show_hosts(hosts), json.loads(value), pooled) for value, hosts in inventory.values(FIREWALL).items()]
    everyone = {**pooled, **{show_hosts([host]): network(f"{inventory.address(host)}/32") for host in inventory.hosts}}
    of_pools = [(f"the pool {name}", own.get(FIREWALL), everyone) for name, own in settings(_given(inventory)).items()]
    for owner, texts, peers in (*of_hosts, *of_pools):
        accepted = [parsed for text in texts if (parsed := network(text))] if isinstance(texts, list) else []
        blocked = next((f"{name} ({peer})" for name, peer in peers.items() if peer and not any(map(peer.subnet_of, accepted))), "")
        if accepted and blocked:
            yield f"{FIREWALL} of {owner} lacks {blocked}, so firewalld or ufw would block the traffic between their pods. Add this network."


def _problems(pool: Pool, inventory: Inventory) -> Iterator[tuple[str, str]]:
    yield from _network.plugin_of(inventory).pool_problems(inventory)
    if not NAMES.fullmatch(pool.names):
        yield f"names is {show(pool.names)}, but lower-case letters, digits, dots, dashes and * are needed, such as web-*", ""
    elif matching := [host for host in inventory.hosts if pool.has_name(node_name(host))]:
        yield f"names {pool.names} also matches {show_hosts(matching)}, whose kubelet could then not register", "Use a narrower pattern"
    own = network(pool.network)
    if own is None:
        yield f"network {show(pool.network)} is no IPv4 network such as 10.0.1.0/24 (the host bits must be zero)", ""
    for variable in ("cluster_pod_network", "cluster_service_network"):
        if own and (other := network(inventory.setting(variable))) and own.overlaps(other):
            yield f"network {own} overlaps {variable} {other}, so a node could take the address of a pod or Service", ""
    for key, number in (("maximum", pool.maximum), ("token_version", pool.token_version)):
        if number < 0:
            yield f"{key} is {number}, but a number from 0 on is needed", ""
    yield from ((what, "") for what in _label_checks.reasons(pool.labels, pool.taints, prefix=""))
    yield from ((f"the label {key} belongs to the collection", "") for key in pool.labels if key.startswith(OWN_LABELS))
