"""CAs in a directory: creation, import, damage and loss, and the certificates that they sign."""

from __future__ import annotations

import base64
import datetime
import stat
import subprocess
from pathlib import Path
from typing import Any, Optional

import pytest
from cryptography import x509

from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _foreign_certificates,
)
from tests.certificates import build_certificate, distinguished_name
from tests.signing_program import write_program

NOW = datetime.datetime.now(tz=datetime.timezone.utc)


def maker(directory: Path, passphrase: str = "", *, days: int = 3650) -> _authority_apply.AuthorityMaker:
    settings = _authority_apply.AuthoritySettings(passphrase=passphrase, days=days, key_type="ecdsa-p256")
    return _authority_apply.AuthorityMaker(_authority.AuthorityStore(str(directory), passphrase), settings)


@pytest.fixture
def pki(tmp_path: Path) -> Path:
    maker(tmp_path / "pki").carry_out()
    return tmp_path / "pki"


def words(steps: list[_authority_apply.AuthorityStep], directory: Path) -> list[str]:
    return [step.description.replace(str(directory), "PKI") for step in steps]


def names(steps: list[_authority_apply.AuthorityStep], directory: Path) -> list[str]:
    return [sentence.split()[-1].removeprefix("PKI/") for sentence in words(steps, directory)]


def store(directory: Path, passphrase: str = "") -> _authority.AuthorityStore:
    return _authority.AuthorityStore(str(directory), passphrase)


def observed(authority_store: _authority.AuthorityStore, authority: str = "etcd") -> dict[str, Any]:
    pair = authority_store.issue(authority=authority, common_name="m1", organizations=[], minutes=60)
    return {f"/etc/{authority}.crt": {"pem": pair.certificate, "authority": authority}}


@pytest.mark.parametrize("days", [-1, 0, 1, 10**9])
def test_invalid_validity_period_is_an_error_before_a_key_is_created(tmp_path: Path, days: int) -> None:
    with pytest.raises(_authority.AuthorityError, match=f"would be valid for {days} days. Nothing was created"):
        maker(tmp_path / "pki", days=days).check()


# --- creation ----------------------------------------------------------------------------------------------------------


def test_missing_files_are_created_once(tmp_path: Path) -> None:
    directory = tmp_path / "pki"
    planned = words(maker(directory).plan(), directory)
    assert planned == words(maker(directory).carry_out(), directory)
    assert planned[0] == "make PKI (directory)"
    assert planned[-1] == "make PKI/encryption/keys.json"
    assert maker(directory).plan() == []
    assert maker(directory).check() == []
    assert maker(directory).carry_out() == []


def test_files_are_readable_only_for_their_owner(pki: Path) -> None:
    modes = {stat.S_IMODE(path.stat().st_mode) for path in pki.rglob("*") if path.is_file()}
    assert modes == {0o600}
    assert {stat.S_IMODE(path.stat().st_mode) for path in [pki, *pki.rglob("*")] if path.is_dir()} == {0o700}


def test_each_authority_has_its_own_key_and_subject(pki: Path) -> None:
    certificates = [store(pki).read_certificates(f"{name}/ca.crt")[0] for name in _model.AUTHORITIES]
    assert len({_x509.hash_public_key(certificate.public_key()) for certificate in certificates}) == 3
    assert len({certificate.subject for certificate in certificates}) == 3


@pytest.mark.parametrize("stop", range(18))
def test_creation_can_be_resumed_after_each_step(tmp_path: Path, stop: int) -> None:
    directory = tmp_path / "pki"
    for step in maker(directory).plan()[:stop]:
        step.do()
    before = {path: path.read_bytes() for path in directory.rglob("*") if path.is_file()}
    maker(directory).carry_out()
    assert {path: path.read_bytes() for path in before} == before
    assert maker(directory).plan() == []
    for authority in _model.AUTHORITIES:
        assert store(directory).load_signer(authority)


