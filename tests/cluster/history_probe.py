"""Clients that read, compare and swap, and watch one ConfigMap through each API server, while a test changes the cluster."""

from __future__ import annotations

import contextlib
import dataclasses
import itertools
import json
import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from types import TracebackType
from typing import Any, Self

from .api import Api
from .history import History, Operation, State, Watch, find_violations
from .objects import CONFIG_MAPS
from .wait import wait_until_empty

# With two, writes are also contended while only one API server is left.
WRITERS_PER_SERVER = 2
# After this time, a watch is resumed on the next API server.
WATCH_SECONDS = 5
# How long clients may need to reach their servers and to catch up, at the start and at the end.
CATCH_UP_SECONDS = 180


def parse_state(config_map: Mapping[str, Any]) -> State:
    return State(**config_map["data"], version=int(config_map["metadata"]["resourceVersion"]))


class Client:
    """Sends requests for the object to one API server, and adds their results to the history."""

    def __init__(self, name: str, *, api: Api, object_name: str, history: History) -> None:
        self.name = name
        self._api = api
        self._object_name = object_name
        self._history = history
        self._connection = api.connection()

    def close(self) -> None:
        self._connection.close()

    def get(self) -> State:
        """Read the object. The API server asks etcd for it."""
        call = time.monotonic_ns()
        status, content = self._request(f"{CONFIG_MAPS}/{self._object_name}", accepted=(200, 404))
        return self._record_read(parse_state(content) if status == 200 else State(), call=call)

    def get_by_list(self) -> tuple[State, str]:
        """Read the object by a list, which the API server takes from its cache. Also return the version of the list."""
        call = time.monotonic_ns()
        _status, content = self._request(CONFIG_MAPS, accepted=(200,), query=self._selector)
        state = parse_state(content["items"][0]) if content["items"] else State()
        return self._record_read(state, call=call), content["metadata"]["resourceVersion"]

    def swap(self, expected: State, value: str) -> None:
        """Write the value if the object is still as expected. It is never sent again, because a retry would hide the first result."""
        metadata = {"name": self._object_name}
        method, path = "POST", CONFIG_MAPS
        if expected.value:
            metadata["resourceVersion"] = str(expected.version)
            method, path = "PUT", f"{CONFIG_MAPS}/{self._object_name}"
        body = {"metadata": metadata, "data": {"value": value, "previous": expected.value}}
        write = Operation("unknown", self.name, call=time.monotonic_ns(), end=0, expected=expected.value, value=value)
        with contextlib.suppress(OSError):
            status, content = self._request(path, accepted=(200, 201, 404, 409), method=method, body=body)
            if status in (404, 409):
                write = dataclasses.replace(write, kind="conflict")
            else:
                write = dataclasses.replace(write, kind="swap", version=parse_state(content).version)
        self._history.operations.append(dataclasses.replace(write, end=time.monotonic_ns()))

    def watch(self, since: str) -> Iterator[Any]:
        query = {**self._selector, "resourceVersion": since, "timeoutSeconds": str(WATCH_SECONDS)}
        return self._api.watch(CONFIG_MAPS, query=query)

    @property
    def _selector(self) -> dict[str, str]:
        return {"fieldSelector": f"metadata.name={self._object_name}"}

    def _record_read(self, state: State, *, call: int) -> State:
        read = Operation("read", self.name, call, time.monotonic_ns(), value=state.value, version=state.version)
        self._history.operations.append(read)
        return state

    def _request(self, path: str, *, accepted: tuple[int, ...], **options: Any) -> tuple[int, Any]:
        """Raises OSError unless the response has an accepted status."""
        try:
            response = self._api.request(path, connection=self._connection, **options)
        except OSError:
            self.close()
            raise
        if response.status not in accepted:
            raise ConnectionError(f"{response.status} {response.text}")
        return response.status, response.data


