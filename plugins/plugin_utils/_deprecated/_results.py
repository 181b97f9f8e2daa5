# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: deprecated names of return values. Modules return each value under both names."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

# For each module, the deprecated name of a value by its path in the result.
DEPRECATED_NAMES: Mapping[str, Mapping[tuple[str, ...], str]] = {
    "cluster_info": {("blocked_pods",): "held"},
    "components": {("failure", "rolled_back"): "put_back"},
    "etcd_healing": {("unreachable_members",): "silent"},
    "etcd_quorum": {("counts",): "sum", ("new_leader",): "handed_over_to"},
    "host_facts": {
        ("ansible_facts", "host_observation", "compressions"): "packings",
        ("ansible_facts", "host_observation", "unmanaged_services"): "strangers",
    },
    "host_reset": {("backed_up",): "moved_aside"},
    "local_aside": {("backed_up",): "moved_aside"},
    "node": {("daemonset_pods",): "stayed"},
}


def add_deprecated_names(module: str, result: Mapping[str, Any]) -> dict[str, Any]:
    """Return the result of a module with its deprecated names too. The name of the module may be fully qualified."""
    complete = dict(result)
    short_name = str(module).rpartition(".")[2]
    for path, alias in DEPRECATED_NAMES.get(short_name, {}).items():
        complete = _add_alias(complete, path, alias)
    return complete


def _add_alias(values: Mapping[str, Any], path: tuple[str, ...], alias: str) -> dict[str, Any]:
    """Return a copy in which the value at this path, if there is one, also has the key C(alias)."""
    copy = dict(values)
    name = path[0]
    if name not in values:
        return copy
    if len(path) == 1:
        copy[alias] = values[name]
    elif isinstance(values[name], Mapping):
        copy[name] = _add_alias(values[name], path[1:], alias)
    return copy
