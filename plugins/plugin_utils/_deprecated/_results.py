# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: deprecated names of return values. Modules return each value under both names."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

# For each module, the deprecated name of a value by its path in the result.
FORMER: Mapping[str, Mapping[tuple[str, ...], str]] = {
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


def with_former_names(module: str, result: Mapping[str, Any]) -> dict[str, Any]:
    """The result of a module with its deprecated names too. The name of the module may be fully qualified."""
    complete = dict(result)
    for path, former in FORMER.get(str(module).rpartition(".")[2], {}).items():
        complete = _with_copy(complete, path, former)
    return complete


def _with_copy(values: Mapping[str, Any], path: tuple[str, ...], former: str) -> dict[str, Any]:
    name, rest = path[0], path[1:]
    if name not in values or (rest and not isinstance(values[name], Mapping)):
        return dict(values)
    return {**values, name: _with_copy(values[name], rest, former)} if rest else {**values, former: values[name]}
