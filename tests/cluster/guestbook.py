"""A client of the example chart docs/examples/guestbook, outside the cluster."""

from __future__ import annotations

import contextlib
import http.client
import itertools
import socket
import ssl
import threading
import time
from collections import Counter
from dataclasses import dataclass

from .api import Response
from .background import BackgroundThreads
from .wait import wait_until


@dataclass(frozen=True)
class Guestbook:
    """Opens a connection for each request. Without a `context` it uses plain HTTP."""

    address: str
    context: ssl.SSLContext | None
    host: str = "guestbook.example.com"

    def request(self, entry: str | None = None) -> Response:
        """Write an entry, or read all. Raises OSError if there is no response."""
        with contextlib.closing(http.client.HTTPConnection(self.host)) as connection:
            connection.sock = socket.create_connection((self.address, 443 if self.context else 80), timeout=2)
            if self.context:
                connection.sock = self.context.wrap_socket(connection.sock, server_hostname=self.host)
            try:
                connection.request("POST" if entry else "GET", "/", body=entry)
                response = connection.getresponse()
                return Response(status=response.status, text=response.read().decode())
            except http.client.HTTPException as error:
                raise ConnectionError(repr(error)) from error

    def read(self) -> list[str]:
        """The greeting and the entries, once the application answers."""

        def lines() -> list[str]:
            response = self.request()
            assert response.status == 200, response
            return response.text.splitlines()

        return wait_until(f"an answer of {self.host} at {self.address}", lines, within=60)


class Writer(BackgroundThreads):
    """Writes five entries a second, and retries none.

    Attributes:
        acknowledged: the time of each entry that the application has saved.
    """

    def __init__(self, guestbook: Guestbook) -> None:
        super().__init__()
        self._guestbook = guestbook
        self._threads = [threading.Thread(target=self._write, daemon=True)]
        self._answered: list[float] = []
        self._failed: Counter[str] = Counter()
        self.acknowledged: dict[str, float] = {}

    def _write(self) -> None:
        while not self._stop.wait(0.2):
            entry = str(time.time_ns())
            try:
                status = self._guestbook.request(entry).status
            except OSError as error:
                self._failed[type(error).__name__] += 1
                continue
            self._answered.append(time.monotonic())
            if status == 201:
                self.acknowledged[entry] = time.monotonic()
            else:
                self._failed[str(status)] += 1

    def wait_for_writes(self) -> None:
        goal = len(self.acknowledged) + 10
        wait_until("ten more writes", lambda: len(self.acknowledged) >= goal, within=120)

    def summary(self) -> str:
        writes, answers = (
            max(b - a for a, b in itertools.pairwise(times)) for times in (self.acknowledged.values(), self._answered)
        )
        gaps = f"longest gap {writes:.1f} s between writes, {answers:.1f} s between answers of Traefik"
        return f"{len(self.acknowledged)} writes, {gaps}, failed: {dict(self._failed) or 'none'}"
