"""A company with a real Vault on loopback, which follows docs/certificates.md#keep-the-ca-keys-in-vault. The commands of the page run as written."""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path

from lab import tools
from tests.cluster.ssh import free_port, is_listening
from tests.cluster.wait import wait_until
from tests.company_root import CompanyRoot, openssl
from tests.manual.reader import blocks

DOCS = Path(__file__).resolve().parents[1] / "docs"
AUTHORITIES = ("kubernetes", "etcd", "front_proxy")


class Company:
    """Works in a directory that has `inventory`. Vault's data is there too, so a later process can go on."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.root = CompanyRoot(folder)
        port_file = folder / "vault.port"
        if not port_file.exists():
            port_file.write_text(str(free_port()))
        self._port = int(port_file.read_text())
        self._environment = {
            "PATH": f"{tools.find('vault', package='vault').parent}:{os.environ['PATH']}",
            "HOME": str(folder),
            "VAULT_ADDR": f"http://127.0.0.1:{self._port}",
            "DBUS_SESSION_BUS_ADDRESS": "disabled:",
        }

    def run(self, script: str) -> str:
        command = ["sh", "-ec", script]
        done = subprocess.run(
            command, cwd=self.folder, env=self._environment, capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, done.stderr
        return done.stdout

    def follow(self, name: str, authorities: Sequence[str] = AUTHORITIES) -> None:
        """Run the blocks of the page that have this mark, for these CAs."""
        for block in blocks(name):
            self.run(block.text.replace(" ".join(AUTHORITIES), " ".join(authorities)))

    @contextlib.contextmanager
    def run_vault(self) -> Iterator[Company]:
        config = {
            "storage": {"file": {"path": "vault"}},
            "listener": {"tcp": {"address": f"127.0.0.1:{self._port}", "tls_disable": True}},
            "disable_mlock": True,
        }
        (self.folder / "vault.json").write_text(json.dumps(config))
        command = ["vault", "server", "-config=vault.json", "-log-level=error"]
        with subprocess.Popen(command, cwd=self.folder, env=self._environment, stdout=subprocess.DEVNULL) as server:
            try:
                wait_until("Vault", lambda: is_listening(self._port), within=120)
                self._unseal()
                yield self
            finally:
                server.kill()

    def _unseal(self) -> None:
        path = self.folder / "vault-keys.json"
        if not path.exists():
            path.write_text(self.run("vault operator init -key-shares=1 -key-threshold=1 -format=json"))
        keys = json.loads(path.read_text())
        self._environment["VAULT_TOKEN"] = keys["root_token"]
        self.run(f"vault operator unseal {keys['unseal_keys_hex'][0]}")

    def set_up(self, authorities: Sequence[str]) -> None:
        """Put these CAs of a new cluster into Vault."""
        self.follow("vault-create", authorities)
        for name in authorities:
            certificate = self.root.sign((self.folder / f"{name}.csr").read_text())
            (self.folder / f"{name}.crt").write_text(certificate + self.root.certificate.read_text())
        signer = (DOCS / "examples/vault-sign.py").read_text()
        signer = signer.replace("https://vault.example.com:8200", self._environment["VAULT_ADDR"])
        (self.folder / "vault-sign.py").write_text(signer.replace("~/.vault-token", f"{self.folder}/token"))
        self.follow("vault-install", authorities)
        self.follow("vault-allow", authorities)
        self.run("vault token create -policy=cluster-signer -field=token > token")

    def provide_next_ca(self) -> None:
        """Prepare the rotation of the Kubernetes CA."""
        self.follow("vault-create-next")
        (self.folder / "next.crt").write_text(self.root.sign((self.folder / "next.csr").read_text()))
        self.follow("vault-install-next")

    def verify(self, chain: str, *options: str) -> None:
        """Fail unless the first certificate leads to the root."""
        path = self.folder / "chain.pem"
        path.write_text(chain)
        openssl("verify", "-x509_strict", "-CAfile", self.root.certificate, "-untrusted", path, *options, path)
