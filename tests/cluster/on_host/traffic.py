"""Ask a DNS server and an HTTP Service until standard input has a line or ends. Print the requests, failures and longest gap of each as JSON.

The arguments are the address of the DNS server, and the name and address of the Service. No request is repeated.
"""

import http.client
import json
import socket
import struct
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

SERVER, NAME, ADDRESS = sys.argv[1:]
LABELS = b"".join(bytes([len(label)]) + label.encode() for label in NAME.split("."))
QUERY = struct.pack("!6H", 1, 0x0100, 1, 0, 0, 0) + LABELS + struct.pack("!B2H", 0, 1, 1)
# As long as a resolver waits.
SECONDS = 5
PAUSE = 0.2
stop = threading.Event()


def resolve():
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.settimeout(SECONDS)
        client.connect((SERVER, 53))
        client.send(QUERY)
        if socket.inet_aton(ADDRESS) not in client.recv(512):
            raise OSError("the answer lacks the address")


def fetch():
    connection = http.client.HTTPConnection(ADDRESS, timeout=SECONDS)
    try:
        connection.request("GET", "/hostname")
        response = connection.getresponse()
        if response.status != 200 or not response.read():
            raise OSError(f"status {response.status} without a host name")
    finally:
        connection.close()


def repeat(ask):
    failures, times = [], [time.monotonic()]
    while True:
        try:
            ask()
            times.append(time.monotonic())
        except (OSError, http.client.HTTPException) as error:
            failures.append(f"{error!r} at {time.strftime('%T')}")
        if stop.wait(PAUSE):
            gap = max(later - earlier for earlier, later in zip(times, [*times[1:], time.monotonic()]))
            return {"requests": len(times) - 1 + len(failures), "failures": failures, "longest_gap": gap}


with ThreadPoolExecutor(2) as threads:
    running = {"DNS": threads.submit(repeat, resolve), "Service": threads.submit(repeat, fetch)}
    try:
        print(flush=True)
        sys.stdin.readline()
    finally:
        stop.set()
print(json.dumps({name: thread.result() for name, thread in running.items()}))
