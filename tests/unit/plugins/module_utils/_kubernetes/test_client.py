"""The API client, against a fake HTTP server in the test process."""

from __future__ import annotations

import contextlib
import copy
import http.server
import json
import ssl
import threading
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pytest
from cryptography import x509

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from tests import certificates

path_of = _client.ApiPath.parse


@dataclass
class Server:
    """A fake API server. It returns the responses in order, repeats the last one, and records the requests."""

    port: int
    responses: list[tuple[int, Any]]
    close: bool = False
    warning: str = ""
    requests: list[tuple[str, str, Any, str]] = field(default_factory=list)
    connections: set[Any] = field(default_factory=set)

    def client(self, *, retry_seconds: float = 5.0) -> _client.Client:
        return _client.Client(f"http://127.0.0.1:{self.port}", context=None, retry_seconds=retry_seconds)


@contextlib.contextmanager
def serving(
    *responses: tuple[int, Any], context: ssl.SSLContext | None = None, close: bool = False, warning: str = ""
) -> Iterator[Server]:
    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def respond(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
            fake.requests.append(
                (self.command, self.path, json.loads(body) if body else None, self.headers.get("Content-Type", ""))
            )
            fake.connections.add(self.client_address)
            status, content = fake.responses.pop(0) if len(fake.responses) > 1 else fake.responses[0]
            if status == 101:
                self.wfile.write(
                    b"HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n" + content
                )
                self.close_connection = True
                return
            text = json.dumps(content).encode()
            self.send_response(status)
            self.send_header("Content-Length", str(len(text)))
            if fake.warning:
                self.send_header("Warning", f'299 - "{fake.warning}"')
            self.end_headers()
            self.wfile.write(text)
            # Close without the header Connection, like a server after its idle timeout.
            self.close_connection = fake.close

        do_GET = do_PATCH = do_POST = do_DELETE = respond  # noqa: N815 - named by the library

        def log_message(self, *_arguments: Any) -> None:
            pass

    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    if context:
        server.socket = context.wrap_socket(server.socket, server_side=True)
    fake = Server(server.server_address[1], list(responses), close, warning)
    threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()
    try:
        yield fake
    finally:
        server.shutdown()
        server.server_close()


def test_get_and_list() -> None:
    with serving(
        (200, {"kind": "Node"}), (404, {"message": "not found"}), (200, {"items": None}), (200, {"items": [{"a": 1}]})
    ) as server:
        client = server.client()
        assert client.get(path_of("/a")) == {"kind": "Node"}
        assert client.get(path_of("/b")) is None
        assert client.list_objects(path_of("/c")) == []
        assert client.list_objects(path_of("/c"), query={"fieldSelector": "spec.nodeName=w 1"}) == [{"a": 1}]
    assert server.requests[-1][1] == "/c?fieldSelector=spec.nodeName%3Dw+1"
    assert len(server.connections) == 1


def test_client_reconnects_after_the_server_closed_the_connection() -> None:
    with serving((200, {}), close=True) as server:
        client = server.client(retry_seconds=0)
        for _number in range(3):
            client.get(path_of("/a"))
    assert len(server.connections) == 3


def test_apply_merge_delete() -> None:
    with serving((200, {}), (200, {}), (200, {}), (404, {})) as server:
        client = server.client()
        client.apply(path_of("/a"), {"x": 1}, manager="quorate", dry_run=True)
        client.merge(path_of("/a"), {"x": None}, manager="quorate")
        assert client.delete(path_of("/a"))
        assert not client.delete(path_of("/a"))
    assert server.requests[0] == (
        "PATCH",
        "/a?fieldManager=quorate&force=true&dryRun=All",
        {"x": 1},
        "application/apply-patch+yaml",
    )
    assert server.requests[1] == ("PATCH", "/a?fieldManager=quorate", {"x": None}, "application/merge-patch+json")
    assert server.requests[2][2]["propagationPolicy"] == "Background"


def test_another_object_with_the_same_name_is_not_deleted() -> None:
    with serving((409, {"message": "Precondition failed: UID in precondition: a, UID in object meta: b"})) as server:
        assert not server.client().delete(path_of("/a"), uid="a")
    assert server.requests[0][2]["preconditions"] == {"uid": "a"}


@pytest.mark.parametrize(
    "response",
    [
        pytest.param((503, {"message": "apiserver is shutting down"}), id="API server shutting down"),
        pytest.param((429, {"message": "too many requests"}), id="too many requests"),
        pytest.param((500, {"message": "etcdserver: leader changed"}), id="etcd leader changed"),
    ],
)
def test_requests_are_retried_after_transient_errors(response: tuple[int, Any]) -> None:
    with serving(response, (200, {"a": 1})) as server:
        assert server.client().get(path_of("/a")) == {"a": 1}
    assert len(server.requests) == 2


@pytest.mark.parametrize(
    ("method", "response"),
    [
        pytest.param("POST", (503, {"message": "unavailable"}), id="request that is not idempotent"),
        pytest.param("GET", (500, {"message": "broken"}), id="internal error"),
        pytest.param("PATCH", (422, {"message": "invalid"}), id="invalid request"),
    ],
)
def test_requests_are_not_retried(method: str, response: tuple[int, Any]) -> None:
    with serving(response) as server, pytest.raises(_client.KubernetesError):
        server.client().request(method, path_of("/a"))
    assert len(server.requests) == 1


def test_error_contains_the_request_and_the_message_of_the_api() -> None:
    status = {
        "message": "pods is forbidden",
        "reason": "Forbidden",
        "details": {"causes": [{"reason": "x"}]},
        "metadata": {"continue": "next"},
    }
    with serving((403, status)) as server, pytest.raises(_client.KubernetesError) as error:
        server.client().request("GET", path_of("/api/v1/pods"))
    assert str(error.value) == f"GET http://127.0.0.1:{server.port}/api/v1/pods failed: pods is forbidden (HTTP 403)"
    assert (error.value.status, error.value.reason, error.value.details) == (
        403,
        "Forbidden",
        {"causes": [{"reason": "x"}]},
    )
    assert error.value.continue_token == "next"


def test_no_server() -> None:
    client = _client.Client("http://127.0.0.1:1", context=None, retry_seconds=0)
    assert not client.is_reachable()
    with pytest.raises(_client.KubernetesError, match="Check that kube-apiserver runs on this host") as error:
        client.get(path_of("/a"))
    assert error.value.status == 0
    with pytest.raises(_client.KubernetesError, match="did not get ready within 0 s"):
        client.wait_ready(0)


def test_wait_ready() -> None:
    with serving((500, "[-]etcd failed"), (200, "ok")) as server:
        client = server.client()
        assert client.is_reachable()
        client.wait_ready(5)
    assert [path for _method, path, _body, _type in server.requests] == ["/readyz", "/readyz"]


def test_discovery_is_cached_until_it_is_invalidated() -> None:
    resources = [
        {"name": "deployments", "kind": "Deployment", "namespaced": True},
        {"name": "deployments/scale", "kind": "Scale", "namespaced": True},
    ]
    with serving((200, {"resources": resources}), (404, {})) as server:
        client = server.client()
        resource = client.find_resource("apps/v1", "Deployment")
        assert resource == _client.Resource("/apis/apps/v1", "deployments", namespaced=True)
        assert client.find_resource("apps/v1", "Scale") is None
        assert len(server.requests) == 1
        client.forget("apps/v1")
        assert client.find_resource("apps/v1", "Deployment") is None
    assert [path for _method, path, _body, _type in server.requests] == ["/apis/apps/v1", "/apis/apps/v1"]


@pytest.mark.parametrize(
    ("resource", "name", "namespace", "path"),
    [
        pytest.param(_client.NODES, "m1", "", "/api/v1/nodes/m1", id="cluster-scoped object"),
        pytest.param(_client.NODES, "", "", "/api/v1/nodes", id="all cluster-scoped objects"),
        pytest.param(_client.PODS, "web", "shop", "/api/v1/namespaces/shop/pods/web", id="namespaced object"),
        pytest.param(_client.PODS, "", "", "/api/v1/pods", id="objects of all namespaces"),
        pytest.param(
            _client.NODES, "m1", "ignored", "/api/v1/nodes/m1", id="cluster-scoped object ignores the namespace"
        ),
        pytest.param(
            _client.PODS, "ä ?#", "%2F", "/api/v1/namespaces/%252F/pods/%C3%A4%20%3F%23", id="names are quoted"
        ),
    ],
)
def test_paths(resource: _client.Resource, name: str, namespace: str, path: str) -> None:
    assert resource.path(name=name, namespace=namespace) == path


@pytest.mark.parametrize("name", ["", ".", "..", "../x", "a/b"])
def test_name_that_would_lead_to_another_object_is_refused(name):
    with pytest.raises(_client.KubernetesError, match="is not a valid name in the Kubernetes API"):
        _client.NODES.path() / name


def test_path_is_quoted_once():
    path = _client.ApiPath("a b") / "c d"
    assert (path, copy.deepcopy(path), type(copy.deepcopy(path))) == ("/a%20b/c%20d", "/a%20b/c%20d", _client.ApiPath)


def test_value_of_a_field_adds_no_condition():
    assert _client.select_by_field("metadata.name", "a,b=c\\") == {"fieldSelector": "metadata.name=a\\,b\\=c\\\\"}


def test_warnings_are_stored_without_duplicates() -> None:
    with serving((200, {}), warning="policy/v1beta1 is deprecated") as server:
        client = server.client()
        client.get(path_of("/a"))
        client.get(path_of("/a"))
    assert client.warnings == ["policy/v1beta1 is deprecated"]


# --- TLS ---------------------------------------------------------------------------------------------------------------


def issue(issuer: tuple[x509.Name, Any] | None, name: str) -> tuple[str, str, tuple[x509.Name, Any]]:
    """Certificate and key in PEM, and the subject and key that sign further certificates."""
    key, subject = certificates.make_key(), certificates.distinguished_name(name)
    signer, signing_key = issuer or (subject, key)
    certificate = certificates.build_certificate(
        subject,
        key.public_key(),
        issuer=signer,
        signing_key=signing_key,
        validity=certificates.around_now(minutes_before=1, hours_after=1),
        critical=[x509.BasicConstraints(ca=not issuer, path_length=None)],
        noncritical=[certificates.alternative_names("127.0.0.1")],
    )
    return certificates.certificate_pem(certificate).decode(), certificates.key_pem(key).decode(), (subject, key)


@contextlib.contextmanager
def serving_tls(folder: Path) -> Iterator[tuple[Server, str, Any]]:
    """A server that requires a client certificate, its CA certificate, and the subject and key of the CA."""
    authority, _key, signer = issue(None, "authority")
    certificate, key, _signer = issue(signer, "server")
    for name, content in (("ca", authority), ("server", certificate + key)):
        (folder / name).write_text(content)
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=str(folder / "ca"))
    context.load_cert_chain(folder / "server")
    context.verify_mode = ssl.CERT_REQUIRED
    # As an API server, accept a CA without key identifiers. Python 3.13 would not.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    with serving((200, {"a": 1}), context=context) as server:
        yield server, authority, signer


