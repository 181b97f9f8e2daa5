# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: makes room for the units of the collection, and takes them away again."""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from .._components import _drift, _observe, _unit_file
from .._components._model import UNIT_DIRECTORY, Component
from .._host import _files, _host, _units
from .._packages import _locks
from .._reset import _reset_apply, _reset_plan
from . import _copies, _model

PACKAGES = ("containerd", "containerd.io", "kubeadm", "kubelet")
"""Their upgrade would restart units by name, and would change what a rollback returns to."""


def find_unheld_packages() -> list[str]:
    """Return the installed packages that are not on hold yet. A host without apt has none."""
    if not shutil.which("apt-mark", path=_host.SEARCH_PATH):
        return []
    command = ["dpkg-query", "--show", "--showformat=${Package} ${Status}\n", *PACKAGES]
    lines = _host.run(command, check=False).out.splitlines()
    return [line.split()[0] for line in lines if line.endswith(" install ok installed")]


def plan_apt_mark(verb: str, packages: Sequence[str]) -> Iterator[_model.AdoptionStep]:
    """Put packages on hold, or release them. C(verb) is hold or unhold."""
    if packages:
        yield _model.make_step(f"{verb} the packages {', '.join(packages)}", _locks.run, ["apt-mark", verb, *packages])


def _read_unit_paths(name: str, attribute: str) -> list[str]:
    return _host.run(["systemctl", "show", "--value", f"--property={attribute}", f"{name}.service"]).out.split()


def find_drop_ins_to_mask(name: str) -> dict[str, str]:
    """Return the drop-ins that set the command line of a unit, such as 10-kubeadm.conf.

    Each is listed under the path of its mask: an empty drop-in with the same name, which hides it.
    """
    drop_ins = {}
    for path in _read_unit_paths(name, "DropInPaths"):
        mask_path = f"{Component(name).unit_path}.d/{os.path.basename(path)}"
        drop_ins[mask_path] = path
    return {mask_path: path for mask_path, path in drop_ins.items() if _sets_command_line(path)}


def _sets_command_line(path: str) -> bool:
    directives = dict(_unit_file.parse_directives(_files.read_text(path)))
    return "ExecStart" in directives


def plan_masking(name: str) -> Iterator[_model.AdoptionStep]:
    """Hide the drop-ins that would replace the command line of the collection."""
    drop_ins = find_drop_ins_to_mask(name)
    if drop_ins:
        description = f"move the settings of {', '.join(drop_ins.values())} into {Component(name).unit_path}"
        yield _model.make_step(description, _mask, name, drop_ins)


def _mask(name: str, drop_ins: Mapping[str, str]) -> None:
    """Merge the drop-ins into the unit file, and then hide them.

    So the unit keeps its meaning until it is replaced. A kubelet that started without its flags would end all pods.
    """
    sources = [*_read_unit_paths(name, "FragmentPath"), *drop_ins.values()]
    merged_unit = "\n".join(_files.read_text(path) for path in sources)
    _files.write_file(Component(name).unit_path, merged_unit.encode())
    for path in drop_ins:
        _files.make_parent_directory(path)
        _files.write_file(
            path, b"# It hides the drop-in of this name, which would replace the command line of quorate.kubernetes.\n"
        )
    _units.systemctl("daemon-reload")


def plan_removal(part: str, *, masked: Sequence[str]) -> Iterator[_model.AdoptionStep]:
    """Remove the components of a part, and start the former units of a node.

    The records go last, so that another run can go on.
    """
    records = {name: record for name, record in _observe.read_records().items() if _model.get_part(name) == part}
    files = []
    for record in records.values():
        files += record.get("files", [])
    yield from _plan_stops(list(records), files)

    if part == _model.NODE:
        unit_files = [Component(name).unit_path for name in _model.SERVICES]
        # The masks go first. A kubelet that started without its flags would end all pods.
        files = [*masked, *files, *unit_files]
    restore_steps = list(_copies.plan_restore(files))
    yield from restore_steps
    if restore_steps or records:
        yield _model.make_step("reload systemd", _units.systemctl, "daemon-reload")

    for unit in _find_former_units(list(records), files):
        yield _model.make_step(f"start the former {unit}", _start, unit)
    for name, record in records.items():
        yield _model.make_step(f"forget {name}", _remove_record, name, record)


def _plan_stops(components: Sequence[str], files: Sequence[str]) -> Iterator[_model.AdoptionStep]:
    """Stop the timers and path units among the files, and then the services."""
    for path in files:
        if path.endswith((".timer", ".path")) and os.path.exists(path):
            trigger = os.path.basename(path)
            yield _model.make_step(f"stop {trigger}", _units.systemctl, "disable", "--now", trigger)
    units = [_reset_plan.ComponentUnit(name) for name in components if Component(name).unit_path in files]
    for unit in sorted(units, key=_reset_plan.get_stop_rank):
        if os.path.exists(Component(unit.name).unit_path):
            yield _model.make_step(f"stop {unit.service}", _stop, unit.name)


def _find_former_units(components: Sequence[str], files: Sequence[str]) -> list[str]:
    """Return the services and enabled timers that the host had under the same names before the adoption."""
    units = [f"{name}.service" for name in _model.SERVICES if name in components]
    for path in files:
        name = os.path.basename(path)
        if _copies.exists(f"{UNIT_DIRECTORY}/timers.target.wants/{name}"):
            units.append(name)
    return units


def _stop(name: str) -> None:
    _reset_apply.stop(f"{name}.service")
    if name not in _model.SERVICES:
        _units.systemctl("disable", "--no-reload", f"{name}.service")
        _drift.remove_effects(name)
    _host.run(["systemctl", "reset-failed", f"{name}.service"], check=False)


def _start(unit: str) -> None:
    _units.systemctl("reenable", "--no-reload", unit)
    _units.systemctl("restart", unit)


def _remove_record(name: str, record: Mapping[str, Any]) -> None:
    remove_empty_directories(record.get("files", []))
    _files.remove_file(_observe.get_record_path(name))


def remove_empty_directories(files: Sequence[str]) -> None:
    """Remove the directories of these files if they are empty, and no other software shares them."""
    for path in sorted(_reset_plan.list_own_directories(files, ()), reverse=True):
        if path not in _reset_plan.SHARED_DIRECTORIES:
            _reset_apply.remove_directory(path)
