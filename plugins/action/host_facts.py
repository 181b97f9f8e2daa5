# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module host_facts. It compares the clocks."""

from __future__ import annotations

import time
from collections.abc import Mapping
from typing import Any

from ansible.template import trust_as_template

from ..module_utils._host import _trust_store
from ..module_utils._host_observation import Observation
from ..plugin_utils._action import _base, _host_action
from ..plugin_utils._common import _ansible
from ..plugin_utils._common._facts import _cluster_topology, _observation
from ..plugin_utils._common._plain import to_plain
from ..plugin_utils._common._run_files import _new_hosts
from ..plugin_utils._observe import _observation_options
from ..plugin_utils._observe._preflight import _fitness
from ..plugin_utils._settings._values import _text_values, _trusted_cas
from ..plugin_utils._settings._variables import _expressions


def _compute_clock_skew(host_clock: float, *, sent_at: float, received_at: float) -> float:
    """Return the seconds that the host's clock is ahead for certain. It was read between the two other times."""
    if host_clock < sent_at:
        return round(host_clock - sent_at, 3)
    if host_clock > received_at:
        return round(host_clock - received_at, 3)
    return 0.0


class ActionModule(_host_action.HostAction):
    """Run the module. Add the clock skew and warnings to its result."""

    FACTS = frozenset({_observation.FACT})

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = {**self._task.args}
        if purpose := arguments.pop("purpose", None):
            arguments = {**self._build_options(purpose, task_vars), **arguments}
            self.checks_root = True
        sent_at = time.time()
        result = self._execute_module("quorate.kubernetes.host_facts", module_args=arguments, task_vars=task_vars)
        received_at = time.time()
        report = (result.get("ansible_facts") or {}).get(_observation.FACT)
        if report:
            clock = report.pop("clock")
            observation: Observation = report
            observation["run"] = _observation.get_run_id(task_vars)
            if purpose:
                _new_hosts.record_observation(self.notes.task.host, is_empty=not observation.get("components"))
            observation["clock_skew"] = _compute_clock_skew(clock, sent_at=sent_at, received_at=received_at)
            if purpose == "changes" and observation.get("trusted_cas", {}) != self._hash_trusted_cas(task_vars):
                observation["trusts_other_cas"] = True
            result["warnings"] = [
                f"{task_vars['inventory_hostname']}: {warning}" for warning in _fitness.find_warnings(observation)
            ]
            # A task of its own would cost time on each host of all other clusters.
            if purpose == "status" and _observation_options.is_adopted(observation):
                result["kubeadm_files"] = self._execute_module(
                    "quorate.kubernetes.kubeadm_files_info", module_args=arguments["node"], task_vars=task_vars
                )
        return result

    def _hash_trusted_cas(self, task_vars: Mapping[str, Any]) -> dict[str, str]:
        if _trusted_cas.VARIABLE not in task_vars:
            return {}
        expression = trust_as_template("{{ node_trusted_cas | quorate.kubernetes.trusted_cas }}")
        return _trust_store.compute_digests(self._templar.template(expression))

    def _build_options(self, purpose: str, task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Return the options of the module that a purpose, such as C(status), stands for."""

        def read_setting(name: str) -> Any:
            if name not in task_vars:
                return None
            value = self._evaluate_setting(name, task_vars)
            # Nothing can replace an extra variable, so it may be the text of a mapping.
            return _text_values.as_mapping(value) if name in ("node_packages", "node_extra_packages") else value

        build_options = _observation_options.PURPOSES[purpose]
        options = build_options(
            _cluster_topology.get_topology(task_vars), task_vars["inventory_hostname"], read_setting
        )
        return dict(to_plain(options))

    def _evaluate_setting(self, name: str, task_vars: Mapping[str, Any]) -> Any:
        """Return the value that a variable has in its own role. So the guards look at the directory that etcd gets."""
        if _expressions.is_plain(task_vars[name]):
            return task_vars[name]
        variables = _expressions.without_defaults(task_vars, of_play=_ansible.get_play_variable_names(self))
        try:
            value = (
                _expressions.Evaluator(self._templar, {**variables, name: task_vars[name]}).evaluate_setting(name).value
            )
        except _expressions.ExpressionError as error:
            raise _base.Refused(f"{name} cannot be computed: {error}") from None
        return None if value == _expressions.OMIT else value
