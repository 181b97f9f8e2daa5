"""The probe that reads and writes through the API during a change, in a separate process."""

from __future__ import annotations

import io
import json
import ssl
import time
from typing import Any

import pytest

from tests.cluster.api import Response
from tests.cluster.probe import ProbeProcess
from tests.cluster.wait import wait_until


class FakeServer:
    """A fake API server.

    Args:
        loses_first_object: whether the first object is missing in lists.
        third_write_seconds: how long the third write takes.
        max_requests: the number of requests after which it is unavailable.
    """

    def __init__(
        self, *, loses_first_object: bool = False, third_write_seconds: float = 0.0, max_requests: int = 10**9
    ) -> None:
        self._objects: list[str] = []
        self._loses_first_object = loses_first_object
        self._third_write_seconds = third_write_seconds
        self._max_requests = max_requests
        self._request_count = 0

    def connection(self) -> io.BytesIO:
        return io.BytesIO()

    def request(self, _path: str, *, method: str = "GET", body: Any = None, **_options: Any) -> Response:
        self._request_count += 1
        if self._request_count > self._max_requests:
            return Response(503, "unavailable")
        if method == "POST":
            if len(self._objects) == 2:
                time.sleep(self._third_write_seconds)
            self._objects.append(body["metadata"]["name"])
            return Response(201, "{}")
        return Response(200, "{}")

    def get(self, _path: str, **_options: Any) -> Any:
        names = self._objects[1:] if self._loses_first_object else self._objects
        return json.loads(json.dumps({"items": [{"metadata": {"name": name}} for name in names]}))


def probe(server: FakeServer) -> ProbeProcess:
    return ProbeProcess(api=server, name="one", reads=100, writes=50)  # type: ignore[arg-type]


def wait(running_probe: ProbeProcess, *, writes: int) -> None:
    wait_until(
        f"{writes} writes",
        lambda: len(running_probe.fetch_result().acknowledged_writes) >= writes,
        within=120,
        every=0.01,
    )


@pytest.mark.parametrize("loses_first_object", [False, True])
def test_results_are_available_during_and_after_the_probe(*, loses_first_object: bool) -> None:
    with probe(FakeServer(loses_first_object=loses_first_object)) as running_probe:
        wait(running_probe, writes=5)
        wait_until("a read", lambda: running_probe.fetch_result().reads, within=120, every=0.01)
    assert len(running_probe.result.acknowledged_writes) >= 5
    assert running_probe.result.failed == []
    assert running_probe.result.lost == (running_probe.result.acknowledged_writes[:1] if loses_first_object else [])


def test_longest_gap_between_writes_is_measured() -> None:
    began = time.time()
    with probe(FakeServer(third_write_seconds=0.5)) as running_probe:
        wait(running_probe, writes=5)
    gap = running_probe.result.gap
    assert gap.seconds >= 0.5
    assert began <= gap.start < gap.end <= time.time()


def test_failed_requests_are_reported() -> None:
    with probe(FakeServer(max_requests=20)) as running_probe:
        wait_until("a failed request", lambda: running_probe.fetch_result().failed, within=120, every=0.01)
    assert all("503 unavailable" in problem for problem in running_probe.result.failed)


def test_retry_waits_if_the_api_server_has_lost_its_connection_to_etcd() -> None:
    class KilledHost(FakeServer):
        """The first write loses its connection to etcd. Then the API server of the same host closes connections for a moment."""

        killed_at = 0.0

        def request(self, _path: str, *, method: str = "GET", body: Any = None, **_options: Any) -> Response:
            if method == "POST" and not self.killed_at:
                self.killed_at = time.monotonic()
                return Response(500, "rpc error: code = Unavailable desc = error reading from server: EOF")
            if method == "POST" and time.monotonic() < self.killed_at + 0.2:
                raise ssl.SSLZeroReturnError
            return super().request(_path, method=method, body=body)

    with probe(KilledHost()) as running_probe:
        wait(running_probe, writes=1)
    assert running_probe.result.failed == []
    assert len(running_probe.result.retried) == 1


def test_error_in_the_probe_fails_the_test() -> None:
    class Broken(FakeServer):
        def get(self, _path: str, **_options: Any) -> Any:
            raise AssertionError("no response to the last request")

    with pytest.raises(AssertionError, match="no response to the last request"), probe(Broken()) as running_probe:
        wait(running_probe, writes=1)
