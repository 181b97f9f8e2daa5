"""The root CA of a company, run with the openssl command."""

from __future__ import annotations

import datetime
import functools
import subprocess
import time
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509

NEW_KEY = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes")
CONFIG = """
[ca]
default_ca = root
[root]
database = {folder}/index.txt
new_certs_dir = {folder}
rand_serial = yes
default_md = sha256
default_days = 1000
policy = names
x509_extensions = extensions
[names]
organizationName = optional
commonName = supplied
[extensions]
basicConstraints = critical,CA:true,pathlen:{path_length}
keyUsage = critical,keyCertSign,cRLSign
subjectKeyIdentifier = hash
authorityKeyIdentifier = keyid
"""


def openssl(*arguments: object, text: str = "") -> str:
    command = ["openssl", *map(str, arguments)]
    return subprocess.run(command, input=text, capture_output=True, text=True, check=True).stdout


@functools.cache
def make_ca(name: str, *, days: int = 4000) -> str:
    """Return the certificate of a CA that signs nothing. It needs no openssl command."""
    key = _x509.make_key("ecdsa-p256")
    now = datetime.datetime.now(datetime.timezone.utc)
    return _x509.dump_bundle([_x509.make_authority(name, key, days=days, now=now)])


class CompanyRoot:
    def __init__(self, folder: Path, name: str = "example-root") -> None:
        self.certificate = folder / f"{name}.crt"
        self._key = folder / f"{name}.key"
        self._config = folder / f"{name}.cnf"
        if self.certificate.exists():
            return
        openssl(
            "req",
            "-x509",
            "-addext",
            "keyUsage=critical,keyCertSign,cRLSign",
            *NEW_KEY,
            "-days",
            4000,
            "-subj",
            f"/CN={name}",
            "-keyout",
            self._key,
            "-out",
            self.certificate,
        )

    def sign(self, request: str, *, path_length: int = 0, subject: str = "") -> str:
        """Return the certificate of an intermediate CA, without the root."""
        self._config.write_text(CONFIG.format(folder=self._config.parent, path_length=path_length))
        self._config.with_name("index.txt").write_text("")
        # Vault signs nothing in the first 30 seconds of a CA.
        start = time.strftime("%y%m%d%H%M%SZ", time.gmtime(time.time() - 600))
        options = ["-config", self._config, "-cert", self.certificate, "-keyfile", self._key, "-startdate", start]
        if subject:
            options += ["-subj", subject]
        return openssl("ca", "-batch", "-notext", "-in", "/dev/stdin", *options, text=request)

    def certify(self, directory: Path, *, path_length: int = 0) -> None:
        """Make the CA in a directory an intermediate."""
        request = openssl("req", "-new", "-key", directory / "ca.key", "-subj", f"/O=Example/CN={directory.name}")
        certificate = self.sign(request, path_length=path_length)
        (directory / "ca.crt").write_text(certificate + self.certificate.read_text())
        (directory / "trusted.crt").write_text(certificate)

    def issue(self, subject: str, *, name: str) -> Path:
        """Return a file with the key and a certificate for servers and clients. C(name) is like IP:192.0.2.1."""
        path = self.certificate.with_suffix(".issued.pem")
        extensions = ("-addext", f"subjectAltName={name}", "-addext", "basicConstraints=CA:false")
        issuer = ("-CA", self.certificate, "-CAkey", self._key)
        path.write_text(openssl("req", "-x509", *NEW_KEY, "-keyout", "-", "-subj", subject, *extensions, *issuer))
        return path
