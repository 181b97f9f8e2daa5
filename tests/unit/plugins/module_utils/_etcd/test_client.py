"""Health of members from their responses, retries of etcdctl, and inspection of data directories."""

from __future__ import annotations

import dataclasses
import subprocess
import threading
from pathlib import Path
from typing import Optional

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _client
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._model import (
    EtcdCluster,
    EtcdError,
    Member,
    MemberHealth,
    MemberStatus,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host, _http
from ansible_collections.quorate.kubernetes.plugins.module_utils._host._http import HttpResponse
from tests.clock import Clock

URL = "https://192.0.2.1:2379"
VOTER, LEARNER = Member(1, "m1", (), (URL,)), Member(1, "m1", (), (URL,), learner=True)
STATUS = MemberStatus(
    identity=1, version="3.7.3", storage="", leader=1, term=2, index=1, size=1, used=1, quota=1, learner=False
)
REFUSED = HttpResponse(0, "ConnectionRefusedError: refused")
NO_QUORUM = HttpResponse(503, "[+]serializable_read ok\n[-]linearizable_read failed: no leader\n")


@pytest.mark.parametrize(
    ("member", "ready", "live", "status", "expected"),
    [
        pytest.param(VOTER, HttpResponse(200, "ok"), None, STATUS, (True, True, ""), id="voter is ready"),
        pytest.param(VOTER, REFUSED, None, None, (False, False, "ConnectionRefusedError: refused"), id="voter is down"),
        pytest.param(
            VOTER,
            NO_QUORUM,
            HttpResponse(200, "ok"),
            STATUS,
            (True, False, "it answers 503: [-]linearizable_read failed: no leader"),
            id="no quorum",
        ),
        pytest.param(
            LEARNER, None, HttpResponse(200, "ok"), STATUS, (True, False, "it is a learner"), id="learner is healthy"
        ),
        pytest.param(
            LEARNER, None, REFUSED, None, (False, False, "ConnectionRefusedError: refused"), id="learner is down"
        ),
    ],
)
def test_health(
    *,
    member: Member,
    ready: HttpResponse | None,
    live: HttpResponse | None,
    status: MemberStatus | None,
    expected: tuple[bool, bool, str],
) -> None:
    responses = {(URL, _client.READINESS_PATH): ready, (URL, _client.LIVENESS_PATH): live}
    received = {request: response for request, response in responses.items() if response}
    health = _client._evaluate_health(member, received, {URL: status} if status else {})
    assert (health.live, health.ready, health.cause) == expected


def test_not_ready_if_another_member_responds_at_the_address() -> None:
    other_member = MemberStatus(
        identity=2, version="", storage="", leader=1, term=2, index=1, size=1, used=1, quota=1, learner=False
    )
    health = _client._evaluate_health(
        VOTER, {(URL, _client.READINESS_PATH): HttpResponse(200, "ok")}, {URL: other_member}
    )
    assert not health.ready
    assert "another member (2)" in health.cause


def test_connection_lists_the_local_endpoint_first_without_duplicates() -> None:
    params = {
        "endpoint": "b",
        "endpoints": ["a", "b", "c"],
        "ca": "",
        "certificate": "",
        "key": "",
        "etcdctl": "etcdctl",
    }
    assert _client.EtcdConnection.from_params(params).endpoints == ("b", "a", "c")


def test_describe() -> None:
    cluster = EtcdCluster(
        255,
        (Member(1, "m1", ("p",), ("c",)), Member(2, "m2", ("q",))),
        {1: MemberHealth(live=True, ready=True, status=STATUS)},
    )
    described = _client.describe_cluster(cluster)
    assert described["cluster_id"] == "ff"
    assert described["leader"] == "m1"
    assert described["quorum"] == {"voters": 2, "healthy": 1, "learners": 0, "quorum": 2, "spare": -1}
    assert [one["cause"] for one in described["members"]] == ["", "it has never started"]
    assert described["members"][1]["version"] is None


def client_with_responses(
    monkeypatch: pytest.MonkeyPatch, responses: list[str]
) -> tuple[_client.EtcdClient, list[str]]:
    """A client whose etcdctl returns these responses in order. Text in capitals is output, other text is an error."""
    connection = _client.EtcdConnection(endpoints=(URL,), ca="", certificate="", key="")
    client = _client.EtcdClient(connection)
    calls: list[str] = []

    def control(arguments: list[str], *, endpoints: Optional[list[str]] = None) -> str:
        assert not endpoints
        calls.append(" ".join(arguments))
        response = responses.pop(0)
        if response.isupper():
            return response
        raise EtcdError(f"'etcdctl' failed: {response}.")

    monkeypatch.setattr(client, "run_etcdctl", control)
    monkeypatch.setattr(_host, "time", Clock())
    return client, calls


def test_retry_repeats_after_a_transient_error(monkeypatch: pytest.MonkeyPatch) -> None:
    client, calls = client_with_responses(
        monkeypatch, ["etcdserver: unhealthy cluster", "etcdserver: unhealthy cluster", "OK"]
    )
    assert client.retry(["member", "add"], timeout=5) == "OK"
    assert calls == ["member add"] * 3
    assert _host.time.monotonic() <= 1, "a change waits longer than etcd requires"


def test_retry_stops_if_the_change_succeeded_despite_a_timeout(monkeypatch: pytest.MonkeyPatch) -> None:
    client, calls = client_with_responses(monkeypatch, ["etcdserver: request timed out"])
    client.retry(["member", "promote"], timeout=5, done=lambda: True)
    assert calls == ["member promote"], "a second promotion would fail, because the member is no learner any more"


def test_retry_stops_at_a_permanent_error(monkeypatch: pytest.MonkeyPatch) -> None:
    client, calls = client_with_responses(monkeypatch, ["etcdserver: permission denied", "OK"])
    with pytest.raises(EtcdError, match="permission denied"):
        client.retry(["member", "add"], timeout=5)
    assert len(calls) == 1


def test_retry_can_send_the_request_to_the_leader(monkeypatch: pytest.MonkeyPatch) -> None:
    client, _calls = client_with_responses(monkeypatch, [])
    other = Member(2, "m2", (), ("https://192.0.2.2:2379",))
    status = dataclasses.replace(STATUS, leader=2)
    monkeypatch.setattr(
        client,
        "read_cluster",
        lambda: EtcdCluster(1, (VOTER, other), {1: MemberHealth(live=True, ready=True, status=status)}),
    )
    monkeypatch.setattr(client, "run_etcdctl", lambda _arguments, *, endpoints: str(endpoints))
    assert client.retry(["member", "promote", "3"], timeout=1, to_leader=True) == str(other.clients)


def test_retry_reports_the_last_error_after_the_timeout(monkeypatch: pytest.MonkeyPatch) -> None:
    client, _calls = client_with_responses(monkeypatch, ["etcdserver: unhealthy cluster"] * 100)
    with pytest.raises(EtcdError, match=r"unhealthy cluster.*tried for 0\.01 s"):
        client.retry(["member", "add"], timeout=0.01)


@pytest.mark.parametrize("contents", ["absent", "empty", "log", "damaged"])
def test_member_in_a_data_directory(tmp_path: Path, contents: str) -> None:
    log = tmp_path / "member" / "wal" / "0000000000000000-0000000000000000.wal"
    if contents != "absent":
        (tmp_path / "member").mkdir()
    if contents in ("log", "damaged"):
        log.parent.mkdir()
        real = (Path(__file__).parents[1] / "fixtures" / "etcd" / "wal-3.6.16.head").read_bytes()
        log.write_bytes(real if contents == "log" else bytes(256))
    data = _client.inspect_data_directory(str(tmp_path))
    assert data.filled is (contents in ("log", "damaged"))
    assert data.has_log is (contents in ("log", "damaged")) or not data.filled
    assert (data.member, data.cluster) == (
        (3319814642761637952, 324952591200643719) if contents == "log" else (None, None)
    )


def test_database_without_a_log(tmp_path: Path) -> None:
    """A process that started on an empty disk and could not join leaves such a directory."""
    (tmp_path / "member" / "snap").mkdir(parents=True)
    (tmp_path / "member" / "snap" / "db").write_bytes(bytes(20480))
    data = _client.inspect_data_directory(str(tmp_path))
    assert (data.filled, data.has_log) == (True, False)


def test_log_in_a_separate_directory(tmp_path: Path) -> None:
    real = (Path(__file__).parents[1] / "fixtures" / "etcd" / "wal-3.6.16.head").read_bytes()
    (tmp_path / "logs").mkdir()
    (tmp_path / "logs" / "0000000000000000-0000000000000000.wal").write_bytes(real)
    assert _client.inspect_data_directory(str(tmp_path), log=str(tmp_path / "logs")).member == 3319814642761637952


def test_a_dead_member_does_not_delay_the_choice_of_an_endpoint(monkeypatch: pytest.MonkeyPatch) -> None:
    chosen = threading.Event()
    timeouts = []

    def request(url: str, **_options: object) -> HttpResponse:
        if url.startswith("dead") and not chosen.wait(60):
            timeouts.append(url)
        return HttpResponse(200, "ok") if url.startswith("healthy") else REFUSED

    monkeypatch.setattr(_http, "send_request", request)
    monkeypatch.setattr(_http, "create_tls_context", lambda **_files: None)
    endpoint = _client.EtcdClient(
        _client.EtcdConnection(("stopped", "healthy", "dead"), "", "", "")
    ).find_quorum_endpoint()
    chosen.set()
    assert (endpoint, timeouts) == ("healthy", [])


def test_backups_and_lost_and_found_are_no_data(tmp_path: Path) -> None:
    for name in ("lost+found", "member/lost+found", "member/member.backup-20261121T120000Z"):
        (tmp_path / name).mkdir(parents=True)
    assert not _client.inspect_data_directory(str(tmp_path)).filled


def test_data_of_a_running_process(tmp_path: Path) -> None:
    log = tmp_path / "member/wal/0000000000000000-0000000000000000.wal"
    log.parent.mkdir(parents=True)
    log.write_bytes((Path(__file__).parents[1] / "fixtures" / "etcd" / "wal-3.6.16.head").read_bytes())
    command = ["sh", "-c", "echo; read line", "etcd", f"--data-dir={tmp_path}"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        assert process.stdout
        process.stdout.readline()
        assert _client.inspect_process_data(process.pid).member == 3319814642761637952
        log.unlink()
        assert _client.inspect_process_data(process.pid).member is None
