# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: observes a host, plans its reset, and runs the steps."""

from __future__ import annotations

import itertools
from typing import Any

from .._host import _files, _host, _units
from .._kubernetes._volumes import Volume
from . import _reset_apply, _reset_observe, _reset_plan, _runtime_data, _volumes_observe


class HostReset:
    """The reset of this host, with the options of the module host_reset. Call C(plan), and then C(apply)."""

    def __init__(self, params: dict[str, Any]) -> None:
        self._params = params
        self._observed = _reset_plan.ResetObservation()
        self.backed_up: dict[str, str] = {}
        self.volumes: list[Volume] = []
        self.warnings: list[str] = []

    def plan(self) -> list[_reset_plan.ResetStep]:
        directories = self._params["runtime_directories"]
        _reset_plan.check_directories(directories)
        self._observed = _reset_observe.observe(directories)
        if self._params["pods_only"] and self._params.get("rebuild_runtime"):
            data = self._find_runtime_data()
            data_paths = itertools.chain.from_iterable(data.values())
            mounts = _reset_observe.find_mount_points(data_paths)
            return _reset_plan.plan_rebuild(self._observed, directories=data, mounts=mounts)
        if self._params["pods_only"]:
            return _reset_plan.plan_pods(self._observed)
        self.volumes = _volumes_observe.observe(directories, self._params.get("storage_directory"))
        return _reset_plan.plan(self._observed, delete_data=self._params["delete_data"])

    def _find_runtime_data(self) -> dict[str, list[str]]:
        return _runtime_data.find([unit.name for unit in self._observed.units if unit.own])

    @property
    def foreign(self) -> dict[str, list[str]]:
        """The files of others in each directory of the collection. They stay."""
        return _reset_plan.find_foreign_files(self._observed)

    def apply(self, steps: list[_reset_plan.ResetStep]) -> None:
        for step in steps:
            self._apply_step(step.verb, step.target)

    def _apply_step(self, verb: str, target: str) -> None:
        if verb == "stop":
            _reset_apply.stop(target)
        elif verb == "disable":
            _units.systemctl(verb, target)
        elif verb == "end":
            _reset_apply.terminate_pod_processes(self._params["grace_period"])
        elif verb == "reload":
            self._reload()
        elif verb in ("clear", "delete"):
            names = _files.list_directory(target) if verb == "clear" else _files.list_without_backups(target)
            self._clear(target, names)
        elif verb == "back up":
            self.backed_up[target] = _reset_apply.back_up_data(target)
        elif verb == "move aside the runtime data in":
            self._move_aside(target)
        elif verb == "remove records in":
            _reset_apply.remove_records()
        else:
            remove = _reset_apply.REMOVALS[verb]
            warning = remove(target)
            if warning:
                self.warnings.append(warning)

    def _move_aside(self, directory: str) -> None:
        # The runtime may have created and mounted more between the plan and its stop.
        paths = self._find_runtime_data().get(directory, [])
        for mount in _reset_observe.find_mount_points(paths):
            _reset_apply.unmount(mount)
        copy = _runtime_data.move_aside(directory, paths)
        self.backed_up[directory] = copy
        if not directory.startswith("/run/"):
            self.warnings.append(
                f"The former data of the container runtime is in {copy}. Delete it when the node works again."
            )

    def _clear(self, directory: str, names: list[str]) -> None:
        volumes = list(self._params.get("volume_paths", ()))
        volumes += [volume["path"] for volume in self.volumes]
        kept = _reset_apply.clear(directory, names, volumes=volumes)
        self.warnings += [f"{path} is kept, because it is a volume." for path in kept]

    def _reload(self) -> None:
        """Make systemd forget the units."""
        _units.systemctl("daemon-reload")
        for unit in self._observed.units:
            if unit.own:
                # Fails if the unit never failed.
                _host.run(["systemctl", "reset-failed", unit.service], check=False)
