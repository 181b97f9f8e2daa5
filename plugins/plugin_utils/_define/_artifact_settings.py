# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: evaluates the settings of the role artifacts outside of that role.

Tasks of other roles need them to fetch files on the control node.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ...module_utils._artifacts._plan import ArtifactError
from ...modules import artifacts
from .._common._facts import _cluster_topology
from .._settings._variables import _expressions, _templates

_STAND_IN = "control-node"


def evaluate_variables(templar: Any, variables: Mapping[str, Any]) -> dict[str, Any]:
    """Return the values of those variables of the role that are set."""
    evaluator = _build_evaluator(templar, variables)
    specs = _expressions.load_declared_variables().specs
    names = [name for name in sorted(evaluator.given()) if name.startswith("artifacts_") and name in specs]
    return {name: evaluator.evaluate_for_roles(name) for name in names}


def build_arguments(templar: Any, variables: Mapping[str, Any], *, kinds: Sequence[str]) -> dict[str, Any]:
    """Build the arguments that the role gives its module on a host of these kinds.

    C(variables) must include those of L(evaluate_variables).
    """
    topology = {**_cluster_topology.get_topology(variables), "hosts": {_STAND_IN: {"kinds": list(kinds)}}}
    evaluator = _build_evaluator(
        templar, {**variables, "inventory_hostname": _STAND_IN, _cluster_topology.FACT: topology}
    )
    arguments = evaluator.evaluate(_expressions.load_role_variables("artifacts")["__artifacts_definition"])
    result = ArgumentSpecValidator(artifacts.ARGUMENT_SPEC).validate(arguments.value)
    if result.error_messages:
        raise ArtifactError(result.error_messages[0])
    return {**result.validated_parameters, "delivery": "push"}


def _build_evaluator(templar: Any, variables: Mapping[str, Any]) -> _expressions.Evaluator:
    return _expressions.Evaluator(templar, {**variables, "role_path": str(_templates.ROLES / "artifacts")})
