"""What the control node pays for large clusters: make bench-scale [ARGS="--workers 50 200 --runs unchanged status"].

The hosts are played, so no time of a host or of the network counts. Each run is compared with `ansible all -m ping` over the same connection.
"""

from __future__ import annotations

import argparse
import tempfile
from collections.abc import Callable
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from tests.bench.played.cluster import MINORS, Cluster, Run


def unchanged(cluster: Cluster) -> Run:
    run = cluster.playbook("site").ok()
    assert not run.changed, run.changed
    return run


def status(cluster: Cluster) -> Run:
    return cluster.playbook("status").ok()


def add(cluster: Cluster) -> Run:
    new = cluster.add_workers(10)
    run = cluster.playbook("site", f"--limit={','.join(new)}").ok()
    assert run.changed == new, run.changed
    return run


def upgrade(cluster: Cluster) -> Run:
    cluster.variables["cluster_version"] = _component_table.versions(MINORS[1])["kubernetes"]
    return cluster.playbook("upgrade").ok()


def reboot(cluster: Cluster) -> Run:
    return cluster.playbook("reboot", "--extra-vars=reboot_all=true").ok()


def rotate_keys(cluster: Cluster) -> Run:
    return cluster.playbook("rotate_keys", "--extra-vars=rotate_token_seconds=0").ok()


def rotate_ca(cluster: Cluster) -> Run:
    return cluster.playbook("rotate_ca").ok()


def restore(cluster: Cluster) -> Run:
    cluster.allow_backups()
    cluster.playbook("backup").ok()
    return cluster.playbook("restore", "--extra-vars=restore_snapshot=latest restore_confirmed=kubernetes").ok()


RUNS: dict[str, Callable[[Cluster], Run]] = {
    run.__name__: run for run in (unchanged, status, add, upgrade, reboot, rotate_keys, rotate_ca, restore)
}
HEADING = f"{'workers':>7} {'run':<12}{'wall s':>8}{'x ping':>8}{'CPU s':>8}{'x ping':>8}{'ms a host':>11}{'MiB':>7}"


def row(workers: int, name: str, run: Run, *, ping: Run) -> str:
    times = f"{run.seconds:8.1f}{run.seconds / ping.seconds:8.2f}{run.cpu:8.1f}{run.cpu / ping.cpu:8.2f}"
    return f"{workers:7} {name:<12}{times}{1000 * run.cpu / (workers + 3):11.0f}{run.memory:7.0f}"


def built(folder: Path, workers: int) -> Cluster:
    """The cluster of a folder. It is built, unless an earlier call has done that."""
    cluster, done = Cluster(folder), folder / "built"
    if done.exists():
        cluster.add_workers(workers)
    else:
        cluster.build(workers)
        done.touch()
    return cluster


def main() -> None:
    parser = argparse.ArgumentParser(prog="make bench-scale", description=__doc__)
    parser.add_argument(
        "--workers", type=int, nargs="+", default=[50, 200, 2000], help="the sizes, each with three masters"
    )
    parser.add_argument(
        "--runs", nargs="+", choices=list(RUNS), default=list(RUNS), help="add is site --limit for 10 new workers"
    )
    parser.add_argument(
        "--keep", type=Path, metavar="FOLDER", help="build the clusters there, and use them again at the next call"
    )
    options = parser.parse_args()
    print(HEADING, flush=True)
    for workers in options.workers:
        with tempfile.TemporaryDirectory() as folder:
            cluster = built((options.keep or Path(folder)).resolve() / str(workers), workers).copy(Path(folder, "copy"))
            ping = cluster.ping().ok()
            print(row(workers, "ping", ping, ping=ping), flush=True)
            for name in (name for name in RUNS if name in options.runs):
                print(row(workers, name, RUNS[name](cluster), ping=ping), flush=True)


if __name__ == "__main__":
    main()
