"""Files of keys, requests and certificates on a host, verified with OpenSSL."""

from __future__ import annotations

import getpass
import grp
import os
import stat
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _apply as files
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model, _observe

OWNER, GROUP = getpass.getuser(), grp.getgrgid(os.getgid()).gr_name
Make = Callable[..., _model.Certificate]


@pytest.fixture
def make(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Make:
    monkeypatch.setattr(_observe, "RECORD", str(tmp_path / "state" / "certificates.json"))
    # Only root can create files for root, so the tests use the current user as the owner.
    monkeypatch.setattr(
        _files.write_file,
        "__kwdefaults__",
        {**(_files.write_file.__kwdefaults__ or {}), "owner": OWNER, "group": GROUP},
    )
    monkeypatch.setattr(_files.make_directory, "__kwdefaults__", {"mode": "0755", "owner": OWNER, "group": GROUP})

    def make(**changes: Any) -> _model.Certificate:
        entry = {
            "path": str(tmp_path / "pki" / "server.crt"),
            "authority": "etcd",
            "common_name": "m1",
            "usages": ["client"],
            "owner": OWNER,
            "group": GROUP,
        }
        return _model.parse_certificate({**entry, **changes})

    return make


def openssl(*arguments: str, text: str = "") -> str:
    return subprocess.run(["openssl", *arguments], input=text, capture_output=True, text=True, check=True).stdout


def signed(request: str, folder: Path) -> str:
    """A certificate from a test CA, signed with the openssl command."""
    key, authority = folder / "ca.key", folder / "ca.crt"
    if not key.exists():
        openssl("ecparam", "-name", "prime256v1", "-genkey", "-noout", "-out", str(key))
        openssl("req", "-x509", "-new", "-key", str(key), "-subj", "/CN=ca", "-days", "9", "-out", str(authority))
    return openssl(
        "x509", "-req", "-CA", str(authority), "-CAkey", str(key), "-CAcreateserial", "-days", "5", text=request
    )


def mode(path: str) -> int:
    return stat.S_IMODE(os.stat(path).st_mode)


def install(certificate: _model.Certificate, folder: Path, *, rekey: bool) -> files.SigningRequest:
    request = files.create_request(certificate, rekey=rekey)
    files.install(certificate, content=signed(request.pem, folder), new_key=request.new_key)
    files.record_installed({certificate.path: (certificate, "public")}, [])
    return request


@pytest.mark.parametrize(
    ("key_type", "words"),
    [
        pytest.param("ecdsa-p256", "NIST CURVE: P-256", id="ecdsa-p256"),
        pytest.param("ecdsa-p384", "NIST CURVE: P-384", id="ecdsa-p384"),
        pytest.param("rsa-2048", "Public-Key: (2048 bit)", id="rsa-2048"),
    ],
)
def test_request_for_a_new_key(make: Make, key_type: str, words: str) -> None:
    certificate = make(key_type=key_type)
    request = files.create_request(certificate, rekey=False)
    assert request.new_key
    assert words in openssl("req", "-noout", "-text", "-verify", text=request.pem)
    assert mode(certificate.key + ".new") == 0o600
    assert not os.path.exists(certificate.key)


def test_new_key_is_installed_together_with_its_certificate(make: Make, tmp_path: Path) -> None:
    certificate = make()
    install(certificate, tmp_path, rekey=False)
    before = Path(certificate.key).read_bytes()
    request = files.create_request(certificate, rekey=True)
    assert Path(certificate.key).read_bytes() == before
    files.install(certificate, content=signed(request.pem, tmp_path), new_key=True)
    assert Path(certificate.key).read_bytes() != before
    assert not os.path.exists(certificate.key + ".new")
    assert openssl("x509", "-noout", "-pubkey", "-in", certificate.path) == openssl(
        "pkey", "-pubout", "-in", certificate.key
    )
    assert (mode(certificate.path), mode(certificate.key)) == (0o644, 0o600)


def test_renewal_keeps_the_key(make: Make, tmp_path: Path) -> None:
    certificate = make()
    install(certificate, tmp_path, rekey=False)
    before = os.stat(certificate.key).st_ino, Path(certificate.path).read_bytes()
    assert not install(certificate, tmp_path, rekey=False).new_key
    assert os.stat(certificate.key).st_ino == before[0]
    assert Path(certificate.path).read_bytes() != before[1]


@pytest.mark.parametrize(
    "damage", [pytest.param(b"", id="empty"), pytest.param(b"-----BEGIN PRIVATE KEY-----\nMIG", id="truncated")]
)
def test_damaged_key_is_replaced(make: Make, tmp_path: Path, damage: bytes) -> None:
    certificate = make()
    install(certificate, tmp_path, rekey=False)
    Path(certificate.key).write_bytes(damage)
    assert install(certificate, tmp_path, rekey=False).new_key
    assert openssl("x509", "-noout", "-pubkey", "-in", certificate.path) == openssl(
        "pkey", "-pubout", "-in", certificate.key
    )


def test_encrypted_key_is_replaced_without_a_password_prompt(make: Make) -> None:
    certificate = make()
    Path(certificate.key).parent.mkdir()
    openssl(
        "genpkey",
        "-algorithm",
        "EC",
        "-pkeyopt",
        "ec_paramgen_curve:P-256",
        "-aes128",
        "-pass",
        "pass:x",
        "-out",
        certificate.key,
    )
    assert files.create_request(certificate, rekey=False).new_key


def test_certificate_for_another_key_is_not_installed(make: Make, tmp_path: Path) -> None:
    certificate = make()
    install(certificate, tmp_path, rekey=False)
    before = Path(certificate.path).read_bytes()
    foreign = signed(files.create_request(make(path=str(tmp_path / "other" / "x.crt")), rekey=True).pem, tmp_path)
    with pytest.raises(_host.HostError):
        files.install(certificate, content=foreign, new_key=False)
    assert Path(certificate.path).read_bytes() == before


@pytest.mark.usefixtures("make")
def test_observation_of_a_fresh_host() -> None:
    assert _observe.observe() == {"certificates": {}, "files": {}}


def test_observation_contains_installed_files(make: Make, tmp_path: Path) -> None:
    certificate = make()
    install(certificate, tmp_path, rekey=False)
    trust = _model.parse_trust(
        {"path": str(tmp_path / "ca.pem"), "authorities": ["etcd"], "owner": OWNER, "group": GROUP}
    )
    files.write_trust(trust, "bundle")
    files.record_installed({}, [trust.path])
    observation = _observe.observe()
    assert observation["certificates"] == {
        certificate.path: {
            "pem": Path(certificate.path).read_text(),
            "key": certificate.key,
            "key_matches": True,
            "public_key": "public",
            "authority": "etcd",
        }
    }
    assert {path: state["mode"] for path, state in observation["files"].items()} == {
        certificate.path: "0644",
        certificate.key: "0600",
        trust.path: "0644",
    }


@pytest.mark.parametrize(
    ("damage", "expected"),
    [
        pytest.param(lambda cert: os.unlink(cert.key), {"key_matches": False}, id="key removed"),
        pytest.param(lambda cert: Path(cert.key).write_bytes(b"x"), {"key_matches": False}, id="key damaged"),
        pytest.param(lambda cert: os.unlink(cert.path), {"key_matches": True, "pem": None}, id="certificate removed"),
        pytest.param(
            lambda cert: Path(cert.path).write_bytes(b"\xff\xfe"), {"pem": "\ufffd\ufffd"}, id="certificate damaged"
        ),
    ],
)
def test_observation_of_missing_and_damaged_files(
    make: Make, tmp_path: Path, damage: Callable[[Any], None], expected: dict[str, Any]
) -> None:
    certificate = make()
    install(certificate, tmp_path, rekey=False)
    damage(certificate)
    result = _observe.observe()["certificates"][certificate.path]
    assert {name: result[name] for name in expected} == expected


@pytest.mark.parametrize(
    "record",
    [pytest.param("", id="empty"), pytest.param("[]", id="no mapping"), pytest.param('{"trust": null}', id="null")],
)
@pytest.mark.usefixtures("make")
def test_damaged_record_is_ignored(record: str) -> None:
    Path(_observe.RECORD).parent.mkdir()
    Path(_observe.RECORD).write_text(record)
    assert _observe.observe() == {"certificates": {}, "files": {}}
