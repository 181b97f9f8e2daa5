"""Observation and readiness of components, with real files and processes and a fake systemctl."""

from __future__ import annotations

import dataclasses
import json
import os
import socket
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model, _observe, _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._components._model import (
    Component,
    Directory,
    File,
    ReadinessChecks,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _http, _processes
from tests.processes import run_process

Systemctl = Callable[..., None]


@pytest.fixture(autouse=True)
def paths(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Keep records and units in a temporary directory."""
    (tmp_path / "records").mkdir()
    (tmp_path / "units" / "web.service.d").mkdir(parents=True)
    monkeypatch.setattr(_observe, "RECORDS", str(tmp_path / "records"))
    monkeypatch.setattr(_model, "UNIT_DIRECTORY", str(tmp_path / "units"))


@pytest.fixture
def systemctl(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Systemctl:
    """Install a fake systemctl that reports the given properties for every unit."""

    def install(**properties: Any) -> None:
        program = tmp_path / "bin" / "systemctl"
        program.parent.mkdir(exist_ok=True)
        output = " ".join(f"{name}={value}" for name, value in properties.items())
        program.write_text(
            f'#!/bin/sh\nfor word in "$@"; do case $word in *.service) printf "%s\\n" {output} "";; esac; done\n'
        )
        program.chmod(0o755)
        monkeypatch.setenv("PATH", f"{program.parent}:{os.environ['PATH']}")

    install(ActiveState="inactive", MainPID=0)
    return install


@pytest.fixture
def web(tmp_path: Path) -> Component:
    return Component(
        name="web",
        unit="[Service]\n",
        user="no-such-user",
        directories=(Directory(str(tmp_path / "data")),),
        files=(File(str(tmp_path / "config"), "content"),),
        watch=(str(tmp_path / "bundle"),),
        ready=ReadinessChecks(port=80, paths=("/run/web",)),
    )


def record(name: str, content: Any) -> None:
    Path(_observe.get_record_path(name)).write_text(content if isinstance(content, str) else json.dumps(content))


def monotonic_timestamp(seconds: float) -> int:
    """Monotonic timestamp, as systemd reports it, this many seconds from now."""
    return int((time.monotonic() + seconds) * 1e6)


# --- records -----------------------------------------------------------------------------------------------------------


def test_host_without_records_has_no_components(tmp_path: Path) -> None:
    (tmp_path / "records").rmdir()
    assert _observe.read_records() == {}


def test_records(tmp_path: Path, web: Component) -> None:
    record("web", _observe.build_record(web))
    record("damaged", "{")
    record("not-a-mapping", "[]")
    (tmp_path / "records" / ".web.json.new").touch()
    records = _observe.read_records()
    assert sorted(records) == ["web"]
    assert records["web"]["files"] == [str(tmp_path / "config"), str(tmp_path / "units/web.service"), web.inputs_path]
    assert records["web"] == _observe.build_record(web), "a record must be the same before and after it is written"
    assert _observe.parse_readiness_checks(records["web"]) == web.ready
    assert _observe.parse_readiness_checks({}) is None


# --- observation -------------------------------------------------------------------------------------------------------


@pytest.mark.usefixtures("systemctl")
def test_plan_of_a_fresh_host_has_all_steps(web: Component) -> None:
    steps = _plan.plan(web, _observe.gather_facts(web, _files.DigestCache()))
    assert [step.verb for step in steps] == ["user", "directory", "write", "write", "inputs", "enable", "start"]


def test_recorded_files_directories_and_users_are_observed(tmp_path: Path, systemctl: Systemctl) -> None:
    systemctl(ActiveState="failed", UnitFileState="enabled", MainPID=0, InvocationID="abc")
    (tmp_path / "config").write_text("content")
    (tmp_path / "data").mkdir(mode=0o700)
    observed = _observe.observe(
        ["web"],
        {
            "web": {
                "files": [str(tmp_path / "config"), str(tmp_path / "gone")],
                "directories": [str(tmp_path / "data"), str(tmp_path / "none")],
                "users": ["root", "no-such-user"],
                "replaced": "former",
            }
        },
        _files.DigestCache(),
    )
    assert observed["files"][str(tmp_path / "config")]["digest"] == File("", "content").digest
    assert observed["files"][str(tmp_path / "gone")] is None
    component = observed["components"]["web"]
    assert component["directories"][str(tmp_path / "data")][0] == "0700"
    assert component["directories"][str(tmp_path / "none")] is None
    assert component["users"] == {"root": True, "no-such-user": False}
    unit = {
        "active": "failed",
        "enabled": True,
        "static": False,
        "invocation": "abc",
        "process": False,
        "inputs": "",
        "started": 0.0,
    }
    assert {name: component["unit"][name] for name in unit} == unit
    assert (component["recorded"], component["replaced"]) == (
        [str(tmp_path / "config"), str(tmp_path / "gone")],
        "former",
    )
    json.dumps(observed)


@pytest.mark.usefixtures("systemctl")
def test_facts_include_recorded_and_defined_files(tmp_path: Path, web: Component) -> None:
    (tmp_path / "former").write_text("x")
    (tmp_path / "config").write_text("content")
    record("web", {"files": [str(tmp_path / "former")], "replaced": "abc"})
    facts = _observe.gather_facts(web, _files.DigestCache())
    assert facts.files[str(tmp_path / "former")] is not None
    assert facts.files[str(tmp_path / "config")] is not None
    assert facts.recorded == (str(tmp_path / "former"),), "only earlier runs add files to the record"
    assert facts.replaced == "abc"


@pytest.mark.usefixtures("systemctl")
def test_facts_include_obsolete_files_without_a_record(tmp_path: Path, web: Component) -> None:
    (tmp_path / "key").write_text("x")
    facts = _observe.gather_facts(dataclasses.replace(web, obsolete=(str(tmp_path / "key"),)), _files.DigestCache())
    assert facts.files[str(tmp_path / "key")] is not None
    assert facts.recorded == ()


@pytest.fixture
def pid() -> Iterator[int]:
    with run_process(["cat"], {"QUORATE_INPUTS": "0123"}) as running:
        yield running


def test_inputs_are_read_from_the_process_not_from_the_drop_in(web: Component, systemctl: Systemctl, pid: int) -> None:
    systemctl(ActiveState="active", MainPID=pid, ActiveEnterTimestampMonotonic=monotonic_timestamp(-1000))
    Path(web.inputs_path).write_text(_model.build_inputs_file(web, "4567").content)
    unit = _observe.gather_facts(web, _files.DigestCache()).unit
    assert (unit.inputs, unit.process) == ("0123", True)
    assert unit.started == pytest.approx(_processes.read_start_time(pid), abs=100)


@pytest.mark.parametrize(
    ("active", "ended", "inputs"),
    [
        pytest.param("active", 500, "4567", id="drop-in older than the start"),
        pytest.param("active", -5, "", id="drop-in newer than the start"),
        pytest.param("failed", 500, "", id="failed"),
        pytest.param("inactive", 500, "", id="inactive"),
    ],
)
def test_inputs_of_a_finished_oneshot_unit(
    web: Component, systemctl: Systemctl, active: str, ended: float, inputs: str
) -> None:
    systemctl(ActiveState=active, MainPID=0, ActiveEnterTimestampMonotonic=monotonic_timestamp(ended))
    Path(web.inputs_path).write_text(_model.build_inputs_file(web, "4567").content)
    assert _observe.gather_facts(web, _files.DigestCache()).unit.inputs == inputs


@pytest.mark.usefixtures("systemctl")
def test_digest_of_a_watched_symlink_is_that_of_its_target(tmp_path: Path, web: Component) -> None:
    def digest() -> str:
        return _model.compute_inputs_digest(web, _observe.gather_facts(web, _files.DigestCache()).files)

    (tmp_path / "real").write_text("one")
    (tmp_path / "bundle").symlink_to("real")
    one = digest()
    (tmp_path / "real").write_text("two")
    assert digest() != one


@pytest.mark.usefixtures("systemctl")
def test_symlink_in_place_of_a_managed_file_is_reported_as_a_link(tmp_path: Path) -> None:
    """This also holds if another component watches the file."""
    (tmp_path / "real").write_text("content")
    (tmp_path / "config").symlink_to("real")
    path = str(tmp_path / "config")
    observed = _observe.observe(
        ["web", "watcher"], {"web": {"files": [path]}, "watcher": {"watch": [path]}}, _files.DigestCache()
    )
    assert observed["files"][path]["digest"] == "link:real"


def node_response(ready: str) -> _http.HttpResponse:
    """Response of the API with the condition Ready of a node. Its last heartbeat is at 1796083200."""
    condition = {
        "type": "Ready",
        "status": ready,
        "reason": "KubeletNotReady",
        "message": "no network",
        "lastHeartbeatTime": "2026-12-01T00:00:00Z",
    }
    return _http.HttpResponse(
        200, json.dumps({"kind": "Node", "metadata": {"name": "w1"}, "status": {"conditions": [condition]}})
    )


# --- readiness ---------------------------------------------------------------------------------------------------------


@pytest.fixture
def port() -> Iterator[int]:
    with socket.create_server(("127.0.0.1", 0)) as server:
        yield server.getsockname()[1]


@pytest.fixture
def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


def test_ready(tmp_path: Path, port: int) -> None:
    assert _observe.check_readiness(ReadinessChecks()) == ""
    assert _observe.check_readiness(ReadinessChecks(port=port, paths=(str(tmp_path),))) == ""


def test_not_ready(tmp_path: Path, port: int, free_port: int) -> None:
    """Only the first check that fails is reported."""
    path = str(tmp_path / "none")
    assert _observe.check_readiness(ReadinessChecks(port=port, paths=(str(tmp_path), path))) == f"{path} is not there"
    assert _observe.check_readiness(ReadinessChecks(port=free_port)) == f"nothing listens on port {free_port}"
    assert _observe.check_readiness(ReadinessChecks(url=f"http://127.0.0.1:{free_port}/healthz")).startswith(
        f"http://127.0.0.1:{free_port}/healthz answers nothing: ConnectionRefusedError"
    )
    assert f"{path}" in _observe.check_readiness(ReadinessChecks(url=f"https://127.0.0.1:{free_port}/", ca=path))


def test_only_the_checks_that_fail_are_quoted(monkeypatch: pytest.MonkeyPatch) -> None:
    body = (
        "[-]etcd failed: reason withheld\n" + "[+]poststarthook/crd-informer-synced ok\n" * 30 + "readyz check failed\n"
    )
    monkeypatch.setattr(_http, "send_request", lambda *_url, **_options: _http.HttpResponse(500, body))
    assert _observe.check_readiness(ReadinessChecks(url="http://127.0.0.1/readyz")).endswith(
        "answers 500: [-]etcd failed: reason withheld"
    )


@pytest.mark.parametrize(("status", "problem"), [(200, ""), (503, "answers 200: not yet")])
def test_response_must_have_the_expected_status(monkeypatch: pytest.MonkeyPatch, status: int, problem: str) -> None:
    monkeypatch.setattr(
        _http, "send_request", lambda _url, context: _http.HttpResponse(200, "not yet\n") if context is None else None
    )
    cause = _observe.check_readiness(ReadinessChecks(url="http://127.0.0.1/healthz", status=status))
    assert cause.endswith(problem)
    assert bool(cause) == bool(problem)


@pytest.mark.parametrize(
    ("response", "since", "problem"),
    [
        pytest.param(node_response("True"), 0, "", id="ready"),
        pytest.param(node_response("True"), 1796083200, "", id="heartbeat in the second of the start"),
        pytest.param(
            node_response("True"), 1796083201, "Node w1 has not reported since", id="heartbeat before the start"
        ),
        pytest.param(node_response("False"), 0, "Node w1 is not Ready: KubeletNotReady: no network", id="not ready"),
        pytest.param(
            _http.HttpResponse(200, '{"kind": "Node", "metadata": {"name": "w1"}}'),
            0,
            "Node w1 is not Ready: this is not reported",
            id="no conditions",
        ),
        pytest.param(
            _http.HttpResponse(0, "TimeoutError"), 0, "https://api/nodes/w1 answers nothing: TimeoutError", id="timeout"
        ),
        pytest.param(
            _http.HttpResponse(404, "no node"), 0, "https://api/nodes/w1 answers 404: no node", id="not registered"
        ),
    ],
)
def test_readiness_condition_of_an_object(
    monkeypatch: pytest.MonkeyPatch, response: _http.HttpResponse, since: float, problem: str
) -> None:
    monkeypatch.setattr(_observe, "_tls_context", lambda *_paths: None)
    monkeypatch.setattr(_http, "send_request", lambda _url, context: response if context is None else None)
    assert _observe.check_readiness(ReadinessChecks(object="https://api/nodes/w1"), since=since) == problem


def test_host_and_control_node_make_the_same_plan(web: Component, systemctl: Systemctl) -> None:
    """The host plans from its own facts, the control node from the observation that the host sent."""
    systemctl(
        ActiveState="active", UnitFileState="enabled", MainPID=0, ActiveEnterTimestampMonotonic=monotonic_timestamp(500)
    )
    record("web", {**_observe.build_record(web), "replaced": "abc"})
    (Path(web.files[0].path)).write_text("altered")
    on_host = _observe.gather_facts(web, _files.DigestCache())
    records = _observe.read_records()
    observation = json.loads(json.dumps(_observe.observe(records, records, _files.DigestCache())))
    on_control_node = _model.extract_facts(web, observation)
    # Each observation calculates the start time from two clocks, so it can differ slightly.
    unit = dataclasses.replace(on_control_node.unit, started=on_host.unit.started)
    assert _plan.plan(web, dataclasses.replace(on_control_node, unit=unit)) == _plan.plan(web, on_host)


@pytest.mark.usefixtures("systemctl")
@pytest.mark.parametrize(
    ("file", "content", "named"),
    [
        pytest.param(
            "encryption.yaml",
            "- providers:\n  - secretbox:\n      keys:\n      - name: key-b\n        secret: c2VjcmV0\n      - name: '1'\n        secret: eA==\n"
            * 2,
            ["key-b", "1"],
            id="encryption keys",
        ),
        pytest.param(
            "haproxy.cfg",
            f"backend api\n    # SHA-256 of the CAs: {'a1' * 32}\n",
            ["a1" * 32],
            id="bundle of the load balancer",
        ),
    ],
)
def test_names_of_keys_are_observed_without_their_secrets(
    file: str, content: str, named: list[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(
        _observe,
        "KEY_NAME_PATTERNS",
        {str(tmp_path / Path(path).name): pattern for path, pattern in _observe.KEY_NAME_PATTERNS.items()},
    )
    for name in (file, "other"):
        (tmp_path / name).write_text(content)
    records = {"web": {"files": [str(tmp_path / file)]}, "other": {"files": [str(tmp_path / "other")]}}
    observed = _observe.observe(records, records, _files.DigestCache())["components"]
    assert (observed["web"]["named_keys"], observed["other"]["named_keys"]) == (named, [])
