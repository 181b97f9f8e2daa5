# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides whether a node is drained before its components restart, and says why.

Containers keep running while kubelet restarts. Kubernetes asks for a drain only before a minor version of kubelet.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, Optional

from ansible.module_utils.parsing.convert_bool import boolean

from ....module_utils import _component_table, _version
from ....module_utils._pools import _model as _pools_model
from ....module_utils._problem import to_one_line

RUNTIME_COMPONENTS = tuple(_component_table.list_role_components("container_runtime"))
RUNTIME_PACKAGES = ("runc", *(_component_table.get_component_packages()[name] for name in RUNTIME_COMPONENTS))


def read_setting(variables: Mapping[str, Any], *, playbook_drains: bool) -> Optional[bool]:
    """Return whether the user wants a node to be drained. None if its variables leave that to the run.

    Args:
        variables: those of the node.
        playbook_drains: whether C(upgrade_drain) applies.
    """
    upgrade_drain, workers_drain = (
        None if variables.get(name) is None else boolean(variables[name]) for name in ("upgrade_drain", "workers_drain")
    )
    if not playbook_drains:
        return workers_drain
    if upgrade_drain is None and workers_drain:
        return True
    return upgrade_drain


def explain_upgrade(
    *,
    kubelet: str,
    wanted: str,
    changes_runtime: bool,
    has_outdated_pods: bool,
    rejected_pods: Optional[Mapping[str, str]],
) -> str:
    """Return why an upgrade drains a node; empty if its pods can stay.

    Args:
        kubelet: the version that the node runs; empty if that is not known.
        wanted: the version of Kubernetes that it gets.
        changes_runtime: whether its container runtime changes.
        has_outdated_pods: whether only new pods get a change, such as another runc.
        rejected_pods: those that a restart of kubelet would kill. None if they could not be read.
    """
    if not _version.PATTERN.fullmatch(kubelet):
        return "the version of its kubelet is not known"
    if _version.parse(kubelet).minor_version != _version.parse(wanted).minor_version:
        return "kubelet gets another minor version"
    if changes_runtime:
        return "its container runtime changes"
    if has_outdated_pods:
        return "its pods are outdated"
    if rejected_pods is None:
        return "its pods could not be checked"
    return explain_restart(rejected_pods)


def select_pool_nodes(
    nodes: Iterable[Mapping[str, Any]], *, setting: Optional[bool], upgrades: bool, versions: Mapping[str, str]
) -> dict[str, str]:
    """Return the nodes of pools that are drained before an update. Each has its reason, unless the user wants it.

    Args:
        nodes: as the module nodes_info returns them.
        setting: the result of L(read_setting) for pools.
        upgrades: whether the playbook may change versions.
        versions: the wanted version of each package.
    """
    if setting is not None:
        return {node["name"]: "" for node in nodes if setting}
    reasons = {node["name"]: _explain_pool_node(node, upgrades=upgrades, versions=versions) for node in nodes}
    return {name: reason for name, reason in reasons.items() if reason}


def _explain_pool_node(node: Mapping[str, Any], *, upgrades: bool, versions: Mapping[str, str]) -> str:
    if not upgrades:
        return explain_restart(node.get("rejected_pods"))
    running = _pools_model.parse_versions(node["annotations"].get(_pools_model.VERSIONS, ""))
    runtime = {package: running[package] for package in RUNTIME_PACKAGES if package in running}
    reason = explain_upgrade(
        kubelet=node["version"].removeprefix("v"),
        wanted=versions["kubernetes"],
        changes_runtime=any(versions[package] != version for package, version in runtime.items()),
        # In a pool, no run replaces the outdated pods that a drain leaves.
        has_outdated_pods=False,
        rejected_pods=node.get("rejected_pods"),
    )
    # The agents of formats 1 to 8 report no versions.
    return reason or ("" if runtime else "the version of its container runtime is not known")


def explain_restart(rejected_pods: Optional[Mapping[str, str]]) -> str:
    """Return why any run drains a node before it restarts kubelet. A run that has to repair the API drains nothing."""
    if not rejected_pods:
        return ""
    pod, reason = min(rejected_pods.items())
    others = f", and {len(rejected_pods) - 1} more" if len(rejected_pods) > 1 else ""
    return to_one_line(f"a restarted kubelet would kill the pod {pod}, which {reason}{others}")
