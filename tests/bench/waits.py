"""Measures what the collection adds to waits that etcd requires: make bench-waits

Each figure is a ratio to a reference on the same machine.
"""

from __future__ import annotations

import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from tests.integration.etcd.harness import etcd_cluster
from tests.integration.etcd.test_member import add_learner, remove_member

# etcd accepts a membership change only after all voters have been connected for this time.
ETCD_SECONDS = 5


def seconds(action: Callable[[], object]) -> float:
    began = time.monotonic()
    action()
    return time.monotonic() - began


def membership_changes(folder: Path) -> Iterator[tuple[str, float]]:
    def ratio(change: Callable[..., dict[str, Any]], *arguments: Any, **options: Any) -> float:
        results = []
        needed = seconds(lambda: results.append(change(*arguments, **options)))
        assert results[0].get("changed"), results[0]
        return needed / ETCD_SECONDS

    with etcd_cluster(folder) as cluster:
        cluster.bootstrap("m1")
        for host in (cluster.host("m2"), cluster.host("m3")):
            yield f"add {host.name} / wait of etcd", ratio(add_learner, cluster, host)
            host.start(cluster=add_learner(cluster, host)["initial_cluster"])
            yield (
                f"promote {host.name} / wait of etcd",
                ratio(cluster.module, "etcd_member", name=host.name, members=["m1", "m2", "m3"]),
            )
        yield "remove m3 / wait of etcd", ratio(remove_member, cluster, cluster.host("m3"))


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        for name, value in membership_changes(Path(temporary)):
            print(f"{name:<52} {value:5.2f}", flush=True)
