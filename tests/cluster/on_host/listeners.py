"""Print the TCP listeners of this host, and how each responds to plain HTTP, and to TLS without a client certificate."""

from __future__ import annotations

import json
import re
import socket
import ssl
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

TIMEOUT = 20.0
# The response of a Go server to plain HTTP on an HTTPS port.
HTTPS_PORT_RESPONSE = b"Client sent an HTTP request to an HTTPS server"


def connect_address(address: str) -> str:
    return {"0.0.0.0": "127.0.0.1", "*": "127.0.0.1", "[::]": "::1"}.get(address, address.strip("[]"))  # noqa: S104


def request(path: str) -> bytes:
    return f"GET {path} HTTP/1.0\r\nHost: localhost\r\n\r\n".encode()


def read_all(connection: socket.socket) -> bytes:
    parts = []
    while part := connection.recv(65536):
        parts.append(part)
    return b"".join(parts)


def plain_protocol(address: str, *, port: int, path: str) -> str:
    try:
        with socket.create_connection((address, port), timeout=TIMEOUT) as connection:
            connection.sendall(request(path))
            first = connection.recv(8)
            if not first.startswith(b"HTTP/"):
                return "other"
            return "other" if HTTPS_PORT_RESPONSE in (first + read_all(connection)) else "http"
    except OSError:
        return "other"


def tls_status(address: str, *, port: int, path: str, max_version: ssl.TLSVersion) -> str:
    """The HTTP status, `refused: REASON` if the server requires a client certificate, or `no tls`."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    context.set_ciphers("ALL:@SECLEVEL=0")
    context.minimum_version = ssl.TLSVersion.TLSv1
    context.maximum_version = max_version
    try:
        with socket.create_connection((address, port), timeout=TIMEOUT) as raw, context.wrap_socket(raw) as connection:
            connection.sendall(request(path))
            response = re.match(rb"HTTP/\S+ (\d+)", read_all(connection))
            return response.group(1).decode() if response else "closed"
    except ssl.SSLError as error:
        reason = error.reason or ""
        return f"refused: {reason}" if "ALERT" in reason else "no tls"
    except OSError as error:
        return f"closed: {error}"


def describe(line: str) -> dict[str, object]:
    words = line.split()
    # A socket that is bound to an interface has its name after the address, as in 127.0.0.53%lo:53.
    address, port = re.sub(r"%[^:]+", "", words[3]).rsplit(":", 1)
    process = re.search(r'"([^"]+)"', line)
    target, number, path = connect_address(address), int(port), sys.argv[1]
    return {
        "address": address,
        "port": number,
        "process": process.group(1) if process else "",
        "plain": plain_protocol(target, port=number, path=path),
        "tls": tls_status(target, port=number, path=path, max_version=ssl.TLSVersion.MAXIMUM_SUPPORTED),
        "old tls": tls_status(target, port=number, path=path, max_version=ssl.TLSVersion.TLSv1_1),
    }


lines = subprocess.run(["ss", "-Hltnp"], capture_output=True, text=True, check=True).stdout.splitlines()
with ThreadPoolExecutor(max_workers=8) as pool:
    json.dump(list(pool.map(describe, lines)), sys.stdout)
