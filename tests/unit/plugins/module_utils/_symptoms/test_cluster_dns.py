"""DNS servers on the loopback device, which the API would not accept as endpoints."""

from __future__ import annotations

import contextlib
import socket
import struct
import threading
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms import _cluster_dns, _reader
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._model import seconds_of

SERVICES = [
    {"metadata": {"namespace": "shop", "name": name, "creationTimestamp": f"2027-01-15T{time}Z"}, "spec": {"clusterIP": address}}
    for name, time, address in (
        ("old", "07:00:00", "10.96.0.2"),
        ("new", "07:58:00", "10.96.0.3"),
        ("headless", "07:59:00", "None"),
        ("cached", "07:59:50", "10.96.0.4"),
    )
]
CURRENT = {b"old": "10.96.0.2", b"new": "10.96.0.3"}


def answer(server, records):
    request, client = server.recvfrom(512)
    address = records.get(request[13 : 13 + request[12]])
    record = struct.pack("!HHHIH", 0xC00C, 1, 1, 30, 4) + socket.inet_aton(address) if address else b""
    server.sendto(request[:2] + struct.pack("!5H", 0x8180 if address else 0x8183, 1, bool(address), 0, 0) + request[12:] + record, client)


@pytest.mark.parametrize(
    ("servers", "expected"),
    [
        ([CURRENT, CURRENT], []),
        ([CURRENT, {b"old": "10.96.0.2"}], [("dns-1", True, "lags behind the API: for new.shop.svc.cluster.local it gives NXDOMAIN")]),
        ([{b"new": "10.96.0.9"}], [("dns-0", True, "instead of '10.96.0.3'")]),
        ([CURRENT, None], [("dns-1", False, "does not answer")]),
        ([None], [("dns-0", True, "does not answer")]),
    ],
)
@pytest.mark.parametrize("policies", [[], [{"metadata": {"name": "deny"}}]])
def test_each_server_is_asked_for_the_newest_service(servers, expected, policies, monkeypatch):
    if None in servers:
        monkeypatch.setattr(_cluster_dns._dns, "SECONDS", 1.0)
    with contextlib.ExitStack() as stack:
        slices = []
        for number, records in enumerate(servers):
            server = stack.enter_context(socket.socket(type=socket.SOCK_DGRAM))
            server.bind(("127.0.0.1", 0))
            if records is not None:
                threading.Thread(target=answer, args=(server, records), daemon=True).start()
            endpoints = [{"addresses": ["127.0.0.1"], "targetRef": {"name": f"dns-{number}"}}]
            ports = [{"protocol": "UDP", "port": server.getsockname()[1]}]
            slices.append({"metadata": {"namespace": "kube-system"}, "addressType": "IPv4", "ports": ports, "endpoints": endpoints})
        lists = {_reader.SERVICES: SERVICES, _cluster_dns.POLICIES: policies}
        source = mock.MagicMock(objects=lambda listing, **_options: (lists.get(listing, slices), True))
        found = list(_cluster_dns.dns(_reader.Look(source, seconds_of("2027-01-15T08:00:00Z"), "cluster.local", [])))
    assert [(one.subject, one.is_serious) for one in found] == [
        (pod, is_serious and not (policies and None in servers)) for pod, is_serious, _cause in expected
    ]
    assert all(one.cause.endswith(entry[2]) for one, entry in zip(found, expected))
