"""The module trust_store with the real trust store of a host, judged by curl, apt and Python."""

from __future__ import annotations

import pytest

from tests.company_root import CompanyRoot

from . import harness

pytestmark = pytest.mark.long

URL = "https://localhost:8443/"
SERVER = """import http.server, ssl
server = http.server.HTTPServer(("127.0.0.1", 8443), http.server.SimpleHTTPRequestHandler)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("/srv/proxy.pem")
server.socket = context.wrap_socket(server.socket, server_side=True)
server.serve_forever()
"""
CLIENTS = (
    f"curl --silent --output /dev/null {URL}",
    f"/usr/lib/apt/apt-helper -o Acquire::Retries=0 download-file {URL} /tmp/page >/dev/null",
    f"""python3 -c 'import urllib.request; urllib.request.urlopen("{URL}")'""",
)
LEFTOVERS = "find /etc/ssl/certs /usr/local/share/ca-certificates -name '*quorate*' -o -xtype l"


def trust(*roots: CompanyRoot) -> dict:
    texts = [root.certificate.read_text() for root in roots]
    arguments = {"cas": "{{ texts | quorate.kubernetes.call('_define/_trust.py:name_files') }}"}
    return {"quorate.kubernetes.trust_store": arguments, "vars": {"texts": texts}}


def ask_clients(host: harness.Host) -> set[bool]:
    return {host.ssh(f"{client} && echo yes", check=False) == "yes" for client in CLIENTS}


def test_ca_is_added_restored_and_removed(host, tmp_path):
    proxy, other = CompanyRoot(tmp_path, "proxy"), CompanyRoot(tmp_path, "other")
    host.write("/srv/proxy.pem", proxy.issue("/CN=proxy server", name="DNS:localhost").read_text())
    host.write("/srv/proxy.py", SERVER)
    host.ssh("systemd-run --unit=proxy python3 /srv/proxy.py")
    bundle = host.ssh("cat /etc/ssl/certs/ca-certificates.crt")

    preview = host.play(trust(proxy, other), options=["--check", "--diff"])
    assert "write /usr/local/share/ca-certificates/quorate-proxy-" in preview.output
    assert (ask_clients(host), host.ssh(LEFTOVERS)) == ({False}, "")

    added = host.play(trust(proxy, other), trust(other, proxy))
    assert [result["plan"] for result in added.results] == [preview.plan, []]
    assert ask_clients(host) == {True}

    host.write("/etc/ssl/certs/ca-certificates.crt", bundle)
    assert host.play(trust(proxy, other)).changed
    assert ask_clients(host) == {True}

    assert host.play(trust(other)).changed
    assert ask_clients(host) == {False}

    # Not host_reset, because other tests share this host.
    assert host.play(trust()).changed
    assert (host.ssh("cat /etc/ssl/certs/ca-certificates.crt"), host.ssh(LEFTOVERS)) == (bundle, "")