class HistoryProbe:
    """Records a history from `start` to `finish`. As a `with` block, it does both and asserts that there is no violation.

    Any request may fail: probe.py judges the availability. All API servers have to answer at the start and at the end.
    It has threads, so start it after each ProbeProcess.

    Attributes:
        history: what the clients have seen since the last start.
    """

    def __init__(self, servers: Mapping[str, Api], *, report: Callable[[str], None], every: float = 1) -> None:
        """Create the probe.

        Args:
            servers: a client for each API server, by name.
            report: gets the figures of each history.
            every: seconds between two writes of a client.
        """
        self.history = History()
        self._servers = servers
        self._report = report
        self._every = every
        self._object_name = ""
        self._stop = threading.Event()
        self._threads: list[threading.Thread] = []

    def start(self) -> None:
        """Begin a new history with a new object, and wait until all clients work."""
        self.stop()
        self.history = History()
        self._object_name = f"history-{time.time_ns()}"
        self._stop.clear()
        for server in self._servers:
            for number in range(WRITERS_PER_SERVER):
                self._start_thread(self._write, name=f"{server}-writer-{number}", server=server)
            self._start_thread(self._watch, name=f"{server}-watcher", server=server)
        self._wait_for_clients(within=CATCH_UP_SECONDS)

    @contextlib.contextmanager
    def expect_restore(self) -> Iterator[None]:
        """Once during the block, the object may return to an earlier state. All watches have to end then."""
        call = time.monotonic_ns()
        yield
        self.history.operations.append(Operation("restore", "playbook", call, time.monotonic_ns()))

    def finish(self, *, within: float = CATCH_UP_SECONDS) -> list[str]:
        """Wait until all clients have caught up, stop them, and return the violations."""
        violations = []
        try:
            self._wait_for_clients(within=within)
        except AssertionError as error:
            violations.append(str(error))
        self.stop()
        violations += find_violations(self.history)
        self._report(f"history: {len(violations)} violations in {self.history.summarize()}")
        if violations:
            with tempfile.NamedTemporaryFile("w", prefix="history-", suffix=".json", delete=False) as file:
                json.dump(dataclasses.asdict(self.history), file, indent=1)
            self._report(f"history: saved in {file.name}")
        return violations

    def stop(self) -> None:
        self._stop.set()
        while self._threads:
            self._threads.pop().join()

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        if error:
            self.stop()
            return
        violations = self.finish()
        assert not violations, "\n".join(violations)

    def _start_thread(self, run: Callable[[str, str], None], *, name: str, server: str) -> None:
        thread = threading.Thread(target=run, args=(name, server), name=name, daemon=True)
        self._threads.append(thread)
        thread.start()

    def _create_client(self, name: str, server: str) -> Client:
        return Client(name, api=self._servers[server], object_name=self._object_name, history=self.history)

    def _wait_for_clients(self, *, within: float) -> None:
        """Wait until each client has seen a value that was written from now on. So a watch that stays silent does not pass."""
        began = time.monotonic_ns()

        def list_lagging() -> list[str]:
            new_values = {write.value for write in self.history.select("swap") if write.call > began}
            current = {read.client for read in self.history.select("read") if read.value in new_values}
            current |= {watch.client for watch in self.history.watches if watch.states[-1].value in new_values}
            return [thread.name for thread in self._threads if thread.name not in current]

        wait_until_empty("each client sees a new write", list_lagging, within=within)

    def _wait_for_next_round(self) -> bool:
        """All clients wake at the same time, so that their writes contend. Returns whether the probe still runs."""
        return not self._stop.wait(self._every - time.monotonic() % self._every)

    def _write(self, name: str, server: str) -> None:
        numbers = itertools.count(1)
        state = None
        with contextlib.closing(self._create_client(name, server)) as client:
            while self._wait_for_next_round():
                number = next(numbers)
                if state is not None:
                    client.swap(state, f"{name}-{number}")
                # Right after a write, a server that lags is most likely to show it.
                try:
                    state = client.get() if number % 2 else client.get_by_list()[0]
                except OSError:
                    state = None

    def _watch(self, name: str, first_server: str) -> None:
        """Like an informer, list once and then resume the watch, until a server answers that its version has expired."""
        servers = itertools.dropwhile(lambda server: server != first_server, itertools.cycle(self._servers))
        since = ""
        while self._wait_for_next_round():
            client = self._create_client(name, next(servers))
            with contextlib.closing(client), contextlib.suppress(OSError):
                if not since:
                    state, since = client.get_by_list()
                    watch = Watch(name, listed_at=time.monotonic_ns(), states=[state])
                    self.history.watches.append(watch)
                for event in client.watch(since):
                    if event["type"] != "ERROR":
                        watch.states.append(parse_state(event["object"]))
                        since = event["object"]["metadata"]["resourceVersion"]
                    elif event["object"]["code"] == 410:
                        since = ""
                    if self._stop.is_set():
                        return