@pytest.mark.parametrize("portable", [False, True], ids=["this Python", "a Python without memfd_create"])
def test_client_certificate_from_memory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, *, portable: bool) -> None:
    if portable:
        monkeypatch.delattr("os.memfd_create", raising=False)
    with serving_tls(tmp_path) as (server, authority, signer):
        certificate, key, _signer = issue(signer, "client")
        context = _client.build_tls_context(_client.ClientCredentials(certificate, key, authority))
        assert _client.Client(f"https://127.0.0.1:{server.port}", context=context).get(path_of("/a")) == {"a": 1}


def test_server_certificate_of_another_ca_is_rejected(tmp_path: Path) -> None:
    with serving_tls(tmp_path) as (server, _authority, signer):
        certificate, key, _signer = issue(signer, "client")
        other, _key, _signer = issue(None, "other")
        context = _client.build_tls_context(_client.ClientCredentials(certificate, key, other))
        client = _client.Client(f"https://127.0.0.1:{server.port}", context=context, retry_seconds=0)
        with pytest.raises(_client.KubernetesError, match="is not trusted"):
            client.get(path_of("/a"))


def test_no_message_contains_the_key() -> None:
    identity = _client.ClientCredentials("certificate", "the key", "trusted")
    assert "the key" not in repr(identity)
    with pytest.raises(_client.KubernetesError) as error:
        _client.build_tls_context(identity)
    assert "the key" not in str(error.value)


