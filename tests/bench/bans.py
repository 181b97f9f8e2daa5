"""Measures the latency of the API with the bans of many removed hosts, as a ratio to that without bans: make bench-bans

Two real API servers get the same requests in turns, so other work on the machine slows down both. After each round
the other one has the bans.
"""

from __future__ import annotations

import argparse
import contextlib
import statistics
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _authorization
from tests.integration.api import harness
from tests.integration.api.test_expulsion import client, status

REMOVED_AT = "2027-01-01T00:00:00Z"
PATH = "/api/v1/namespaces/default/services/kubernetes"
"""One small object, so that the authorization is a large share of the time."""

PERCENTILES = (5, 50)
"""On a busy machine most requests wait for a processor, which hides a difference. The fastest ones do not."""


def name_host(number: int) -> str:
    return f"worker-{number:04}"


def set_bans(cluster: harness.Cluster, hosts: int) -> float:
    """Ban so many hosts. Return the seconds until the API server has loaded the file."""
    users = [user for number in range(hosts) for user in _authorization.get_node_users(name_host(number))]
    first = client(cluster, f"system:node:{name_host(0)}", "system:nodes")
    harness.authorization_file(cluster.folder, revocations=dict.fromkeys(users, REMOVED_AT))
    began = time.monotonic()
    harness.wait_for(lambda: status(first) == (500 if hosts else 200), description="the new bans", timeout=120)
    return time.monotonic() - began


def measure_in_turns(clients: Sequence[_client.Client], requests: int) -> list[list[float]]:
    """Return the seconds of each request, for each client."""
    samples: list[list[float]] = [[] for _one in clients]
    for number in range(requests):
        turns = list(zip(clients, samples, strict=True))
        for one, seconds in reversed(turns) if number % 2 else turns:
            began = time.perf_counter()
            one.get_text(PATH)
            seconds.append(time.perf_counter() - began)
    return samples


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bans", type=int, default=1000)
    parser.add_argument("--rounds", type=int, default=4)
    parser.add_argument("--requests", type=int, default=500)
    options = parser.parse_args()

    ratios: dict[int, list[float]] = {percentile: [] for percentile in PERCENTILES}
    with contextlib.ExitStack() as stack:
        folders = [Path(stack.enter_context(tempfile.TemporaryDirectory())) for _number in range(2)]
        clusters = [stack.enter_context(harness.start_cluster(folder)) for folder in folders]
        for _number in range(options.rounds):
            set_bans(clusters[0], 0)
            load_seconds = set_bans(clusters[1], options.bans)
            kubelets = [client(cluster, "system:node:stays", "system:nodes") for cluster in clusters]
            samples = measure_in_turns(kubelets, options.requests)
            print(f"{options.bans} bans were loaded in {load_seconds:.1f} s", flush=True)
            for percentile, found in ratios.items():
                without, with_bans = (statistics.quantiles(seconds, n=100)[percentile - 1] for seconds in samples)
                found.append(with_bans / without)
                print(f"  p{percentile}: {without * 1000:.2f} ms without, {with_bans * 1000:.2f} ms with", flush=True)
            clusters.reverse()
    for percentile, found in ratios.items():
        print(f"p{percentile}: median ratio {statistics.median(found):.2f}, from {min(found):.2f} to {max(found):.2f}")


if __name__ == "__main__":
    main()
