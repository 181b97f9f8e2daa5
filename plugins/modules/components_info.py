#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: components_info
short_description: Internal. Check whether the components of a host are ready
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Checks every component that M(quorate.kubernetes.components) has installed on the host, with the readiness checks of its definition.
  - It ignores disabled units. It also ignores inactive units that only a timer starts, such as C(etcd-snapshot).
  - Use it with O(required) and O(wait) after a reboot.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  names:
    description:
      - Names of the components to check. By default all.
    type: list
    elements: str
  required:
    description:
      - Whether to fail if a component is not ready.
    type: bool
    default: false
  stopped:
    description:
      - How many seconds ago the components were stopped, such as C(elapsed) of M(ansible.builtin.reboot). Then the downtime of each component
        becomes part of the fact C(host_observation).
    type: float
  wait:
    description:
      - Seconds to wait until all components are ready. In check mode the module does not wait, because nothing was started.
    type: float
    default: 0
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import time
from collections.abc import Mapping
from typing import Any

from ..module_utils import _module
from ..module_utils._components import _model, _observe
from ..module_utils._etcd._snapshot_plan import SNAPSHOT_UNIT, UPLOAD_UNIT
from ..module_utils._host import _host, _units

ARGUMENT_SPEC: dict[str, Any] = {
    "names": {"type": "list", "elements": "str"},
    "required": {"type": "bool", "default": False},
    "stopped": {"type": "float"},
    "wait": {"type": "float", "default": 0},
}

POLL_SECONDS = 1.0


class ReadinessPoller:
    """Checks whether the components of this host are ready.

    Attributes:
        causes: for each component that should run, why it is not ready; empty if it is.
        ready_at: when each component was first found ready, in seconds since the epoch.
    """

    def __init__(self, records: Mapping[str, Mapping[str, Any]]) -> None:
        self._checks = {
            name: _observe.parse_readiness_checks(record) or _model.ReadinessChecks()
            for name, record in records.items()
        }
        self.causes: dict[str, str] = {}
        self.ready_at: dict[str, float] = {}

    def are_ready(self) -> bool:
        states = _units.read_unit_states(f"{name}.service" for name in self._checks)
        enabled = {name: states[f"{name}.service"] for name in self._checks if _should_run(states[f"{name}.service"])}
        self.causes = {name: self._check_component(name, state) for name, state in enabled.items()}
        for name, cause in self.causes.items():
            if not cause:
                self.ready_at.setdefault(name, time.time())
        return not any(self.causes.values())

    def _check_component(self, name: str, state: _units.UnitState) -> str:
        if state.active != "active":
            return f"the state of its unit is {state.active}"
        return _observe.check_readiness(self._checks[name], since=state.activated)


def _should_run(state: _units.UnitState) -> bool:
    """Whether a unit should run now. A static one that is inactive waits for its timer, such as host-metrics."""
    return state.enabled and not (state.static and state.active == "inactive")


def describe_failure(causes: Mapping[str, str], *, wait: float) -> str:
    """Return the error message if components are not ready; empty if all are."""
    not_ready = [name for name, cause in causes.items() if cause]
    if not not_ready:
        return ""
    details = "; ".join(f"{name}: {causes[name]}" for name in not_ready)
    journal = _units.explain_failure(f"{not_ready[0]}.service")
    return f"Not ready within {wait:g} s: {details}. The journal of {not_ready[0]} says:\n{journal}"


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    began = time.time()
    stopped = module.params["stopped"]
    wait = 0.0 if module.check_mode else module.params["wait"]
    names = module.params["names"]
    records = _observe.read_records()
    # A snapshot that found no room, or a backup storage that is down, must not stop a run.
    records.pop(SNAPSHOT_UNIT, None)
    records.pop(UPLOAD_UNIT, None)
    if names is not None:
        records = {name: record for name, record in records.items() if name in names}
    components = ReadinessPoller(records)
    with module.failing_on(_host.HostError, prefix="Checking the components failed"):
        ready = _host.wait_until(components.are_ready, timeout=wait, poll=POLL_SECONDS)
    result: dict[str, Any] = {"components": components.causes}
    if module.params["required"] and not ready:
        module.fail_json(msg=describe_failure(components.causes, wait=wait), **result)
    if stopped and ready:
        stopped_at = began - stopped
        restarts = {
            name: {"at": round(stopped_at, 3), "seconds": round(ready_at - stopped_at, 3)}
            for name, ready_at in components.ready_at.items()
        }
        result["observation"] = {"restarts": restarts}
    module.exit_json(changed=False, **result)


if __name__ == "__main__":
    main()
