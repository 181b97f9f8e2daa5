# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: lets a keeper log in after Ansible has ended, if the inventory has the key in ansible_private_key.

Ansible gives such a key to an SSH agent, and names it to ssh by a temporary file. At its end it deletes the file, and stops an agent that it has started.
"""

from __future__ import annotations

import contextlib
import os
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible

with contextlib.suppress(ImportError):  # _x509.py reports it.
    from cryptography.hazmat.primitives import serialization

SOCKET = "SSH_AUTH_SOCK"
KEY_SECONDS = 60
"""The agent forgets the key by itself, also if the keeper is killed."""


@contextlib.contextmanager
def own_key(connection: Any) -> Iterator[None]:
    """Make a connection independent of the run. It is of no use after the block."""
    with contextlib.ExitStack() as stack:
        # Without an agent, a shared connection may still work.
        with contextlib.suppress(OSError, subprocess.SubprocessError):
            if text := _option(connection, "private_key"):
                _take_over(connection, text, stack=stack)
        yield


def _take_over(connection: Any, text: str, *, stack: contextlib.ExitStack) -> None:
    key = serialization.load_ssh_private_key(text.encode(), _option(connection, "private_key_passphrase").encode() or None)
    folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
    (public := folder / "key.pub").write_bytes(
        key.public_key().public_bytes(serialization.Encoding.OpenSSH, serialization.PublicFormat.OpenSSH)
    )
    public.chmod(0o400)
    if Path(os.environ.get(SOCKET, "")).is_relative_to(_ansible.setting("DEFAULT_LOCAL_TMP")):
        private = key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.OpenSSH, serialization.NoEncryption())
        os.environ[SOCKET] = stack.enter_context(_agent(str(folder / "agent"), key=private))
    connection.set_option("private_key", None)
    connection.set_option("private_key_file", str(public))
    connection.set_option("ssh_extra_args", f"{_option(connection, 'ssh_extra_args')} -o IdentitiesOnly=yes")


@contextlib.contextmanager
def _agent(socket: str, *, key: bytes) -> Iterator[str]:
    """The key reaches no disk."""
    command = [_ansible.setting("SSH_AGENT_EXECUTABLE") or "ssh-agent", "-D", "-s", "-t", str(KEY_SECONDS), "-a", socket]
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE) as agent:
        try:
            if agent.stdout:
                agent.stdout.readline()  # it prints this once it listens
            subprocess.run(
                ["ssh-add", "-"], input=key, env={**os.environ, SOCKET: socket}, capture_output=True, timeout=KEY_SECONDS, check=True
            )
            yield socket
        finally:
            agent.terminate()


def _option(connection: Any, name: str) -> str:
    """Empty if the connection, or this version of Ansible, does not have it."""
    with contextlib.suppress(AnsibleError, KeyError):
        return str(connection.get_option(name) or "") if connection.transport == "ssh" else ""
    return ""
