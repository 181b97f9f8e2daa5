# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: observes the records, units, files and readiness of components on a host."""

from __future__ import annotations

import dataclasses
import functools
import json
import os
import re
import socket
import ssl
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any

from .._artifacts import _observe as _artifacts_observe
from .._host import _files, _host, _http, _processes, _units, _users
from .._kubernetes import _readiness
from . import _crash_loops, _drift, _model, _overrides, _shared_files

if TYPE_CHECKING:
    from .._host_observation import Component, Observation

RECORDS = _files.STATE_DIRECTORY + "/components"

KEY_NAME_PATTERNS = {
    "/etc/kubernetes/kube-apiserver/encryption.yaml": r"""(?m)^[ -]*name: ['"]?(.+?)['"]?$""",
    "/etc/kubernetes/load-balancer/haproxy.cfg": r"\b[0-9a-f]{64}\b",
}
"""How files name their keys and CA bundles.

The digest of these files does not show that, because it also depends on variables.
"""


def get_record_path(name: str) -> str:
    return f"{RECORDS}/{name}.json"


def read_records() -> dict[str, dict[str, Any]]:
    """Read the records of all components of this host, by name."""
    try:
        names = sorted(os.path.splitext(entry)[0] for entry in os.listdir(RECORDS) if entry.endswith(".json"))
    except FileNotFoundError:
        return {}
    records = {}
    for name in names:
        record = _files.read_json(get_record_path(name))
        if isinstance(record, dict):
            records[name] = record
    return records


def build_record(component: _model.Component) -> dict[str, Any]:
    """Build the record of a component, with which it can be observed and removed without its definition."""
    files = component.list_written_files()
    return {
        "files": [file.path for file in files] + [component.inputs_path],
        # Other tasks may write the files that are no inputs.
        "digests": {file.path: file.digest for file in files if file.restart or file.reload},
        "shared": _shared_files.build_records(files),
        "watch": list(component.watch),
        "directories": [directory.path for directory in component.directories],
        "users": [component.user] if component.user else [],
        "reloaded": _model.compute_reload_digest(component),
        "ready": {**dataclasses.asdict(component.ready), "paths": list(component.ready.paths)},
    }


def parse_readiness_checks(record: Mapping[str, Any]) -> _model.ReadinessChecks | None:
    """Return the readiness checks in the record of a component, or None if it has none."""
    if not record.get("ready"):
        return None
    checks = dict(record["ready"])
    checks["paths"] = tuple(checks["paths"])
    return _model.ReadinessChecks(**checks)


def observe(names: Iterable[str], records: Mapping[str, Mapping[str, Any]], digests: _files.DigestCache) -> Observation:
    """Return the sections C(files) and C(components) of an observation. The records say what to look at."""
    names = list(names)
    states = _crash_loops.read_states(f"{name}.service" for name in names)
    files: dict[str, Any] = {}
    components: dict[str, Component] = {}
    for name in names:
        record = records.get(name, {})
        inputs_path = _model.Component(name=name).inputs_path
        for path in (*record.get("files", []), inputs_path):
            files[path] = _observe_file(path, digests)
        for path, shared in record.get("shared", {}).items():
            if files.get(path):
                text = _files.read_text(path)
                files[path] = _shared_files.ignore_extensions(files[path], path=path, text=text, record=shared)
        for path in record.get("watch", []):
            # For a symbolic link the content of its target matters.
            files.setdefault(path, _observe_file(os.path.realpath(path), digests))
        components[name] = _observe_component(name, record, state=states[f"{name}.service"], files=files)
    return {"files": files, "components": components}


def _observe_component(
    name: str, record: Mapping[str, Any], *, state: _units.UnitState, files: Mapping[str, Any]
) -> Component:
    inputs_path = _model.Component(name=name).inputs_path
    recorded_paths = list(record.get("files", []))
    recorded_digests = record.get("digests", {})
    unit: Any = dataclasses.asdict(_inspect_unit(state, files[inputs_path], inputs_path))
    component: Component = {
        "unit": unit,
        "directories": {path: _files.read_directory_state(path) for path in record.get("directories", [])},
        "users": {user: _users.user_exists(user) for user in record.get("users", [])},
        "recorded": recorded_paths,
        "replaced": record.get("replaced", ""),
        "reloaded": record.get("reloaded", ""),
        "named_keys": read_key_names(recorded_paths),
        "altered": [path for path in recorded_paths if _is_altered(files[path], recorded_digests.get(path))],
        "drift": [],
        "repairs": [],
    }
    if record and state.active == "active":
        drift = _drift.find_drift(name, record, pid=state.pid)
        repairs = _drift.list_repairs(name, pid=state.pid)
        component["drift"] = [difference.text for difference in drift]
        component["repairs"] = [difference.text for difference in repairs]
        if effects := {text: effect for text, effect in (*drift, *repairs) if effect}:
            component["effects"] = effects
        if state.pid:
            component["program_digest"] = _overrides.compute_binary_digest(state.pid)
            component["deviations"] = _find_deviations(name, state.pid, component)
    return component


def _find_deviations(name: str, pid: int, component: Component) -> list[str]:
    # A process cannot be compared with a unit that somebody has altered.
    if any(path.startswith(_model.UNIT_DIRECTORY) for path in component["altered"]):
        return []
    return _overrides.find_deviations(name, pid, _overrides.read_own_files(name, component["recorded"]))


