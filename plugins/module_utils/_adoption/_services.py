# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: makes room for the units of the collection, and takes them away again."""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _copies, _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _drift, _observe, _unit_file
from ansible_collections.quorate.kubernetes.plugins.module_utils._components._model import UNIT_DIRECTORY, Component
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _units
from ansible_collections.quorate.kubernetes.plugins.module_utils._packages import _locks
from ansible_collections.quorate.kubernetes.plugins.module_utils._reset import _reset_apply, _reset_plan

PACKAGES = ("containerd", "containerd.io", "kubeadm", "kubelet")
"""Their upgrade would restart units by name, and would change what a rollback returns to."""


def unheld_packages() -> list[str]:
    if not shutil.which("apt-mark", path=_host.SEARCH_PATH):
        return []
    lines = _host.run(
        ["dpkg-query", "--show", "--showformat=${Package} ${Status}\n", *PACKAGES], check=False
    ).out.splitlines()
    return [line.split()[0] for line in lines if line.endswith(" install ok installed")]


def mark(verb: str, packages: Sequence[str]) -> Iterator[_model.Step]:
    if packages:
        yield _model.step(f"{verb} the packages {', '.join(packages)}", _locks.run, ["apt-mark", verb, *packages])


def _text(path: str) -> str:
    return (_files.read_file(path) or b"").decode("utf-8", "replace")


def _paths(name: str, attribute: str) -> list[str]:
    return _host.run(["systemctl", "show", "--value", f"--property={attribute}", f"{name}.service"]).out.split()


def masks(name: str) -> dict[str, str]:
    """The drop-ins that set the command line of a unit, such as 10-kubeadm.conf. Each is under the path that would hide it."""
    found = {f"{Component(name).unit_path}.d/{os.path.basename(path)}": path for path in _paths(name, "DropInPaths")}
    return {mask: path for mask, path in found.items() if "ExecStart" in dict(_unit_file.directives(_text(path)))}


def mask(name: str) -> Iterator[_model.Step]:
    if found := masks(name):
        yield _model.step(
            f"move the settings of {', '.join(found.values())} into {Component(name).unit_path}", _mask, name, found
        )


def _mask(name: str, found: Mapping[str, str]) -> None:
    """The unit keeps its meaning until it is replaced. A kubelet that started without its flags would end all pods."""
    whole = "\n".join(map(_text, [*_paths(name, "FragmentPath"), *found.values()]))
    _files.write_file(Component(name).unit_path, whole.encode())
    for path in found:
        _files.make_directory_of(path)
        _files.write_file(
            path, b"# It hides the drop-in of this name, which would replace the command line of quorate.kubernetes.\n"
        )
    _units.systemctl("daemon-reload")


def withdraw(part: str, *, masked: Sequence[str]) -> Iterator[_model.Step]:
    """Remove the components of a part, and start the former units of a node. The records go last, so that another run can go on."""
    records = {name: one for name, one in _observe.read_records().items() if _model.part_of(name) == part}
    files = [path for one in records.values() for path in one.get("files", [])]
    timers = [os.path.basename(path) for path in files if path.endswith((".timer", ".path")) and os.path.exists(path)]
    yield from (_model.step(f"stop {name}", _units.systemctl, "disable", "--now", name) for name in timers)
    units = [_reset_plan.Unit(name) for name in records if Component(name).unit_path in files]
    for unit in sorted(units, key=_reset_plan.stop_rank):
        if os.path.exists(Component(unit.name).unit_path):
            yield _model.step(f"stop {unit.service}", _stop, unit.name)
    if part == _model.NODE:
        # First, for the reason in _mask.
        files = [*masked, *files, *(Component(name).unit_path for name in _model.SERVICES)]
    undone = list(_copies.undo(files))
    yield from undone
    if undone or records:
        yield _model.step("reload systemd", _units.systemctl, "daemon-reload")
    former = [f"{name}.service" for name in _model.SERVICES if name in records]
    former += [
        name for name in map(os.path.basename, files) if _copies.exists(f"{UNIT_DIRECTORY}/timers.target.wants/{name}")
    ]
    yield from (_model.step(f"start the former {unit}", _start, unit) for unit in former)
    yield from (_model.step(f"forget {name}", _forget, name, record) for name, record in records.items())


def _stop(name: str) -> None:
    _reset_apply.stop(f"{name}.service")
    if name not in _model.SERVICES:
        _units.systemctl("disable", "--no-reload", f"{name}.service")
        _drift.remove_effects(name)
    _host.run(["systemctl", "reset-failed", f"{name}.service"], check=False)


def _start(unit: str) -> None:
    _units.systemctl("reenable", "--no-reload", unit)
    _units.systemctl("restart", unit)


def _forget(name: str, record: Mapping[str, Any]) -> None:
    remove_empty_directories(record.get("files", []))
    _files.remove_file(_observe.record_path(name))


def remove_empty_directories(files: Sequence[str]) -> None:
    for path in sorted(_reset_plan.own_directories(files, ()), reverse=True):
        if path not in _reset_plan.SHARED_DIRECTORIES:
            _reset_apply.remove_directory(path)
