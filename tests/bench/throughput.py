"""Throughput between two pods, with and without pod-firewall and pod-source-check: make bench-throughput.

pod-firewall runs in both measurements of pod-source-check.
The nodes are network namespaces with real flanneld, so only the CPU limits the traffic.
"""

from __future__ import annotations

import argparse
import contextlib
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

from tests.cluster.wait import wait_until
from tests.integration.network.harness import Node, two_nodes
from tests.integration.network.pod_firewall import run_source_check, run_unit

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

Unit = Callable[[Node], contextlib.AbstractContextManager[object]]


def measure(sender: Node, address: str) -> float:
    """Return the Gbit/s of one TCP connection."""
    return float(subprocess.check_output([*sender.enter, *IN_POD, SEND, address]))


def compare(sender: Node, address: str, *, unit: Unit, nodes: Sequence[Node], pairs: int) -> str:
    without_rules = []
    with_rules = []
    for _pair in range(pairs):
        without_rules.append(measure(sender, address))
        with contextlib.ExitStack() as units:
            for node in nodes:
                units.enter_context(unit(node))
            with_rules.append(measure(sender, address))
    ratios = [after / before for before, after in zip(without_rules, with_rules)]
    return (
        f"{statistics.median(without_rules):.2f} Gbit/s without, {statistics.median(with_rules):.2f} with; "
        f"ratio {statistics.median(ratios):.3f}, from {min(ratios):.2f} to {max(ratios):.2f}"
    )


def compare_units(sender: Node, receiver: Node, *, pairs: int) -> None:
    nodes = (sender, receiver)
    remote, local = receiver.pods["server"][0], sender.pods["server"][0]
    print("  pod-firewall, two nodes:    ", compare(sender, remote, unit=run_unit, nodes=nodes, pairs=pairs))
    with run_unit(sender), run_unit(receiver):
        for title, address in (("two nodes:", remote), ("one node: ", local)):
            result = compare(sender, address, unit=run_source_check, nodes=nodes, pairs=pairs)
            print(f"  pod-source-check, {title}", result)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--pairs", type=int, default=15, help="measurements of a second, with and without the rules")
    pairs = parser.parse_args().pairs
    with tempfile.TemporaryDirectory() as folder, two_nodes(Path(folder)) as (_switch, sender, receiver):
        for node in (sender, receiver):
            node.add_pod("server")
            command = [*node.enter, "ip", "netns", "exec", "server", sys.executable, "-c", RECEIVE]
            node.start(command, stdout=subprocess.PIPE).stdout.readline()
        wait_until("the pods have routes", lambda: sender.reaches("web", receiver.pods["server"][0]), within=30)
        print("With segmentation offload:")
        compare_units(sender, receiver, pairs=pairs)
        sender.run("ip -netns web link set eth0 gso_max_segs 1")
        print("Without it, so that each packet passes the rules:")
        compare_units(sender, receiver, pairs=pairs)


if __name__ == "__main__":
    main()
