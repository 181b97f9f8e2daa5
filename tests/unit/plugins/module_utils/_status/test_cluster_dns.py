"""DNS servers on the loopback device, which the API would not accept as endpoints."""

from __future__ import annotations

import contextlib
import socket
import struct
import threading
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._status import _cluster_dns, _pod_dns, _reader
from ansible_collections.quorate.kubernetes.plugins.module_utils._timestamp import parse_api_time

SERVICES = [
    {
        "metadata": {"namespace": "shop", "name": name, "creationTimestamp": f"2027-01-15T{time}Z"},
        "spec": {"clusterIP": address},
    }
    for name, time, address in (
        ("old", "07:00:00", "10.96.0.2"),
        ("new", "07:58:00", "10.96.0.3"),
        ("headless", "07:59:00", "None"),
        ("cached", "07:59:50", "10.96.0.4"),
    )
]
SPEC = {
    "clusterIP": "10.96.0.10",
    "selector": {"app": "dns"},
    "ports": [{"protocol": protocol, "port": 53, "targetPort": "dns"} for protocol in ("UDP", "TCP")],
}
CURRENT = {b"old": "10.96.0.2", b"new": "10.96.0.3"}


def answer(server, records):
    request, client = server.recvfrom(512)
    address = records.get(request[13 : 13 + request[12]])
    record = struct.pack("!HHHIH", 0xC00C, 1, 1, 30, 4) + socket.inet_aton(address) if address else b""
    server.sendto(
        request[:2] + struct.pack("!5H", 0x8180 if address else 0x8183, 1, bool(address), 0, 0) + request[12:] + record,
        client,
    )


@pytest.mark.parametrize(
    ("servers", "expected"),
    [
        ([CURRENT, CURRENT], []),
        (
            [CURRENT, {b"old": "10.96.0.2"}],
            [("dns-1", True, "lags behind the API: for new.shop.svc.cluster.local it gives NXDOMAIN")],
        ),
        ([{b"new": "10.96.0.9"}], [("dns-0", True, "instead of '10.96.0.3'")]),
        ([CURRENT, None], [("dns-1", False, "does not answer")]),
        ([None], [("dns-0", True, "does not answer")]),
    ],
)
@pytest.mark.parametrize("policies", [[], [{"metadata": {"name": "deny"}}]])
def test_each_server_is_asked_for_the_newest_service(servers, expected, policies, monkeypatch):
    if None in servers:
        monkeypatch.setattr(_cluster_dns._dns, "TIMEOUT_SECONDS", 1.0)
    with contextlib.ExitStack() as stack:
        slices = []
        for number, records in enumerate(servers):
            server = stack.enter_context(socket.socket(type=socket.SOCK_DGRAM))
            server.bind(("127.0.0.1", 0))
            if records is not None:
                threading.Thread(target=answer, args=(server, records), daemon=True).start()
            endpoints = [{"addresses": ["127.0.0.1"], "targetRef": {"name": f"dns-{number}"}}]
            ports = [{"protocol": "UDP", "port": server.getsockname()[1]}]
            slices.append(
                {
                    "metadata": {"namespace": "kube-system"},
                    "addressType": "IPv4",
                    "ports": ports,
                    "endpoints": endpoints,
                }
            )
        lists = {_reader.SERVICES: SERVICES, _cluster_dns.POLICIES: policies}
        source = mock.MagicMock(list_objects=lambda listing, **_options: (lists.get(listing, slices), True))
        source.connect().__enter__().get.return_value = {"spec": SPEC}
        found = list(
            _cluster_dns.probe_dns(
                _reader.ProbeContext(source, parse_api_time("2027-01-15T08:00:00Z"), "cluster.local", [])
            )
        )
    assert [(one.subject, one.is_serious) for one in found] == [
        (pod, is_serious and not (policies and None in servers)) for pod, is_serious, _cause in expected
    ]
    assert all(one.cause.endswith(entry[2]) for one, entry in zip(found, expected))


@pytest.mark.parametrize(
    ("spec", "endpoints", "expected"),
    [
        ({"clusterIP": "10.96.3.4"}, {}, (True, "10.96.3.4")),
        ({"ports": SPEC["ports"][1:]}, {}, (True, "UDP port 53")),
        ({"ports": SPEC["ports"][:1]}, {}, (False, "TCP port 53")),
        ({}, {"endpoints": None}, (True, "app=dns")),
        ({}, {"ports": None}, (True, "targetPort dns")),
        (
            {},
            {"endpoints": [{"addresses": ["127.0.0.1"], "conditions": {"ready": False}}]},
            (True, "no ready endpoint"),
        ),
    ],
)
def test_broken_part_of_the_service_is_named(spec, endpoints, expected):
    slices = [{"ports": [{"protocol": "UDP", "port": 1053}], "endpoints": [{"addresses": ["127.0.0.1"]}], **endpoints}]
    [symptom] = _cluster_dns._check_service({**SPEC, **spec}, slices, address="10.96.0.10")
    assert symptom.is_serious == expected[0]
    assert expected[1] in symptom.cause


def test_lookup_goes_on_to_the_next_server_and_tries_tcp(monkeypatch):
    with socket.socket(type=socket.SOCK_DGRAM) as server, socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        server.bind(closed.getsockname())
        monkeypatch.setattr(_pod_dns._dns, "PORT", server.getsockname()[1])
        monkeypatch.setattr(_pod_dns, "RETRY_SECONDS", 0)
        threading.Thread(target=answer, args=(server, CURRENT), daemon=True).start()
        lookup = _pod_dns.look_up(["127.0.0.2", "127.0.0.1"], name="new.shop", expected="10.96.0.3")
    assert lookup == {"udp": "", "tcp": "Connection refused"}


def test_flags_and_drop_ins_of_kubelet_win_over_its_file(tmp_path):
    (tmp_path / "config.yaml").write_text("clusterDNS:\n- 10.96.0.10\n- fd00::a\nclusterDomain: cluster.local\n")
    (tmp_path / "cache.conf").write_text("clusterDNS: [169.254.20.10]\nresolvConf: /etc/pods.conf\n")
    arguments = ["kubelet", "--fail-swap-on", f"--config={tmp_path}/config.yaml"]
    drop_ins = [f"--config-dir={tmp_path}"]
    flags = ["--cluster-dns", "10.0.0.2", "--cluster-domain=shop", "--resolv-conf="]
    assert _pod_dns.read_settings(arguments) == (["10.96.0.10", "fd00::a"], "cluster.local", "/etc/resolv.conf")
    assert _pod_dns.read_settings(arguments + drop_ins) == (["169.254.20.10"], "cluster.local", "/etc/pods.conf")
    assert _pod_dns.read_settings(arguments + flags) == (["10.0.0.2"], "shop", "")
