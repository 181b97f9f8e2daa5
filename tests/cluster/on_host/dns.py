"""Ask a DNS server for the address of the Service kubernetes.

`SERVER udp` and `SERVER tcp` ask once. The exit code is 124 if nothing comes back.
`SERVER stream FILE` asks in three ways until the file exists, and prints the number of queries and the failures as JSON.
"""

import contextlib
import itertools
import json
import os
import socket
import struct
import sys
import time
from concurrent.futures import ThreadPoolExecutor

NAME = b"\x0akubernetes\x07default\x03svc\x07cluster\x05local\x00"
SERVER = (sys.argv[1], 53)
# As long as a resolver waits.
SECONDS = 5
LONGEST_STREAM = 900


def query(number):
    return struct.pack("!6H", number, 0x0100, 1, 0, 0, 0) + NAME + struct.pack("!2H", 1, 1)


def check(answer):
    if len(answer) < 12 or answer[3] & 0x0F or answer[6:8] == b"\0\0":
        raise OSError(f"no address in the answer {answer[:12].hex()}")


def udp(number):
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.connect(SERVER)
        exchange(client, number, SECONDS)


def exchange(client, number, seconds):
    client.settimeout(seconds)
    client.send(query(number))
    while (answer := client.recv(512))[:2] != query(number)[:2]:
        pass
    check(answer)


def tcp(number):
    with socket.create_connection(SERVER, SECONDS) as client, client.makefile("rb") as answer:
        client.sendall(struct.pack("!H", len(query(number))) + query(number))
        check(answer.read(int.from_bytes(answer.read(2), "big")))


def stream(stop):
    kept = socket.socket(type=socket.SOCK_DGRAM)
    kept.connect(SERVER)

    def open_socket(number):
        """Its entry of conntrack ties it to one pod. The answer that is under way when kube-proxy deletes this entry is lost."""
        with contextlib.suppress(socket.timeout):
            return exchange(kept, number, 0.2)
        return exchange(kept, number, SECONDS)

    def repeat(ask):
        failures, end = [], time.monotonic() + LONGEST_STREAM
        for number in itertools.count():
            if os.path.exists(stop) or time.monotonic() > end:
                break
            try:
                ask(number % 2**16)
            except OSError as error:
                failures.append(f"{time.strftime('%T')} {error}")
            time.sleep(0.05)
        return ask.__name__, {"queries": number, "failures": failures}

    with ThreadPoolExecutor(3) as threads:
        return dict(threads.map(repeat, (udp, tcp, open_socket)))


if sys.argv[2] == "stream":
    print(json.dumps(stream(sys.argv[3])))
else:
    try:
        {"udp": udp, "tcp": tcp}[sys.argv[2]](1)
    except socket.timeout:
        sys.exit(124)
