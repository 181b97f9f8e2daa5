"""Benchmark of the playbooks: make bench [INVENTORY=...] [ARGS="--fresh --bare 17"].

It compares a run without changes, and the preview of one flag, with `ansible all -m ping`, both with the default settings of Ansible.
Options add more measurements:

- --against measures these two runs with an earlier commit too, on the same cluster.
- --fresh replaces the hosts, and compares the installation of the cluster with that by bare.py.
- --upgrade measures an upgrade without draining nodes. --from sets the version to start from.
- --bare and --bare-upgrade compare these with another tool instead. Pass its command, or the seconds that it took.
- --rotate compares the playbook rotate_ca with the time that its restarts need.
- --probe sends requests through each node during the upgrade: ten reads and two writes per second.
"""

from __future__ import annotations

import argparse
import contextlib
import itertools
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tests.bench.commits import export_commit, read_cpu_seconds
from tests.cluster.api import connect
from tests.cluster.availability import UPGRADE_LOAD, run_probes

EVERYDAY_RUNS = {
    "no changes": [],
    "preview of a flag": ["--check", "--diff", '--extra-vars={"masters_api_server_flags": {"event-ttl": "2h"}}'],
}


@dataclass(frozen=True)
class Run:
    """One run of a playbook.

    Attributes:
        seconds: wall-clock time.
        changed: number of changed tasks on all hosts.
        modules: number of modules that ran on the busiest host.
        lines: number of lines that it printed.
        restart_seconds: the sum of the times from the stop of a component until it was ready again.
        cpu_seconds: the CPU time of the control node.
    """

    seconds: float
    changed: int
    modules: int
    lines: int = 0
    restart_seconds: float = 0
    cpu_seconds: float = 0


def changed_tasks(output: str) -> int:
    """Number of changed tasks on all hosts, from the output of ansible-playbook."""
    return sum(int(number) for number in re.findall(r"\bchanged=(\d+)", output))


def restart_seconds(output: str) -> float:
    return round(sum(map(float, re.findall(r"is ready again after ([\d.]+) s", output))), 1)


def most_modules(lines: Iterable[str]) -> int:
    """Number of modules on the busiest host, from the file that the callback count_executions writes."""
    hosts: list[Mapping[str, Any]] = [host for line in lines for host in json.loads(line)["hosts"].values()]
    return max((int(host["modules"]) for host in hosts), default=0)


@dataclass(frozen=True)
class Comparison:
    """A run, and the seconds that another tool needed for the same task."""

    name: str
    run: Run
    bare: float | None

    def __str__(self) -> str:
        ratio = f"  {self.run.seconds / self.bare:.2f} x bare ({self.bare:g} s)" if self.bare else ""
        return f"{self.name:<20} {self.run.seconds:7.2f} s  {self.run.modules} modules on the busiest host{ratio}"


def report(*, ping: float, comparisons: Iterable[Comparison], unchanged: Run) -> str:
    """The measurements as text."""
    lines = [f"ping                 {ping:7.2f} s", *map(str, comparisons)]
    changed = f"  {unchanged.changed} CHANGES" if unchanged.changed else ""
    lines.append(
        f"no changes           {unchanged.seconds:7.2f} s  {unchanged.modules} modules on the busiest host, {unchanged.lines} lines{changed}"
    )
    lines.append(f"no changes / ping    {unchanged.seconds / ping:7.2f}")
    return "\n".join(lines)


def timed(command: list[str], *, environment: Mapping[str, str] | None = None) -> tuple[float, str]:
    """Run a command. Return its wall-clock time and output. Exit if it fails."""
    started = time.perf_counter()
    done = subprocess.run(
        command, env={**os.environ, **(environment or {})}, capture_output=True, text=True, check=False
    )
    seconds = time.perf_counter() - started
    if done.returncode:
        sys.exit(f"{' '.join(command)} failed with {done.returncode}:\n{done.stdout}{done.stderr}")
    return seconds, done.stdout


