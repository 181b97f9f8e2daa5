"""HTTP requests and mutual TLS, with real servers."""

from __future__ import annotations

import http.server
import ssl
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _http
from ansible_collections.quorate.kubernetes.plugins.module_utils._host._host import HostError
from tests.self_signed import write_certificate


class Echo(http.server.BaseHTTPRequestHandler):
    """Returns the request in the body of the response."""

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length") or 0)).decode()
        self.send_response(201)
        self.end_headers()
        self.wfile.write(f"{self.command} {self.path} {self.headers.get('X-Test')} {body}".encode())

    def do_GET(self) -> None:
        self.do_POST()

    def log_message(self, *_words: object) -> None:
        """Log nothing."""


def serve(context: ssl.SSLContext | None = None) -> http.server.ThreadingHTTPServer:
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Echo)
    if context:
        server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.02}, daemon=True).start()
    return server


@pytest.fixture
def server() -> Iterator[str]:
    running = serve()
    yield f"http://127.0.0.1:{running.server_port}"
    running.shutdown()
    running.server_close()


def test_request(server: str) -> None:
    response = _http.send_request(f"{server}/path?query=1", method="POST", body=b"text", headers={"X-Test": "yes"})
    assert response == _http.HttpResponse(201, "POST /path?query=1 yes text")
    assert _http.send_request(server).status == 201


def test_connection_refused() -> None:
    running = serve()
    running.shutdown()
    running.server_close()
    response = _http.send_request(f"http://127.0.0.1:{running.server_port}/")
    assert response.status == 0
    assert "refused" in response.body


@pytest.fixture(scope="module")
def certificate(tmp_path_factory: pytest.TempPathFactory) -> tuple[str, str]:
    return write_certificate(tmp_path_factory.mktemp("tls"))


@pytest.fixture
def tls_server(certificate: tuple[str, str]) -> Iterator[str]:
    """A server that requires a client certificate."""
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=certificate[0])
    context.load_cert_chain(*certificate)
    context.verify_mode = ssl.CERT_REQUIRED
    running = serve(context)
    yield f"https://127.0.0.1:{running.server_port}/"
    running.shutdown()
    running.server_close()


def test_mutual_tls(tls_server: str, certificate: tuple[str, str]) -> None:
    path, key = certificate
    both = _http.create_tls_context(ca=path, certificate=path, key=key)
    unverified = _http.create_tls_context(certificate=path, key=key)
    assert [_http.send_request(tls_server, context=context).status for context in (both, unverified)] == [201, 201]
    assert _http.send_request(tls_server, context=_http.create_tls_context(ca=path)).status == 0


def test_server_certificate_without_the_host_name_is_rejected(tls_server: str, certificate: tuple[str, str]) -> None:
    response = _http.send_request(
        tls_server.replace("127.0.0.1", "localhost"), context=_http.create_tls_context(ca=certificate[0])
    )
    assert response.status == 0
    assert "verify failed" in response.body


def test_missing_certificate_file_is_an_error(tmp_path: Path) -> None:
    with pytest.raises(HostError, match=r"Loading the certificates .*/none.crt"):
        _http.create_tls_context(ca=str(tmp_path / "none.crt"))