def test_passphrase_encrypts_all_secrets(tmp_path: Path) -> None:
    maker(tmp_path / "pki", "secret").carry_out()
    for name in ("kubernetes/ca.key", "etcd/ca.key", "front_proxy/ca.key", "service_account/signing.key"):
        assert b"BEGIN ENCRYPTED PRIVATE KEY" in (tmp_path / "pki" / name).read_bytes()
    assert (tmp_path / "pki/encryption/keys.json").read_bytes().startswith(b"$ANSIBLE_VAULT;")
    unlocked = store(tmp_path / "pki", "secret")
    assert unlocked.read_service_account_key().startswith("-----BEGIN PRIVATE KEY-----")
    assert len(base64.b64decode(unlocked.read_encryption_keys()[0]["secret"])) == 32


@pytest.mark.parametrize("passphrase", [pytest.param("", id="none"), pytest.param("other", id="wrong")])
def test_secrets_cannot_be_read_without_the_passphrase(tmp_path: Path, passphrase: str) -> None:
    maker(tmp_path / "pki", "secret").carry_out()
    locked = store(tmp_path / "pki", passphrase)
    for attempt in (locked.read_service_account_key, locked.read_encryption_keys, lambda: locked.load_signer("etcd")):
        with pytest.raises(_authority.AuthorityError, match="passphrase"):
            attempt()
    assert ["passphrase" in problem for problem in locked.problems()] == [True] * 5


def test_new_passphrase_encrypts_existing_secrets(pki: Path) -> None:
    key, secrets = store(pki).read_service_account_key(), store(pki).read_encryption_keys()
    done = maker(pki, "secret").carry_out()
    assert [sentence.split()[0] for sentence in words(done, pki)] == ["encrypt"] * 5
    assert (store(pki, "secret").read_service_account_key(), store(pki, "secret").read_encryption_keys()) == (
        key,
        secrets,
    )
    assert maker(pki, "secret").plan() == []


def test_wrong_file_modes_are_corrected(pki: Path) -> None:
    (pki / "etcd/ca.key").chmod(0o644)
    pki.chmod(0o755)
    assert words(maker(pki).carry_out(), pki) == ["set mode 0700 of PKI", "set mode 0600 of PKI/etcd/ca.key"]
    assert maker(pki).plan() == []


# --- signing -----------------------------------------------------------------------------------------------------------


def test_client_certificate_is_issued_without_files(pki: Path, tmp_path: Path) -> None:
    before = sorted(pki.rglob("*"))
    pair = store(pki).issue(authority="kubernetes", common_name="admin", organizations=["system:masters"], minutes=10)
    assert sorted(pki.rglob("*")) == before
    (tmp_path / "ca").write_text(pair.trusted)
    (tmp_path / "leaf").write_text(pair.certificate)
    verified = subprocess.run(
        ["openssl", "verify", "-purpose", "sslclient", "-CAfile", str(tmp_path / "ca"), str(tmp_path / "leaf")],
        check=False,
    )
    assert verified.returncode == 0
    content = _x509.read_content(pair.certificate, store(pki).read_known("kubernetes"))
    assert content is not None
    assert (content.common_name, content.organizations, content.usages) == ("admin", ("system:masters",), ("client",))
    remaining = content.not_after - datetime.datetime.now(tz=datetime.timezone.utc).timestamp()
    assert 0 < remaining <= 10 * 60
    assert content.public_key == _x509.hash_public_key(_x509.read_private_key(pair.key.encode()).public_key())


