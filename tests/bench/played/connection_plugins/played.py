"""A connection that hands each module to the played hosts. They live in another process, so that their cost is not that of the control node."""

from __future__ import annotations

import os
import re
import shutil
import socket
from pathlib import Path

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.connection import ConnectionBase

DOCUMENTATION = """
name: played
short_description: Reaches played hosts
description: ["In the environment, QUORATE_PLAYED names the Unix socket on which they answer, and QUORATE_PLAYED_HOSTS their folder."]
author: quorate.kubernetes contributors
extends_documentation_fragment: [connection_pipelining]
"""


class Connection(ConnectionBase):
    transport = "played"
    has_pipelining = True
    always_pipeline_modules = True

    def _connect(self):
        self._connected = True
        return self

    def exec_command(self, cmd, in_data=None, sudoable=True):  # noqa: ARG002 - the interface
        if part := re.search(r"dd of=(\S+) bs=1M seek=(\d+)", cmd):
            (path := self._on_host(part[1])).parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes((path.read_bytes()[: int(part[2]) << 20] if path.exists() else b"") + in_data)
            return 0, b"", b""
        if command := re.search(r"boot_id|shutdown", cmd):
            in_data = command[0].encode()
        with socket.socket(socket.AF_UNIX) as hosts:
            hosts.connect(os.environ["QUORATE_PLAYED"])
            hosts.sendall(f"{self._play_context.remote_addr}\n".encode() + (in_data or b""))
            hosts.shutdown(socket.SHUT_WR)
            answer = hosts.makefile("rb").read()
        if not answer:
            raise AnsibleConnectionFailure("Connection timed out")
        return 0, answer, b""

    def put_file(self, in_path, out_path):
        self._on_host(out_path).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(in_path, self._on_host(out_path))

    def fetch_file(self, in_path, out_path):
        shutil.copyfile(self._on_host(in_path), out_path)

    def _on_host(self, path):
        return Path(os.environ["QUORATE_PLAYED_HOSTS"], self._play_context.remote_addr, str(path).lstrip("/"))

    def close(self):
        self._connected = False
