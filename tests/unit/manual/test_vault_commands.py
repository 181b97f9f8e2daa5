"""The commands of the manual for Ansible Vault, which need no cluster."""

from __future__ import annotations

import os
import re
import sys
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _archive
from tests.manual.reader import VARIABLES, Reader


@pytest.fixture
def reader(tmp_path):
    directory = tmp_path / "cluster"
    directory.mkdir()
    shell = {
        "HOME": str(tmp_path),
        "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}",
        "ANSIBLE_CONFIG": str(directory / "ansible.cfg"),
    }
    return Reader(directory, {}, shell)


def test_encrypted_passphrase_replaces_the_plain_line(reader, tmp_path):
    (tmp_path / ".vault-password").write_text("password of the vault")
    output = reader.answering("pki_passphrase\nlong and secret").follow("encrypt-passphrase").output
    assert "long and secret" not in output
    encrypted = re.search(r"pki_passphrase: !vault \|\n( +\S+\n)+", output + "\n")
    reader.write(VARIABLES, encrypted[0])
    reader.write("inventory/hosts.yml", "all: {hosts: {m1: {}}}")
    reader.write(
        "check.yml", "[{hosts: m1, gather_facts: no, tasks: [assert: {that: pki_passphrase == 'long and secret'}]}]"
    )
    assert "ok=1" in reader.type("ansible-playbook check.yml").output


def test_archive_whose_passphrase_ends_with_white_space_opens(reader):
    passphrase = "of an earlier version "
    archive = _ansible.create_vault(passphrase).encrypt(_archive.pack({"etcd/ca.key": b"key"}))
    reader.write("20261121T120000Z.pki.vault", archive.decode())
    reader.write("passphrase", passphrase)
    reader.follow("open-old-archive")
    assert (reader.directory / "pki/etcd/ca.key").read_bytes() == b"key"
