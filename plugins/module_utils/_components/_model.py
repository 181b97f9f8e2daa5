# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the definition of a component, and its observed state.

A component is a systemd unit with its configuration. Its inputs are the unit, the content of its files and the content
of the paths that it watches. The unit passes a digest of the inputs to its process in an environment variable. So the
process itself shows which inputs it was started with, no matter who started it or whether a run was interrupted.
"""

from __future__ import annotations

import dataclasses
import hashlib
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from .. import _host_observation

UNIT_DIRECTORY = "/etc/systemd/system"
INPUTS_VARIABLE = "QUORATE_INPUTS"
MIN_SECRET_LENGTH = 16
"""Minimum length of a masked word. Shorter ones are no keys, and may be ordinary words of a message."""

STARTED = "started"
STOPPED = "stopped"
ABSENT = "absent"

CRASH_LOOP = "auto-restart"
"""The state of a unit whose process exits soon after each start.

Units have no start limit, so systemd never calls them failed.
"""


class ComponentError(Exception):
    """The definition of a component is invalid."""


@dataclasses.dataclass(frozen=True)
class File:
    """A file that belongs to a component.

    Attributes:
        path: absolute path on the host.
        content: whole content.
        mode: permission bits as four octal digits.
        owner: user that owns it.
        group: group that owns it.
        secret: whether the content must not be shown.
        restart: whether a change requires a restart of the component.
        reload: whether the unit is reloaded after a change, instead of restarted.
    """

    path: str
    content: str
    mode: str = "0644"
    owner: str = "root"
    group: str = "root"
    secret: bool = False
    restart: bool = True
    reload: bool = False

    @property
    def digest(self) -> str:
        return hashlib.sha256(self.content.encode()).hexdigest()


@dataclasses.dataclass(frozen=True)
class Directory:
    """A directory that a component needs. It is created, and never removed."""

    path: str
    mode: str = "0755"
    owner: str = "root"
    group: str = "root"


@dataclasses.dataclass(frozen=True)
class ReadinessChecks:
    """Readiness checks of a component. All that are set must succeed within `timeout` seconds of its start.

    Attributes:
        url: URL that must answer with `status`.
        ca: path of the CA bundle that verifies the server. Without it the server is not verified.
        certificate: path of the client certificate.
        key: path of the client key.
        status: expected HTTP status.
        object: URL of an object of the Kubernetes API, requested with the same certificates.
        condition: type of a condition of that object, which must be true and reported since the start.
        needs_network: whether a Node has to have its pod network. If not, it may be NotReady for this reason.
        port: TCP port of 127.0.0.1 that must accept connections.
        paths: paths that must exist.
        timeout: seconds.
    """

    url: str = ""
    ca: str = ""
    certificate: str = ""
    key: str = ""
    status: int = 200
    object: str = ""
    condition: str = "Ready"
    needs_network: bool = True
    port: int = 0
    paths: tuple[str, ...] = ()
    timeout: float = 60.0


@dataclasses.dataclass(frozen=True)
class Component:
    """Definition of a program that runs as a systemd unit.

    Attributes:
        name: name of the unit, without C(.service).
        unit: text of the unit file; empty for a unit of the operating system.
        user: system user to create; empty for none.
        directories: directories to create.
        files: files with their content.
        watch: files that are written elsewhere, such as certificates. A change of their content restarts the component.
        obsolete: files to remove, even if the collection did not write them.
        ready: its readiness checks.
        state: C(started), C(stopped) or C(absent).
        stop_timeout: seconds until a component that does not stop is killed; 0 leaves the timeout to its unit.
    """

    name: str
    unit: str = ""
    user: str = ""
    directories: tuple[Directory, ...] = ()
    files: tuple[File, ...] = ()
    watch: tuple[str, ...] = ()
    obsolete: tuple[str, ...] = ()
    ready: ReadinessChecks = ReadinessChecks()
    state: str = STARTED
    stop_timeout: float = 0

    @property
    def service(self) -> str:
        return self.name + ".service"

    @property
    def unit_path(self) -> str:
        return f"{UNIT_DIRECTORY}/{self.service}"

    @property
    def inputs_path(self) -> str:
        return f"{UNIT_DIRECTORY}/{self.service}.d/50-inputs.conf"

    @property
    def protection_path(self) -> str:
        """The drop-in with the restart policy and the priority. It comes first by name, so drop-ins of users win."""
        return f"{UNIT_DIRECTORY}/{self.service}.d/00-protection.conf"

    def list_written_files(self) -> tuple[File, ...]:
        """Return the files that the collection writes for the component, with its unit file."""
        unit = (File(self.unit_path, self.unit, mode="0600"),) if self.unit else ()
        return (*self.files, *unit)

    def paths(self) -> tuple[str, ...]:
        """Return the paths of all files on which the plan of the component depends."""
        return (*(file.path for file in self.list_written_files()), *self.watch, *self.obsolete, self.inputs_path)


@dataclasses.dataclass(frozen=True)
class Unit:
    """Observed state of a unit and its process.

    Attributes:
        active: systemd's ActiveState, or C(auto-restart) for a unit in a crash loop.
        enabled: whether systemd starts it at boot.
        static: whether it cannot be enabled or disabled directly.
        invocation: invocation ID of its last start; empty if it was never started.
        inputs: digest of the inputs that the process was started with; empty if unknown.
        started: when it was started, in seconds since the epoch; 0 if it is not running.
        program: path of the program that its main process runs; empty without a process.
        process: whether it has a process. A oneshot unit that has finished is active without one, so no restart
            interrupts it.
    """

    active: str = "inactive"
    enabled: bool = False
    static: bool = False
    invocation: str = ""
    process: bool = False
    program: str = ""
    inputs: str = ""
    started: float = 0.0

    @property
    def running(self) -> bool:
        return self.active in ("active", "activating", "reloading", CRASH_LOOP)


@dataclasses.dataclass(frozen=True)
class ComponentFacts:
    """Observed state of one component on a host.

    Attributes:
        unit: state of the unit.
        files: attributes of each file of the component, as in C(_host.FileState); None if it is absent.
        directories: mode, owner and group of each directory; None if it is absent.
        user: whether the system user exists.
        recorded: paths that earlier runs wrote for the component.
        replaced: invocation ID of the process that an earlier run was going to restart.
        reloaded: digest of the reloadable files that the process has read last.
        drift: effects of its start that something else has undone, a sentence each.
        repairs: differences that are repaired without a start, a sentence each.
        deviations: how its process differs from what a start would give it, a sentence each.
        unit_text: content of its unit file. It is known only on the host, because a flag may be a secret.
    """

    unit: Unit
    files: Mapping[str, _host_observation.File | None]
    directories: Mapping[str, Sequence[str] | None]
    user: bool = True
    recorded: tuple[str, ...] = ()
    replaced: str = ""
    reloaded: str = ""
    drift: tuple[str, ...] = ()
    repairs: tuple[str, ...] = ()
    deviations: tuple[str, ...] = ()
    unit_text: str = ""


def parse(value: Mapping[str, Any]) -> Component:
    """Parse and check a component from the option of the module."""
    name = value["name"]
    component = Component(
        name=name,
        unit=value.get("unit") or "",
        user=value.get("user") or "",
        files=tuple(_parse_file(entry, name) for entry in value.get("files") or ()),
        directories=tuple(_parse_directory(entry) for entry in value.get("directories") or ()),
        watch=tuple(value.get("watch") or ()),
        obsolete=tuple(value.get("obsolete") or ()),
        ready=_parse_readiness_checks(value.get("ready") or {}),
        state=value.get("state") or STARTED,
        stop_timeout=float(value.get("stop_timeout") or 0),
    )
    _validate(component)
    return component


def _parse_file(entry: Mapping[str, Any], component_name: str) -> File:
    content = entry.get("content")
    secret = entry.get("secret")
    if (content is None) == (secret is None):
        raise ComponentError(
            f"The file {entry['path']} of component {component_name} needs either 'content' or 'secret'."
        )
    owner = entry.get("owner") or "root"
    return File(
        path=entry["path"],
        content=str(content if content is not None else secret),
        mode=entry.get("mode") or "0644",
        owner=owner,
        group=entry.get("group") or owner,
        secret=secret is not None,
        restart=entry.get("restart") is not False and not entry.get("reload"),
        reload=bool(entry.get("reload")),
    )


def _parse_directory(entry: Mapping[str, Any]) -> Directory:
    path = entry["path"]
    owner = entry.get("owner") or "root"
    return Directory(path=path, mode=entry.get("mode") or "0755", owner=owner, group=entry.get("group") or owner)


def _parse_readiness_checks(entry: Mapping[str, Any]) -> ReadinessChecks:
    checks = {key: value for key, value in entry.items() if value is not None}
    # Variables from the command line are strings.
    for key, convert in (("timeout", float), ("port", int), ("status", int)):
        if key in checks:
            checks[key] = convert(checks[key])
    checks["paths"] = tuple(checks.get("paths", ()))
    return ReadinessChecks(**checks)


def _validate(component: Component) -> None:
    if not component.name or "/" in component.name or component.name.endswith(".service"):
        raise ComponentError(
            f"'{component.name}' is not a component name: it is the name of a unit without '.service'."
        )
    file_paths = [file.path for file in component.list_written_files()]
    directory_paths = [directory.path for directory in component.directories]
    for path in [*file_paths, *component.watch, *component.obsolete, *directory_paths]:
        if not path.startswith("/") or "/../" in path + "/":
            raise ComponentError(f"The path '{path}' of component {component.name} is not absolute.")
    modes = [(file.path, file.mode) for file in component.files]
    modes += [(directory.path, directory.mode) for directory in component.directories]
    for path, mode in modes:
        if not re.fullmatch(r"[0-7]{4}", str(mode)):
            raise ComponentError(f"The mode '{mode}' of {path} is not four octal digits in quotes, such as '0644'.")
    if len(set(file_paths)) != len(file_paths):
        raise ComponentError(f"Component {component.name} names a file twice: {', '.join(sorted(file_paths))}.")


def collect_secret_words(components: Iterable[Component]) -> set[str]:
    """Return the words of secret files, to mask them in errors. A binary that fails may print its configuration."""
    words = []
    for component in components:
        for file in component.files:
            if file.secret:
                words += re.split(r"[\s\"',=]+", file.content)
    return {word for word in words if len(word) >= MIN_SECRET_LENGTH}


def compute_inputs_digest(component: Component, files: Mapping[str, Mapping[str, Any] | None]) -> str:
    """Compute the digest of all files that the component reads at its start."""
    parts = [f"{file.path} {file.digest}" for file in component.list_written_files() if file.restart]
    for path in component.watch:
        observed = files.get(path) or {}
        parts.append(f"{path} {observed.get('digest', '')}")
    return _hash_sorted(parts)


def compute_reload_digest(component: Component) -> str:
    """Compute the digest of all files that the component reads when it is reloaded; empty if there are none."""
    parts = [f"{file.path} {file.digest}" for file in component.list_written_files() if file.reload]
    return _hash_sorted(parts) if parts else ""


def _hash_sorted(parts: Iterable[str]) -> str:
    return hashlib.sha256("\n".join(sorted(parts)).encode()).hexdigest()


def build_inputs_file(component: Component, digest: str) -> File:
    """Build the drop-in of the unit that passes the digest of the inputs to the process."""
    return File(component.inputs_path, f"[Service]\nEnvironment={INPUTS_VARIABLE}={digest}\n", mode="0600")


def list_deviations(
    observed: _host_observation.Component, observation: _host_observation.Observation
) -> tuple[str, ...]:
    """Describe how the process of a component differs from what a start would give it.

    The binary is compared here, because a run may install it again after it has observed the process.
    """
    running_digest = observed.get("program_digest")
    binary = observed.get("unit", {}).get("program", "")
    installed_digest = _get_binary_digest(binary, observation)
    reasons = list(observed.get("deviations", ()))
    if running_digest and installed_digest not in ("", running_digest):
        reasons.insert(0, f"it runs another program than {binary}")
    return tuple(reasons)


def _get_binary_digest(path: str, observation: _host_observation.Observation) -> str:
    files = observation.get("files") or {}
    artifacts = observation.get("artifacts") or {}
    # A preview has the binary that it would install among the files.
    file = files.get(path)
    state = file["digest"] if file else artifacts.get(path, "")
    return state.partition(" ")[0]


def extract_facts(component: Component, observation: _host_observation.Observation) -> ComponentFacts:
    """Extract the facts about a component from the observation of its host.

    What is not in the observation counts as absent, so that no step is missed.
    """
    observed = (observation.get("components") or {}).get(component.name)
    files = observation.get("files") or {}
    if not observed:
        return ComponentFacts(unit=Unit(), files=files, directories={}, user=False)
    return ComponentFacts(
        unit=Unit(**observed.get("unit", {})),
        files=files,
        directories=observed.get("directories", {}),
        user=observed.get("users", {}).get(component.user, False),
        recorded=tuple(observed.get("recorded", ())),
        replaced=observed.get("replaced", ""),
        reloaded=observed.get("reloaded", ""),
        drift=tuple(observed.get("drift", ())),
        repairs=tuple(observed.get("repairs", ())),
        deviations=list_deviations(observed, observation),
    )
