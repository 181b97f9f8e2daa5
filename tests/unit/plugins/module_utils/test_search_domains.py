"""Which search domains pods get, with a name server that has a wildcard record in home.test."""

from __future__ import annotations

import socket
import struct
import threading

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _dns, _search_domains

SERVER = "nameserver 127.0.0.1\n"
RECORD = struct.pack("!HHHIH4B", 0xC00C, 1, 1, 1, 4, 192, 0, 2, 1)


@pytest.fixture
def server(monkeypatch):
    with socket.socket(type=socket.SOCK_DGRAM) as listener:
        listener.bind(("127.0.0.1", 0))
        monkeypatch.setattr(_dns, "PORT", listener.getsockname()[1])
        yield listener


@pytest.fixture
def _answering(server):
    def answer():
        while (request := server.recvfrom(512))[0]:
            query, client = request
            has_name = b"\x04home\x04test\0" in query
            header = query[:2] + struct.pack("!5H", 0x8180 if has_name else 0x8183, 1, has_name, 0, 0)
            server.sendto(header + query[12:] + (RECORD if has_name else b""), client)

    thread = threading.Thread(target=answer)
    thread.start()
    yield
    server.sendto(b"", server.getsockname())
    thread.join()


@pytest.mark.usefixtures("_answering")
@pytest.mark.parametrize(
    ("lines", "wanted"),
    [
        pytest.param("", [], id="no search"),
        pytest.param("search corp.test\n", [], id="no wildcard"),
        pytest.param("search home.test\nsearch corp.test\n", [], id="only the last line counts"),
        pytest.param("search home.test.\n", [SERVER.strip()], id="only the wildcard"),
        pytest.param(
            "search\thome.test corp.test\r\noptions edns0",
            [SERVER.strip(), "options edns0", "search corp.test"],
            id="others stay",
        ),
    ],
)
def test_wildcard_is_left_out(lines, wanted):
    assert _search_domains.build_pod_file(SERVER + lines).splitlines()[1:] == wanted


@pytest.mark.usefixtures("server")
def test_former_decision_stays_while_the_name_server_is_silent(tmp_path, monkeypatch):
    monkeypatch.setattr(_search_domains, "TIMEOUT_SECONDS", 0.01)
    text = f"{SERVER}search home.test corp.test\n"
    former = tmp_path / "resolv.conf"
    assert _search_domains.build_pod_file(text, former_path=str(former)) == ""
    former.write_text(f"{SERVER}search corp.test\n")
    assert _search_domains.build_pod_file(text, former_path=str(former)).endswith(former.read_text())
