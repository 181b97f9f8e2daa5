# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds foreign files and processes that override a component.

It also finds deviations: how a running process differs from its definition.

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
from typing import TYPE_CHECKING, Any, NamedTuple

from .. import _component_table
from .._artifacts import _observe as _artifacts_observe
from .._host import _files, _host, _processes
from . import _containerd_imports, _model, _override_plan, _unit_file

if TYPE_CHECKING:
    from .._host_observation import OverriddenSetting, Overrides

# The search path of systemd.unit, before and after the directory of the collection.
EARLIER_UNIT_DIRECTORIES = (
    "/etc/systemd/system.control",
    "/run/systemd/system.control",
    "/run/systemd/transient",
    "/run/systemd/generator.early",
)
LATER_UNIT_DIRECTORIES = (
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

BINARIES = {component.name: component.file for component in _component_table.iter_components()}
MIN_PROCESS_AGE = 2.0
"""Seconds. A younger process may be a command that prints its version."""


def _read(path: str) -> str:
    try:
        return _files.read_text(path, 2**20)
    except _host.HostError:
        return ""


def read_own_files(name: str, paths: Iterable[str]) -> dict[str, str]:
    """Read those files of a component that others can override: its unit, drop-ins and configuration."""
    configs = (_override_plan.get_config_path(name), _containerd_imports.BINARIES)
    texts = {path: _read(path) for path in paths if path in configs or path.startswith(_model.UNIT_DIRECTORY)}
    return {path: text for path, text in texts.items() if text}


class Assignment(NamedTuple):
    """A value, and the file that sets it."""

    path: str
    value: str


class EffectiveUnit:
    """A unit as systemd puts it together from the files of the collection and from foreign drop-ins."""

    def __init__(self, name: str, own_files: Mapping[str, str]) -> None:
        component = _model.Component(name)
        self._name = name
        self._unit_path = component.unit_path
        self._service = component.service
        self._own_files = {**own_files, component.inputs_path: _model.build_inputs_file(component, "digest").content}

    @property
    def command(self) -> list[str]:
        """The command line in the unit file of the collection."""
        return _unit_file.parse_command(self._own_files.get(self._unit_path, ""))

    def _list_drop_in_directories(self) -> list[str]:
        # The drop-ins of a-.service and a-b-.service also apply to a-b-c.service.
        parts = self._name.split("-")
        unit_names = [self._service]
        unit_names += ["-".join(parts[:length]) + "-.service" for length in range(len(parts) - 1, 0, -1)]
        roots = (*EARLIER_UNIT_DIRECTORIES, _model.UNIT_DIRECTORY, *LATER_UNIT_DIRECTORIES)
        directories = []
        for root in roots:
            directories += [f"{root}/{name}.d" for name in unit_names]
        return directories + [f"{root}/service.d" for root in roots]

    @functools.cached_property
    def _drop_ins(self) -> list[str]:
        """The drop-ins in the order in which they apply. Of those with one name, systemd takes the first it finds."""
        paths_by_name: dict[str, str] = {}
        for directory in self._list_drop_in_directories():
            paths = [path for path in self._own_files if path.startswith(f"{directory}/")]
            if os.path.isdir(directory):
                paths += glob.glob(f"{glob.escape(directory)}/*.conf")
            for path in paths:
                paths_by_name.setdefault(os.path.basename(path), path)
        return [paths_by_name[name] for name in sorted(paths_by_name)]

    @functools.cached_property
    def _directives(self) -> list[tuple[str, str, str]]:
        """Path, name and value of each directive, in the order in which they apply."""
        texts = {self._unit_path: self._own_files.get(self._unit_path, "")}
        for path in self._drop_ins:
            texts[path] = self._own_files[path] if path in self._own_files else _read(path)
        directives = []
        for path, text in texts.items():
            directives += [(path, name, value) for name, value in _unit_file.parse_directives(text)]
        return directives

    def _list_assignments(self, directive: str) -> list[Assignment]:
        return [Assignment(path, value) for path, name, value in self._directives if name == directive]

    @functools.cached_property
    def environment(self) -> dict[str, Assignment]:
        """The last assignment of each variable. Its value is empty if that file takes the variable away."""
        environment: dict[str, Assignment] = {}
        for path, value in self._list_assignments("Environment"):
            variables = _unit_file.parse_environment(value) if value else dict.fromkeys(environment, "")
            environment.update(_to_assignments(path, variables))
        for _path, pattern in _apply_resets(self._list_assignments("EnvironmentFile")):
            for path in sorted(glob.glob(pattern.lstrip("-"))):
                variables = _unit_file.parse_environment_file(_read(path))
                environment.update(_to_assignments(path, variables))
        for path, value in _apply_resets(self._list_assignments("UnsetEnvironment")):
            unset = _unit_file.split_words(value)
            for name, assignment in list(environment.items()):
                if name in unset or f"{name}={assignment.value}" in unset:
                    environment[name] = Assignment(path, "")
        return environment

    def find_blocking_overrides(self) -> list[str]:
        """Describe what overrides the definition, whatever that says. Each check yields a path and its effect."""
        findings = [*self._check_replaced_files(), *self._check_directives(), *self._check_environment()]
        return [f"{path} {effect} of {self._name}. {_override_plan.REMEDY}" for path, effect in dict.fromkeys(findings)]

    def _check_replaced_files(self) -> Iterator[tuple[str, str]]:
        for root in EARLIER_UNIT_DIRECTORIES:
            path = f"{root}/{self._service}"
            if os.path.lexists(path):
                yield path, "replaces the unit"
        own_drop_ins = [path for path in self._own_files if path.startswith(f"{self._unit_path}.d/")]
        hidden_names = {os.path.basename(path) for path in own_drop_ins if path not in self._drop_ins}
        for path in self._drop_ins:
            if os.path.basename(path) in hidden_names:
                yield path, "replaces a drop-in"

    def _check_directives(self) -> Iterator[tuple[str, str]]:
        has_environment_files = any(
            path == self._unit_path for path, _value in self._list_assignments("EnvironmentFile")
        )
        for path, name, value in self._directives:
            if path == self._unit_path or path in self._own_files:
                continue
            if name == "ExecStart":
                yield path, "replaces the command line"
            elif name == "EnvironmentFile" and has_environment_files and not value:
                yield path, "takes away the environment files"
            elif name in ("BindPaths", "BindReadOnlyPaths"):
                mounts = _unit_file.split_words(value)
                if any(self._hides_own_file(mount) for mount in mounts):
                    yield path, "mounts something over the configuration"

    def _hides_own_file(self, mount: str) -> bool:
        """Whether a bind mount, written as SOURCE[:TARGET[:OPTIONS]], covers a file of the collection."""
        source, _colon, rest = mount.lstrip("-").partition(":")
        target = rest.partition(":")[0]
        if target in ("", source):
            return False
        prefix = target.rstrip("/") + "/"
        return any(f"{path}/".startswith(prefix) for path in self._own_files)

    def _check_environment(self) -> Iterator[tuple[str, str]]:
        unset = Assignment("", "")
        path, value = self.environment.get(_model.INPUTS_VARIABLE, unset)
        if path and (path not in self._own_files or not value):
            yield path, f"takes away the variable {_model.INPUTS_VARIABLE}"

        path, value = self.environment.get("ETCD_CONFIG_FILE", unset)
        if value and BINARIES.get(self._name) == "etcd" and path != self._unit_path:
            yield path, "sets ETCD_CONFIG_FILE, which turns off all flags"

        path, value = self.environment.get("PATH", unset)
        if value and path not in self._own_files and self._name in ("containerd", "docker") and self.command:
            shim = shutil.which("containerd-shim-runc-v2", path=value)
            runtime_directory = os.path.realpath(os.path.dirname(self.command[0]))
            if shim and os.path.dirname(os.path.realpath(shim)) != runtime_directory:
                yield path, f"sets a PATH in which {shim} replaces the shim"

    def _list_include_patterns(self) -> list[str]:
        if self._name == "kubelet":
            directories = [flag.partition("=")[2] for flag in self.command if flag.startswith("--config-dir=/")]
            return [f"{directory}/**/*.conf" for directory in directories]
        if self._name == "crio":
            return [f"{CRIO_DROP_INS}/**/*"]
        if self._name == "containerd":
            config_path, parse = _override_plan.CONFIGURATIONS["containerd"]
            config = parse(self._own_files.get(config_path, ""))
            # Its default for imports only counts without a configuration file.
            imports = config.get("imports", "").split(",")
            return [os.path.join(os.path.dirname(config_path), pattern) for pattern in imports if pattern]
        return []

    def list_included_files(self) -> list[str]:
        """List the files that the binary merges over its configuration, in their order."""
        config_path = _override_plan.get_config_path(self._name)
        paths = []
        for pattern in self._list_include_patterns():
            paths += sorted(glob.glob(pattern, recursive=True))
        return [
            path for path in paths if os.path.isfile(path) and path not in (config_path, _containerd_imports.BINARIES)
        ]

    def list_include_directories(self) -> list[str]:
        """List the existing directories in which it looks for such files, except that of its configuration."""
        config_directory = os.path.dirname(_override_plan.get_config_path(self._name)) + "/"
        directories = [pattern.partition("*")[0] for pattern in self._list_include_patterns() if "/*" in pattern]
        return [path for path in directories if path != config_directory and os.path.isdir(path)]

    def find_foreign_settings(self) -> dict[str, Assignment]:
        """Return the settings that a foreign file decides."""
        own_variables = _override_plan.collect_environment(self._own_files)
        settings = {}
        for name, assignment in self.environment.items():
            is_foreign = assignment.path not in self._own_files
            if is_foreign and name in own_variables:
                settings[name] = assignment
        for path in self.list_included_files():
            values = _override_plan.parse_config(self._name, _read(path))
            settings.update(_to_assignments(path, values))
        return settings


def _to_assignments(path: str, values: Mapping[str, str]) -> dict[str, Assignment]:
    return {name: Assignment(path, value) for name, value in values.items()}


def _apply_resets(assignments: Iterable[Assignment]) -> list[Assignment]:
    """Return what stays of a list directive. In systemd, an empty value drops all values before it."""
    remaining: list[Assignment] = []
    for assignment in assignments:
        if assignment.value:
            remaining.append(assignment)
        else:
            remaining.clear()
    return remaining


def find_overrides(name: str, written: Mapping[str, str], wanted: Mapping[str, str] | None = None) -> Overrides:
    """Find what overrides a component with the files that are written, or would do so with the wanted ones."""
    unit = EffectiveUnit(name, written if wanted is None else wanted)
    own_settings = _override_plan.collect_settings(name, written)
    # The first start of a component changes nothing that was in effect.
    foreign_settings = unit.find_foreign_settings() if written else {}
    settings: dict[str, OverriddenSetting] = {}
    for key, assignment in foreign_settings.items():
        settings[_override_plan.compute_digest(key)] = {
            "path": assignment.path,
            "name": key if key in own_settings else "",
            "value": _override_plan.compute_digest(assignment.value),
            "written": _override_plan.compute_digest(own_settings[key]) if key in own_settings else "",
        }
    return {"blocking": unit.find_blocking_overrides(), "settings": settings}


def list_dormant_drop_ins(recorded: Sequence[str]) -> list[str]:
    """List the files that containerd ignores on a node of formats 1 to 4. Other components have none."""
    config = _containerd_imports.CONFIG
    if config not in recorded or _containerd_imports.BINARIES in recorded:
        return []
    imported = EffectiveUnit("containerd", {config: _read(config)}).list_included_files()
    return [path for path in sorted(glob.glob(_containerd_imports.DROP_INS)) if path not in imported]


def observe(names: Iterable[str], records: Mapping[str, Mapping[str, Any]]) -> dict[str, Overrides]:
    """Return the section C(overrides) of an observation.

    It covers the units that the collection has written, and those of the named ones that it may write.
    """
    overrides = {}
    commands = {}
    for name, record in records.items():
        paths = record.get("files", [])
        if _model.Component(name).unit_path not in paths:
            continue
        own_files = read_own_files(name, paths)
        overrides[name] = find_overrides(name, own_files)
        if dormant := list_dormant_drop_ins(paths):
            overrides[name]["dormant"] = dormant
        if not overrides[name]["blocking"]:
            commands[name] = EffectiveUnit(name, own_files).command
    for name in names:
        if name in BINARIES and name not in overrides:
            overrides[name] = find_overrides(name, {})
    for name, pid in _find_stray_processes(commands):
        overrides[name]["blocking"].append(f"The process {pid} runs {name} outside of its unit. End it, and run again.")
    return {name: entry for name, entry in overrides.items() if any(entry.values())}


def _find_stray_processes(commands: Mapping[str, Sequence[str]]) -> Iterator[tuple[str, int]]:
    """Yield name and PID of each component that somebody has started by hand.

    Such a process holds the ports of its component, and would answer its readiness checks.
    """
    installed = _artifacts_observe.read_record()
    if not installed:
        return
    binaries = {pid: _processes.read_binary_path(pid) for pid in _processes.list_pids()}
    for pid, binary in binaries.items():
        if binary not in installed:
            continue
        names = [name for name in commands if BINARIES.get(name) == os.path.basename(binary)]
        if not names or _belongs_to_unit(pid, names) or binaries.get(_processes.read_parent_pid(pid)) == binary:
            continue
        age = time.time() - (_processes.read_start_time(pid) or time.time())
        if age <= MIN_PROCESS_AGE:
            continue
        arguments = _processes.read_arguments(pid)
        for name in names:
            if _has_same_data(commands[name], arguments):
                yield name, pid


def _has_same_data(unit_command: Sequence[str], arguments: Sequence[str]) -> bool:
    """Whether a process has the data directory of a unit. An etcd with other data, as in a drill, is another one."""
    for flag in unit_command:
        if flag.startswith("--data-dir="):
            directory = flag.partition("=")[2]
            if not any(argument.endswith(directory) for argument in arguments):
                return False
    return True


def _belongs_to_unit(pid: int, names: Iterable[str]) -> bool:
    """Whether one of these units has started a process.

    Either sign is enough: kubelet can move itself to another cgroup, and a unit may have been started without the
    digest of its inputs.
    """
    cgroup = _read(f"/proc/{pid}/cgroup")
    return _model.INPUTS_VARIABLE in _processes.read_environment(pid) or any(
        f"/{name}.service" in cgroup for name in names
    )


def find_deviations(name: str, pid: int, own_files: Mapping[str, str]) -> list[str]:
    """Describe how a process differs from what a restart would give it, a sentence each.

    That happens if an override was removed after its start.
    """
    unit = EffectiveUnit(name, own_files)
    if name not in BINARIES or unit.find_blocking_overrides():
        return []
    reasons = []
    flags = _find_differing_flags(unit.command, _processes.read_arguments(pid))
    if flags:
        reasons.append(f"it runs with another command line than its unit has: {', '.join(flags)}")
    variables = _find_differing_variables(unit, pid, own_files)
    if variables:
        reasons.append(f"it runs with another environment than its unit has: {', '.join(variables)}")
    changed_paths = _find_changed_includes(unit, pid)
    if changed_paths:
        reasons.append(f"{changed_paths[0]} has changed since its start")
    return reasons


def _find_differing_variables(unit: EffectiveUnit, pid: int, own_files: Mapping[str, str]) -> list[str]:
    running = _processes.read_environment(pid)
    if not running:
        return []
    wanted = _override_plan.collect_environment(own_files)
    names = []
    for name, (path, value) in unit.environment.items():
        is_set_by_collection = path in own_files and wanted.get(name) == value
        if is_set_by_collection and running.get(name, "") != value:
            names.append(name)
    return names


def _find_changed_includes(unit: EffectiveUnit, pid: int) -> list[str]:
    # The start of a process is only known to a hundredth of a second.
    since = (_processes.read_start_time(pid) or time.time()) + 1
    paths = unit.list_included_files() + unit.list_include_directories()
    try:
        return [path for path in paths if since < os.stat(path).st_ctime <= time.time()]
    except OSError:
        return []


def _find_differing_flags(written: Sequence[str], running: Sequence[str]) -> list[str]:
    """Name the arguments in which the command line of a process differs from that of its unit.

    A script or a wrapper of the user shows another command line, and is not compared.
    """
    if not written or not running:
        return []
    is_haproxy = os.path.basename(written[0]) == "haproxy"
    if list(written[:2]) == ["/usr/bin/env", running[0]]:
        written = written[1:]
    else:
        is_known = is_haproxy or written[0] in _artifacts_observe.read_record()
        if not is_known or _files.read_file(written[0], 4) != b"\x7fELF":
            return []
    differing = collections.Counter(written) - collections.Counter(running)
    # haproxy adds arguments with each reload.
    if not is_haproxy:
        differing += collections.Counter(running[1:]) - collections.Counter(written)
    names = {"program" if argument == written[0] else _get_flag_name(argument) for argument in differing}
    return sorted(names)[:10]


def _get_flag_name(argument: str) -> str:
    match = re.match(r"--[a-z][a-z0-9.-]*(?==|$)", argument)
    return match[0] if match else "arguments"


def compute_binary_digest(pid: int) -> str:
    """Return the digest of the binary that a process runs, if the collection has installed a file at its path.

    It is empty if only the file was altered. A run installs that again, and the process needs no restart.
    """
    path = _processes.read_binary_path(pid)
    if path not in _artifacts_observe.read_record():
        return ""
    digests = _files.DigestCache(_artifacts_observe.DIGESTS).load()
    running = f"/proc/{pid}/exe"
    with contextlib.suppress(OSError):
        is_in_place = os.path.exists(path) and os.path.samefile(running, path)
        digest = digests.get_digest(path if is_in_place else running)
        is_altered = (
            not is_in_place
            and _artifacts_observe.was_installed_with(path, digest)
            and _processes.is_replaced(pid, digests)
        )
        digests.save()
        return "" if is_altered else digest
    return ""
