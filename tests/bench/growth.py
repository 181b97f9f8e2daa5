"""Times playbooks at a usual size and at ten times that: make bench-growth [ARGS="--dimensions bytes history"].

It needs the cluster of `make cluster`, and leaves it without its test data. `make bench-scale` varies the hosts.
It rotates keys and CAs, and restores a snapshot. The preview of upgrade needs a cluster of the previous minor version.
"""

from __future__ import annotations

import argparse
import base64
import contextlib
import dataclasses
import itertools
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import Any

from lab import paths, platform, versions
from tests.bench.__main__ import timed
from tests.cluster.power import PowerSupply

NAMESPACE = "growth"
MASTERS = ("m1", "m2", "m3")
WORKER = "w2"
HISTORY = "/var/lib/quorate/history"
KUBECTL = paths.cache().artifacts / "kubernetes" / versions.CURRENT["kubernetes"] / platform.architecture() / "kubectl"

Manifest = dict[str, Any]


@dataclasses.dataclass(frozen=True)
class Cost:
    """The seconds of a run, and the peak MiB of its tasks on the hosts."""

    seconds: float
    memory: float = 0


def read_task_memory() -> float:
    """Return the most MiB that the processes below one sshd have, without the files that they map."""
    parents, names, sizes = {}, {}, {}
    for path in Path("/proc").glob("[0-9]*/status"):
        with contextlib.suppress(OSError):
            fields = dict(re.findall(r"(?m)^(\w+):\s+(\S+)", path.read_text()))
            pid = fields["Pid"]
            parents[pid], names[pid] = fields["PPid"], fields["Name"]
            sizes[pid] = (int(fields.get("RssAnon", 0)) + int(fields.get("RssShmem", 0))) / 1024
    totals: dict[str, float] = {}
    for pid, size in sizes.items():
        ancestors = [pid]
        while parents.get(ancestors[-1]) in names:
            ancestors.append(parents[ancestors[-1]])
        daemons = [ancestor for ancestor in ancestors if names[ancestor] == "sshd"]
        if daemons:
            totals[daemons[-1]] = totals.get(daemons[-1], 0) + size
    return max(totals.values(), default=0)


class Lab:
    """The cluster, with a directory for its backups."""

    def __init__(self, inventory: Path, directory: Path) -> None:
        self.inventory = inventory
        self.directory = directory
        self.snapshots = directory / "snapshots"
        self.output = ""

    def kubectl(self, *arguments: str) -> Cost:
        seconds, _output = timed([str(KUBECTL), f"--kubeconfig={self.inventory}/admin.kubeconfig", *arguments])
        return Cost(seconds)

    def run(self, playbook: str, *options: str, expected_code: int = 0, **variables: object) -> Cost:
        variables |= {
            "etcd_snapshot_destination": str(self.snapshots),
            "etcd_snapshot_destination_keep": 0,
            "pki_archive_directory": str(self.snapshots),
            "pki_archive_keep": 1000,
            "pki_archive_passphrase": "a passphrase of the benchmark",
        }
        command = ["ansible-playbook", f"--inventory={self.inventory}", f"quorate.kubernetes.{playbook}", *options]
        peaks, ended = [0.0], threading.Event()

        def watch() -> None:
            while not ended.wait(0.5):
                peaks.append(read_task_memory())

        threading.Thread(target=watch, daemon=True).start()
        began = time.monotonic()
        done = subprocess.run(
            [*command, f"--extra-vars={json.dumps(variables)}"], capture_output=True, text=True, check=False
        )
        ended.set()
        self.output = done.stdout + done.stderr
        if done.returncode != expected_code:
            sys.exit(f"{playbook} has ended with {done.returncode}:\n{self.output[-4000:]}")
        return Cost(time.monotonic() - began, max(peaks))

    def fill_namespace(self, manifests: Iterable[Manifest]) -> Cost:
        path = self.directory / "objects.json"
        with path.open("w") as file:
            for manifest in manifests:
                print(json.dumps(manifest), file=file)
        self.kubectl("create", "namespace", NAMESPACE)
        return self.kubectl("create", f"--namespace={NAMESPACE}", f"--filename={path}")

    def clear_namespace(self) -> None:
        self.kubectl("delete", "namespace", NAMESPACE, "--ignore-not-found")