def test_intermediate_ca_is_trusted_and_part_of_the_chain(pki: Path) -> None:
    root_key, key = _x509.make_key("ecdsa-p256"), _x509.make_key("rsa-2048")
    root = _authority_certificate("root", root_key.public_key(), issuer="root", key=root_key)
    intermediate = _authority_certificate("intermediate", key.public_key(), issuer="root", key=root_key)
    (pki / "etcd/ca.crt").write_text(_x509.dump_bundle([intermediate, root]))
    (pki / "etcd/ca.key").write_bytes(_x509.dump_private_key(key))
    (pki / "etcd/trusted.crt").unlink()
    assert names(maker(pki).carry_out(), pki) == ["etcd/trusted.crt"]
    assert store(pki).read_trusted("etcd") == _x509.dump_bundle([intermediate])
    assert store(pki).read_chain("etcd") == _x509.dump_bundle([intermediate, root])
    assert store(pki).read_chain("kubernetes") == store(pki).read_trusted("kubernetes")
    assert maker(pki).check() == []
    pair = store(pki).issue(authority="etcd", common_name="m1", organizations=[], minutes=10)
    assert _x509.read_bundle(pair.certificate)[1:] == [intermediate]
    content, issuer = (
        _x509.read_content(pair.certificate, store(pki).read_known("etcd")),
        store(pki).read_issuer("etcd"),
    )
    assert content is not None
    assert issuer is not None
    assert (content.issuer, content.chain) == (issuer.fingerprint, issuer.chain)


def test_warning_for_an_intermediate_ca_without_its_root(pki: Path) -> None:
    root_key, key = _x509.make_key("ecdsa-p256"), _x509.make_key("ecdsa-p256")
    intermediate = _authority_certificate("intermediate", key.public_key(), issuer="root", key=root_key)
    (pki / "etcd/ca.crt").write_text(_x509.dump_bundle([intermediate]))
    (pki / "etcd/ca.key").write_bytes(_x509.dump_private_key(key))
    (pki / "etcd/trusted.crt").unlink()
    assert [warning for warning in maker(pki).check() if "The root certificate of the CA etcd is missing" in warning]


def _authority_certificate(
    name: str, public_key: Any, *, issuer: str, key: Any, days: float = 300, may_sign: bool = True
) -> x509.Certificate:
    return build_certificate(
        distinguished_name(name),
        public_key,
        issuer=distinguished_name(issuer),
        signing_key=key,
        validity=(NOW - datetime.timedelta(days=200), NOW + datetime.timedelta(days=days)),
        critical=[x509.BasicConstraints(may_sign, None)],
    )


@pytest.mark.parametrize(
    ("days", "may_sign", "own_key", "reason"),
    [
        pytest.param(-1, True, True, "expired on", id="expired"),
        pytest.param(100, False, True, "may not sign", id="not a CA"),
        pytest.param(100, True, False, "not the key of", id="key of another certificate"),
        pytest.param(100, True, None, "a certificate but no key", id="no key"),
    ],
)
def test_imported_authority_that_cannot_sign_is_an_error(
    pki: Path, days: int, may_sign: bool, own_key: Optional[bool], reason: str
) -> None:
    key = _x509.make_key("ecdsa-p256")
    imported = _authority_certificate(
        "imported", key.public_key(), issuer="imported", key=key, days=days, may_sign=may_sign
    )
    (pki / "etcd/ca.crt").write_text(_x509.dump_bundle([imported]))
    (pki / "etcd/trusted.crt").unlink()
    if own_key is None:
        (pki / "etcd/ca.key").unlink()
    elif own_key:
        (pki / "etcd/ca.key").write_bytes(_x509.dump_private_key(key))
    with pytest.raises(_authority.AuthorityError, match=reason):
        store(pki).issue(authority="etcd", common_name="m1", organizations=[], minutes=1)


@pytest.mark.parametrize("days", [-1, 0.5])
def test_authority_that_expires_within_a_day_is_an_error(pki: Path, days: float) -> None:
    key = _x509.make_key("ecdsa-p256")
    imported = _authority_certificate(
        "imported", key.public_key(), issuer="imported", key=key, days=days, may_sign=True
    )
    (pki / "etcd/ca.crt").write_text(_x509.dump_bundle([imported]))
    with pytest.raises(_authority.AuthorityError, match="expires within a day"):
        maker(pki).check()


def test_authority_without_a_key_is_accepted(pki: Path) -> None:
    (pki / "etcd/ca.key").unlink()
    assert maker(pki).plan() == []
    assert maker(pki).check() == []


