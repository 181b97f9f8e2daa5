# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the planned steps of a host that a run has not done."""

from __future__ import annotations

from collections.abc import Mapping

from ....module_utils._components._plan import UNCHANGED
from ....module_utils._problem import show_hosts
from .._rollout._rollout_plan import HostPlan


def find_missing_steps(planned: HostPlan, remaining: HostPlan) -> list[str]:
    """Describe the planned steps that are still to do.

    C(remaining) is the plan of the same host, made from its observation at the end of the run.
    """
    is_missing = {
        "install the binaries": planned.programs and remaining.programs,
        "install the certificates": planned.certificates and remaining.certificates,
        f"{planned.etcd} etcd": UNCHANGED not in (planned.etcd, remaining.etcd),
        f"{planned.events} etcd-events": UNCHANGED not in (planned.events, remaining.events),
        "change the snapshot timer": planned.snapshot_timer and remaining.snapshot_timer,
    }
    for planned_actions, remaining_actions in (
        (planned.control_plane, remaining.control_plane),
        (planned.node, remaining.node),
        (planned.options, remaining.options),
    ):
        for component, action in planned_actions.items():
            is_missing[f"{action} {component}"] = component in remaining_actions
    is_missing["reboot"] = bool(planned.reboot) and remaining.boot in ("", planned.boot)
    is_missing["finish the reboot"] = bool(planned.reboot or planned.rebooted) and remaining.rebooted
    for reason in planned.outdated_pods:
        is_missing[f"replace the pods that still {reason}"] = reason in remaining.outdated_pods
    # A node that the run drained has to be uncordoned too.
    must_uncordon = planned.cordoned or planned.drain or planned.replaces_runtime
    is_missing["uncordon the node"] = must_uncordon and remaining.cordoned
    return [step for step in is_missing if is_missing[step]]


def format_report(steps_by_host: Mapping[str, list[str]]) -> str:
    """Format the error of a run from the missing steps of each host. Hosts with the same steps share a line."""
    hosts_by_text: dict[str, list[str]] = {}
    for host, steps in steps_by_host.items():
        hosts_by_text.setdefault(", ".join(steps), []).append(host)
    lines = ["The run has not completed its plan. These steps are missing on the hosts:"]
    lines.extend(f"{show_hosts(hosts)}: {text}" for text, hosts in hosts_by_text.items())
    lines.append(
        "Correct the errors above, if there are any, and run the same command again. "
        "The playbook status shows what is broken."
    )
    return "\n".join(lines)
