# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: lets a lock renewer log in with ansible_private_key after Ansible has ended.

Ansible gives such a key to an SSH agent, and names it to ssh by a temporary file. At its end it deletes the file, and
stops an agent that it has started.
"""

from __future__ import annotations

import contextlib
import os
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ..._common import _ansible

with contextlib.suppress(ImportError):  # _x509.py reports it.
    from cryptography.hazmat.primitives import serialization

SOCKET = "SSH_AUTH_SOCK"
KEY_SECONDS = 60
"""The agent forgets the key after this time, also if the renewer is killed."""


@contextlib.contextmanager
def provide_key(connection: Any) -> Iterator[None]:
    """Make a connection independent of the files and the agent of the run. It is of no use after the block."""
    with contextlib.ExitStack() as cleanup:
        # Without an agent, a shared connection may still work.
        with contextlib.suppress(OSError, subprocess.SubprocessError):
            key_text = _ansible.get_ssh_option(connection, "private_key")
            if key_text:
                _configure_connection(connection, key_text, cleanup=cleanup)
        yield


def _configure_connection(connection: Any, key_text: str, *, cleanup: contextlib.ExitStack) -> None:
    passphrase = _ansible.get_ssh_option(connection, "private_key_passphrase")
    key = serialization.load_ssh_private_key(key_text.encode(), passphrase.encode() or None)
    directory = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    public_key = key.public_key().public_bytes(serialization.Encoding.OpenSSH, serialization.PublicFormat.OpenSSH)
    public_key_file = directory / "key.pub"
    public_key_file.write_bytes(public_key)
    public_key_file.chmod(0o400)

    if _ansible.is_own_ssh_agent(os.environ.get(SOCKET, "")):
        private_key = key.private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.OpenSSH, serialization.NoEncryption()
        )
        os.environ[SOCKET] = cleanup.enter_context(_run_agent(str(directory / "agent"), key=private_key))

    _ansible.use_key_file(connection, str(public_key_file))
    _ansible.add_ssh_arguments(connection, "-o IdentitiesOnly=yes")


@contextlib.contextmanager
def _run_agent(socket: str, *, key: bytes) -> Iterator[str]:
    """Run an SSH agent with this key during the block, and yield its socket. The key is written to no disk."""
    executable = _ansible.get_setting("SSH_AGENT_EXECUTABLE") or "ssh-agent"
    command = [executable, "-D", "-s", "-t", str(KEY_SECONDS), "-a", socket]
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE) as agent:
        try:
            if agent.stdout:
                agent.stdout.readline()  # it prints this once it listens
            subprocess.run(
                ["ssh-add", "-"],
                input=key,
                env={**os.environ, SOCKET: socket},
                capture_output=True,
                timeout=KEY_SECONDS,
                check=True,
            )
            yield socket
        finally:
            agent.terminate()
