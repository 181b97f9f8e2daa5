"""Read and write through one API endpoint while a test changes the cluster."""

from __future__ import annotations

import datetime
import functools
import multiprocessing
import os
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from multiprocessing.connection import Connection
from types import TracebackType
from typing import Any, Self

from .api import Api
from .background import BackgroundThreads
from .objects import CONFIG_MAPS

# Every namespace has this object. A list would get slower with each object that the probes write, even with a limit.
READ_OBJECT = f"{CONFIG_MAPS}/kube-root-ca.crt"
LABEL = "quorate-test-probe"
# If the leader of etcd dies or hands over its leadership, etcd rejects the writes in progress with one of these errors. A load balancer
# cannot retry them, so the client has to. A test accepts such an error if the retry succeeds.
LEADER_CHANGE_ERRORS = ("etcdserver: request timed out", "raft proposal dropped")
# An API server that is killed still accepts connections for a moment, and closes them without a response. Clients in Go wait for a second
# before they send such a request again (retryAfterResponse in client-go). The probe waits less, to notice short outages.
DELAY_AFTER_BROKEN_CONNECTION = 0.3
BROKEN_CONNECTION_ERRORS = (
    "SSLZeroReturnError",
    "SSLEOFError",
    "ConnectionResetError",
    "RemoteDisconnected",
    # A healthy API server has lost its connection to etcd on the killed host. An immediate retry could reach the API server of that host.
    "code = Unavailable desc = error reading from server",
)


def is_leader_change(problem: str) -> bool:
    """Whether a request failed because etcd had no leader at this moment."""
    return any(words in problem for words in LEADER_CHANGE_ERRORS)


def is_broken_connection(problem: str) -> bool:
    """Whether the API server or etcd closed the connection of a request without a response."""
    return any(words in problem for words in BROKEN_CONNECTION_ERRORS)


def format_time(timestamp: float) -> str:
    return datetime.datetime.fromtimestamp(timestamp).time().isoformat("milliseconds")


@dataclass(frozen=True)
class Gap:
    """The time between two acknowledged writes.

    Attributes:
        end: in seconds since the epoch, as in a journal.
        reads: the number of reads that succeeded meanwhile. If they went on, only writes had to wait.
        retries: the number of requests that failed meanwhile, and were sent again.
        load: the load average for each processor at the end. Above 1, processes wait for one.
    """

    seconds: float = 0.0
    end: float = 0.0
    reads: int = 0
    retries: int = 0
    load: float = 0.0

    @property
    def start(self) -> float:
        return self.end - self.seconds

    def __str__(self) -> str:
        return (
            f"{self.seconds:.2f} s from {format_time(self.start)} to {format_time(self.end)}, "
            f"with {self.reads} reads, {self.retries} retries and a load of {self.load:.1f} for each processor"
        )


@dataclass
class ProbeResult:
    """The outcome of the requests.

    Attributes:
        reads: the number of successful reads.
        acknowledged_writes: names of the objects whose creation was acknowledged.
        failed: the last and the first error of each request that failed despite all retries.
        retried: errors of first attempts.
        lost: acknowledged writes that are missing at the end. Set by `find_lost_writes`.
        gap: the longest one between two acknowledged writes.
    """

    reads: int = 0
    acknowledged_writes: list[str] = field(default_factory=list)
    failed: list[str] = field(default_factory=list)
    retried: list[str] = field(default_factory=list)
    lost: list[str] = field(default_factory=list)
    gap: Gap = Gap()

    @property
    def longest_gap(self) -> float:
        return self.gap.seconds


