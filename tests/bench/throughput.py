"""Throughput between two pods, with and without pod-firewall: make bench-throughput.

The nodes are network namespaces with real flanneld, so only the CPU limits the traffic.
"""

from __future__ import annotations

import argparse
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from tests.cluster.wait import wait_until
from tests.integration.network.harness import Node, two_nodes
from tests.integration.network.pod_firewall import run_unit

RECEIVE = """
import socket
server = socket.create_server(("", 5001))
buffer = bytearray(1 << 20)
print(flush=True)
while True:
    with server.accept()[0] as connection:
        while connection.recv_into(buffer):
            pass
"""
SEND = """
import socket, sys, time
block, sent = bytes(1 << 20), 0
with socket.create_connection((sys.argv[1], 5001)) as connection:
    began = time.monotonic()
    while time.monotonic() < began + 1:
        sent += connection.send(block)
    print(sent * 8 / (time.monotonic() - began) / 1e9)
"""
IN_POD = ["ip", "netns", "exec", "web", sys.executable, "-c"]


def measure(sender: Node, receiver: Node) -> float:
    """Return the Gbit/s of one TCP connection."""
    return float(subprocess.check_output([*sender.enter, *IN_POD, SEND, receiver.pods["web"][0]]))


def compare(sender: Node, receiver: Node, *, pairs: int) -> None:
    without_rules = []
    with_rules = []
    for _pair in range(pairs):
        without_rules.append(measure(sender, receiver))
        with run_unit(sender), run_unit(receiver):
            with_rules.append(measure(sender, receiver))
    ratios = [after / before for before, after in zip(without_rules, with_rules)]
    print(f"  without the rules: {statistics.median(without_rules):.2f} Gbit/s")
    print(f"  with the rules:    {statistics.median(with_rules):.2f} Gbit/s")
    print(f"  ratio:             {statistics.median(ratios):.3f}, from {min(ratios):.2f} to {max(ratios):.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--pairs", type=int, default=15, help="measurements of a second, with and without the rules")
    pairs = parser.parse_args().pairs
    with tempfile.TemporaryDirectory() as folder, two_nodes(Path(folder)) as (_switch, sender, receiver):
        wait_until("the pods have routes", lambda: sender.reaches("web", receiver.pods["web"][0]), within=30)
        receiver.start([*receiver.enter, *IN_POD, RECEIVE], stdout=subprocess.PIPE).stdout.readline()
        print("With segmentation offload:")
        compare(sender, receiver, pairs=pairs)
        sender.run("ip -netns web link set eth0 gso_max_segs 1")
        print("Without it, so that each packet passes the rules:")
        compare(sender, receiver, pairs=pairs)


if __name__ == "__main__":
    main()