@pytest.mark.parametrize(
    ("changes", "problem"),
    [
        pytest.param({"identity": None}, "The client certificate is missing", id="no identity"),
        pytest.param(
            {"ca": "/nonexistent/ca.crt"}, "Reading the authority /nonexistent/ca.crt failed", id="no authority"
        ),
    ],
)
def test_client_of_rejects_missing_certificates(changes: dict[str, Any], problem: str) -> None:
    parameters = {
        "identity": {"certificate": "c", "key": "k", "trusted": ""},
        "ca": None,
        "server": "https://127.0.0.1:1",
        **changes,
    }
    with pytest.raises(_client.KubernetesError, match=problem):
        _client.build_module_client(parameters)


def frame(payload: bytes, *, first_byte: int = 0x82) -> bytes:
    """A WebSocket frame of a server. By default it is binary and final."""
    size = len(payload)
    length = (
        bytes([size])
        if size < 126
        else b"\x7e" + size.to_bytes(2, "big")
        if size < 2**16
        else b"\x7f" + size.to_bytes(8, "big")
    )
    return bytes([first_byte]) + length + payload


SUCCESS = frame(b'\x03{"metadata":{},"status":"Success"}')


@pytest.mark.parametrize(
    ("frames", "output"),
    [
        pytest.param(frame(b"\x01") + frame(b"\x01a") + frame(b"\x02error") + frame(b"\x01b"), "ab", id="channels"),
        pytest.param(
            frame(b"\x01" + b"a" * 300) + frame(b"\x01" + b"b" * 70000), "a" * 300 + "b" * 70000, id="long frames"
        ),
        pytest.param(
            frame(b"\x01a", first_byte=0x02) + frame(b"ping", first_byte=0x89) + frame(b"b", first_byte=0x80),
            "ab",
            id="fragments",
        ),
    ],
)
def test_execute_returns_the_standard_output(frames: bytes, output: str) -> None:
    with serving((101, frames + SUCCESS), (200, {"kind": "Pod"})) as server:
        client = server.client()
        assert client.execute(path_of("/pods/a"), ["/program", "-a b"]) == output
        assert client.get(path_of("/pods/a")) == {"kind": "Pod"}
    assert server.requests[0][1] == "/pods/a/exec?command=%2Fprogram&command=-a+b&stdout=true&stderr=true"


@pytest.mark.parametrize(
    ("response", "message"),
    [
        pytest.param((403, {"message": "exec is forbidden"}), "exec is forbidden", id="refused"),
        pytest.param(
            (101, frame(b'\x03{"status":"Failure","message":"exit code 1"}')), "exit code 1", id="command fails"
        ),
        pytest.param(
            (101, frame(b"\x01a") + frame(b"", first_byte=0x88)), "ended before", id="closed without a status"
        ),
        pytest.param((101, SUCCESS[:10]), "JSONDecodeError", id="cut off"),
        pytest.param((101, b"\x82\x7f" + b"\x7f" * 8), "more than", id="endless frame"),
    ],
)
def test_execute_fails_without_a_status_of_success(response: tuple[int, Any], message: str) -> None:
    with serving(response) as server, pytest.raises(_client.KubernetesError, match=message):
        server.client().execute(path_of("/pods/a"), ["/program"])
