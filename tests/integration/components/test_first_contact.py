"""The first contact with a server, with real OpenSSH and sudo. A failure ends with its cause and with what helps."""

from __future__ import annotations

import os
import re
import shlex
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _ssh_login
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _authority_apply
from lab import paths
from tests.cluster.playbook import Run
from tests.cluster.ssh import ssh_command
from tests.manual.reader import Reader, blocks

from .harness import HERE, ROOT, lab

ADDRESS = "192.168.231.11"
PLAYBOOK = "ansible-playbook quorate.kubernetes."
CONNECTED = "the cluster is not built yet"
WITH_CALLBACKS = """\
[defaults]
callbacks_enabled = quorate.kubernetes.progress
stdout_callback = quorate.kubernetes.quiet
"""


@pytest.fixture(scope="module")
def address() -> Iterator[str]:
    """The address of a new host with the users of contact_accounts.sh."""
    inventory = f"--inventory={HERE / 'contact'}"
    lab("hosts", inventory, "--fresh")
    try:
        subprocess.run([*ssh_command(ADDRESS), "sh"], input=(HERE / "contact_accounts.sh").read_bytes(), check=True)
        yield ADDRESS
    finally:
        lab("destroy", inventory)


@pytest.fixture
def reader(address: str, tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch) -> Reader:
    """Has the defaults of SSH and Ansible, an empty known_hosts, no agent, and the inventory of a single node."""
    # A short path, because it has the sockets of ssh.
    home = tmp_path_factory.mktemp("home")
    for name in [name for name in os.environ if name.startswith(("ANSIBLE_", "SSH_"))]:
        monkeypatch.delenv(name)
    environment = {
        "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"),
        "ANSIBLE_CONFIG": str(home / "ansible.cfg"),
        "ANSIBLE_HOME": str(home / "ansible"),
        "ANSIBLE_SSH_CONTROL_PATH_DIR": str(home),
        # On a busy machine, sudo can take longer than the 10 seconds that Ansible waits.
        "ANSIBLE_TIMEOUT": "120",
        "PATH": os.pathsep.join([str(home / "bin"), str(Path(sys.executable).parent), os.environ["PATH"]]),
    }
    reader = Reader(home, real={}, environment=environment)
    reader.write("ansible.cfg", "")

    # ssh ignores HOME. This moves its files, and changes nothing else.
    reader.write("ssh_config", f"UserKnownHostsFile {home}/known_hosts\nIdentityFile {home}/key\n")
    command = shlex.join([str(shutil.which("ssh")), "-F", str(home / "ssh_config")])
    reader.write("bin/ssh", f'#!/bin/sh\nexec {command} "$@"\n')
    (home / "bin/ssh").chmod(0o755)
    shutil.copy(paths.cache().key, home / "key")

    hosts = {"hosts": {"m1": {"ansible_host": address}}}
    inventory = {"all": {"vars": {"ansible_user": "root"}}, "masters": hosts, "workers": {"hosts": {"m1": None}}}
    reader.write("inventory/hosts.yml", yaml.safe_dump(inventory))
    # No run of these tests may download anything.
    reader.set(artifacts_source="directory", artifacts_directory=str(home / "bin"))
    return reader


def last_lines(run: Run, count: int = 12) -> str:
    return "\n".join([line for line in run.output.splitlines() if line.strip()][-count:])


def find_command(run: Run, program: str) -> str:
    """The last command of this program that the run has printed on a line of its own."""
    return str(re.findall(rf"^ +(?:try: )?({program} .*)$", run.output, re.MULTILINE)[-1])


def answer(reader: Reader, text: str, commands: str, *, fails: bool = False) -> Run:
    """Run commands, and answer each question of OpenSSH with this text. Ansible's own ssh gets no answers."""
    reader.write("bin/answer", f"#!/bin/sh\necho {text}\n")
    (reader.directory / "bin/answer").chmod(0o755)
    script = f"export SSH_ASKPASS=answer SSH_ASKPASS_REQUIRE=force\n{commands}"
    return reader.type(script, fails=fails)


def trust(reader: Reader, address: str) -> None:
    reader.type(f"ssh-keyscan {address} >known_hosts")


def create_pki(reader: Reader) -> None:
    """With CAs on the control node, a run takes the cluster for an existing one."""
    store = _authority.AuthorityStore(str(reader.directory / "inventory/pki"))
    _authority_apply.AuthorityMaker(store, _authority_apply.AuthoritySettings("", 365, "ecdsa-p256")).carry_out()


def test_tutorial_with_the_defaults_of_ssh(reader: Reader, address: str) -> None:
    end = last_lines(reader.follow("preview", fails=True))
    assert "its SSH host key is not known" in end
    assert f"ssh -o StrictHostKeyChecking=ask root@{address} true" in end
    assert not (reader.directory / "known_hosts").exists()

    assert "pong" in reader.follow("host-keys").output
    assert CONNECTED in reader.type(f"{PLAYBOOK}status", fails=True).output


