# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the plan of a run in the variables of a task or a play.

It is a variable of localhost, so that a play can read it before it has hosts. roles/cluster/tasks/decide.yml sets it.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _decide, _model

VARIABLE = "__cluster_plan"
FAILED = "workers_left_out"
"""The group that roles/cluster/tasks/leave_out.yml adds hosts to."""


def data(variables: Mapping[str, Any]) -> Mapping[str, Any]:
    """The plan as Ansible stores it. It has no hosts before the first task, and in a syntax check."""
    hostvars = variables.get("hostvars")
    stored = _ansible.raw_variables(hostvars, "localhost").get(VARIABLE) if hostvars is not None else None
    return stored or as_data(_model.Plan())


def left_out(variables: Mapping[str, Any]) -> list[str]:
    """The workers that have failed so far, and that the run goes on without."""
    failed = list((variables.get("groups") or {}).get(FAILED) or ())
    if not failed:
        return []
    cluster = data(variables)["cluster"]
    return _decide.left_out(failed, only_workers=set(cluster["only_workers"]), most=cluster["may_leave_out"])


def lost(variables: Mapping[str, Any]) -> set[str]:
    """The hosts of the play that Ansible has dropped, because they failed or were unreachable."""
    return set(variables["ansible_play_hosts_all"]).difference(variables["ansible_play_hosts"])


def remaining(hosts: Iterable[Any], variables: Mapping[str, Any]) -> list[Any]:
    """Some hosts, without those that are left out."""
    absent = left_out(variables)
    return [name for name in hosts if name not in absent]


def current(variables: Mapping[str, Any]) -> _model.Plan:
    return _model.parse(plain(data(variables)))


def as_data(plan: _model.Plan) -> dict[str, Any]:
    return plain(dataclasses.asdict(plan))
