"""docs/vault.md with a real Vault on loopback. Its commands run as written, and openssl checks the certificates."""

from __future__ import annotations

import dataclasses
import os
import re
import secrets
import subprocess
import textwrap
from collections.abc import Iterator
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.action import certificates
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _apply, _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import (
    _authority,
    _authority_apply,
    _rotation,
)
from lab import tools
from tests.cluster.ssh import free_port, is_listening
from tests.cluster.wait import wait_until
from tests.company_root import CompanyRoot, openssl

pytestmark = pytest.mark.long

ROOT = Path(__file__).resolve().parents[3]
SETTINGS = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")
CREATE, INSTALL, ALLOW, CREATE_NEXT, INSTALL_NEXT = re.findall(
    r"```sh\n(.*?) *```", (ROOT / "docs/vault.md").read_text(), re.DOTALL
)


@dataclasses.dataclass
class Company:
    folder: Path
    environment: dict[str, str]
    root: CompanyRoot

    def run(self, script: str) -> str:
        command = ["sh", "-ec", textwrap.dedent(script)]
        done = subprocess.run(
            command, cwd=self.folder, env=self.environment, capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, done.stderr
        return done.stdout

    def store(self) -> _authority.AuthorityStore:
        return _authority.AuthorityStore(str(self.folder / "inventory/pki"))

    def verify(self, chain: str, *options: str) -> None:
        (self.folder / "chain.pem").write_text(chain)
        path = self.folder / "chain.pem"
        openssl("verify", "-x509_strict", "-CAfile", self.root.certificate, "-untrusted", path, *options, path)

    def set_up(self) -> None:
        self.run(CREATE)
        for name in _model.AUTHORITIES:
            certificate = self.root.sign((self.folder / f"{name}.csr").read_text())
            (self.folder / f"{name}.crt").write_text(certificate + self.root.certificate.read_text())
        signer = (ROOT / "docs/examples/vault-sign.py").read_text()
        signer = signer.replace("https://vault.example.com:8200", self.environment["VAULT_ADDR"])
        (self.folder / "vault-sign.py").write_text(signer.replace("~/.vault-token", f"{self.folder}/token"))
        self.run(INSTALL)
        self.run(ALLOW)
        self.run("vault token create -policy=cluster-signer -field=token > token")
        _authority_apply.AuthorityMaker(self.store(), SETTINGS).carry_out()


@pytest.fixture(scope="module")
def company(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Company]:
    folder = tmp_path_factory.mktemp("vault")
    program, port, token = tools.find("vault", package="vault"), free_port(), secrets.token_hex()
    environment = {
        "PATH": f"{program.parent}:{os.environ['PATH']}",
        "HOME": str(folder),
        "VAULT_ADDR": f"http://127.0.0.1:{port}",
        "VAULT_TOKEN": token,
        "VAULT_DEV_ROOT_TOKEN_ID": token,
        "DBUS_SESSION_BUS_ADDRESS": "disabled:",
    }
    command = [program, "server", "-dev", f"-dev-listen-address=127.0.0.1:{port}", "-log-level=error"]
    with subprocess.Popen(command, env=environment, stdout=subprocess.DEVNULL) as server:
        try:
            # It writes this file once it is unsealed.
            wait_until("Vault", lambda: is_listening(port) and (folder / ".vault-token").exists(), within=120)
            found = Company(folder, environment, CompanyRoot(folder))
            found.set_up()
            yield found
        finally:
            server.kill()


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
    chain = certificates._sign(company.store(), certificate, dataclasses.asdict(request))["content"]
    company.verify(chain, *options)
    assert openssl("x509", "-noout", "-pubkey", text=chain) == openssl(
        "pkey", "-pubout", "-in", f"{certificate.key}.new"
    )


def test_rotation_creates_no_key_on_the_control_node(company: Company) -> None:
    def issue() -> str:
        return (
            company.store()
            .issue(authority="kubernetes", common_name="anna", organizations=["shop"], minutes=10)
            .certificate
        )

    company.run(CREATE_NEXT)
    (company.folder / "next.crt").write_text(company.root.sign((company.folder / "next.csr").read_text()))
    company.run(INSTALL_NEXT)
    for stage, issuer in zip(_rotation.STAGES, ("ca-1", "ca-2", "ca-2"), strict=True):
        assert _rotation.Rotation(company.store(), SETTINGS).carry_out(["kubernetes"], stage)
        chain = issue()
        company.verify(chain, "-purpose", "sslclient")
        assert issuer in openssl("x509", "-noout", "-issuer", text=chain)
    assert _authority_apply.AuthorityMaker(company.store(), SETTINGS).check() == []
    with_keys = [path for path in company.folder.glob("inventory/pki/*/*") if "PRIVATE KEY" in path.read_text()]
    assert [path.parent.name for path in with_keys] == ["service_account"]


def test_error_of_vault_is_shown(company: Company) -> None:
    token = company.folder / "token"
    valid = token.read_text()
    token.write_text("expired")
    try:
        with pytest.raises(_authority.AuthorityError, match=r"(?s)Vault answered 403.*permission denied"):
            company.store().issue(authority="etcd", common_name="root", organizations=[], minutes=10)
    finally:
        token.write_text(valid)
