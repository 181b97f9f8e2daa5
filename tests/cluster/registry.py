"""A registry on the control node, with TLS and usually a login."""

from __future__ import annotations

import contextlib
import re
import subprocess
import threading
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from .secrets import TEST_SECRET

# The control node, as the hosts of the lab see it.
ADDRESS = "192.168.77.1"
HOST = f"{ADDRESS}:5000"
USER = "nodes"
# From: mkpasswd --method=bcrypt --rounds=4
PASSWORD_HASH = "$2b$04$uxGW75/z6AINTDJcIrhk/usBmDZg2KIAjtLTkOycqrbZG6SILDYgS"
CONFIG = f"""\
version: 0.1
storage:
  filesystem: {{rootdirectory: images}}
http:
  addr: {HOST}
  tls: {{certificate: registry.crt, key: registry.pem}}
"""
LOGIN = "auth: {htpasswd: {realm: test, path: users}}\n"


@dataclass(frozen=True)
class Registry:
    """A registry that runs, with its files in a folder."""

    folder: Path

    def push(self, archive: Path, name: str) -> str:
        """Add an image from an archive. Returns its digest."""
        digest = self.folder / "digest"
        login = [f"--dest-cert-dir={self.folder}", f"--dest-creds={USER}:{TEST_SECRET}"]
        command = [
            "skopeo",
            "copy",
            "--retry-times=5",
            f"--digestfile={digest}",
            *login,
            f"docker-archive:{archive}",
            f"docker://{HOST}/{name}",
        ]
        subprocess.run(command, check=True, capture_output=True)
        return digest.read_text(encoding="ascii").strip()

    def requests(self) -> str:
        """The log with all requests."""
        return (self.folder / "log").read_text(encoding="utf-8")

    def as_mirror_of(self, *names: str) -> Mapping[str, Any]:
        """The variable container_runtime_registries with which nodes use it as a mirror of other registries."""
        certificate = (self.folder / "registry.crt").read_text(encoding="ascii")
        return {
            **{name: {"mirrors": [f"https://{HOST}"]} for name in names},
            HOST: {"ca": certificate, "username": USER, "password": TEST_SECRET},
        }


def create_certificate(folder: Path) -> None:
    name = ["-subj", "/CN=registry", "-addext", f"subjectAltName=IP:{ADDRESS}"]
    key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "registry.pem"]
    subprocess.run(
        ["openssl", "req", "-x509", "-days=1", *key, *name, "-out", "registry.crt"],
        cwd=folder,
        check=True,
        capture_output=True,
    )


@contextlib.contextmanager
def run_registry(folder: Path, *, login: bool = True) -> Iterator[Registry]:
    """Run a registry that stores everything in a folder. It keeps the certificate and the images of an earlier start."""
    if not (folder / "registry.crt").exists():
        create_certificate(folder)
    (folder / "users").write_text(f"{USER}:{PASSWORD_HASH}\n", encoding="ascii")
    (folder / "config.yml").write_text(CONFIG + (LOGIN if login else ""), encoding="ascii")
    command = ["docker-registry", "serve", "config.yml"]
    with (folder / "log").open("w") as log, subprocess.Popen(command, cwd=folder, stdout=log, stderr=log) as process:
        try:
            yield Registry(folder)
        finally:
            process.terminate()


def _read_address(log: Iterable[str]) -> str:
    for line in log:
        if found := re.search(r"listening on (127\.0\.0\.1:\d+)", line):
            return found[1]
    raise AssertionError("docker-registry ended before it listened")


@contextlib.contextmanager
def run_empty_registry(folder: Path) -> Iterator[str]:
    """Run a registry on loopback, without TLS and without a login. Yields its address."""
    folder.mkdir()
    settings = {
        "version": "0.1",
        "storage": {"filesystem": {"rootdirectory": str(folder)}},
        "http": {"addr": "127.0.0.1:0"},
    }
    (folder / "config.yml").write_text(
        yaml.safe_dump({**settings, "log": {"level": "info", "accesslog": {"disabled": True}}})
    )
    with subprocess.Popen(
        ["docker-registry", "serve", folder / "config.yml"], stderr=subprocess.PIPE, text=True
    ) as process:
        try:
            address = _read_address(process.stderr)
            threading.Thread(target=process.stderr.read, daemon=True).start()
            yield address
        finally:
            process.kill()
