"""Reads which module the connection plugin sends, and has a played host answer."""

from __future__ import annotations

import ast
import contextlib
import json
import socketserver
import tempfile
import threading
import traceback
from collections.abc import Callable, Iterator
from pathlib import Path

from tests import claims
from tests.bench.played.host import Host

ARGUMENTS = "ANSIBLE_MODULE_ARGS"
COMMANDS = ("boot_id", "shutdown")
"""The connection plugin sends these words for the commands of a reboot. Hosts answer them like modules."""
Watch = Callable[[str, str, dict, dict], bool]
"""Gets host, module, arguments and answer after each call. Returns whether the answer is held back."""


def call_of(program: str) -> tuple[str, dict]:
    """The module and its arguments, from the program that Ansible sends."""
    lines = [line for line in program.splitlines() if f'{{"{ARGUMENTS}"' in line or ".modules." in line]
    module = (
        next(line for line in lines if "mod_name=" in line or "module_fqn=" in line)
        .partition(".modules.")[2]
        .partition("'")[0]
    )
    text = next(line for line in lines if ARGUMENTS in line).partition("=")[2].strip(" ,")
    return module, json.loads(ast.literal_eval(text))[ARGUMENTS]


@contextlib.contextmanager
def serve(folder: Path, calls: list[tuple[str, str, dict]], watch: Watch) -> Iterator[str]:
    """Answer for the hosts of a folder, one call at a time. Yields the socket. Each call is added to the list."""

    hanging = []

    class Handler(socketserver.StreamRequestHandler):
        def handle(self):
            name, _newline, program = self.rfile.read().decode().partition("\n")
            host = Host(folder, name)
            if host.state.get("dead"):
                return
            if not program:
                # Ansible asks for its temporary folder.
                self.wfile.write(b"/root/.ansible/tmp/played")
                return
            if host.state.get("hangs"):
                self.hang()
                return
            if claims.is_script(program.encode()):
                self.wfile.write(
                    b"\n" if "sh" in host.state.get("fails", ()) else claims.run(program.encode(), root=host.root)
                )
                return
            try:
                module, arguments = (program, {}) if program in COMMANDS else call_of(program)
                calls.append((name, module, arguments))
                answer = host.answer(module, arguments)
                if watch(name, module, arguments, answer):
                    self.hang()
                    return
            except Exception:
                answer = {"failed": True, "msg": f"The played host cannot answer: {traceback.format_exc()}"}
            self.wfile.write(json.dumps(answer).encode())

        def hang(self):
            """The connection stays open, and other hosts go on answering."""
            hanging.append(self.request.dup())
            self.request.close()

    class Server(socketserver.UnixStreamServer):
        request_queue_size = 256

    with tempfile.TemporaryDirectory() as temporary, Server(f"{temporary}/socket", Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield f"{temporary}/socket"
        finally:
            server.shutdown()
            for connection in hanging:
                connection.close()