def test_authority_missing_in_its_own_bundle_is_an_error(pki: Path) -> None:
    (pki / "etcd/trusted.crt").write_bytes((pki / "kubernetes/trusted.crt").read_bytes())
    with pytest.raises(_authority.AuthorityError, match="trusts none"):
        maker(pki).check()


def test_warning_for_an_authority_that_expires_soon(pki: Path) -> None:
    key = _x509.make_key("ecdsa-p256")
    imported = _authority_certificate("imported", key.public_key(), issuer="imported", key=key, days=30)
    (pki / "etcd/ca.crt").write_text(_x509.dump_bundle([imported]))
    (pki / "etcd/ca.key").write_bytes(_x509.dump_private_key(key))
    (pki / "etcd/trusted.crt").write_text(_x509.dump_bundle([imported]))
    assert [warning for warning in maker(pki).check() if "CA etcd" in warning and "Rotate it before" in warning]


@pytest.mark.parametrize("name", ["etcd/ca.crt", "etcd/ca.key", "service_account/signing.key", "encryption/keys.json"])
def test_problem_names_the_damaged_file(pki: Path, name: str) -> None:
    assert list(store(pki).problems()) == []
    (pki / name).write_bytes((pki / name).read_bytes()[:40])
    [problem] = store(pki).problems()
    assert name in problem


def test_damaged_bundle_is_an_error(pki: Path) -> None:
    (pki / "etcd/trusted.crt").write_bytes(b"damaged")
    with pytest.raises(_authority.AuthorityError, match=r"etcd/trusted.crt"):
        maker(pki).check()


# --- comparison with the hosts -----------------------------------------------------------------------------------------


def test_certificates_of_own_authorities_are_accepted(pki: Path) -> None:
    _foreign_certificates.refuse(store(pki), {"m1": observed(store(pki)), "m2": {}})


def test_certificates_of_a_former_authority_are_accepted(pki: Path, tmp_path: Path) -> None:
    maker(tmp_path / "before").carry_out()
    certificates = observed(store(tmp_path / "before"))
    (pki / "etcd/former.crt").write_bytes((tmp_path / "before/etcd/ca.crt").read_bytes())
    _foreign_certificates.refuse(store(pki), {"m1": certificates})


@pytest.mark.parametrize(
    ("lost", "reason"),
    [
        pytest.param(False, "etcd/ca.crt is CN=etcd-ca-", id="another authority"),
        pytest.param(True, "etcd/ca.crt is missing", id="authority lost"),
    ],
)
def test_certificate_of_a_foreign_authority_is_an_error(pki: Path, tmp_path: Path, lost: bool, reason: str) -> None:
    maker(tmp_path / "other").carry_out()
    certificates = observed(store(tmp_path / "other"))
    if lost:
        (pki / "etcd/ca.crt").unlink()
        (pki / "etcd/trusted.crt").unlink()
    with pytest.raises(_authority.AuthorityError) as error:
        _foreign_certificates.refuse(store(pki), {"m1": certificates, "m2": {}})
    other = store(tmp_path / "other").read_certificates("etcd/ca.crt")[0]
    assert f"m1: certificates of {_x509.describe_subject(other)}, but " in str(error.value)
    assert reason in str(error.value)


def test_unreadable_certificates_are_ignored(pki: Path) -> None:
    _foreign_certificates.refuse(
        store(pki), {"m1": {"/etc/x.crt": {"pem": "x", "authority": "etcd"}, "/etc/y.crt": {"pem": None}}}
    )


def test_no_authority_is_created_while_a_host_is_unreachable(tmp_path: Path) -> None:
    with pytest.raises(_authority.AuthorityError, match="m2 were not reached"):
        _authority_apply.refuse_lost_secrets(maker(tmp_path / "pki"), store(tmp_path / "pki"), {"m1": {}, "m2": None})


def test_authorities_may_be_created_for_fresh_hosts(tmp_path: Path) -> None:
    _authority_apply.refuse_lost_secrets(maker(tmp_path / "pki"), store(tmp_path / "pki"), {"m1": {}, "m2": {}})


