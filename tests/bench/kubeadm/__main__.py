"""Compares a build, a patch release and a minor upgrade with kubeadm: python -m tests.bench.kubeadm. lab/README.md has the method."""

from __future__ import annotations

import argparse
import contextlib
import dataclasses
import json
import os
import tempfile
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

import yaml

from lab import inventory as lab_inventory
from lab import paths, podman, setup
from lab.inventory import Host
from lab.process import LabError
from lab.versions import COREDNS, minor
from tests.cluster.api import Api, connect
from tests.cluster.lab_command import ROOT, run_lab_command
from tests.cluster.wait import wait_until
from tests.cluster.workload import is_ready

from . import applications, line, stand_in
from .tools import KUBECONFIG, ROWS, TOOLS, Act, ensure_software, find_program

NETWORK = "192.168.77"
CONTROL_NODE = Host("control", f"{NETWORK}.2")
# Only kubeadm needs it. The collection installs a load balancer on each node.
BALANCER = Host("lb", f"{NETWORK}.10")


@dataclass(frozen=True)
class Result:
    """The figures of a row. Bytes are those of the control node."""

    seconds: float
    sent_bytes: int
    received_bytes: int
    pods: int = 0
    restarted_pods: int = 0
    requests: int = 0
    failures: dict[str, list[str]] = dataclasses.field(default_factory=dict)

    def __str__(self) -> str:
        text = f"{self.seconds:.0f} s, {self.sent_bytes / 1e6:.0f} MB sent, {self.received_bytes / 1e6:.0f} MB received"
        if not self.pods:
            return text
        failed = ", ".join(f"{name} {len(failures)}" for name, failures in self.failures.items())
        return (
            f"{text}, {self.restarted_pods} of {self.pods} pods restarted, failed of {self.requests} requests: {failed}"
        )


@contextlib.contextmanager
def empty_hosts(inventory: Path, groups: dict[str, Sequence[Host]]) -> Iterator[None]:
    """Write an inventory, and run its hosts during the block."""
    (inventory / "group_vars/all").mkdir(parents=True)
    (inventory / "group_vars/all/lab.yml").symlink_to(lab_inventory.SETTINGS)
    content = {
        group: {"hosts": {host.name: {"ansible_host": host.address} for host in hosts}}
        for group, hosts in groups.items()
    }
    (inventory / "hosts.yml").write_text(yaml.safe_dump(content), encoding="utf-8")
    try:
        run_lab_command("hosts", f"--inventory={inventory}", "--fresh")
        yield
    finally:
        run_lab_command("destroy", f"--inventory={inventory}")


def is_complete(api: Api, kubernetes: str) -> bool:
    """Whether all nodes and CoreDNS are ready with their versions, and the applications are ready."""
    nodes = {
        (node["status"]["nodeInfo"]["kubeletVersion"], is_ready(node)) for node in api.get("/api/v1/nodes")["items"]
    }
    pods = api.get("/api/v1/pods", query={"labelSelector": "k8s-app=kube-dns"})["items"]
    staying = [pod for pod in pods if "deletionTimestamp" not in pod["metadata"]]
    image = f":v{COREDNS[minor(kubernetes)]}"
    dns = {image in pod["spec"]["containers"][0]["image"] and is_ready(pod) for pod in staying}
    return nodes == {(f"v{kubernetes}", True)} and dns == {True} and applications.are_ready(api)


def measure_row(row: str, act: Act, kubeconfig: Path) -> Result:
    sent_before, received_before = line.count_bytes()
    started = time.monotonic()
    act(row)
    api = connect(kubeconfig)
    wait_until("the nodes, CoreDNS and the applications", lambda: is_complete(api, ROWS[row]), within=300, every=1)
    sent, received = line.count_bytes()
    return Result(time.monotonic() - started, sent - sent_before, received - received_before)


