# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds files and processes of others that override a component, and processes that differ from their definition.

It reads the files, and does not ask systemd, which would not know those that its next reload brings into effect.
"""

from __future__ import annotations

import collections
import contextlib
import functools
import glob
import os
import re
import shutil
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _observe as _artifacts_observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model, _override_plan, _unit_file
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _processes

if TYPE_CHECKING:
    from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import (
        OverriddenSetting,
        Overrides,
    )

# The search path of systemd.unit, before and after the folder of the collection.
BEFORE = (
    "/etc/systemd/system.control",
    "/run/systemd/system.control",
    "/run/systemd/transient",
    "/run/systemd/generator.early",
)
AFTER = (
    "/etc/systemd/system.attached",
    "/run/systemd/system",
    "/run/systemd/system.attached",
    "/run/systemd/generator",
    "/usr/local/lib/systemd/system",
    "/usr/lib/systemd/system",
    "/lib/systemd/system",
    "/run/systemd/generator.late",
)
CRIO_DROP_INS = "/etc/crio/crio.conf.d"

PROGRAMS = {component.name: component.file for component in _component_table.components()}
SHORT_LIVED = 2.0
"""Seconds. A younger process may be a command that prints its version."""


def _read(path: str) -> str:
    try:
        return (_files.read_file(path, 2**20) or b"").decode("utf-8", "replace")
    except _host.HostError:
        return ""


def own_texts(name: str, paths: Iterable[str]) -> dict[str, str]:
    """Those of the files of a component that others can override, as they are on the host."""
    configuration = _override_plan.CONFIGURATIONS.get(name, ("",))[0]
    return {
        path: text
        for path in paths
        if (path == configuration or path.startswith(_model.UNIT_DIRECTORY)) and (text := _read(path))
    }


class Service:
    """A unit of the collection, as systemd puts it together from these texts and the drop-ins of others."""

    def __init__(self, name: str, own: Mapping[str, str]) -> None:
        component = _model.Component(name)
        self._name, self._unit, self._service = name, component.unit_path, component.service
        self._own = {**own, component.inputs_path: _model.inputs_file(component, "digest").content}

    @functools.cached_property
    def _drop_ins(self) -> list[str]:
        """In the order in which they apply. Of those with one name only the first that systemd finds counts."""
        parts = self._name.split("-")
        names = [self._service, *("-".join(parts[:length]) + "-.service" for length in range(len(parts) - 1, 0, -1))]
        roots = (*BEFORE, _model.UNIT_DIRECTORY, *AFTER)
        found: dict[str, str] = {}
        for folder in [
            *(f"{root}/{name}.d" for root in roots for name in names),
            *(f"{root}/service.d" for root in roots),
        ]:
            listed = glob.glob(f"{glob.escape(folder)}/*.conf") if os.path.isdir(folder) else []
            for path in (*(one for one in self._own if one.startswith(f"{folder}/")), *listed):
                found.setdefault(os.path.basename(path), path)
        return [found[name] for name in sorted(found)]

    @functools.cached_property
    def _directives(self) -> list[tuple[str, str, str]]:
        texts = {path: self._own[path] if path in self._own else _read(path) for path in self._drop_ins}
        files = {self._unit: self._own.get(self._unit, ""), **texts}
        return [(path, name, value) for path, text in files.items() for name, value in _unit_file.directives(text)]

    @functools.cached_property
    def environment(self) -> dict[str, tuple[str, str]]:
        """For each variable the file that decides it, and its value, which is empty if that file takes the variable away."""
        found: dict[str, tuple[str, str]] = {}
        for path, value in self._values("Environment"):
            found.update(
                {
                    name: (path, text)
                    for name, text in (_unit_file.variables(value) if value else dict.fromkeys(found, "")).items()
                }
            )
        for _path, pattern in _after_reset(self._values("EnvironmentFile")):
            for path in sorted(glob.glob(pattern.lstrip("-"))):
                found.update({name: (path, text) for name, text in _unit_file.variables_of_file(_read(path)).items()})
        for path, value in _after_reset(self._values("UnsetEnvironment")):
            unset = set(_unit_file.words(value))
            found.update(
                {name: (path, "") for name, (_path, text) in found.items() if {name, f"{name}={text}"} & unset}
            )
        return found

    def _values(self, directive: str) -> list[tuple[str, str]]:
        return [(path, value) for path, name, value in self._directives if name == directive]

    def blocking(self) -> list[str]:
        """What overrides the definition, whatever that says."""
        found = dict.fromkeys([*self._replacements(), *self._of_directives(), *self._of_environment()])
        return [f"{path} {does} of {self._name}. {_override_plan.REMEDY}" for path, does in found]

    def _replacements(self) -> Iterator[tuple[str, str]]:
        yield from (
            (path, "replaces the unit") for root in BEFORE if os.path.lexists(path := f"{root}/{self._service}")
        )
        hidden = {
            os.path.basename(path)
            for path in self._own
            if path.startswith(f"{self._unit}.d/") and path not in self._drop_ins
        }
        yield from ((path, "replaces a drop-in") for path in self._drop_ins if os.path.basename(path) in hidden)

    def _of_directives(self) -> Iterator[tuple[str, str]]:
        has_files = any(path == self._unit for path, _value in self._values("EnvironmentFile"))
        for path, name, value in (one for one in self._directives if one[0] != self._unit and one[0] not in self._own):
            if name == "ExecStart":
                yield path, "replaces the command line"
            elif name == "EnvironmentFile" and has_files and not value:
                yield path, "takes away the environment files"
            elif name in ("BindPaths", "BindReadOnlyPaths") and any(map(self._covers, _unit_file.words(value))):
                yield path, "mounts something over the configuration"

    def _covers(self, mount: str) -> bool:
        source, target, *_options = (*mount.lstrip("-").split(":"), "")
        return target not in ("", source) and any(f"{path}/".startswith(f"{target.rstrip('/')}/") for path in self._own)

    def _of_environment(self) -> Iterator[tuple[str, str]]:
        path, inputs = self.environment.get(_model.INPUTS_VARIABLE, ("", ""))
        if path and (path not in self._own or not inputs):
            yield path, f"takes away the variable {_model.INPUTS_VARIABLE}"
        path, value = self.environment.get("ETCD_CONFIG_FILE", ("", ""))
        if value and PROGRAMS.get(self._name) == "etcd" and path != self._unit:
            yield path, "sets ETCD_CONFIG_FILE, which turns off all flags"
        path, value = self.environment.get("PATH", ("", ""))
        if value and path not in self._own and self._name in ("containerd", "docker") and (command := self.command):
            shim = shutil.which("containerd-shim-runc-v2", path=value)
            if shim and os.path.dirname(os.path.realpath(shim)) != os.path.realpath(os.path.dirname(command[0])):
                yield path, f"sets a PATH in which {shim} replaces the shim"

    @property
    def command(self) -> list[str]:
        return _unit_file.command(self._own.get(self._unit, ""))

    def included(self) -> tuple[list[str], list[str]]:
        """The files that the program merges over its configuration, in their order, and the folders in which it finds them."""
        configuration, patterns = _override_plan.CONFIGURATIONS.get(self._name, ("",))[0], []
        if self._name == "kubelet":
            patterns = [
                f"{one.partition('=')[2]}/**/*.conf" for one in self.command if one.startswith("--config-dir=/")
            ]
        elif self._name == "crio":
            patterns = [f"{CRIO_DROP_INS}/**/*"]
        elif self._name == "containerd":
            # Its default for imports only counts without a configuration file.
            listed = _override_plan.CONFIGURATIONS["containerd"][1](self._own.get(configuration, "")).get("imports", "")
            patterns = [os.path.join(os.path.dirname(configuration), one) for one in listed.split(",") if one]
        files = [path for one in patterns for path in sorted(glob.glob(one, recursive=True)) if os.path.isfile(path)]
        folders = [one.partition("*")[0] for one in patterns if "/*" in one]
        return [path for path in files if path != configuration], [
            one for one in folders if os.path.dirname(configuration) + "/" != one
        ]

    def settings(self) -> dict[str, tuple[str, str]]:
        """The settings that a file of others decides, each with this file and the value."""
        ours = _override_plan.variables(self._own)
        found = {name: one for name, one in self.environment.items() if name in ours and one[0] not in self._own}
        for path in self.included()[0]:
            found.update(
                {name: (path, value) for name, value in _override_plan.configured(self._name, _read(path)).items()}
            )
        return found


def _after_reset(values: Sequence[tuple[str, str]]) -> Sequence[tuple[str, str]]:
    """An empty value empties a list."""
    return values[max((number + 1 for number, (_path, value) in enumerate(values) if not value), default=0) :]


def of(name: str, written: Mapping[str, str], wanted: Mapping[str, str] | None = None) -> Overrides:
    """What overrides a component with the texts that are written, or would do so with the wanted ones."""
    service, ours = Service(name, written if wanted is None else wanted), _override_plan.settings(name, written)
    settings: dict[str, OverriddenSetting] = {
        _override_plan.digest(key): {
            "path": path,
            "name": key if key in ours else "",
            "value": _override_plan.digest(value),
            "written": _override_plan.digest(ours[key]) if key in ours else "",
        }
        # The first start of a component changes nothing that was in effect.
        for key, (path, value) in (service.settings() if written else {}).items()
    }
    return {"blocking": service.blocking(), "settings": settings}


def observe(names: Iterable[str], records: Mapping[str, Mapping[str, Any]]) -> dict[str, Overrides]:
    """The section C(overrides) of an observation, for the units that the collection has written, and those of the named ones that it may write."""
    recorded = {
        name: paths
        for name, record in records.items()
        if _model.Component(name).unit_path in (paths := record.get("files", []))
    }
    texts = {
        name: own_texts(name, recorded.get(name, ()))
        for name in dict.fromkeys([*recorded, *filter(PROGRAMS.get, names)])
    }
    found = {name: of(name, own) for name, own in texts.items()}
    for name, pid in _started_by_hand(
        {name: Service(name, texts[name]).command for name in recorded if not found[name]["blocking"]}
    ):
        found[name]["blocking"].append(f"The process {pid} runs {name} outside of its unit. End it, and run again.")
    return {name: one for name, one in found.items() if one["blocking"] or one["settings"]}


def _started_by_hand(commands: Mapping[str, Sequence[str]]) -> Iterator[tuple[str, int]]:
    """Such a process holds the ports of its component, and would answer its readiness checks."""
    installed = _artifacts_observe.record()
    programs = {
        pid: program
        for pid in (_processes.every() if installed else ())
        if (program := _processes.program(pid)) in installed
    }
    for pid, program in programs.items():
        names = [name for name in commands if PROGRAMS.get(name) == os.path.basename(program)]
        if not names or _is_of_unit(pid, names) or programs.get(_processes.parent(pid)) == program:
            continue
        if time.time() - (_processes.started(pid) or time.time()) > SHORT_LIVED:
            # An etcd with other data, such as that of a drill, is another one.
            arguments = _processes.arguments(pid)
            data = {
                name: [one.partition("=")[2] for one in commands[name] if one.startswith("--data-dir=")]
                for name in names
            }
            yield from (
                (name, pid)
                for name in names
                if all(any(one.endswith(path) for one in arguments) for path in data[name])
            )


def _is_of_unit(pid: int, names: Iterable[str]) -> bool:
    """kubelet can move itself to another cgroup, and a unit may have been started without the digest of its inputs."""
    cgroup = _read(f"/proc/{pid}/cgroup")
    return _model.INPUTS_VARIABLE in _processes.environment(pid) or any(f"/{name}.service" in cgroup for name in names)


def deviations(name: str, pid: int, own: Mapping[str, str]) -> list[str]:
    """How a process differs from what a restart would give it, a sentence each. That happens if an override was removed after its start."""
    service = Service(name, own)
    if name not in PROGRAMS or service.blocking():
        return []
    found = []
    if flags := _other_flags(service.command, _processes.arguments(pid)):
        found.append(f"it runs with another command line than its unit has: {', '.join(flags)}")
    running, wanted = _processes.environment(pid), _override_plan.variables(own)
    other = [
        key
        for key, (path, value) in service.environment.items()
        if path in own and wanted.get(key) == value != running.get(key, "")
    ]
    if running and other:
        found.append(f"it runs with another environment than its unit has: {', '.join(other)}")
    # The start of a process is only known to a hundredth of a second.
    since = (_processes.started(pid) or time.time()) + 1
    files, folders = service.included()
    with contextlib.suppress(OSError):
        changed = [
            path for path in (*files, *filter(os.path.isdir, folders)) if since < os.stat(path).st_ctime <= time.time()
        ]
        found += [f"{path} has changed since its start" for path in changed[:1]]
    return found


def _other_flags(written: Sequence[str], running: Sequence[str]) -> list[str]:
    """Names of the arguments that differ. A script or a wrapper of the user shows another command line, and is not compared."""
    if not (written and running):
        return []
    is_haproxy = os.path.basename(written[0]) == "haproxy"
    if list(written[:2]) == ["/usr/bin/env", running[0]]:
        written = written[1:]
    elif not (is_haproxy or written[0] in _artifacts_observe.record()) or _files.read_file(written[0], 4) != b"\x7fELF":
        return []
    lacking = collections.Counter(written) - collections.Counter(running)
    # haproxy adds arguments with each reload.
    surplus = () if is_haproxy else collections.Counter(running[1:]) - collections.Counter(written)
    return sorted({"program" if one == written[0] else _flag(one) for one in (*lacking, *surplus)})[:10]


def _flag(argument: str) -> str:
    found = re.match(r"--[a-z][a-z0-9.-]*(?==|$)", argument)
    return found[0] if found else "arguments"


def program_digest(pid: int) -> str:
    """The digest of the program that a process runs, if the collection has installed a file at its path.

    It is empty if only the file was altered. A run installs that again, and the process needs no restart.
    """
    path = _processes.program(pid)
    if path not in _artifacts_observe.record():
        return ""
    digests, running = _files.Digests(_artifacts_observe.DIGESTS).load(), f"/proc/{pid}/exe"
    with contextlib.suppress(OSError):
        is_in_place = os.path.exists(path) and os.path.samefile(running, path)
        found = digests.of(path if is_in_place else running)
        is_altered = (
            not is_in_place
            and _artifacts_observe.was_installed_with(path, found)
            and _processes.is_replaced(pid, digests)
        )
        digests.save()
        return "" if is_altered else found
    return ""
