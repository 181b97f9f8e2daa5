# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: refuses changes to those settings of a host or cluster that cannot change in place."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator, Mapping
from typing import Any

from ....module_utils._components import _data_directories
from ....module_utils._host_observation import Observation
from ....module_utils._problem import ERROR, Finding, show_name, strip_unprintable, to_one_line
from ..._common._facts._cluster_topology import Host
from ..._settings._hosts import _identity
from ..._settings._network import _network
from ..._settings._network._network import SETTINGS_FILE
from ._model import PreflightFacts


def check_identity(facts: PreflightFacts, host: Host, observation: Observation) -> Iterator[Finding]:
    """Check that a host keeps its name and its etcd directories. A restore may change the directories."""
    name = _identity.read_identity(observation).name
    etcd = observation["etcd"]
    if name and name != host["name"]:
        yield Finding(
            ERROR,
            f"It was built as {show_name(name)}, and a name cannot change. Give it that name in the inventory again, or correct its ansible_host. "
            "To rename it, remove it under its former name with the playbook remove first. If it belongs to another cluster, run reset with that inventory.",
        )
    if not facts.restores and etcd and (former := etcd.get("elsewhere")):
        yield Finding(
            ERROR,
            f"Its etcd member has its data in {to_one_line(' and '.join(former))}, but the inventory now names another directory. Restore the former values of "
            "etcd_data_directory and etcd_log_directory. To move the data, see docs/etcd.md#move-the-etcd-data-to-another-disk.",
        )


def check_data_directories(facts: PreflightFacts) -> Iterator[Finding]:
    """Refuse another directory for kubelet or the container runtime. They would lose track of the running pods."""
    for name in facts.nodes_to_configure:
        wanted = facts.topology["hosts"][name]["expects"]["data_directories"]
        observed = facts.observations.get(name, {}).get("data_directories", {})
        for setting, path in wanted.items():
            former = os.path.normpath(observed.get(setting, path))
            if former == os.path.normpath(path):
                continue
            change = f"The inventory would change {setting} from {to_one_line(former)} to {to_one_line(path)}"
            if setting == _data_directories.KUBELET_FLAG:
                text = (
                    f"{change}, so kubelet would lose track of the volumes of its pods. Restore the former value in "
                    "workers_kubelet_flags. To move the directory, take the node out with the playbook remove, and run site."
                )
                yield Finding(ERROR, text, hosts=(name,))
            elif name not in facts.rebuilds_runtime:
                text = (
                    f"{change}, so the container runtime would lose track of its containers. Restore the former value in "
                    "container_runtime_config. To move the data, add container_runtime_rebuild, "
                    "see docs/runtime.md#move-containerds-data-to-another-disk."
                )
                yield Finding(ERROR, text, hosts=(name,))


def check_settings(facts: PreflightFacts) -> Iterator[Finding]:
    """Compare the inventory with the settings that the cluster was built with.

    A new host has none. If the limit has only such hosts, the reports of the masters have them.
    """
    files_by_host: dict[str, Mapping[str, str | None]] = dict(facts.witnesses)
    for name, observation in facts.observations.items():
        files_by_host[name] = observation["contents"]
    for name, contents in files_by_host.items():
        for text in _compare_settings(facts, contents):
            yield Finding(ERROR, strip_unprintable(text), hosts=(name,))


def _compare_settings(facts: PreflightFacts, contents: Mapping[str, str | None]) -> Iterator[str]:
    fixed = facts.topology["fixed_settings"]
    if facts.topology["is_new"]:
        # If a host belongs to a cluster, the CAs are lost, and the pod network with them. The module authorities
        # reports that.
        fixed = {name: value for name, value in fixed.items() if name != "cluster_pod_network"}
    if changes := describe_setting_changes(fixed, recorded=contents.get(SETTINGS_FILE) or ""):
        yield (
            f"The cluster was built with other settings: the inventory would change {', '.join(changes)}. Addresses and tokens of running pods and "
            "Services would become invalid. Restore the former values, or build another cluster and move your workloads there."
        )
    if not facts.topology["is_new"]:
        plugin = _network.PLUGINS[facts.topology["network"]["plugin"]]
        yield from plugin.check_changes(facts.flannel_network, contents)


def describe_setting_changes(settings: Mapping[str, Any], *, recorded: str) -> list[str]:
    """Return how the settings differ from the recorded ones.

    Args:
        settings: the wanted settings.
        recorded: the settings with which the host joined, as JSON. Empty for a new host. Invalid JSON is ignored.
    """
    try:
        former = json.loads(recorded or "{}")
    except (RecursionError, ValueError):
        return []
    if not isinstance(former, dict):
        return []
    if former:
        former = {**_network.IMPLICIT_FIXED_SETTINGS, **former}
        settings = {**_network.IMPLICIT_FIXED_SETTINGS, **settings}
    return [
        f"{name} from {former[name] or 'empty'} to {value or 'empty'}"
        for name, value in settings.items()
        if former.get(name, value) != value
    ]
