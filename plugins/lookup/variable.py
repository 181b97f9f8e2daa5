# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: variable
short_description: Internal. Read a variable of the collection as the roles need it
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Returns a variable of the current host, converted to its type. An empty value and C(omit) give the default of the role.
  - The role C(cluster) sets the variables that M(quorate.kubernetes.topology) names to these values. The module returns no values, as they may be secrets.
extends_documentation_fragment:
  - quorate.kubernetes._internal.lookup
options:
  _terms:
    description:
      - Names of variables. V(inventory_dir) is the inventory directory.
    type: list
    elements: str
    required: true
  topology:
    description:
      - The cluster topology. Some defaults are computed from it.
    type: dict
    required: true
  play_variables:
    description:
      - The names of the variables that the play sets. Their values do not tell them from the defaults of a role.
    type: list
    elements: str
    default: []
"""

from typing import Any, Optional

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._common._facts._cluster_topology import Topology
from ..plugin_utils._settings._values._value_reader import VariableError
from ..plugin_utils._settings._variables import _expressions


class LookupModule(LookupBase):
    """Converts variables."""

    def run(self, terms: list[Any], variables: Optional[dict[str, Any]] = None, **kwargs: Any) -> list[Any]:
        self.set_options(direct=kwargs)
        topology: Topology = self.get_option("topology")
        directory = topology["inventory_directory"]
        given = _expressions.without_defaults(variables or {}, of_play=self.get_option("play_variables"))
        context = {**given, "cluster_topology": topology, "inventory_dir": directory}
        evaluator = _expressions.Evaluator(self._templar, context)
        try:
            return [directory if name == "inventory_dir" else evaluator.evaluate_for_roles(str(name)) for name in terms]
        except (_expressions.ExpressionError, VariableError, KeyError) as error:
            raise AnsibleLookupError(
                f"{', '.join(terms)} cannot be computed: {str(error).rstrip('.')}. Set it to a value, or leave it out."
            ) from None
