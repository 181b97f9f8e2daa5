"""Finds the secrets in a checkout by the content of its files, and tries each on the cluster of the test.

It has no list of files, so it also finds a key that a later version adds.
"""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import functools
import io
import json
import re
import ssl
import tarfile
import tempfile
import time
from collections.abc import Iterable, Iterator
from pathlib import Path
from types import SimpleNamespace

from ansible.errors import AnsibleError
from ansible.parsing.vault import VaultLib, VaultSecret
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, utils

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import (
    _encryption,
    _objects,
    _snapshot,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _pool_secrets
from tests import certificates, stored_snapshots

from .api import Api
from .tls import anonymous_context

POOL = "web"
ISSUER = "https://kubernetes.default.svc.cluster.local"
PASSPHRASE = re.compile(rb"passphrase: (.+)")
PEM = re.compile(rb"^-----BEGIN ([A-Z ]+)-----\n[\w+/=\n]+-----END \1-----", re.MULTILINE)
PEM_IN_BASE64 = re.compile(rb"LS0tLS1CRUdJT[\w+/=]+")
ENCRYPTION_KEY = re.compile(rb'\{\s*"name":[^{}]+"secret":[^{}]+\}')
TOKEN = re.compile(rb"eyJ[\w-]+\.eyJ[\w-]+\.[\w-]+|(?<![\w.])[a-z2-7]{6}\.[a-z2-7]{16}(?![\w.(])")


def read_files(directory: Path) -> dict[str, bytes]:
    paths = sorted(path for path in directory.rglob("*") if path.is_file())
    return {str(path.relative_to(directory)): path.read_bytes() for path in paths}


def open_vault(content: bytes, passphrases: Iterable[str]) -> bytes | None:
    secrets = [("default", VaultSecret(passphrase.encode())) for passphrase in passphrases]
    with contextlib.suppress(AnsibleError):
        return bytes(VaultLib(secrets).decrypt(content))
    return None


def decrypt_values(snapshot: Path, key: _encryption.EncryptionKey) -> Iterator[tuple[str, bytes]]:
    for value in _snapshot.read_values(snapshot):
        if plain := _encryption.decrypt(value.content, key):
            yield value.path, plain


class CheckoutSecrets:
    """All secrets in a directory, also within its archives and snapshots. Each is named after its place."""

    def __init__(self, directory: Path) -> None:
        self.passphrases: dict[str, str] = {}
        self.keys: dict[str, _x509.PrivateKey] = {}
        self.encryption_keys: dict[str, _encryption.EncryptionKey] = {}
        self.snapshot_keys: dict[str, list[str]] = {}
        self.tokens: dict[str, str] = {}
        self.certificates: set[x509.Certificate] = set()

        files = read_files(directory)
        snapshots = [name for name in files if name.endswith(".db")]
        texts = {name: content for name, content in files.items() if name not in snapshots}
        for name, content in texts.items():
            for match in PASSPHRASE.finditer(content):
                self.passphrases[f"{name}:{match.start()}"] = match[1].decode()
        for name, content in texts.items():
            self._search(name, content)
        for name in snapshots:
            self._search_snapshot(name, directory / name)

    def _search(self, place: str, content: bytes) -> None:
        if content.startswith(b"$ANSIBLE_VAULT"):
            plain = open_vault(content, self.passphrases.values())
            assert plain is not None, f"no passphrase of the checkout opens {place}"
            self._search(place, plain)
        elif content.startswith(b"\x1f\x8b"):
            with tarfile.open(fileobj=io.BytesIO(content)) as archive:
                for entry in archive:
                    if file := archive.extractfile(entry):
                        self._search(f"{place}/{entry.name}", file.read())
        else:
            self._search_text(place, content)

    def _search_text(self, place: str, content: bytes) -> None:
        for match in PEM_IN_BASE64.finditer(content):
            self._search_text(f"{place}:{match.start()}", base64.b64decode(match[0]))
        for match in PEM.finditer(content):
            if match[1] == b"CERTIFICATE":
                self.certificates.add(x509.load_pem_x509_certificate(match[0]))
            elif match[1].endswith(b"PRIVATE KEY"):
                passphrases = [*reversed(self.passphrases.values())]
                self.keys[f"{place}:{match.start()}"] = _x509.read_private_key_with_any(match[0], passphrases)
        for match in ENCRYPTION_KEY.finditer(content):
            self.encryption_keys[f"{place}:{match.start()}"] = _encryption.EncryptionKey.from_entry(
                json.loads(match[0])
            )
        if keys := stored_snapshots.find_keys(content):
            self.snapshot_keys[place] = keys
        for match in TOKEN.finditer(content):
            self.tokens[f"{place}:{match.start()}"] = match[0].decode()

    def _search_snapshot(self, place: str, snapshot: Path) -> None:
        for key in list(self.encryption_keys.values()):
            for path, plain in decrypt_values(snapshot, key):
                data = _objects.parse_data(plain)
                if "token-secret" in data:
                    data = {"token": data["token-id"] + b"." + data["token-secret"]}
                for name, content in data.items():
                    self._search_text(f"{place}{path}/{name}", content)


@dataclasses.dataclass(frozen=True)
class Targets:
    """What a secret may open: the cluster of C(admin), the files of the team, and the backup storage."""

    admin: Api
    checkout: Path
    storage: Path

    def try_secrets(self, secrets: CheckoutSecrets) -> dict[str, set[str]]:
        """Return what each secret opens, by its place."""
        opened = {}
        for place, passphrase in secrets.passphrases.items():
            opened[place] = set(self._try_passphrase(passphrase))
        for place, key in secrets.keys.items():
            opened[place] = set(self._try_key(key, secrets.certificates))
        for place, token in secrets.tokens.items():
            opened[place] = set(self._try_token(token))
        opened.update(self._try_newest_snapshot(secrets))
        return opened

    def _try_newest_snapshot(self, secrets: CheckoutSecrets) -> Iterator[tuple[str, set[str]]]:
        """Try the keys of snapshots on the stored file, and the keys of Secrets on its plain content."""
        # Without backup storage, the snapshots are those of the control node, which are plain.
        if self.storage.is_relative_to(self.checkout):
            yield from _try_encryption_keys(secrets, max(self.storage.glob("snapshots/*.db")))
            return

        newest = max(self.storage.glob("snapshots/*.bin"))
        decrypt = functools.partial(stored_snapshots.decrypt, f"snapshots/{newest.name}", newest.read_bytes())
        for place, keys in secrets.snapshot_keys.items():
            yield place, {"stored snapshot"} if decrypt(keys) else set()

        content = decrypt(CheckoutSecrets(self.checkout).snapshot_keys["inventory/pki/encryption/snapshots.txt"])
        assert content, f"the team cannot open {newest}"
        with tempfile.NamedTemporaryFile() as file:
            plain = Path(file.name)
            plain.write_bytes(content)
            yield from _try_encryption_keys(secrets, plain)

    def _try_passphrase(self, passphrase: str) -> Iterator[str]:
        for name, content in (read_files(self.checkout) | read_files(self.storage)).items():
            if content.startswith(b"$ANSIBLE_VAULT") and open_vault(content, [passphrase]):
                yield "archive" if name.endswith(".vault") else "pki"
            if content.startswith(b"-----BEGIN ENCRYPTED"):
                with contextlib.suppress(_x509.X509Error):
                    _x509.read_private_key(content, passphrase)
                    yield "pki"

    def _try_key(self, key: _x509.PrivateKey, known: Iterable[x509.Certificate]) -> Iterator[str]:
        """Use a key in each way: for tokens of a pool and of a service account, as a client, and as a CA."""
        assert isinstance(key, ec.EllipticCurvePrivateKey)
        store = SimpleNamespace(read_key=lambda _name: key)
        yield from self._try_token(_pool_secrets.derive_token(store, POOL, 1))  # type: ignore[arg-type]
        yield from self._try_token(self._sign_token(key))
        for certificate in known:
            if not _x509.is_key_of(key, certificate):
                continue
            if _x509.is_ca(certificate):
                yield from self._try_certificate(*_issue_certificate(certificate, key))
            else:
                yield from self._try_certificate(certificate, key)

    def _try_token(self, token: str) -> Iterator[str]:
        path = f"/api/v1/namespaces/{_model.NAMESPACE}/secrets/{_model.get_secret_name(POOL)}"
        status = self._request(self.admin.port, path, anonymous_context(), {"Authorization": f"Bearer {token}"})
        if status != 401:
            yield {200: "pool", 403: "API"}[status]

    def _try_certificate(self, certificate: x509.Certificate, key: ec.EllipticCurvePrivateKey) -> Iterator[str]:
        context = anonymous_context()
        with tempfile.NamedTemporaryFile() as file:
            file.write(certificates.certificate_pem(certificate) + certificates.key_pem(key))
            file.flush()
            context.load_cert_chain(file.name)
        for name, port, path in (("API", self.admin.port, "/api"), ("kubelet", 10250, "/pods")):
            if self._request(port, path, context, {"X-Remote-User": "former-administrator"}) != 401:
                yield name
        try:
            self._request(2379, "/version", context, {})
        except ConnectionRefusedError:
            raise
        except (ssl.SSLError, ConnectionError):
            return  # etcd refuses a certificate in the handshake.
        yield "etcd"

    def _request(self, port: int, path: str, context: ssl.SSLContext, headers: dict[str, str]) -> int:
        return Api(server=f"https://{self.admin.host}:{port}", context=context).request(path, headers=headers).status

    def _sign_token(self, key: ec.EllipticCurvePrivateKey) -> str:
        """Return a token of the service account default. Each snapshot has its UID."""
        uid = self.admin.get("/api/v1/namespaces/default/serviceaccounts/default")["metadata"]["uid"]
        claims = {
            "iss": ISSUER,
            "aud": [ISSUER],
            "sub": "system:serviceaccount:default:default",
            "exp": int(time.time()) + 600,
            "kubernetes.io": {"namespace": "default", "serviceaccount": {"name": "default", "uid": uid}},
        }
        message = ".".join(_encode(json.dumps(part).encode()) for part in ({"alg": "ES256"}, claims))
        numbers = utils.decode_dss_signature(key.sign(message.encode(), ec.ECDSA(hashes.SHA256())))
        signature = b"".join(number.to_bytes(32, "big") for number in numbers)
        return f"{message}.{_encode(signature)}"


def _try_encryption_keys(secrets: CheckoutSecrets, snapshot: Path) -> Iterator[tuple[str, set[str]]]:
    for place, key in secrets.encryption_keys.items():
        yield place, {"newest snapshot"} if any(decrypt_values(snapshot, key)) else set()


def _issue_certificate(
    ca: x509.Certificate, ca_key: ec.EllipticCurvePrivateKey
) -> tuple[x509.Certificate, ec.EllipticCurvePrivateKey]:
    """Its name is the only one that API servers accept from the front proxy CA."""
    key = certificates.make_key()
    certificate = certificates.build_certificate(
        certificates.distinguished_name("front-proxy-client"),
        key.public_key(),
        issuer=ca.subject,
        signing_key=ca_key,
        validity=certificates.around_now(minutes_before=5, hours_after=1),
    )
    return certificate, key


def _encode(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")