def run_playbook(
    inventory: Path, name: str = "site", *options: str, collections: Path | None = None, **variables: str
) -> Run:
    """Run a playbook, and measure it. `collections` has another version than that of this checkout."""
    with tempfile.NamedTemporaryFile(encoding="utf-8", mode="r", suffix=".jsonl") as counts:
        environment = {
            "ANSIBLE_CALLBACKS_ENABLED": "quorate.kubernetes.count_executions",
            "ANSIBLE_NOCOLOR": "1",
            "QUORATE_EXECUTIONS_PATH": counts.name,
        }
        if collections:
            environment["ANSIBLE_COLLECTIONS_PATH"] = str(collections)
        extra_vars = [f"--extra-vars={variable}={value}" for variable, value in variables.items()]
        command = ["ansible-playbook", "-i", str(inventory), f"quorate.kubernetes.{name}", *options, *extra_vars]
        cpu_before = read_cpu_seconds()
        seconds, output = timed(command, environment=environment)
        cpu_seconds = read_cpu_seconds() - cpu_before
        modules = most_modules(Path(counts.name).read_text(encoding="utf-8").splitlines())
        # The callback that counts prints its report last.
        lines = output.partition("\nREMOTE EXECUTIONS")[0].count("\n")
        return Run(seconds, changed_tasks(output), modules, lines, restart_seconds(output), cpu_seconds)


def duration(bare: str | None, *, before: Callable[[], object] = lambda: None) -> float | None:
    """The time of another tool. `bare` is the number of seconds, or a command to measure after calling `before`."""
    if not bare:
        return None
    if re.fullmatch(r"[\d.]+", bare):
        return float(bare)
    before()
    return round(timed(shlex.split(bare))[0], 1)


@contextlib.contextmanager
def probe_nodes(inventory: Path) -> Iterator[None]:
    """Read ten times and write twice per second through the load balancer of each node. Print the failed requests."""
    listing = json.loads(timed(["ansible-inventory", "-i", str(inventory), "--list"])[1])
    addresses = {name: str(values["ansible_host"]) for name, values in listing["_meta"]["hostvars"].items()}
    nodes = sorted({name for group in ("masters", "workers") for name in listing.get(group, {}).get("hosts", [])})
    with run_probes(connect(inventory / "admin.kubeconfig"), addresses, nodes, **UPGRADE_LOAD) as probes:
        yield
    for name, probe in probes.items():
        result = probe.result
        print(
            f"{name}: {result.reads} reads, {len(result.acknowledged_writes)} writes, {len(result.retried)} failed once, "
            f"{len(result.failed)} failed, {len(result.lost)} lost, longest gap between two writes {result.longest_gap:.2f} s"
        )


def best(once: Callable[[], float], *, times: int) -> float:
    """The shortest of several measurements. Other load on the machine only makes them longer."""
    return min(once() for _time in range(times))


def measure_everyday_runs(
    inventory: Path, versions: Mapping[str, Path | None], *, times: int, variables: Mapping[str, str]
) -> dict[str, dict[str, Run]]:
    """Return the shortest of each run with each version. The versions take turns, so that they meet the same load."""
    shortest = {}
    for name, options in EVERYDAY_RUNS.items():
        runs: dict[str, list[Run]] = {version: [] for version in versions}
        for _time, version in itertools.product(range(times), versions):
            runs[version].append(run_playbook(inventory, "site", *options, collections=versions[version], **variables))
        shortest[name] = {version: min(runs[version], key=lambda run: run.seconds) for version in versions}
    return shortest


