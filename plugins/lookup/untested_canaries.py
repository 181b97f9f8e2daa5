# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: untested_canaries
short_description: Internal. Find the canaries that the run does not test
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Returns the hosts in the limit whose Nodes are canaries, and that the plan of the run does not test.
  - Such a host was unreachable, has failed, or could not read its Node.
extends_documentation_fragment:
  - quorate.kubernetes._internal.lookup
options:
  _terms:
    description:
      - Names of the Nodes that the API has as canaries.
    type: list
    elements: str
"""

from typing import Any, Optional

from ansible.plugins.lookup import LookupBase

from ..plugin_utils._common._facts._cluster_topology import get_topology
from ..plugin_utils._plan._run import _run_plan


class LookupModule(LookupBase):
    """Compares the canaries of the API with those of the plan."""

    def run(self, terms: list[Any], variables: Optional[dict[str, Any]] = None, **_options: Any) -> list[str]:
        variables = variables or {}
        plan = _run_plan.build_view(variables)
        # A worker that the run has left out is not tested, although the plan has it.
        tested = _run_plan.without_left_out(plan["changes"]["canaries"], variables)
        untested = [name for name in plan["survey"]["maybe_canaries"] if name not in tested]
        hosts = get_topology(variables)["hosts"]
        return [name for name in untested if hosts[name]["name"] in terms]
