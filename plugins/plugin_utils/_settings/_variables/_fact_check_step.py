# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to find facts that shadow variables of the run.

Any module can return any fact, and by default Ansible makes each fact a variable. So a task of a hook can let a
compromised host replace settings. The step looks at the facts of all hosts. It reports those that replace a variable of
the collection, or one that such a variable is computed from.
"""

from __future__ import annotations

import dataclasses
import hashlib
import json
from collections.abc import Mapping
from typing import Any

from ....module_utils._problem import Problem, merge
from ..._action import _base
from ..._common import _ansible
from ..._common._facts import _observation
from ..._common._plain import to_plain
from . import _shadowing_facts, _vaulted_values

REPLACED = "a fact that only the collection may set was replaced (host_observation or pki_authorities)"
REMEDY = "Find the task of the hook that brings this fact: if a module returned it, the host may be compromised"


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        digests: C(digests) of an earlier call. The step then also reports hosts that have replaced a fact of the
            collection since that call.
    """

    digests: Mapping[str, Any] = dataclasses.field(default_factory=dict)


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    hostvars = task.variables["hostvars"]
    run = _observation.get_run_id(task.variables)
    hosts = sorted(task.variables["groups"]["all"])
    variables = {host: _ansible.get_raw_variables(hostvars, host) for host in task.variables["ansible_play_batch"]}
    digests = {host: digest_own_facts(variables[host], run=run) for host in variables}
    if arguments.digests:
        # A hook has run since, and may have loaded variables.
        _vaulted_values.search(task, task.variables, hosts=variables)
    problems = _shadowing_facts.find_problems(hostvars, dict.fromkeys([*hosts, "localhost"]))
    earlier_digests = arguments.digests
    replaced = [host for host, current in digests.items() if earlier_digests.get(host, current) != current]
    problems += [Problem(what=REPLACED, remedy=REMEDY, hosts=(host,)) for host in replaced]
    lines = [f"{entry['where']}: {entry['what']}. {entry['remedy']}." for entry in merge(problems, all_hosts=hosts)]
    return {
        "digests": digests,
        "problem": "\n".join(["The run stops, because it cannot trust its variables.", *lines]) if lines else "",
    }


def digest_own_facts(variables: Mapping[str, Any], *, run: str) -> str:
    """Return a digest that changes if a host replaces a fact of the collection.

    Of the observation, only the ID of the run counts. A forged one lacks it, and modules of a hook may update the rest.
    """
    has_observation = bool(_observation.get_for_host(variables, run=run))
    facts = variables.get("ansible_facts") or {}
    serialized = json.dumps(to_plain([has_observation, facts.get("pki_authorities")]), sort_keys=True)
    return hashlib.sha256(serialized.encode()).hexdigest()
