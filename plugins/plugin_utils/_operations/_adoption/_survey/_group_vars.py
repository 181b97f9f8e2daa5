# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which surveyed settings go to group_vars, and so to hosts that join later."""

from __future__ import annotations

import collections
import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

from .....module_utils._problem import show_name
from ._model import Difference, KubeadmCluster, KubeadmHost

HostVariables = Mapping[str, Mapping[str, Any]]

ADDRESS_VARIABLES = ("node_address", "node_address_ipv6")
PER_NODE_VARIABLES = (*ADDRESS_VARIABLES, "node_labels", "node_taints", "node_zone", "node_region")
OWN_ADDRESS = "{{ node_address | default(ansible_host) }}"
"""It does without cluster_topology, because the inventory check needs the flags to assign the ports."""

_MERGED_VARIABLE = re.compile(r"\w+_flags|workers_kubelet_config|container_runtime_config")
"""The keys of these variables are independent settings. Any other variable is one value."""

_IDENTITY_KEYS = ("provider-id", "providerID")
_LOCAL_KEY = re.compile(r"listen-.*|.*[aA]ddress|iface|external-hostname|node-labels")
"""Settings in which the name or an address of the host means this very host, unlike in the URL of an issuer."""


def generalize(cluster: KubeadmCluster, variables: HostVariables) -> dict[str, dict[str, Any]]:
    """Return the variables with an expression for each member's own address in the URLs on which etcd listens."""
    generalized = {name: dict(values) for name, values in variables.items()}
    for host in cluster.masters:
        values = generalized[host.name]
        for flag, value in values.get("etcd_flags", {}).items():
            if flag.startswith("listen-"):
                urls = value.replace(f"//{host.address}:", f"//{OWN_ADDRESS}:")
                values["etcd_flags"] = {**values["etcd_flags"], flag: urls}
    return generalized


def find_common(cluster: KubeadmCluster, variables: HostVariables) -> dict[str, Any]:
    """Return the variables for the group all. A host can override a variable but not unset it, so all must have it."""
    common = {}
    for name in variables[cluster.masters[0].name]:
        hosts = cluster.masters if name.startswith(("masters_", "etcd_")) else cluster.hosts
        if name in PER_NODE_VARIABLES or any(name not in variables[host.name] for host in hosts):
            continue
        if not _MERGED_VARIABLE.fullmatch(name):
            common[name] = _find_most_frequent([variables[host.name][name] for host in hosts])
            continue
        masters = [_without_own_values(host, variables[host.name][name]) for host in hosts if host.is_master]
        workers = [_without_own_values(host, variables[host.name][name]) for host in hosts if not host.is_master]
        settings = _find_majority(masters, workers)
        if settings:
            common[name] = settings
    return common


def list_uninherited(cluster: KubeadmCluster, variables: HostVariables) -> Iterator[tuple[Difference, str]]:
    """Yield a note and its host for each setting that a new host will lack."""
    generalized = generalize(cluster, variables)
    common = find_common(cluster, generalized)
    for host, values in generalized.items():
        places = []
        for name, value in values.items():
            if _MERGED_VARIABLE.fullmatch(name):
                places += [f"{show_name(key)} in {name}" for key in value if key not in common.get(name, {})]
            elif name not in common and name not in PER_NODE_VARIABLES:
                places.append(name)
        for place in places:
            yield Difference(f"{place} is in host_vars. Set it for each new host that needs it."), host


def _without_own_values(host: KubeadmHost, settings: Mapping[str, Any]) -> dict[str, Any]:
    """Drop what identifies the host. With a single master or node, no comparison would show that."""
    own_words = {host.name, *host.node["addresses"], *host.answer["system"]["addresses"]} - {"127.0.0.1"}
    shared = {}
    for key, value in settings.items():
        words = re.findall(r"[\w.-]+", str(value))
        names_host = _LOCAL_KEY.fullmatch(key) and own_words.intersection(words)
        if key not in _IDENTITY_KEYS and not names_host:
            shared[key] = value
    return shared


def _find_majority(
    masters: list[dict[str, Any]], workers: list[dict[str, Any]], *, is_nested: bool = False
) -> dict[str, Any]:
    """Return the settings that most hosts have, without those that only masters have."""
    hosts = masters + workers
    majority = {}
    for key in dict.fromkeys(key for settings in hosts for key in settings):
        values = [settings[key] for settings in hosts if key in settings]
        # Nearly all settings of containerd are below this one key.
        if (is_nested or key == "plugins") and all(isinstance(value, dict) for value in values):
            master_tables = [settings.get(key, {}) for settings in masters]
            worker_tables = [settings.get(key, {}) for settings in workers]
            if table := _find_majority(master_tables, worker_tables, is_nested=True):
                majority[key] = table
            continue
        value = _find_most_frequent(values)
        suits_workers = not workers or any((key, value) in settings.items() for settings in workers)
        if values.count(value) > len(hosts) / 2 and suits_workers:
            majority[key] = value
    return majority


def _find_most_frequent(values: list[Any]) -> Any:
    # Values are counted as JSON, because lists and mappings are not hashable.
    counts = collections.Counter(json.dumps(value) for value in values)
    most_frequent, _count = counts.most_common(1)[0]
    return json.loads(most_frequent)
