"""The key of a renewer after the end of Ansible, with the real ssh-agent."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock import _ssh_key


class Connection(dict):
    transport, get_option, set_option = "ssh", dict.__getitem__, dict.__setitem__


@pytest.fixture
def key(tmp_path):
    subprocess.run(["ssh-keygen", "-q", "-N", "", "-C", "", "-t", "ed25519", "-f", tmp_path / "key"], check=True)
    return tmp_path / "key"


@pytest.mark.lab  # needs OpenSSH
def test_agent_of_the_run_is_replaced_for_the_block(key, monkeypatch):
    monkeypatch.setenv(_ssh_key.SOCKET, f"{_ansible.get_setting('DEFAULT_LOCAL_TMP')}/ssh_agent/gone")
    with _ssh_key.provide_key(connection := Connection(private_key=key.read_text())):
        subprocess.run(["ssh-add", "-T", connection["private_key_file"]], check=True)
        folder = Path(connection["private_key_file"]).parent
        assert [path.read_text().split() for path in folder.iterdir() if path.is_file()] == [
            key.with_suffix(".pub").read_text().split()
        ]
    assert (connection["private_key"], folder.exists()) == (None, False)


@pytest.mark.lab  # needs OpenSSH
def test_agent_of_the_user_stays(key, tmp_path, monkeypatch):
    monkeypatch.setenv(_ssh_key.SOCKET, str(tmp_path / "own"))
    with _ssh_key.provide_key(connection := Connection(private_key=key.read_text())):
        assert (os.environ[_ssh_key.SOCKET], Path(connection["private_key_file"]).exists()) == (
            str(tmp_path / "own"),
            True,
        )


def test_connection_without_such_a_key_is_not_changed():
    with _ssh_key.provide_key(connection := Connection(private_key_file="key")):
        assert connection == {"private_key_file": "key"}
