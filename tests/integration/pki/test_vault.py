"""docs/certificates.md#keep-the-ca-keys-in-vault with a real Vault on loopback. Its commands run as written, and openssl checks the certificates."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _apply, _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _certificates_action
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _rotation,
)
from tests.company_root import openssl
from tests.vault import Company

pytestmark = pytest.mark.long

SETTINGS = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")


def open_store(company: Company) -> _authority.AuthorityStore:
    return _authority.AuthorityStore(str(company.folder / "inventory/pki"))


@pytest.fixture(scope="module")
def company(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Company]:
    with Company(tmp_path_factory.mktemp("vault")).run_vault() as result:
        result.set_up(_model.AUTHORITIES)
        _authority_apply.AuthorityMaker(open_store(result), SETTINGS).carry_out()
        yield result


@pytest.mark.parametrize(
    ("entry", "options"),
    [
        pytest.param(
            {
                "authority": "kubernetes",
                "common_name": "system:node:w1",
                "organizations": ["system:nodes", "b"],
                "usages": ["client"],
            },
            ["-purpose", "sslclient"],
            id="client with groups",
        ),
        pytest.param(
            {
                "authority": "etcd",
                "common_name": "m1",
                "dns": ["a.example"],
                "addresses": ["192.0.2.1", "2001:db8::1"],
                "usages": ["server", "client"],
            },
            ["-purpose", "sslserver", "-verify_hostname", "a.example", "-verify_ip", "2001:db8::1"],
            id="server",
        ),
        pytest.param(
            {
                "authority": "front_proxy",
                "common_name": "front-proxy-client",
                "usages": ["client"],
                "key_type": "rsa-2048",
                "days": 3000,
            },
            ["-purpose", "sslclient"],
            id="RSA, for longer than the CA",
        ),
    ],
)
def test_vault_signs_the_request_of_a_host(
    company: Company, tmp_path: Path, entry: dict[str, object], options: list[str]
) -> None:
    certificate = _model.parse_certificate({"path": str(tmp_path / "host.crt"), **entry})
    request = _apply.create_request(certificate, rekey=True)
    chain = _certificates_action._sign(open_store(company), certificate, dataclasses.asdict(request))["content"]
    company.verify(chain, *options)
    assert openssl("x509", "-noout", "-pubkey", text=chain) == openssl(
        "pkey", "-pubout", "-in", f"{certificate.key}.new"
    )


def test_rotation_creates_no_key_on_the_control_node(company: Company) -> None:
    def issue() -> str:
        return (
            open_store(company)
            .issue(authority="kubernetes", common_name="anna", organizations=["shop"], minutes=10)
            .certificate
        )

    company.provide_next_ca()
    for stage, issuer in zip(_rotation.STAGES, ("ca-1", "ca-2", "ca-2"), strict=True):
        assert _rotation.Rotation(open_store(company), SETTINGS).carry_out(["kubernetes"], stage)
        chain = issue()
        company.verify(chain, "-purpose", "sslclient")
        assert issuer in openssl("x509", "-noout", "-issuer", text=chain)
    assert _authority_apply.AuthorityMaker(open_store(company), SETTINGS).check() == []
    with_keys = [path for path in company.folder.glob("inventory/pki/*/*") if "PRIVATE KEY" in path.read_text()]
    assert [path.parent.name for path in with_keys] == ["service_account"]


def test_error_of_vault_is_shown(company: Company) -> None:
    token = company.folder / "token"
    valid = token.read_text()
    token.write_text("expired")
    try:
        with pytest.raises(_authority.AuthorityError, match=r"(?s)Vault answered 403.*permission denied"):
            open_store(company).issue(authority="etcd", common_name="root", organizations=[], minutes=10)
    finally:
        token.write_text(valid)
