"""The process that listens in place of components."""

from __future__ import annotations

import os
import socket

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host, _system, _tcp, _temporary_listeners

ADDRESS = "127.0.0.1"
# The process of pytest may have threads. The child only waits for connections.
pytestmark = pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")


@pytest.fixture(autouse=True)
def own_file(monkeypatch, tmp_path):
    monkeypatch.setattr(_temporary_listeners, "FILE", str(tmp_path / "listeners.json"))
    yield
    _temporary_listeners.stop()


def start(seconds=300):
    _temporary_listeners.start(ADDRESS, [0], seconds=seconds)
    [port] = _temporary_listeners.read_ports()
    return port


def connect(port):
    return _tcp.try_endpoints([(ADDRESS, port)], timeout=30, large=True)[ADDRESS, port]


def test_port_is_free_at_once_after_the_stop():
    port = start()
    assert connect(port) == _tcp.OPEN
    _temporary_listeners.stop()
    assert connect(port) == _tcp.REFUSED
    socket.create_server((ADDRESS, port)).close()


def test_listeners_of_a_killed_run_are_replaced_and_are_no_conflict():
    port = start()
    assert port not in [listener["port"] for listener in _system._list_listeners("tcp")]
    _temporary_listeners.start(ADDRESS, [port], seconds=300)
    assert _temporary_listeners.read_ports() == [port]


def test_listeners_end_by_themselves():
    _temporary_listeners.start(ADDRESS, [0], seconds=0)
    assert _host.wait_until(lambda: not os.path.exists(_temporary_listeners.FILE), timeout=60)


def test_port_of_another_program_is_left_out_and_stays_a_conflict():
    with socket.create_server((ADDRESS, 0)) as other:
        port = other.getsockname()[1]
        # A process that was killed has left its file.
        with open(_temporary_listeners.FILE, "w", encoding="utf-8") as file:
            file.write(f"[{port}]")
        assert port in [listener["port"] for listener in _system._list_listeners("tcp")]
        _temporary_listeners.start(ADDRESS, [port], seconds=300)
        assert _temporary_listeners.read_ports() == []