def build_data(kind: str, *, count: int, size: int) -> Iterator[Manifest]:
    """Yield ConfigMaps or Secrets of random text."""
    for number in range(count):
        data = {"text": base64.encodebytes(os.urandom(size * 3 // 4)).decode()}
        field = "stringData" if kind == "Secret" else "data"
        yield {"apiVersion": "v1", "kind": kind, "metadata": {"name": f"data-{size}-{number}"}, field: data}


def build_deployments(count: int) -> Iterator[Manifest]:
    """Yield Deployments whose pod is never scheduled, because two cores cannot run hundreds."""
    for number in range(count):
        labels = {"app": f"web-{number}"}
        pod = {"schedulingGates": [{"name": "example.com/never"}], "containers": [{"name": "web", "image": "none"}]}
        spec = {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}
        yield {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": labels["app"]}, "spec": spec}


def measure_namespace(lab: Lab, *, count: int, size: int) -> Iterator[tuple[str, Cost]]:
    """Fill a namespace with ConfigMaps, back it up, delete it, and restore it."""
    yield "kubectl create", lab.fill_namespace(build_data("ConfigMap", count=count, size=size))
    for playbook in ("site", "status", "backup", "drill"):
        yield playbook, lab.run(playbook)
    lab.clear_namespace()
    yield "restore_objects, preview", lab.run("restore_objects", restore_objects_namespace=NAMESPACE, expected_code=2)
    [checksum] = set(re.findall(r"restore_objects_confirmed=(\w+)", lab.output))
    confirmation = {"restore_objects_namespace": NAMESPACE, "restore_objects_confirmed": checksum}
    yield "restore_objects, confirmed", lab.run("restore_objects", **confirmation)
    lab.clear_namespace()


def measure_objects(lab: Lab, count: int) -> Iterator[tuple[str, Cost]]:
    return measure_namespace(lab, count=count, size=1000)


def measure_bytes(lab: Lab, megabytes: int) -> Iterator[tuple[str, Cost]]:
    return measure_namespace(lab, count=2 * megabytes, size=500_000)


def measure_secrets(lab: Lab, megabytes: int) -> Iterator[tuple[str, Cost]]:
    """Let the objects and the bytes grow at once, because each of these runs takes minutes."""
    small = build_data("Secret", count=15 * megabytes, size=1000)
    large = build_data("Secret", count=2 * megabytes, size=500_000)
    lab.fill_namespace(itertools.chain(small, large))
    yield "rotate_keys", lab.run("rotate_keys", rotate_only="encryption")
    lab.run("backup")
    yield "restore", lab.run("restore", restore_snapshot="latest", restore_confirmed="kubernetes")
    lab.clear_namespace()


def measure_workloads(lab: Lab, count: int) -> Iterator[tuple[str, Cost]]:
    lab.fill_namespace(build_deployments(count))
    yield "upgrade, preview", lab.run("upgrade", "--check", cluster_version=versions.CURRENT["kubernetes"])
    with PowerSupply([WORKER]):
        yield "reboot of a worker", lab.run("reboot", f"--limit={WORKER}", reboot_all=True)
    yield "rotate_ca", lab.run("rotate_ca", rotate_only="kubernetes")
    lab.clear_namespace()


def measure_history(lab: Lab, runs: int) -> Iterator[tuple[str, Cost]]:
    """Repeat the largest record of each master under earlier names."""
    copy = f'for number in $(seq 1000 {999 + runs}); do cp "$(ls -S *.json | head -1)" 2000$number.json; done'
    for master in MASTERS:
        timed(["podman", "exec", master, "sh", "-c", f"cd {HISTORY} && {copy}"])
    yield "history", lab.run("history", cluster_history_length=runs)
    yield "status", lab.run("status")
    for master in MASTERS:
        timed(["podman", "exec", master, "sh", "-c", f"rm -f {HISTORY}/2000????.json"])


def measure_backups(lab: Lab, count: int) -> Iterator[tuple[str, Cost]]:
    """Repeat the files of one backup under earlier names."""
    shutil.rmtree(lab.snapshots, ignore_errors=True)
    lab.run("backup")
    for path in list(lab.snapshots.glob("20*")):
        for number in range(count):
            os.link(path, path.with_name(f"{1900 + number}{path.name[4:]}"))
    for playbook in ("status", "backup", "drill"):
        yield playbook, lab.run(playbook)


# Each with its usual size. The largest come last, because the database of etcd stays large.
DIMENSIONS: dict[str, tuple[Callable[[Lab, int], Iterator[tuple[str, Cost]]], int]] = {
    "history": (measure_history, 100),
    "backups": (measure_backups, 10),
    "workloads": (measure_workloads, 30),
    "objects": (measure_objects, 300),
    "bytes": (measure_bytes, 20),
    "secrets": (measure_secrets, 20),
}


def main() -> None:
    parser = argparse.ArgumentParser(prog="make bench-growth", description=__doc__)
    parser.add_argument("--inventory", type=Path, required=True)
    parser.add_argument("--dimensions", nargs="+", choices=list(DIMENSIONS), default=list(DIMENSIONS))
    options = parser.parse_args()
    print(f"{'dimension':<10}{'run':<28}{'s':>7}{'s at 10x':>10}{'ratio':>7}{'MiB':>7}{'MiB at 10x':>12}", flush=True)
    with tempfile.TemporaryDirectory() as directory:
        lab = Lab(options.inventory, Path(directory))
        lab.clear_namespace()
        for dimension in options.dimensions:
            measure, usual_size = DIMENSIONS[dimension]
            usual = dict(measure(lab, usual_size))
            for name, large in measure(lab, 10 * usual_size):
                small = usual[name]
                times = f"{small.seconds:7.1f}{large.seconds:10.1f}{large.seconds / small.seconds:7.1f}"
                print(f"{dimension:<10}{name:<28}{times}{small.memory:7.0f}{large.memory:12.0f}", flush=True)


if __name__ == "__main__":
    main()
