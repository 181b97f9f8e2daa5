"""What a real API server accepts after a restore has revoked all client certificates."""

from __future__ import annotations

import base64
import contextlib
import http.server
import json
import ssl
import threading
import time
from collections.abc import Iterator, Sequence

import pytest
import yaml
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import padding, rsa

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _api
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _authorization
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority
from tests.cluster.api import Api, Response

from . import harness

BEFORE, RESTORE, AFTER = "2027-01-01T00:00:00Z", "2027-02-01T00:00:00Z", "2027-03-01T00:00:00Z"
OIDC_KEY = rsa.generate_private_key(public_exponent=65537, key_size=2048)


def encode(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


@contextlib.contextmanager
def serve_oidc_keys(authority: harness.Authority) -> Iterator[str]:
    """Yield the URL of an issuer. One document serves for discovery and has the key."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            modulus = OIDC_KEY.public_key().public_numbers().n.to_bytes(256, "big")
            keys = [{"kty": "RSA", "n": encode(modulus), "e": "AQAB"}]
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps({"issuer": url, "jwks_uri": url, "keys": keys}).encode())

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*authority.issue("issuer", common_name="issuer", address="127.0.0.1"))
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        url = f"https://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield url
        server.shutdown()


@pytest.fixture(scope="module")
def authority(tmp_path_factory: pytest.TempPathFactory) -> harness.Authority:
    return harness.Authority(tmp_path_factory.mktemp("restored") / "pki")


@pytest.fixture(scope="module")
def issuer(authority: harness.Authority) -> Iterator[str]:
    with serve_oidc_keys(authority) as url:
        yield url


@pytest.fixture(scope="module")
def restored(authority: harness.Authority, issuer: str) -> Iterator[harness.Cluster]:
    """Anna was revoked before the restore, and Bert after it."""
    folder = authority.folder.parent
    jwt = {
        "issuer": {"url": issuer, "audiences": ["kubernetes"], "certificateAuthority": authority.path.read_text()},
        "claimMappings": {"username": {"claim": "sub", "prefix": "oidc:"}},
    }
    config = {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AuthenticationConfiguration", "jwt": [jwt]}
    (folder / "authentication.yaml").write_text(yaml.safe_dump(config))
    flags = [f"--authentication-config={folder}/authentication.yaml", "--enable-bootstrap-token-auth=true"]
    with harness.start_cluster(folder, authority=authority, api_flags=flags) as cluster:
        harness.wait_for(lambda: ask(cluster, "carl").status == 200, description="the API server accepts Carl")
        harness.authorization_file(
            folder, revocations={"anna": BEFORE, "*": RESTORE, "bert": AFTER}, pool_names=["web-*", "*.batch"]
        )
        harness.wait_for(lambda: ask(cluster, "carl").status == 500, description="the API server refuses Carl")
        yield cluster


def connect(cluster: harness.Cluster, user: str, groups: Sequence[str] = ()) -> Api:
    store = _authority.AuthorityStore(str(cluster.folder / "pki"))
    pair = store.issue(authority="kubernetes", common_name=user, organizations=groups, minutes=5)
    path = cluster.folder / "client.pem"
    path.write_text(pair.certificate + pair.key)
    context = ssl.create_default_context(cadata=pair.trusted)
    context.load_cert_chain(path)
    return Api(server=cluster.server, context=context)


def ask(cluster: harness.Cluster, user: str, groups: Sequence[str] = ()) -> Response:
    """Send a request that each user may send."""
    return connect(cluster, user, groups).request("/api")


def issued_after(moment: str) -> str:
    return _authorization.GROUP_PREFIX + moment


@pytest.mark.parametrize(
    ("user", "groups"),
    [
        ("unknown@example.com", []),
        ("admin", ["quorate:admins"]),
        ("anna", [issued_after(BEFORE)]),
        ("bert", [issued_after(RESTORE)]),
        ("web-1", []),
        ("system:node:w9", ["system:nodes"]),
        ("system:node:former-web-1", ["system:nodes"]),
        ("system:node:a-batch", ["system:nodes"]),
        ("system:kube-proxy", []),
        ("system:flannel:w9", ["quorate:flannel"]),
        ("system:kube-controller-manager", []),
    ],
)
def test_earlier_certificate_is_refused(restored: harness.Cluster, user: str, groups: list[str]) -> None:
    response = ask(restored, user, groups)
    assert (response.status, "revoked" in response.text, "web-." in response.text) == (500, True, False)
    assert _authorization.is_revoked({"anna": BEFORE, "*": RESTORE, "bert": AFTER}, user, groups=groups)


@pytest.mark.parametrize(
    ("user", "groups"),
    [
        ("anna", [issued_after(RESTORE)]),
        ("bert", [issued_after(AFTER)]),
        ("system:node:w1", ["system:nodes", issued_after(RESTORE)]),
        ("system:node:web-1", ["system:nodes"]),
        ("system:node:a.batch", ["system:nodes"]),
        (_api.INSTALLER, [_api.NODE_OPERATORS]),
        ("break-glass", ["system:masters"]),
    ],
)
def test_later_or_exempt_certificate_works(restored: harness.Cluster, user: str, groups: list[str]) -> None:
    assert ask(restored, user, groups).status == 200


def ask_with_token(cluster: harness.Cluster, token: str) -> int:
    context = ssl.create_default_context(cafile=cluster.folder / "pki/kubernetes/ca.crt")
    client = Api(server=cluster.server, context=context)
    return client.request("/api", headers={"Authorization": f"Bearer {token}"}).status


def test_tokens_work(restored: harness.Cluster, issuer: str) -> None:
    restored.kubectl("create", "serviceaccount", "robot")
    assert ask_with_token(restored, restored.kubectl("create", "token", "robot").strip()) == 200

    data = {"token-id": "abcdef", "token-secret": "0123456789abcdef", "usage-bootstrap-authentication": "true"}
    metadata = {"name": "bootstrap-token-abcdef", "namespace": "kube-system"}
    secret = {"metadata": metadata, "type": "bootstrap.kubernetes.io/token", "stringData": data}
    restored.create({"apiVersion": "v1", "kind": "Secret", **secret})
    harness.wait_for(lambda: ask_with_token(restored, "abcdef.0123456789abcdef") == 200, description="a pool's token")

    claims = {"iss": issuer, "aud": "kubernetes", "sub": "anna", "jti": "1", "exp": int(time.time()) + 600}
    signed = ".".join(encode(json.dumps(part).encode()) for part in ({"alg": "RS256"}, claims))
    signature = OIDC_KEY.sign(signed.encode(), padding.PKCS1v15(), hashes.SHA256())
    harness.wait_for(lambda: ask_with_token(restored, f"{signed}.{encode(signature)}") == 200, description="OIDC")


def test_requests_without_a_credential_of_their_own_work(restored: harness.Cluster) -> None:
    context = ssl.create_default_context(cafile=restored.folder / "pki/kubernetes/ca.crt")
    assert Api(server=restored.server, context=context).request("/version").status == 200
    assert restored.api.request("/api", headers={"Impersonate-User": "carl"}).status == 200


def test_kubelet_learns_that_a_certificate_is_refused(restored: harness.Cluster) -> None:
    """It sends the user of its client, with the ID of the certificate, in a SubjectAccessReview."""

    def is_allowed(*groups: str) -> bool:
        spec = {
            "user": "monitoring",
            "groups": ["system:monitoring", *groups],
            "extra": {"authentication.kubernetes.io/credential-id": ["X509SHA256=00"]},
            "nonResourceAttributes": {"verb": "get", "path": "/metrics"},
        }
        path = "/apis/authorization.k8s.io/v1/subjectaccessreviews"
        return bool(restored.api.request(path, method="POST", body={"spec": spec}).data["status"]["allowed"])

    assert (is_allowed(), is_allowed(issued_after(RESTORE))) == (False, True)