def _is_altered(file: Mapping[str, Any] | None, recorded_digest: str | None) -> bool:
    return file is None or recorded_digest not in (None, file["digest"])


def read_key_names(paths: Iterable[str]) -> list[str]:
    """Read the names of keys and the digests of CA bundles from these files, in order. They are no secrets."""
    names = []
    for path in paths:
        if path in KEY_NAME_PATTERNS:
            names += re.findall(KEY_NAME_PATTERNS[path], _files.read_text(path))
    return list(dict.fromkeys(names))


def gather_facts(component: _model.Component, digests: _files.DigestCache) -> _model.ComponentFacts:
    """Gather the facts about one component. They cover the files of its definition and those of its record."""
    record = _files.read_json(get_record_path(component.name)) or {}
    new_record = build_record(component)
    merged_record = dict(record)
    for key in ("files", "watch", "directories", "users"):
        merged_record[key] = list(dict.fromkeys([*record.get(key, []), *new_record[key]]))
    merged_record["files"] += component.obsolete

    observation = observe([component.name], {component.name: merged_record}, digests)
    observed = observation["components"][component.name]
    if observed.get("program_digest"):
        observation["artifacts"] = _artifacts_observe.observe_artifacts()
    observed["recorded"] = record.get("files", [])
    facts = _model.extract_facts(component, observation)
    return dataclasses.replace(facts, unit_text=_files.read_text(component.unit_path))


def _observe_file(path: str, digests: _files.DigestCache) -> dict[str, Any] | None:
    state = _files.read_file_state(path, digests)
    return None if state is None else dataclasses.asdict(state)


def observe_unit(component: _model.Component, digests: _files.DigestCache) -> _model.Unit:
    """Observe only the unit of a component. That is cheap enough for a poll."""
    state = _units.read_unit_states([component.service])[component.service]
    return _inspect_unit(state, _observe_file(component.inputs_path, digests), component.inputs_path)


def _inspect_unit(state: _units.UnitState, inputs: Mapping[str, Any] | None, inputs_path: str) -> _model.Unit:
    """Add to systemd's state of a unit when it was started, and with which inputs."""
    running_inputs = ""
    started = 0.0
    if state.pid:
        running_inputs = _processes.read_environment(state.pid).get(_model.INPUTS_VARIABLE, "")
        started = _processes.read_start_time(state.pid) or 0.0
    elif state.active == "active":
        # A oneshot unit that ended successfully has no process.
        # If the drop-in is older than its start, it has the inputs of that start.
        started = state.activated
        if inputs and inputs["changed"] < started:
            running_inputs = (_files.read_file(inputs_path) or b"").decode().strip().rpartition("=")[2]
    return _model.Unit(
        active=state.active,
        enabled=state.enabled,
        static=state.static,
        invocation=state.invocation,
        process=bool(state.pid),
        program=_processes.read_binary_path(state.pid) if state.pid else "",
        inputs=running_inputs,
        started=started,
    )


def check_readiness(ready: _model.ReadinessChecks, *, since: float = 0) -> str:
    """Run the readiness checks of a component. Return why it is not ready, or an empty string if it is.

    Args:
        ready: its readiness checks.
        since: start of the component, in seconds since the epoch. An older condition of an API object does not count.
    """
    for path in ready.paths:
        if not os.path.exists(path):
            return f"{path} is not there"
    if ready.port and not _is_listening(ready.port):
        return f"nothing listens on port {ready.port}"
    try:
        return _check_url(ready) or _check_api_object(ready, since)
    except _host.HostError as error:
        return str(error).rstrip(".")


def _check_url(ready: _model.ReadinessChecks) -> str:
    if not ready.url:
        return ""
    answer = _request(ready.url, ready)
    if answer.status == ready.status:
        return ""
    # Kubernetes and etcd list all their checks, and mark those that fail.
    failed_checks = [line for line in answer.body.splitlines() if line.startswith("[-]")]
    details = "; ".join(failed_checks) or answer.body.strip()
    return f"{ready.url} answers {answer.status or 'nothing'}: {details[-400:]}"


def _check_api_object(ready: _model.ReadinessChecks, since: float) -> str:
    if not ready.object:
        return ""
    answer = _request(ready.object, ready)
    if answer.status != 200:
        return f"{ready.object} answers {answer.status or 'nothing'}: {answer.body.strip()[-400:]}"
    return _readiness.find_condition_problem(
        json.loads(answer.body), ready.condition, since=since, needs_network=ready.needs_network
    )


def _request(url: str, ready: _model.ReadinessChecks) -> _http.HttpResponse:
    context = _tls_context(ready.ca, ready.certificate, ready.key) if url.startswith("https:") else None
    return _http.send_request(url, context=context)


# Not functools.cache: on Python 3.8 this module must load, so that the preflight can report the old version.
@functools.lru_cache
def _tls_context(ca: str, certificate: str, key: str) -> ssl.SSLContext:
    """Return a TLS context. It is cached, because creating one takes longer than a request."""
    return _http.create_tls_context(ca=ca or None, certificate=certificate or None, key=key or None)


def _is_listening(port: int) -> bool:
    try:
        with socket.create_connection(("127.0.0.1", port), timeout=1):
            return True
    except OSError:
        return False