def report_everyday_runs(runs: Mapping[str, Mapping[str, Run]], *, ping: float) -> str:
    lines = []
    for name, by_version in runs.items():
        now = by_version["now"]
        for version, run in by_version.items():
            line = f"{name + ', ' + version:<30} {run.seconds:6.1f} s  {run.seconds / ping:5.1f} pings  {run.cpu_seconds:5.1f} s of CPU  {run.changed} changed"
            if run is not now:
                line += f"  now: {now.seconds / run.seconds:.2f} of its time, {now.cpu_seconds / run.cpu_seconds:.2f} of its CPU"
            lines.append(line)
    return "\n".join(lines)


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m tests.bench", description=__doc__)
    parser.add_argument("--inventory", type=Path, default=Path("inventories/lab"))
    parser.add_argument("--repeat", type=int, default=3, help="number of measurements, of which the shortest counts")
    parser.add_argument(
        "--fresh", action="store_true", help="replace the hosts, and measure the installation of the cluster"
    )
    parser.add_argument(
        "--bare",
        help="with --fresh: a command that installs the same cluster with another tool, or the seconds that it took",
    )
    parser.add_argument("--from", dest="start_version", help="with --fresh: the version of Kubernetes to install")
    parser.add_argument("--upgrade", help="measure the upgrade to this version of Kubernetes, without draining nodes")
    parser.add_argument(
        "--bare-upgrade",
        help="a command that runs the same upgrade with another tool after --bare, or the seconds that it took",
    )
    parser.add_argument("--against", help="an earlier commit, with which the everyday runs are compared")
    parser.add_argument("--rotate", action="store_true", help="measure a rotation of the CAs")
    parser.add_argument("--config", default="", help="an ansible.cfg to use instead of the defaults")
    parser.add_argument("--probe", action="store_true", help="read and write through each node during the upgrade")
    options = parser.parse_args()
    # Ansible takes no file that does not end with .cfg.
    with tempfile.NamedTemporaryFile(suffix=".cfg") as empty:
        os.environ.update(
            ANSIBLE_CONFIG=options.config or empty.name, ANSIBLE_COLLECTIONS_PATH=str(Path("collections").resolve())
        )
        measure(options)


def measure(options: argparse.Namespace) -> None:
    def replace_hosts() -> None:
        timed([sys.executable, "-m", "lab", "hosts", "--inventory", str(options.inventory), "--fresh"])

    baseline = shlex.join([sys.executable, "-m", "tests.bench.bare", str(options.inventory)]) if options.fresh else None
    bare, bare_upgrade = duration(options.bare or baseline, before=replace_hosts), duration(options.bare_upgrade)
    comparisons = []
    if options.fresh:
        replace_hosts()
        start_version = {"cluster_version": options.start_version} if options.start_version else {}
        comparisons.append(
            Comparison(
                "fresh cluster", run_playbook(options.inventory, cluster_start_empty="true", **start_version), bare
            )
        )
    target_version = {"cluster_version": options.upgrade} if options.upgrade else {}
    if target_version:
        with probe_nodes(options.inventory) if options.probe else contextlib.nullcontext():
            upgrade = run_playbook(options.inventory, "upgrade", upgrade_drain="false", **target_version)
        comparisons.append(Comparison("upgrade", upgrade, bare_upgrade))
    if options.rotate:
        rotation = run_playbook(options.inventory, "rotate_ca", rotate_ignore_outdated_clients="true", **target_version)
        comparisons.append(Comparison("rotation", rotation, rotation.restart_seconds))
    ping = ["ansible", "all", "-i", str(options.inventory), "-m", "ansible.builtin.ping"]
    timed(ping)  # opens the connections
    shortest = best(lambda: timed(ping)[0], times=options.repeat)
    with tempfile.TemporaryDirectory() as directory:
        versions: dict[str, Path | None] = {"now": None}
        if options.against:
            versions[options.against] = export_commit(options.against, Path(directory))
        runs = measure_everyday_runs(options.inventory, versions, times=options.repeat, variables=target_version)
    print(report(ping=shortest, comparisons=comparisons, unchanged=runs["no changes"]["now"]))
    print(report_everyday_runs(runs, ping=shortest))


if __name__ == "__main__":
    main()
