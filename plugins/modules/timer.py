#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: timer
short_description: Internal. Manage a systemd timer with its service
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Creates, updates or removes a timer, its service, and files that the service needs.
  - The module does not start the service itself.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._internal
options:
  files:
    description:
      - Further files that the service needs, as path and content. Only root can read and run them.
    type: dict
    default: {}
  name:
    description:
      - Name of both units, without their extension.
    type: str
    required: true
  record:
    description:
      - Whether to write a record of it on the host. M(quorate.kubernetes.host_facts) then checks it, and M(quorate.kubernetes.host_reset) removes it.
    type: bool
    default: true
  service:
    description:
      - Content of the service unit. Needed with O(state=started).
    type: str
  state:
    description:
      - With V(started), the timer is enabled and running.
      - With V(absent), timer, service and files are removed.
    type: str
    choices: [started, absent]
    default: started
  timer:
    description:
      - Content of the timer unit. Needed with O(state=started).
    type: str
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import os
import stat
from typing import Any, Optional

from ..module_utils import _diff, _module
from ..module_utils._components import _observe, _timer_plan
from ..module_utils._host import _files, _host, _units

ARGUMENT_SPEC: dict[str, Any] = {
    "files": {"type": "dict", "default": {}},
    "name": {"type": "str", "required": True},
    "record": {"type": "bool", "default": True},
    "service": {"type": "str"},
    "state": {"type": "str", "choices": ["started", "absent"], "default": "started"},
    "timer": {"type": "str"},
}

UNIT_DIRECTORY = "/etc/systemd/system"


class Timer:
    """A timer with its service and files."""

    def __init__(self, params: dict[str, Any]) -> None:
        self._params = params
        self._unit = f"{params['name']}.timer"
        self._record_path = _observe.get_record_path(params["name"])

    def plan(self) -> list[_timer_plan.TimerStep]:
        wanted = self._build_files()
        state = _units.read_unit_states([self._unit])[self._unit]
        return _timer_plan.plan(
            wanted,
            present={path: _read_file(path) for path in wanted},
            timer=self._unit,
            runs=state.active == "active",
            enabled=state.enabled,
            recorded=_files.read_json(self._record_path) == self._build_record(),
            state=self._params["state"],
        )

    def _build_files(self) -> dict[str, _timer_plan.TimerFile]:
        """Return all files. Units come last, so that a service never runs without its files."""
        params = self._params
        name = params["name"]
        files = {path: _timer_plan.TimerFile(text, "0700") for path, text in params["files"].items()}
        files[f"{UNIT_DIRECTORY}/{name}.service"] = _timer_plan.TimerFile(params["service"] or "", "0600")
        files[f"{UNIT_DIRECTORY}/{name}.timer"] = _timer_plan.TimerFile(params["timer"] or "", "0600")
        return files

    def _build_record(self) -> Optional[dict[str, Any]]:
        """Return the record for the host, in the format for components. None if there is to be no record."""
        if not self._params["record"] or self._params["state"] == "absent":
            return None
        links = _timer_plan.list_links(self._unit, self._params["timer"])
        return {"files": [*self._build_files(), *links], "watch": [], "directories": [], "users": []}

    def apply(self, steps: list[_timer_plan.TimerStep]) -> None:
        wanted = self._build_files()
        record = self._build_record()
        for step in steps:
            if step.verb == _timer_plan.RECORD:
                _write_record(self._record_path, record)
            elif step.verb == _timer_plan.WRITE:
                _files.make_parent_directory(step.target)
                _files.write_file(step.target, wanted[step.target].content.encode(), mode=wanted[step.target].mode)
            elif step.verb == _timer_plan.REMOVE:
                _files.remove_file(step.target)
            elif step.verb == _timer_plan.RELOAD:
                _units.systemctl("daemon-reload")
            elif step.verb == _timer_plan.START:
                _units.systemctl("enable", "--now", step.target)
            elif step.verb == _timer_plan.RESTART:
                _units.systemctl("restart", step.target)
            else:
                _units.systemctl("disable", "--now", step.target)


def _write_record(path: str, record: Optional[dict[str, Any]]) -> None:
    if record is None:
        _files.remove_file(path)
    else:
        _files.make_parent_directory(path)
        _files.write_json(path, record)


def _read_file(path: str) -> Optional[_timer_plan.TimerFile]:
    content = _files.read_file(path)
    if content is None:
        return None
    return _timer_plan.TimerFile(content.decode("utf-8", "replace"), f"{stat.S_IMODE(os.stat(path).st_mode):04o}")


def main() -> None:
    module = _module.HostModule(
        argument_spec=ARGUMENT_SPEC, supports_check_mode=True, required_if=[("state", "started", ["service", "timer"])]
    )
    timer = Timer(module.params)
    operation = "Removing" if module.params["state"] == "absent" else "Installing"
    with module.failing_on(_host.HostError, OSError, prefix=f"{operation} the timer {module.params['name']} failed"):
        steps = timer.plan()
        if not module.check_mode:
            timer.apply(steps)
    lines = [str(step) for step in steps]
    module.exit_json(changed=bool(lines), plan=lines, diff=_diff.format_plan(lines))


if __name__ == "__main__":
    main()
