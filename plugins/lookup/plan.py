# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: plan
short_description: Internal. Read a field of the plan of the run
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The plays of the collection take their hosts and batches from the plan. The step C(run_plan) decides its parts.
  - A part that is not decided has no hosts. An unknown field is an error, also in a syntax check.
  - The field C(left_out) has the workers that have failed so far, and that the run goes on without. No other list has them.
  - The field C(has_outdated_records) is true if the cluster had newer records than the topology was computed from.
  - The field C(begins_again) is true if the run has waited for another one or has fetched C(pki), and has to take the run lock again.
  - The field C(answering_hosts) has the installed hosts that have answered when the run checked its checkout.
  - The field C(contact_report) has the lines that say why the run cannot log in to some hosts, and what helps.
  - The field C(run.earlier_hosts) has the hosts that come before this one, where a step or a play takes one after the other.
  - The field C(run.is_wave) is true if the run has to check the current batch of a play before it drains its nodes together.
  - The field C(run.turns) has the hosts of this batch, in a list for those that change together.
  - C(plugins/plugin_utils/_plan/_run/_model.py) describes the other fields.
extends_documentation_fragment:
  - quorate.kubernetes._internal.lookup
options:
  _terms:
    description:
      - The part and its fields, joined by dots.
      - A second term is the name of a host, if the field has an entry for each host.
    type: list
    elements: str
    required: true
"""

from collections.abc import Callable, Mapping
from typing import Any, Optional

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._action import _contact
from ..plugin_utils._common import _ansible
from ..plugin_utils._plan._run import _run_plan, _steps
from ..plugin_utils._state._records import _memory

FROM_THE_BEGINNING = (
    "Nothing was changed, because --start-at-task leaves out the tasks that check the cluster and plan the run. Run the playbook from its beginning: it "
    "skips what is done."
)

TASK_FIELDS: dict[str, Callable[[Mapping[str, Any]], object]] = {
    "left_out": _run_plan.get_left_out,
    "run.earlier_hosts": _run_plan.get_earlier_hosts,
    "run.is_wave": _run_plan.is_wave,
    "run.turns": _run_plan.list_turns,
}
"""The fields that follow from the variables of a task."""


class LookupModule(LookupBase):
    """Reads the plan."""

    def run(self, terms: list[Any], variables: Optional[dict[str, Any]] = None, **kwargs: Any) -> list[Any]:
        self.set_options(direct=kwargs)
        if terms == ["has_outdated_records"]:
            return [_memory.read().is_outdated]
        if terms == ["begins_again"]:
            return [_memory.read().begins_again]
        if terms == ["answering_hosts"]:
            return [[report.host for report in _memory.read().reports if report.certificates]]
        if terms == ["contact_report"]:
            return [_contact.add_report("")]
        if terms[0] in TASK_FIELDS:
            return [TASK_FIELDS[terms[0]](variables or {})]
        plan = _run_plan.build_view(variables or {})
        if not plan["decided"] and _ansible.get_command_line().get("start_at_task"):
            raise AnsibleLookupError(FROM_THE_BEGINNING)
        try:
            value = _steps.get_field(plan, *map(str, terms))
        except _steps.PlanError as error:
            raise AnsibleLookupError(str(error)) from None
        return [_run_plan.without_left_out(value, variables or {}) if isinstance(value, list) else value]
