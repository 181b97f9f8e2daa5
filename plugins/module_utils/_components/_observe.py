# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: observes components on a host: their records, units and files, and whether they are ready."""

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

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _observe as _artifacts_observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import (
    _crash_loops,
    _drift,
    _model,
    _overrides,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import (
    _files,
    _host,
    _http,
    _processes,
    _units,
    _users,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _readiness

if TYPE_CHECKING:
    from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Component, Observation

RECORDS = _files.STATE_DIRECTORY + "/components"

KEY_NAMES = {
    "/etc/kubernetes/kube-apiserver/encryption.yaml": r"""(?m)^[ -]*name: ['"]?(.+?)['"]?$""",
    "/etc/kubernetes/load-balancer/haproxy.cfg": r"\b[0-9a-f]{64}\b",
}
"""How files name their keys and CA bundles. The digest of these files does not show that, because it also depends on variables."""


def record_path(name: str) -> str:
    return f"{RECORDS}/{name}.json"


def read_records() -> dict[str, dict[str, Any]]:
    """Records of all components of this host, by name."""
    try:
        names = sorted(os.path.splitext(entry)[0] for entry in os.listdir(RECORDS) if entry.endswith(".json"))
    except FileNotFoundError:
        return {}
    return {name: record for name in names if isinstance(record := _files.read_json(record_path(name)), dict)}


def record_of(component: _model.Component) -> dict[str, Any]:
    """The record of a component, with which it can be observed and removed without its definition."""
    return {
        "files": [*(file.path for file in component.written()), component.inputs_path],
        # Other tasks may write the files that are no inputs.
        "digests": {file.path: file.digest for file in component.written() if file.restart or file.reload},
        "watch": list(component.watch),
        "directories": [directory.path for directory in component.directories],
        "users": [component.user] if component.user else [],
        "reloaded": _model.reload_digest(component),
        "ready": {**dataclasses.asdict(component.ready), "paths": list(component.ready.paths)},
    }


def ready_of(record: Mapping[str, Any]) -> _model.Ready | None:
    """Readiness checks from the record of a component; None if it has none."""
    known = record.get("ready")
    return _model.Ready(**{**known, "paths": tuple(known["paths"])}) if known else None


def observe(names: Iterable[str], records: Mapping[str, Mapping[str, Any]], digests: _files.Digests) -> Observation:
    """The sections C(files) and C(components) of an observation, for the named components. Their records say what to look at."""
    names = list(names)
    states = _crash_loops.read_states(f"{name}.service" for name in names)
    files: dict[str, Any] = {}
    components: dict[str, Component] = {}
    for name in names:
        record = records.get(name, {})
        inputs_path = _model.Component(name=name).inputs_path
        for path in (*record.get("files", []), inputs_path):
            files[path] = _file_facts(path, digests)
        for path in record.get("watch", []):
            # For a symbolic link the content of its target matters.
            files.setdefault(path, _file_facts(os.path.realpath(path), digests))
        state = states[f"{name}.service"]
        is_at_work = record and state.active == "active"
        unit: Any = dataclasses.asdict(_unit(state, files[inputs_path], inputs_path))
        components[name] = {
            "unit": unit,
            "directories": {path: _files.directory_state(path) for path in record.get("directories", [])},
            "users": {user: _users.user_exists(user) for user in record.get("users", [])},
            "recorded": list(record.get("files", [])),
            "replaced": record.get("replaced", ""),
            "reloaded": record.get("reloaded", ""),
            "named_keys": named_keys(record.get("files", [])),
            "altered": [
                path
                for path in record.get("files", [])
                if _is_altered(files[path], record.get("digests", {}).get(path))
            ],
            "drift": _drift.of(name, record, pid=state.pid) if is_at_work else [],
            "repairs": _drift.repairs(name, pid=state.pid) if is_at_work else [],
        }
        if record and unit["active"] == "active" and (pid := states[f"{name}.service"].pid):
            components[name]["program_digest"] = _overrides.program_digest(pid)
            components[name]["deviations"] = _deviations(name, pid, components[name])
    return {"files": files, "components": components}


def _deviations(name: str, pid: int, found: Component) -> list[str]:
    """A process cannot be held against files that somebody has altered."""
    if any(path.startswith(_model.UNIT_DIRECTORY) for path in found["altered"]):
        return []
    return _overrides.deviations(name, pid, _overrides.own_texts(name, found["recorded"]))


def _is_altered(found: Mapping[str, Any] | None, digest: str | None) -> bool:
    return found is None or digest not in (None, found["digest"])


def named_keys(paths: Iterable[str]) -> list[str]:
    """The names of the keys and the digests of the CA bundles in the files of a component, in their order. They are no secrets."""
    texts = {path: (_files.read_file(path) or b"").decode("utf-8", "replace") for path in paths if path in KEY_NAMES}
    return list(dict.fromkeys(name for path, text in texts.items() for name in re.findall(KEY_NAMES[path], text)))


def facts_of(component: _model.Component, digests: _files.Digests) -> _model.Facts:
    """Facts about one component. They cover the files of its current definition and those of its record."""
    record = _files.read_json(record_path(component.name)) or {}
    wanted = record_of(component)
    together = {
        key: list(dict.fromkeys([*record.get(key, []), *wanted[key]]))
        for key in ("files", "watch", "directories", "users")
    }
    together["files"] += component.obsolete
    together.update({key: record.get(key, "") for key in ("replaced", "reloaded")}, settled=record.get("settled", []))
    observation = observe(
        [component.name], {component.name: {**together, "digests": record.get("digests", {})}}, digests
    )
    if observation["components"][component.name].get("program_digest"):
        observation["artifacts"] = _artifacts_observe.observe_artifacts()
    observation["components"][component.name]["recorded"] = record.get("files", [])
    unit_text = (_files.read_file(component.unit_path) or b"").decode("utf-8", "replace")
    return dataclasses.replace(_model.facts_from_observation(component, observation), unit_text=unit_text)


def _file_facts(path: str, digests: _files.Digests) -> dict[str, Any] | None:
    state = _files.file_state(path, digests)
    return None if state is None else dataclasses.asdict(state)


def unit_of(component: _model.Component, digests: _files.Digests) -> _model.Unit:
    """Only the unit of a component. That is cheap enough for a poll."""
    state = _units.unit_states([component.service])[component.service]
    return _unit(state, _file_facts(component.inputs_path, digests), component.inputs_path)


def _unit(state: _units.UnitState, inputs: Mapping[str, Any] | None, inputs_path: str) -> _model.Unit:
    running_inputs, started = "", 0.0
    if state.pid:
        running_inputs = _processes.environment(state.pid).get(_model.INPUTS_VARIABLE, "")
        started = _processes.started(state.pid) or 0.0
    elif state.active == "active":
        # A oneshot unit that ended successfully has no process. If the drop-in is older than its start, it has the inputs of that start.
        started = state.activated
        if inputs and inputs["changed"] < started:
            running_inputs = (_files.read_file(inputs_path) or b"").decode().strip().rpartition("=")[2]
    return _model.Unit(
        active=state.active,
        enabled=state.enabled,
        static=state.static,
        invocation=state.invocation,
        process=bool(state.pid),
        program=_processes.program(state.pid) if state.pid else "",
        inputs=running_inputs,
        started=started,
    )


def why_not_ready(ready: _model.Ready, *, since: float = 0) -> str:
    """Why a component is not ready; empty if it is.

    Args:
        ready: its readiness checks.
        since: start of the component, in seconds since the epoch. An older condition of an API object does not count.
    """
    for path in ready.paths:
        if not os.path.exists(path):
            return f"{path} is not there"
    if ready.port and not _accepts(ready.port):
        return f"nothing listens on port {ready.port}"
    try:
        return _url_problem(ready) or _object_problem(ready, since)
    except _host.HostError as error:
        return str(error).rstrip(".")


def _url_problem(ready: _model.Ready) -> str:
    if not ready.url:
        return ""
    answer = _answer(ready.url, ready)
    # Kubernetes and etcd list all their checks, and mark those that fail.
    body = "; ".join(line for line in answer.body.splitlines() if line.startswith("[-]")) or answer.body.strip()
    return "" if answer.status == ready.status else f"{ready.url} answers {answer.status or 'nothing'}: {body[-400:]}"


def _object_problem(ready: _model.Ready, since: float) -> str:
    if not ready.object:
        return ""
    answer = _answer(ready.object, ready)
    if answer.status != 200:
        return f"{ready.object} answers {answer.status or 'nothing'}: {answer.body.strip()[-400:]}"
    return _readiness.condition_problem(
        json.loads(answer.body), ready.condition, since=since, needs_network=ready.needs_network
    )


def _answer(url: str, ready: _model.Ready) -> _http.Answer:
    context = _tls_context(ready.ca, ready.certificate, ready.key) if url.startswith("https:") else None
    return _http.http_request(url, context=context)


@functools.lru_cache  # Not functools.cache: on Python 3.8 this module must load, so that the preflight can report the old version.
def _tls_context(ca: str, certificate: str, key: str) -> ssl.SSLContext:
    """Cached, because creating a context takes longer than a request."""
    return _http.tls_context(ca=ca or None, certificate=certificate or None, key=key or None)


def _accepts(port: int) -> bool:
    try:
        with socket.create_connection(("127.0.0.1", port), timeout=1):
            return True
    except OSError:
        return False
