"""Tests of the role pki on this machine, with a temporary /etc and /var/lib. openssl checks the certificates."""

from __future__ import annotations

import dataclasses
import hashlib
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
INVENTORY = (
    "all: {hosts: {m1: {ansible_connection: local, ansible_python_interpreter: '{{ ansible_playbook_python }}'}}}"
)
# Mount a copy of /etc and an empty /var/lib, which only the test sees. The role creates users in /etc.
ISOLATE = """
set -eu
mkdir "$0/private"
mount -t tmpfs tmpfs "$0/private"
cp -a /etc "$0/private/etc"
mount --bind "$0/private/etc" /etc
mount -t tmpfs tmpfs /var/lib
echo ready
read -r _
"""
PASSPHRASE = "correct horse"


@dataclasses.dataclass
class Machine:
    """This machine as both host and control node, in a separate mount namespace."""

    folder: Path
    pid: int
    runs: int = 0

    def run(self, *arguments: str, text: str = "") -> str:
        command = ["nsenter", "--mount", f"--target={self.pid}", *arguments]
        environment = {**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_FORCE_COLOR": "0"}
        done = subprocess.run(
            command, input=text, capture_output=True, text=True, check=False, cwd=ROOT, env=environment
        )
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def play(self, *arguments: str) -> str:
        self.runs += 1
        ansible = str(Path(sys.executable).parent / "ansible-playbook")
        playbook = str(Path(__file__).parent / "playbook.yml")
        extra_vars = {"run": self.runs, "inventory": self.folder, "pki_passphrase": PASSPHRASE}
        extra_vars["pki_break_glass_kubeconfig"] = f"{self.folder}/break-glass.kubeconfig"
        options = [f"--extra-vars={name}='{value}'" for name, value in extra_vars.items()]
        return self.run(ansible, "-i", str(self.folder / "hosts.yml"), playbook, "--diff", *options, *arguments)

    def written_files(self) -> set[str]:
        """All files that the role writes, with mode, owner and checksum."""
        paths = [
            "/etc/etcd",
            "/etc/kubernetes",
            "/var/lib/quorate",
            f"{self.folder}/pki",
            *map(str, self.folder.glob("*.kubeconfig")),
        ]
        script = 'for place; do [ ! -e "$place" ] || find "$place" -type f ! -name digests.json -printf "%m %u %p " -exec sha256sum {} +; done'
        return set(self.run("sh", "-c", script, "sh", *paths).splitlines())


@pytest.fixture(scope="module")
def machine(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    folder = tmp_path_factory.mktemp("inventory")
    (folder / "hosts.yml").write_text(INVENTORY)
    with subprocess.Popen(
        ["unshare", "--mount", "sh", "-c", ISOLATE, str(folder)],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    ) as process:
        assert process.stdout
        assert process.stdin
        assert process.stdout.readline() == "ready\n"
        yield Machine(folder, process.pid)
        process.stdin.close()


def changed(output: str) -> int:
    return sum(int(number) for number in re.findall(r"changed=(\d+)", output))


def planned(output: str) -> list[str]:
    return re.findall(r"^(?:make|renew|write|set|encrypt) .*", output, re.MULTILINE)


def certificates(machine: Machine) -> list[str]:
    found = machine.run("find", "/etc/etcd", "/etc/kubernetes", "-name", "*.crt", "!", "-name", "*ca*.crt").split()
    assert len(found) == 15
    return found


def text(machine: Machine, path: str) -> str:
    return machine.run("openssl", "x509", "-noout", "-text", "-nameopt", "oneline", "-in", path)


def test_check_mode_on_a_new_host(machine: Machine) -> None:
    output = machine.play("--check")
    assert machine.written_files() == set()
    assert len(planned(output)) == 18 + 15 + 5 + 2
    assert planned(machine.play()) == planned(output)


def test_second_run_changes_nothing(machine: Machine) -> None:
    before = machine.written_files()
    assert changed(machine.play()) == 0
    assert machine.written_files() == before


def test_no_secret_in_the_output(machine: Machine) -> None:
    output = machine.play("-vvv", "--extra-vars", "address=192.0.2.9")
    assert changed(output) > 0
    assert "PRIVATE KEY" not in output
    assert PASSPHRASE not in re.sub(r"--extra-vars=\S+|ansible-playbook.*", "", output)
    assert changed(machine.play()) > 0


def test_each_certificate_is_valid_and_has_its_own_key(machine: Machine) -> None:
    keys = set()
    for path in certificates(machine):
        found = text(machine, path)
        authority = re.search(r"Issuer: CN = (etcd|kubernetes|front-proxy)-ca-", found)
        assert authority, found
        bundle = {"etcd": "/etc/kubernetes/pki/etcd-ca.crt", "kubernetes": "/etc/kubernetes/pki/ca.crt"}
        bundle["front-proxy"] = "/etc/kubernetes/pki/front-proxy-ca.crt"
        purposes = [("TLS Web Server Authentication", "sslserver"), ("TLS Web Client Authentication", "sslclient")]
        for usage, purpose in purposes:
            if usage in found:
                machine.run(
                    "openssl", "verify", "-x509_strict", "-purpose", purpose, "-CAfile", bundle[authority[1]], path
                )
        public = machine.run("openssl", "x509", "-noout", "-pubkey", "-in", path)
        assert public == machine.run("openssl", "pkey", "-pubout", "-in", path.replace(".crt", ".key"))
        keys.add(hashlib.sha256(public.encode()).hexdigest())
    assert len(keys) == 15


NAMES = {
    "/etc/etcd/pki/server.crt": ("m1", "DNS:localhost, DNS:m1, IP Address:127.0.0.1, IP Address:192.0.2.1"),
    "/etc/etcd/pki/peer.crt": ("etcd-peer", "DNS:m1, IP Address:192.0.2.1"),
    "/etc/etcd/pki/operator.crt": ("root", ""),
    "/etc/kubernetes/kube-apiserver/serving.crt": (
        "kube-apiserver",
        "DNS:kubernetes, DNS:localhost, DNS:m1, IP Address:10.96.0.1, IP Address:127.0.0.1, IP Address:192.0.2.1",
    ),
    "/etc/kubernetes/kube-apiserver/etcd-client.crt": ("kube-apiserver", ""),
    "/etc/kubernetes/kubelet/client.crt": ("system:node:m1", ""),
    "/etc/kubernetes/kubelet/serving.crt": ("system:node:m1", "DNS:m1, IP Address:192.0.2.1"),
    "/etc/kubernetes/kube-proxy/pki/client.crt": ("system:kube-proxy:m1", ""),
}


@pytest.mark.parametrize("path", NAMES)
def test_subject_and_alternative_names(machine: Machine, path: str) -> None:
    found = text(machine, path)
    subject, names = NAMES[path]
    assert re.search(rf"Subject: .*CN = {subject}$", found, re.MULTILINE)
    assert (re.search(r"Alternative Name: \n\s+(.*)", found) or ["", ""])[1] == names


def test_owners_and_modes(machine: Machine) -> None:
    states = machine.run(
        "stat", "--format=%a %U %n", *certificates(machine), *[p[:-3] + "key" for p in certificates(machine)]
    )
    for line in states.splitlines():
        mode, owner, path = line.split()
        assert mode == ("600" if path.endswith(".key") else "644")
        folder = Path(path).parent.name
        own_user = folder.startswith("kube-") and folder != "kube-proxy"
        expected = folder if own_user else "etcd" if re.search("etcd/pki/(server|peer)", path) else "root"
        assert (path, owner) == (path, expected)


def test_ca_keys_are_encrypted_and_only_on_the_control_node(machine: Machine) -> None:
    assert (
        machine.run("sh", "-c", "grep -rlE 'ENCRYPTED PRIVATE KEY' /etc/etcd /etc/kubernetes /var/lib/quorate || true")
        == ""
    )
    for name in ("kubernetes", "etcd", "front_proxy"):
        opened = machine.run(
            "openssl",
            "pkey",
            "-noout",
            "-text",
            "-passin",
            f"pass:{PASSPHRASE}",
            "-in",
            f"{machine.folder}/pki/{name}/ca.key",
        )
        assert "prime256v1" in opened


def test_renewal_changes_only_the_certificate(machine: Machine) -> None:
    before = machine.written_files()
    machine.run("sh", "-c", "printf x > /etc/kubernetes/kubelet/client.crt")
    output = machine.play()
    assert planned(output) == ["renew /etc/kubernetes/kubelet/client.crt: it cannot be read"]
    # The key and its record are unchanged.
    assert [line for line in machine.written_files() - before if "kubelet/client.crt" not in line] == []
    assert changed(machine.play()) == 0


def test_missing_pki_directory_stops_the_run(machine: Machine) -> None:
    before = machine.written_files()
    (machine.folder / "pki").rename(machine.folder / "moved")
    with pytest.raises(AssertionError, match="Hosts have certificates of other CAs"):
        machine.play()
    assert not (machine.folder / "pki").exists()
    (machine.folder / "moved").rename(machine.folder / "pki")
    assert machine.written_files() == before


def test_node_with_the_longest_name_gets_its_certificates(machine: Machine) -> None:
    machine.play(f"--extra-vars=node={'n' * 49}")
    assert f"CN = kube-proxy:{'n' * 49}\n" in text(machine, "/etc/kubernetes/kube-proxy/pki/client.crt")