@pytest.mark.parametrize("name", ["encryption/keys.json", "service_account/signing.key"])
def test_lost_secret_of_a_running_cluster_is_not_created_again(pki: Path, name: str) -> None:
    certificates = observed(store(pki), "kubernetes")
    (pki / name).unlink()
    with pytest.raises(_authority.AuthorityError, match=f"{name} is missing in"):
        _authority_apply.refuse_lost_secrets(maker(pki), store(pki), {"m1": certificates})


def test_error_without_the_library_cryptography(pki: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_x509, "HAS_LIBRARY", False)
    with pytest.raises(_authority.AuthorityError, match="version 42 or later of the Python library cryptography"):
        store(pki).issue(authority="etcd", common_name="m1", organizations=[], minutes=1)


def test_unreadable_directory_is_an_error(tmp_path: Path) -> None:
    (tmp_path / "etcd").write_text("a file instead of a directory")
    with pytest.raises(_authority.AuthorityError, match=r"Reading .*etcd/ca\.crt"):
        store(tmp_path).issue(authority="etcd", common_name="m1", organizations=[], minutes=1)


# --- signing with a program --------------------------------------------------------------------------------------------


def with_program(pki: Path, keys: Path, *, change: str = "") -> _authority.AuthorityStore:
    """CAs of which the CA etcd signs with a program instead of a key."""
    keys.mkdir()
    (pki / "etcd/ca.key").rename(keys / "etcd.key")
    write_program(pki / "etcd/sign", keys=keys, change=change)
    return store(pki)


def test_signer_that_has_lost_its_mode_is_not_taken_for_a_lost_key(pki: Path, tmp_path: Path) -> None:
    signing = with_program(pki, tmp_path / "keys")
    (pki / "etcd/sign").chmod(0o600)
    assert not signing.is_without_key("etcd")
    with pytest.raises(_authority.AuthorityError, match="chmod 700"):
        signing.issue(authority="etcd", common_name="root", organizations=[], minutes=10)
    (tmp_path / "keys/etcd.key").rename(pki / "etcd/ca.key")
    assert signing.issue(authority="etcd", common_name="root", organizations=[], minutes=10).certificate


def test_program_signs_instead_of_the_key(pki: Path, tmp_path: Path) -> None:
    signing = with_program(pki, tmp_path / "keys")
    assert maker(pki).check() == []
    signing.check_signer("etcd")
    subject = _x509.Subject(
        common_name="m1", organizations=["b", "a"], dns=["m1"], addresses=["192.0.2.1"], usages=("server", "client")
    )
    key = _x509.make_key("ecdsa-p256")
    content = _x509.read_content(
        signing.sign("etcd", subject, public_key=key.public_key(), life=datetime.timedelta(days=9)),
        signing.read_known("etcd"),
    )
    assert content
    assert (content.common_name, content.organizations, content.dns, content.addresses) == (
        "m1",
        ("a", "b"),
        ("m1",),
        ("192.0.2.1",),
    )
    assert signing.issue(authority="etcd", common_name="root", organizations=[], minutes=10).certificate


@pytest.mark.parametrize(
    ("change", "problem"),
    [
        pytest.param('request["common_name"] = "root"', "it has other names or usages", id="other common name"),
        pytest.param('request["dns"] = ["m9"]', "it has other names or usages", id="other DNS name"),
        pytest.param(
            'sys.exit("not allowed")', "did not sign a certificate for m1: not allowed", id="error with a message"
        ),
        pytest.param('print("hello"); sys.exit()', "it returned no certificate", id="output without a certificate"),
        pytest.param("sys.exit(3)", "it gives no reason", id="error without a message"),
    ],
)
def test_certificate_of_the_program_is_verified(pki: Path, tmp_path: Path, change: str, problem: str) -> None:
    signing = with_program(pki, tmp_path / "keys", change=change)
    with pytest.raises(_authority.AuthorityError, match=problem):
        signing.issue(authority="etcd", common_name="m1", organizations=[], minutes=10)
