# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module host_facts.

It compares the clocks.
"""

from __future__ import annotations

import time
from typing import Any

from ansible.template import trust_as_template

from ...module_utils._host import _trust_store
from ...module_utils._host_observation import Observation
from .._action import _base, _host_action
from .._common import _ansible
from .._common._facts import _cluster_topology, _observation
from .._common._plain import to_plain
from .._common._run_files import _new_hosts
from .._settings._values import _text_values, _trusted_cas
from .._settings._variables import _expressions
from . import _observation_options
from ._preflight import _fitness


def run(task: _host_action.HostAction) -> dict[str, Any]:
    """Run the module. Add the clock skew and warnings to its result."""
    arguments = {**task.arguments}
    if purpose := arguments.pop("purpose", None):
        arguments = {**_build_options(task, purpose), **arguments}
        task.checks_root = True
    sent_at = time.time()
    result = task.run_module("host_facts", arguments)
    received_at = time.time()
    report = (result.get("ansible_facts") or {}).get(_observation.FACT)
    if report:
        clock = report.pop("clock")
        observation: Observation = report
        observation["run"] = _observation.get_run_id(task.variables)
        if purpose:
            _new_hosts.record_observation(task.notes.task.host, is_empty=not observation.get("components"))
        observation["clock_skew"] = _compute_clock_skew(clock, sent_at=sent_at, received_at=received_at)
        if purpose == "changes" and observation.get("trusted_cas", {}) != _hash_trusted_cas(task):
            observation["trusts_other_cas"] = True
        result["warnings"] = [
            f"{task.variables['inventory_hostname']}: {warning}" for warning in _fitness.find_warnings(observation)
        ]
        # A task of its own would cost time on each host of all other clusters.
        if purpose == "status" and _observation_options.is_adopted(observation):
            result["kubeadm_files"] = task.run_module("kubeadm_files_info", arguments["node"])
    return result


def _hash_trusted_cas(task: _host_action.HostAction) -> dict[str, str]:
    if _trusted_cas.VARIABLE not in task.variables:
        return {}
    expression = trust_as_template("{{ node_trusted_cas | quorate.kubernetes.call('_define/_trust.py:name_files') }}")
    return _trust_store.compute_digests(task.templar.template(expression))


def _build_options(task: _host_action.HostAction, purpose: str) -> dict[str, Any]:
    """Return the options of the module that a purpose, such as C(status), stands for."""

    def read_setting(name: str) -> Any:
        if name not in task.variables:
            return None
        value = _evaluate_setting(task, name)
        # Nothing can replace an extra variable, so it may be the text of a mapping.
        return _text_values.as_mapping(value) if name in ("node_packages", "node_extra_packages") else value

    build_options = _observation_options.PURPOSES[purpose]
    options = build_options(
        _cluster_topology.get_topology(task.variables), task.variables["inventory_hostname"], read_setting
    )
    return dict(to_plain(options))


def _evaluate_setting(task: _host_action.HostAction, name: str) -> Any:
    """Return the value that a variable has in its own role. So the guards look at the directory that etcd gets."""
    if _expressions.is_plain(task.variables[name]):
        return task.variables[name]
    variables = _expressions.without_defaults(task.variables, of_play=_ansible.get_play_variable_names(task))
    try:
        value = (
            _expressions.Evaluator(task.templar, {**variables, name: task.variables[name]}).evaluate_setting(name).value
        )
    except _expressions.ExpressionError as error:
        raise _base.Refused(f"{name} cannot be computed: {error}") from None
    return None if value == _expressions.OMIT else value


def _compute_clock_skew(host_clock: float, *, sent_at: float, received_at: float) -> float:
    """Return the seconds that the host's clock is ahead for certain. It was read between the two other times."""
    if host_clock < sent_at:
        return round(host_clock - sent_at, 3)
    if host_clock > received_at:
        return round(host_clock - received_at, 3)
    return 0.0