class Probe(BackgroundThreads):
    """Sends reads and writes at fixed rates. It retries each failed request once, as Kubernetes clients do.

    Attributes:
        api: the endpoint that it uses.
        result: the outcome so far.
    """

    def __init__(
        self,
        *,
        api: Api,
        name: str,
        reads: float = 5,
        writes: float = 2,
        retry_seconds: float = 0,
        keep_seconds: float = 0,
    ) -> None:
        """Create the probe. The requests start with the `with` block.

        Args:
            api: the endpoint to use.
            name: a prefix for the names of its objects.
            reads: reads per second.
            writes: writes per second.
            retry_seconds: how long to repeat a request after the first retry. After a power cut, load balancers need a
                second to notice it, and etcd needs one or two to elect a leader.
            keep_seconds: how long reads share a connection. Each write and each retry opens a new one.
        """
        super().__init__()
        self.api = api
        self._retry_seconds = retry_seconds
        self._keep_seconds = keep_seconds
        self._tag = f"{name}-{time.time_ns()}"
        self._threads = [
            threading.Thread(target=self._repeat, args=(self._read, 1 / reads), daemon=True),
            threading.Thread(target=self._repeat, args=(self._write, 1 / writes), daemon=True),
        ]
        self._last_write = 0.0
        self._reads_at_last_write = 0
        self._retries_at_last_write = 0
        self._read_connection = api.connection()
        self._read_connection_ends = 0.0
        self.result = ProbeResult()

    def find_lost_writes(self) -> None:
        """Compare the acknowledged writes with the objects in the cluster. They stay, because deleting thousands takes minutes."""
        selector = {"labelSelector": f"{LABEL}={self._tag}"}
        found = {item["metadata"]["name"] for item in self.api.get(CONFIG_MAPS, query=selector)["items"]}
        self.result.lost = sorted(set(self.result.acknowledged_writes) - found)

    def _repeat(self, send: Callable[[int], str], every: float) -> None:
        number = 0
        due = time.monotonic() + every
        # Use a fixed schedule, so that a slow request does not delay the next one.
        while not self._stop.wait(max(0.0, due - time.monotonic())):
            number += 1
            problem = first_problem = send(number)
            if problem:
                self.result.retried.append(problem)
                if is_broken_connection(problem):
                    self._stop.wait(DELAY_AFTER_BROKEN_CONNECTION)
                problem = send(number)
            if is_leader_change(problem):
                problem = send(number)
            end = time.monotonic() + self._retry_seconds
            while problem and time.monotonic() < end and not self._stop.wait(0.3):
                problem = send(number)
            if problem:
                self.result.failed.append(f"{problem} (first attempt: {first_problem})")
            due = max(due + every, time.monotonic())

    def _read(self, number: int) -> str:
        if time.monotonic() >= self._read_connection_ends:
            self._read_connection.close()
            self._read_connection = self.api.connection()
            self._read_connection_ends = time.monotonic() + self._keep_seconds
        problem = self._request("GET", READ_OBJECT, accepted={200}, connection=self._read_connection)
        if problem or not self._keep_seconds:
            self._read_connection.close()
        self.result.reads += not problem
        return problem and f"read {number}: {problem}"

    def _write(self, number: int) -> str:
        name = f"{self._tag}-{number}"
        body = {"metadata": {"name": name, "labels": {LABEL: self._tag}}}
        # 409: the first attempt succeeded, but its response was lost.
        problem = self._request("POST", CONFIG_MAPS, accepted={201, 409}, body=body)
        if not problem:
            self.result.acknowledged_writes.append(name)
            self._update_gap()
        return problem and f"write {number}: {problem}"

    def _update_gap(self) -> None:
        now = time.monotonic()
        if self._last_write and now - self._last_write > self.result.longest_gap:
            self.result.gap = Gap(
                seconds=now - self._last_write,
                end=time.time(),
                reads=self.result.reads - self._reads_at_last_write,
                retries=len(self.result.retried) - self._retries_at_last_write,
                load=os.getloadavg()[0] / (os.cpu_count() or 1),
            )
        self._last_write = now
        self._reads_at_last_write = self.result.reads
        self._retries_at_last_write = len(self.result.retried)

    def _request(self, method: str, path: str, *, accepted: set[int], **options: Any) -> str:
        started = time.monotonic()
        try:
            response = self.api.request(path, method=method, **options)
        except OSError as error:
            return f"{error!r} after {time.monotonic() - started:.1f} s at {time.strftime('%H:%M:%S')}"
        return (
            ""
            if response.status in accepted
            else f"{response.status} {response.text[:600]} at {time.strftime('%H:%M:%S')}"
        )


class ProbeProcess:
    """A probe in its own process. In the test process, other threads would delay it, which would look like a gap.

    Attributes:
        api: the endpoint that it uses.
        result: the outcome at the last call of `fetch_result`. It is complete after the `with` block.
    """

    def __init__(
        self,
        *,
        api: Api,
        name: str,
        reads: float = 5,
        writes: float = 2,
        retry_seconds: float = 0,
        keep_seconds: float = 0,
    ) -> None:
        """Create the probe; see Probe for the arguments."""
        self.api = api
        self.result = ProbeResult()
        # The process creates the probe, because threads do not survive a fork. It inherits the TLS context, which cannot be pickled.
        create_probe = functools.partial(
            Probe,
            api=api,
            name=name,
            reads=reads,
            writes=writes,
            retry_seconds=retry_seconds,
            keep_seconds=keep_seconds,
        )
        context = multiprocessing.get_context("fork")
        self._connection, child_end = context.Pipe()
        self._process = context.Process(
            target=_run_probe, args=(create_probe, child_end, self._connection), daemon=True
        )

    @property
    def pid(self) -> int:
        assert self._process.pid, "the probe does not run"
        return self._process.pid

    def fetch_result(self) -> ProbeResult:
        """Get the outcome so far from the process."""
        self._connection.send("result")
        self.result = self._connection.recv()
        return self.result

    def __enter__(self) -> Self:
        self._process.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._connection.send("end")
        response: ProbeResult | str = self._connection.recv()
        self._process.join()
        if isinstance(response, ProbeResult):
            self.result = response
        else:
            assert error, response


def _run_probe(create_probe: Callable[[], Probe], connection: Connection, test_end: Connection) -> None:
    """Run the probe until the test ends it. Send the outcome whenever the test requests it, and at the end."""
    # Close the inherited end of the pipe. Otherwise this process would not notice that the test was killed.
    test_end.close()
    try:
        with create_probe() as probe:
            while connection.recv() == "result":
                connection.send(probe.result)
        probe.find_lost_writes()
        connection.send(probe.result)
    except EOFError:
        return
    except (AssertionError, OSError) as error:
        connection.send(f"the probe failed: {error!r}")
