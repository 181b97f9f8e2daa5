"""Whether a program sends the certificate of its file. The program is a real TLS server."""

from __future__ import annotations

import contextlib
import socket
import ssl
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.modules import served_certificates
from tests.self_signed import write_certificate


@pytest.fixture
def served(tmp_path: Path) -> str:
    """The certificate that the server sends."""
    return write_certificate(tmp_path)[0]


@pytest.fixture
def port(served: str) -> Iterator[str]:
    """The address of the server."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(served, served.replace(".crt", ".key"))
    with socket.create_server(("127.0.0.1", 0)) as listener:

        def serve() -> None:
            # The test ends it by closing the listener.
            with contextlib.suppress(OSError):
                while True:
                    connection, _address = listener.accept()
                    with contextlib.suppress(OSError), context.wrap_socket(connection, server_side=True) as tls:
                        tls.recv(1)

        thread = threading.Thread(target=serve, daemon=True)
        thread.start()
        yield f"127.0.0.1:{listener.getsockname()[1]}"
        listener.shutdown(socket.SHUT_RDWR)
        thread.join()


@pytest.fixture
def other(tmp_path: Path) -> str:
    """Another certificate."""
    (tmp_path / "other").mkdir()
    return write_certificate(tmp_path / "other")[0]


def test_server_sends_the_first_certificate_of_the_file(port: str, served: str, other: str, tmp_path: Path) -> None:
    chain = tmp_path / "chain.crt"
    chain.write_text(
        Path(served).read_text(encoding="ascii") + Path(other).read_text(encoding="ascii"), encoding="ascii"
    )
    assert served_certificates.find_outdated_ports({port: served}) == {}
    assert served_certificates.find_outdated_ports({port: str(chain)}) == {}


def test_server_sends_another_certificate(port: str, other: str) -> None:
    assert served_certificates.find_outdated_ports({port: other}) == {
        port: f"the certificate that it serves differs from {other}"
    }


@pytest.mark.parametrize(
    "content", [pytest.param(None, id="missing"), pytest.param("-----BEGIN CERTIFICATE-----\n", id="truncated")]
)
def test_file_without_a_certificate(port: str, tmp_path: Path, content: str | None) -> None:
    path = tmp_path / "new.crt"
    if content is not None:
        path.write_text(content, encoding="ascii")
    assert served_certificates.find_outdated_ports({port: str(path)}) == {port: f"there is no certificate in {path}"}


def test_closed_port(served: str) -> None:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        closed = f"127.0.0.1:{listener.getsockname()[1]}"
    assert served_certificates.check_port(closed, served).startswith("it does not answer: ")
