# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to decide whether a host reboots.

It fails if the host would have to reboot, but is the control node of this run.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Sequence
from typing import Any

from ....module_utils import _problem
from ....module_utils._host import _processes
from ....module_utils._host_observation import Reboot
from ..._action import _base
from ..._common._facts import _observation
from .._run import _run_plan

MAX_SHOWN_PACKAGES = 8


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        all: reboot the host even if it does not need a reboot. If an interrupted run has not finished all hosts, this
            has no effect. So the same command continues that run, and no host reboots twice.
        packages: those that will be upgraded. Running programs use the old libraries until the host reboots.
    """

    all: bool = False
    packages: Sequence[str] = ()


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    host = task.variables["inventory_hostname"]
    state = _observation.get_current(task.variables).get("reboot")
    if not state:
        raise _base.Refused(
            "It is unknown whether this host has to reboot, because it was not observed. "
            "Run host_facts with reboot: true first."
        )
    resumes = bool(_run_plan.load_data()["survey"]["reboot_interrupted"])
    reasons = _list_reasons(state, arguments, resumes=resumes)
    # With new updates each night, the run would otherwise never get past the first hosts.
    if state.get("finished") and _run_plan.load_data()["cluster"]["has_window"]:
        reasons = []
    if reasons and state["boot"] == _processes.read_boot_id():
        raise _base.Refused(
            f"{host} has to reboot, but this run works on {host} itself and would end with it. "
            f"Nothing was rebooted. Leave the host out with --limit 'all:!{host}'. "
            "Then reboot it from another machine."
        )
    return {"reasons": reasons}


def _list_reasons(state: Reboot, arguments: Arguments, *, resumes: bool) -> list[str]:
    # The run prints the reasons. A compromised host could add lines to the printed order.
    reasons = [_problem.to_one_line(reason) for reason in state["reasons"]]
    if arguments.packages:
        names = _problem.show_hosts(arguments.packages, most=MAX_SHOWN_PACKAGES)
        reasons.append(_problem.to_one_line(f"packages will be upgraded: {names}"))
    if state["planned"]:
        reasons.append("an interrupted run has not finished its reboot")
    if arguments.all and not resumes:
        reasons.append("reboot_all is set")
    return reasons
