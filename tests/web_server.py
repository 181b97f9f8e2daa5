"""A web server for tests of downloads. It records its requests, and can fail as real servers do."""

from __future__ import annotations

import contextlib
import http.server
import ssl
import threading
import time
from collections.abc import Callable
from typing import Any

Fault = Callable[["Handler", bytes], None]
"""Answers one request in place of the server. It gets the content of the file."""


class Handler(http.server.BaseHTTPRequestHandler):
    server: Web

    @property
    def key(self) -> str:
        """What the server knows the requested file by."""
        return self.path

    def do_GET(self) -> None:
        web, key = self.server, self.key
        web.requests.append(f"{self.command} {key}")
        web.logins.append(self.headers.get("Authorization"))
        content = web.files.get(key)
        # Clients hang up on some faults.
        with contextlib.suppress(OSError):
            if web.faults.get(key):
                web.faults[key].pop(0)(self, content or b"")
            elif web.login and self.headers.get("Authorization") != web.login:
                self.answer(401, {"WWW-Authenticate": 'Basic realm="test"'})
            elif location := web.redirect(key):
                self.answer(302, {"Location": location})
            else:
                self.answer(404 if content is None else 200, {}, content or b"")

    do_HEAD = do_GET  # noqa: N815 - the name that http.server looks for

    def answer(self, code: int, headers: dict[str, Any], content: bytes = b"") -> None:
        """Send a response. A header with the value None is left out."""
        self.send_response(code)
        for name, value in {"Content-Length": len(content), **headers}.items():
            if value is not None:
                self.send_header(name, str(value))
        self.end_headers()
        if self.command == "GET":
            self.wfile.write(content)

    def log_message(self, *_arguments: Any) -> None:
        """Print nothing."""


class Web(http.server.ThreadingHTTPServer):
    """A server that runs until `stop`.

    Attributes:
        faults: for each file, the answers to its next requests.
        login: the header Authorization that requests need.
        logins: the header Authorization of each request.
    """

    def __init__(
        self,
        certificate: tuple[str, str] | None = None,
        *,
        address: str = "127.0.0.1",
        handler: type[Handler] = Handler,
    ) -> None:
        super().__init__((address, 0), handler)
        self.files: dict[str, bytes] = {}
        self.redirects: dict[str, str] = {}
        self.faults: dict[str, list[Fault]] = {}
        self.login = ""
        self.requests: list[str] = []
        self.logins: list[str | None] = []
        if certificate:
            self.socket = tls_context(certificate).wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if certificate else 'http'}://{address}:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()

    def redirect(self, key: str) -> str | None:
        return self.redirects.get(key)

    def stop(self) -> None:
        self.shutdown()
        self.server_close()


def tls_context(certificate: tuple[str, str]) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*certificate)
    return context


def status(code: int, retry_after: str | None = None) -> Fault:
    return lambda handler, _content: handler.answer(code, {"Retry-After": retry_after})


def cut(handler: Handler, content: bytes) -> None:
    """The connection ends after half of the announced bytes."""
    handler.answer(200, {"Content-Length": len(content)}, content[: len(content) // 2])


def cut_in_chunks(handler: Handler, content: bytes) -> None:
    """The last chunk is missing."""
    half = content[: len(content) // 2]
    handler.answer(200, {"Content-Length": None, "Transfer-Encoding": "chunked"}, b"%x\r\n%b\r\n" % (len(half), half))


def without_length(handler: Handler, content: bytes) -> None:
    """Only the end of the connection marks the end of the file."""
    handler.answer(200, {"Content-Length": None}, content)


def cut_without_length(handler: Handler, content: bytes) -> None:
    without_length(handler, content[: len(content) // 2])


def hang_up(_handler: Handler, _content: bytes) -> None:
    """The connection ends without a response."""


def slow(*, step: int, pause: float) -> Fault:
    """Send `step` bytes at a time, with a pause after each."""

    def send(handler: Handler, content: bytes) -> None:
        handler.answer(200, {"Content-Length": len(content)})
        for start in range(0, len(content), step):
            handler.wfile.write(content[start : start + step])
            time.sleep(pause)

    return send
