"""The configurations of the smoke test's pods, with the real CoreDNS on loopback addresses."""

from __future__ import annotations

import contextlib
import json
import re
import socket
import subprocess
import tarfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.lab import paths, platform
from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _dns
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke import _cluster, _objects, _web

SERVER, CLIENT, DNS, NOBODY, AT_HOME = (f"127.77.0.{number}" for number in (1, 2, 3, 4, 5))
# The search domain that a client has from its host.
SEARCH = {AT_HOME: "home.test"}
CLUSTER_DNS = """cluster.local:1053 {
    hosts {
        10.96.0.70 web.shop.svc.cluster.local
    }
}
.:1053 {
    template IN A home.test {
        answer "{{ .Name }} 0 IN A 192.0.2.1"
    }
    template ANY ANY {
        rcode NXDOMAIN
    }
}
""" + "".join(
    f"invalid.{zone}cluster.local:1053 {{\n    template ANY ANY {{\n        rcode NXDOMAIN\n    }}\n}}\n"
    for zone in ("shop.svc.", "svc.", "")
)


def unpack(folder: Path) -> Path:
    archive = (
        paths.cache().artifacts
        / "coredns"
        / _version.DEFAULT.packages["coredns"]
        / platform.architecture()
        / "coredns.tar"
    )
    program = folder / "coredns"
    with tarfile.open(archive) as image:
        (layer,) = json.load(image.extractfile("manifest.json"))[0]["Layers"]
        with tarfile.open(fileobj=image.extractfile(layer)) as files:
            program.write_bytes(files.extractfile(_objects.COREDNS_BINARY.lstrip("/")).read())
    program.chmod(0o755)
    return program


@contextlib.contextmanager
def pod(program: Path, corefile: str, address: str) -> Iterator[None]:
    """Run CoreDNS on one address, where a pod would have a network of its own."""
    corefile = re.sub(r"(?m)^\S+ {$", rf"\g<0>\n    bind {address}", corefile).replace("health :", f"health {address}:")
    path = program.with_name(address)
    search = path.with_name(f"{address}.conf")
    search.write_text(f"search shop.svc.cluster.local svc.cluster.local cluster.local {SEARCH.get(address, '')}\n")
    corefile = corefile.replace("autopath /etc/resolv.conf", f"autopath {search}")
    path.write_text(corefile.replace("/etc/resolv.conf", f"{DNS}:1053"), encoding="utf-8")
    with subprocess.Popen([program, "-conf", path], stdout=subprocess.PIPE, text=True) as process:
        try:
            # The check of logs looks for this line too.
            assert any("CoreDNS-" in line for line in process.stdout)
            assert _cluster.wait(
                lambda: "refused" not in _dns.check_query(_dns.DnsQuery(address, 1053, "a", True, "a")), seconds=30
            )
            yield
        finally:
            process.kill()


@pytest.fixture(scope="module")
def _pods(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    program = unpack(tmp_path_factory.mktemp("coredns"))
    client = _objects.build_client_corefile(
        "client-a",
        targets={"server-a": f"{SERVER}:1053", "dead": f"{NOBODY}:1053"},
        domain="cluster.local",
        namespace="shop",
    )
    with contextlib.ExitStack() as stack:
        for corefile, address in (
            (_objects.build_server_corefile("server-a"), SERVER),
            (client, CLIENT),
            (client, AT_HOME),
            (CLUSTER_DNS, DNS),
        ):
            stack.enter_context(pod(program, corefile, address))
        # These refuse TCP, and drop UDP.
        for kind in (socket.SOCK_STREAM, socket.SOCK_DGRAM):
            stack.enter_context(socket.socket(type=kind)).bind((NOBODY, 1053))
        yield


@pytest.mark.usefixtures("_pods")
def test_queries(monkeypatch: pytest.MonkeyPatch) -> None:
    """One test, because the addresses and the port are fixed."""

    def problem(name: str, expected: str, *, tcp: bool, record: int = _dns.TXT, address: str = CLIENT) -> str:
        return _dns.check_query(_dns.DnsQuery(address, _objects.PORT, name, tcp, expected, record))

    unknown = f"a.{_objects.build_search_zone(namespace='shop', domain='cluster.local')}"
    assert not _dns.has_other_answer(problem(unknown, "", tcp=False, record=_dns.A))
    assert _dns.has_other_answer(problem(unknown, "", tcp=False, record=_dns.A, address=AT_HOME))

    for tcp in (True, False):
        assert problem(_objects.build_query_name(), "client-a", tcp=tcp) == ""
        assert problem(_objects.build_query_name("server-a"), "server-a", tcp=tcp) == ""
        assert "'server-a'" in problem(_objects.build_query_name("server-a"), "server-b", tcp=tcp)
        assert problem(_objects.build_query_name("dead"), "server", tcp=tcp) in ("SERVFAIL", "no answer")
        assert problem(_objects.build_query_name(), "client-a", tcp=tcp, address=NOBODY) == (
            "Connection refused" if tcp else "no answer"
        )
        assert problem("web.shop.svc.cluster.local", "10.96.0.70", tcp=tcp, record=_dns.A) == ""
        assert "10.96.0.70" in problem("web.shop.svc.cluster.local", "10.96.0.7", tcp=tcp, record=_dns.A)
    large = _objects.build_query_name("server-a", large=True)
    assert problem(large, "server-a", tcp=True) == ""
    # The answer is too large for a packet, so UDP gets none.
    assert problem(large, "server-a", tcp=False) != ""
    monkeypatch.setitem(_web.PORTS, "http", _objects.HEALTH_PORT)
    assert _web.check_request(SERVER, "ingress.smoke.test") == ""
