# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: observes a host, plans its reset, and runs the steps."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _units
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._volumes import Volume
from ansible_collections.quorate.kubernetes.plugins.module_utils._reset import (
    _reset_apply,
    _reset_observe,
    _reset_plan,
    _runtime_data,
    _volumes_observe,
)


class HostReset:
    """Everything that the collection installed on this host."""

    def __init__(self, params: dict[str, Any]) -> None:
        self._params = params
        self._observed = _reset_plan.Observed()
        self.backed_up: dict[str, str] = {}
        self.volumes: list[Volume] = []
        self.warnings: list[str] = []

    def plan(self) -> list[_reset_plan.ResetStep]:
        directories = self._params["runtime_directories"]
        _reset_plan.check_directories(directories)
        self._observed = _reset_observe.observe(directories)
        if self._params["pods_only"] and self._params.get("rebuild_runtime"):
            data = self._find_runtime_data()
            mounts = _reset_observe.mounted(path for paths in data.values() for path in paths)
            return _reset_plan.plan_rebuild(self._observed, directories=data, mounts=mounts)
        if self._params["pods_only"]:
            return _reset_plan.plan_pods(self._observed)
        self.volumes = _volumes_observe.observe(directories, self._params.get("storage_directory"))
        return _reset_plan.plan(self._observed, delete_data=self._params["delete_data"])

    def _find_runtime_data(self) -> dict[str, list[str]]:
        return _runtime_data.find([unit.name for unit in self._observed.units if unit.own])

    @property
    def foreign(self) -> dict[str, list[str]]:
        return _reset_plan.foreign(self._observed)

    def apply(self, steps: list[_reset_plan.ResetStep]) -> None:
        for step in steps:
            self._apply(step.verb, step.target)

    def _apply(self, verb: str, target: str) -> None:
        if verb == "stop":
            _reset_apply.stop(target)
        elif verb == "disable":
            _units.systemctl(verb, target)
        elif verb == "end":
            _reset_apply.terminate_pod_processes(self._params["grace_period"])
        elif verb == "reload":
            self._reload()
        elif verb in ("clear", "delete"):
            self._clear(target, _files.names_in(target) if verb == "clear" else _files.data_in(target))
        elif verb == "back up":
            self.backed_up[target] = _reset_apply.back_up_data(target)
        elif verb == "move aside the runtime data in":
            self._move_aside(target)
        elif verb == "remove records in":
            _reset_apply.remove_records()
        elif warning := _reset_apply.REMOVALS[verb](target):
            self.warnings.append(warning)

    def _move_aside(self, directory: str) -> None:
        # The runtime may have created and mounted more between the plan and its stop.
        paths = self._find_runtime_data().get(directory, [])
        for mount in _reset_observe.mounted(paths):
            _reset_apply.unmount(mount)
        copy = _runtime_data.move_aside(directory, paths)
        self.backed_up[directory] = copy
        if not directory.startswith("/run/"):
            self.warnings.append(
                f"The former data of the container runtime is in {copy}. Delete it when the node works again."
            )

    def _clear(self, directory: str, names: list[str]) -> None:
        volumes = [*self._params.get("volume_paths", ()), *(volume["path"] for volume in self.volumes)]
        self.warnings += [
            f"{path} is kept, because it is a volume." for path in _reset_apply.clear(directory, names, volumes=volumes)
        ]

    def _reload(self) -> None:
        """Make systemd forget the units."""
        _units.systemctl("daemon-reload")
        for unit in self._observed.units:
            if unit.own:
                # Fails if the unit never failed.
                _host.run(["systemctl", "reset-failed", unit.service], check=False)