def measure_upgrade(row: str, act: Act, kubeconfig: Path, *, client: Host) -> Result:
    api = connect(kubeconfig)
    containers = applications.list_containers(api)
    with applications.clients(api, source=client) as traffic:
        result = measure_row(row, act, kubeconfig)
    return dataclasses.replace(
        result,
        pods=len(containers),
        restarted_pods=len(containers - applications.list_containers(api)),
        requests=sum(results["Service"]["requests"] for results in traffic.values()),
        failures={name: results["Service"]["failures"] for name, results in traffic.items()},
    )


def measure(tool: str, *, masters: list[Host], workers: list[Host], log: Path) -> Iterator[tuple[str, Result]]:
    """Take one cluster through all rows."""
    groups = {"masters": masters, "workers": workers, **({"balancer": [BALANCER]} if tool == "kubeadm" else {})}
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        inventory = folder / "inventory"
        kubeconfig = inventory / KUBECONFIG
        stack.enter_context(empty_hosts(inventory, groups))
        stack.enter_context(line.slow_line(CONTROL_NODE, etc_hosts=stand_in.ETC_HOSTS))
        act = stack.enter_context(TOOLS[tool](inventory, folder=folder, log=log))
        podman.parallel(lambda host: stand_in.introduce(host.address, folder=folder), [*masters, *workers])

        first, *upgrades = ROWS
        yield first, measure_row(first, act, kubeconfig)
        applications.deploy(connect(kubeconfig), workers=workers, archive=find_program(first, "agnhost", "agnhost.tar"))
        for row in upgrades:
            yield row, measure_upgrade(row, act, kubeconfig, client=masters[0])


def print_ratio(row: str, folder: Path) -> None:
    """Print the ratio of a row, if the folder has the results of both tools."""
    files = [folder / f"{tool}-{row}.json" for tool in ("collection", "kubeadm")]
    if all(file.exists() for file in files):
        ours, theirs = (json.loads(file.read_text(encoding="utf-8"))["seconds"] for file in files)
        print(f"{row}: the collection takes {ours / theirs:.2f} times as long as kubeadm", flush=True)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m tests.bench.kubeadm", description=__doc__)
    parser.add_argument("--masters", type=int, choices=(1, 3, 5), default=3, help="default: 3")
    parser.add_argument("--workers", type=int, choices=range(2, 51), default=10, metavar="2..50", help="default: 10")
    parser.add_argument(
        "--tools", nargs="*", choices=TOOLS, default=[*TOOLS], help="with none, it only builds the files"
    )
    parser.add_argument(
        "--results", type=Path, default=ROOT / ".cache/bench-kubeadm", help="the directory for figures and logs"
    )
    options = parser.parse_args()
    if os.geteuid() != 0:
        parser.error("it needs root, for the network namespace of the control node")
    return options


def main() -> None:
    options = parse_arguments()
    masters = [Host(f"m{number}", f"{NETWORK}.{10 + number}") for number in range(1, options.masters + 1)]
    workers = [Host(f"w{number}", f"{NETWORK}.{20 + number}") for number in range(1, options.workers + 1)]
    folder = options.results / f"{options.masters}-masters-{options.workers}-workers"
    folder.mkdir(parents=True, exist_ok=True)
    setup.install_missing((*line.PACKAGES, *stand_in.PACKAGES), cache=paths.cache())
    for row in ROWS:
        ensure_software(row)
    for tool in options.tools:
        for old in folder.glob(f"{tool}[-.]*"):
            old.unlink()
        log = folder / f"{tool}.log"
        print(f"{tool}: its output goes to {log}", flush=True)
        for row, result in measure(tool, masters=masters, workers=workers, log=log):
            print(f"{row} ({ROWS[row]}) with {tool}: {result}", flush=True)
            (folder / f"{tool}-{row}.json").write_text(json.dumps(dataclasses.asdict(result)), encoding="utf-8")
            print_ratio(row, folder)


if __name__ == "__main__":
    try:
        main()
    except LabError as error:
        raise SystemExit(str(error)) from error