def test_changed_host_key_of_a_master_is_no_case_for_restore(reader: Reader, address: str) -> None:
    create_pki(reader)
    reader.write("ansible.cfg", WITH_CALLBACKS)
    reader.type(f'echo "{address} $(ssh-keygen -y -f key)" >known_hosts')
    reader.follow("host-keys", fails=True)

    run = reader.type("ansible-playbook -i inventory quorate.kubernetes.site", fails=True)
    assert "m1: its SSH host key has changed" in last_lines(run, 4)
    assert "No running master can confirm" in last_lines(run)
    assert "restore" not in run.output
    assert "instead of its directory: -i inventory/hosts.yml" in run.flat_output

    answer(reader, "yes", find_command(run, "ssh-keygen"))
    reader.type(f"ssh -o BatchMode=yes root@{address} true")


@pytest.mark.long
def test_command_of_status_stores_the_host_key(reader: Reader) -> None:
    reader.set(ansible_port=22)
    run = reader.type(f"{PLAYBOOK}status", fails=True)
    assert "m1 is unreachable: its SSH host key is not known" in run.output
    assert "ssh -o StrictHostKeyChecking=ask -p 22 root@" in last_lines(run, 5)
    answer(reader, "yes", find_command(run, "ssh"))
    assert CONNECTED in reader.type(f"{PLAYBOOK}status", fails=True).output


@pytest.mark.long
@pytest.mark.parametrize("source", ["page", "run"])
def test_key_with_a_passphrase(reader: Reader, address: str, source: str) -> None:
    trust(reader, address)
    reader.type("ssh-keygen -p -N passphrase -f key")
    if source == "page":
        # The key has a name of its own.
        [block] = blocks("ssh-agent")
        load_key = f"{block.text.strip()} key"
    else:
        run = reader.type(f"{PLAYBOOK}status", fails=True)
        assert "your key has a passphrase" in run.output
        load_key = find_command(run, "eval")
    commands = f"trap 'ssh-agent -k' EXIT\n{load_key}\nunset SSH_ASKPASS_REQUIRE\n{PLAYBOOK}status"
    assert CONNECTED in answer(reader, "passphrase", commands, fails=True).output


def with_sudo(user: str, **variables: str) -> dict[str, Any]:
    return {"ansible_user": user, "ansible_become": True, **variables}


@pytest.mark.long
@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        pytest.param({"ansible_user": "nobody"}, "refused the SSH login as nobody", id="wrong user"),
        pytest.param({"ansible_user": "admin"}, "Set ansible_become: true", id="not root"),
        pytest.param({"ansible_user": "cloud"}, "Set ansible_user: debian", id="cloud image"),
        pytest.param({"ansible_port": 2222}, "ssh -p 2222 root@", id="wrong port"),
        pytest.param(with_sudo("password"), "Add --ask-become-pass", id="no sudo password"),
        pytest.param(with_sudo("password", ansible_become_password="mistaken"), "refused the password", id="wrong one"),
        pytest.param(with_sudo("outsider", ansible_become_password="right"), "group sudo", id="not in sudoers"),
        pytest.param({"ansible_python_interpreter": "/opt/python3"}, "install --yes python3", id="no Python"),
    ],
)
def test_run_ends_with_the_remedy(reader: Reader, address: str, variables: dict[str, Any], expected: str) -> None:
    trust(reader, address)
    reader.set(**variables)
    assert expected in last_lines(reader.type(f"{PLAYBOOK}site", fails=True), 6)


@pytest.mark.long
def test_refusal_names_the_cause_of_a_host_that_the_run_went_on_without(reader: Reader, address: str) -> None:
    trust(reader, address)
    hosts = yaml.safe_load((reader.directory / "inventory/hosts.yml").read_text(encoding="utf-8"))
    hosts["workers"]["hosts"]["w1"] = {"ansible_host": address, "ansible_port": 2222, "node_address": "192.168.231.21"}
    reader.write("inventory/hosts.yml", yaml.safe_dump(hosts))
    end = last_lines(reader.follow("preview", fails=True), 16)
    assert f"ssh -p 2222 root@{address} true" in end
    assert "No changes are needed" not in end


@pytest.mark.parametrize(
    ("options", "name", "is_removed"),
    [
        pytest.param([], "m1", True, id="port 22"),
        pytest.param(["-p", "2222"], "[m1]:2222", True, id="other port"),
        pytest.param(["-p", "2222", "-o", "HostKeyAlias=alias"], "alias", True, id="alias"),
        pytest.param([], "bastion", False, id="name of another host"),
    ],
)
def test_only_the_key_of_the_host_itself_is_removed(
    tmp_path: Path, options: list[str], name: str, is_removed: bool
) -> None:
    """Nothing connects here."""
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", tmp_path / "key"], check=True)
    known_hosts = tmp_path / "known_hosts"
    known_hosts.write_text(f"{name} {(tmp_path / 'key.pub').read_text(encoding='utf-8')}", encoding="utf-8")
    login = _ssh_login.Login("m1", options=["-F", "none", "-o", f"UserKnownHostsFile={known_hosts}", *options])
    subprocess.run(["sh", "-c", login.format_key_removal(name)], check=True)
    assert (known_hosts.read_text(encoding="utf-8") == "") is is_removed
