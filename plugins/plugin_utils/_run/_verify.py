# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the planned steps of a host that a run has not done."""

from __future__ import annotations

from collections.abc import Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils._components._plan import UNCHANGED
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout._rollout_plan import HostPlan


def missing(planned: HostPlan, left: HostPlan) -> list[str]:
    """The planned steps in words that are still to do. C(left) is the plan of the same host from its observation at the end of the run."""
    components = ((planned.control_plane, left.control_plane), (planned.node, left.node), (planned.options, left.options))
    # A node that the run drained has to be uncordoned too.
    uncordons = planned.cordoned or planned.drain or planned.replaces_runtime
    steps = {
        "install the binaries": planned.programs and left.programs,
        "install the certificates": planned.certificates and left.certificates,
        f"{planned.etcd} etcd": UNCHANGED not in (planned.etcd, left.etcd),
        f"{planned.events} etcd-events": UNCHANGED not in (planned.events, left.events),
        "change the snapshot timer": planned.snapshot_timer and left.snapshot_timer,
        **{f"{action} {name}": name in still for actions, still in components for name, action in actions.items()},
        "reboot": bool(planned.reboot) and left.boot in ("", planned.boot),
        "finish the reboot": bool(planned.reboot or planned.rebooted) and left.rebooted,
        **{f"replace the pods that still {reason}": reason in left.outdated_pods for reason in planned.outdated_pods},
        "uncordon the node": uncordons and left.cordoned,
    }
    return [words for words, is_missing in steps.items() if is_missing]


def report(steps: Mapping[str, list[str]]) -> str:
    """The error of a run, from the missing steps of each host. Hosts with the same steps share a line."""
    hosts: dict[str, list[str]] = {}
    for name, words in steps.items():
        hosts.setdefault(", ".join(words), []).append(name)
    return "\n".join(
        [
            "The run has not done its plan. These steps are missing on the hosts:",
            *(f"{show_hosts(names)}: {words}" for words, names in hosts.items()),
            "Correct the errors above, if there are any, and run the same command again. The playbook status shows what is broken.",
        ]
    )
