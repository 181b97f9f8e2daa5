# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides whether a node is drained before its components restart, and says why.

Containers keep running while kubelet restarts. Kubernetes asks for a drain only before a minor version of kubelet.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Optional

from ansible.module_utils.parsing.convert_bool import boolean

from ....module_utils import _component_table, _version
from ....module_utils._problem import to_one_line

RUNTIME_COMPONENTS = tuple(_component_table.list_role_components("container_runtime"))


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


def explain_restart(rejected_pods: Optional[Mapping[str, str]]) -> str:
    """Return why any run drains a node before it restarts kubelet. A run that has to repair the API drains nothing."""
    if not rejected_pods:
        return ""
    pod, reason = min(rejected_pods.items())
    others = f", and {len(rejected_pods) - 1} more" if len(rejected_pods) > 1 else ""
    return to_one_line(f"a restarted kubelet would kill the pod {pod}, which {reason}{others}")
