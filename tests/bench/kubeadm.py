"""Builds and upgrades the same hosts with kubeadm and with the collection: python -m tests.bench.kubeadm.

Both begin with empty hosts, get the same programs over SSH, and drain each node for the upgrade. The clock stops when all nodes and CoreDNS are ready.
kubeadm runs from a script, without Ansible. Making its packages and images does not count, because users download them.
"""

from __future__ import annotations

import argparse
import contextlib
import shutil
import statistics
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path

from lab import paths
from lab.kubeadm import cluster, software
from lab.versions import NEWEST, PREVIOUS
from tests.cluster.api import connect
from tests.cluster.lab_command import ROOT, run_lab_command
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.wait import wait_until
from tests.cluster.workload import is_ready

VERSIONS = {"build": PREVIOUS, "upgrade": NEWEST}


@contextlib.contextmanager
def empty_hosts(*files: str) -> Iterator[Path]:
    """Yield an inventory with these files of the scenario adopt."""
    source = ROOT / "molecule/adopt/inventory"
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(source / "group_vars", Path(folder, "group_vars"))
        for name in files:
            shutil.copy(source / name, folder)
        try:
            run_lab_command("hosts", f"--inventory={folder}", "--fresh")
            yield Path(folder)
        finally:
            run_lab_command("destroy", f"--inventory={folder}")


def is_complete(kubeconfig: Path, versions: Mapping[str, str]) -> bool:
    api = connect(kubeconfig)
    nodes = {
        (node["status"]["nodeInfo"]["kubeletVersion"], is_ready(node)) for node in api.get("/api/v1/nodes")["items"]
    }
    pods = api.get("/api/v1/pods", query={"labelSelector": "k8s-app=kube-dns"})["items"]
    staying = [pod for pod in pods if "deletionTimestamp" not in pod["metadata"]]
    dns = {(pod["spec"]["containers"][0]["image"].partition(":")[2], is_ready(pod)) for pod in staying}
    return (nodes, dns) == ({(f"v{versions['kubernetes']}", True)}, {(f"v{versions['coredns']}", True)})


def measure(tool: str, act: Callable[[str], None], kubeconfig: Path) -> dict[str, float]:
    def seconds_of(step: str) -> float:
        started = time.monotonic()
        act(step)
        wait_until("the nodes and CoreDNS", lambda: is_complete(kubeconfig, VERSIONS[step]), within=120)
        seconds = time.monotonic() - started
        print(f"{step} with {tool}: {seconds:.0f} s", flush=True)
        return seconds

    return {step: seconds_of(step) for step in VERSIONS}


def with_kubeadm() -> dict[str, float]:
    built = {step: software.ensure(paths.cache(), versions["kubernetes"]) for step, versions in VERSIONS.items()}
    with empty_hosts("hosts.yml", "balancer.yml") as inventory:
        target, kubeconfig = cluster.of_inventory(inventory, paths.cache()), inventory / "admin.kubeconfig"

        def act(step: str) -> None:
            (target.build if step == "build" else target.upgrade)(built[step])
            target.write_kubeconfig(kubeconfig)

        return measure("kubeadm", act, kubeconfig)


def with_collection() -> dict[str, float]:
    """It installs a load balancer on each node instead."""
    with empty_hosts("hosts.yml") as inventory:

        def act(step: str) -> None:
            version = f"--extra-vars=cluster_version={VERSIONS[step]['kubernetes']}"
            assert_ok(run_playbook("site" if step == "build" else "upgrade", version, inventory=inventory))

        return measure("the collection", act, inventory / "admin.kubeconfig")


def measure_pair(number: int) -> dict[str, float]:
    """Return the ratio of each step. The tools take turns to go first, so that neither always finds warm caches."""
    tools = (with_kubeadm, with_collection) if number % 2 else (with_collection, with_kubeadm)
    seconds = {tool: tool() for tool in tools}
    return {step: seconds[with_collection][step] / seconds[with_kubeadm][step] for step in VERSIONS}


def print_ratios(pairs: Sequence[Mapping[str, float]]) -> None:
    for step in VERSIONS:
        ratios = [pair[step] for pair in pairs]
        listed = ", ".join(f"{ratio:.2f}" for ratio in ratios)
        median = statistics.median(ratios)
        print(f"{step}: the collection takes {median:.2f} times as long as kubeadm (median of {listed})", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m tests.bench.kubeadm", description=__doc__)
    parser.add_argument("--pairs", type=int, default=3, help="how often each tool runs (default: 3)")
    count = parser.parse_args().pairs
    if count < 1:
        parser.error("--pairs must be at least 1")
    pairs = []
    for number in range(1, count + 1):
        print(f"Pair {number} of {count}", flush=True)
        pairs.append(measure_pair(number))
        print_ratios(pairs)


if __name__ == "__main__":
    main()
