"""A connection that hands each module to the played hosts. They live in another process, so that their cost is not that of the control node."""

from __future__ import annotations

import os
import socket

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.connection import ConnectionBase

DOCUMENTATION = """
name: played
short_description: Reaches played hosts
description: [The variable QUORATE_PLAYED of the environment names the Unix socket on which they answer.]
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
        with socket.socket(socket.AF_UNIX) as hosts:
            hosts.connect(os.environ["QUORATE_PLAYED"])
            hosts.sendall(f"{self._play_context.remote_addr}\n".encode() + (in_data or b""))
            hosts.shutdown(socket.SHUT_WR)
            answer = hosts.makefile("rb").read()
        if not answer:
            raise AnsibleConnectionFailure("Connection timed out")
        return 0, answer, b""

    def put_file(self, in_path, out_path):
        pass

    def fetch_file(self, in_path, out_path):
        raise NotImplementedError

    def close(self):
        self._connected = False
