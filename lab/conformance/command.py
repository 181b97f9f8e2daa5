# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command 'python3 -m lab conformance'."""

from __future__ import annotations

import argparse
import contextlib
import hashlib
import re
import signal
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

from .. import inventory, platform, podman
from ..inventory import Host
from ..paths import Cache
from ..process import LabError, last_lines, locked, print_status
from ..versions import DEFAULT
from . import focus, hosts, images, registry, results, suite
from .build import Build
from .cluster import Cluster

POLL_SECONDS = 5


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--inventory", type=Path, required=True, help="inventory of a running cluster of the lab")
    parser.add_argument(
        "--focus", default="conformance", help=f"{', '.join(focus.NAMED)}, or a regular expression for names of tests"
    )
    parser.add_argument("--postpone", metavar="REGEX", help="leave these tests for a later run")
    parser.add_argument("--processes", type=int, default=8, help="how many tests run at once")
    parser.add_argument(
        "--repeat",
        nargs="+",
        default=[],
        choices=(results.FAILED, results.SKIPPED, results.PASSED),
        help="also run tests with this result",
    )
    parser.add_argument(
        "--results", type=Path, metavar="FOLDER", help="by default, each inventory has its own folder in the cache"
    )
    parser.add_argument("--list", action="store_true", help="only print the tests with their saved results")


def run(options: argparse.Namespace, cache: Cache) -> None:
    if options.processes < 1:
        raise LabError(f"cannot run the tests in {options.processes} processes; use at least 1")
    chosen = focus.parse(options.focus)
    postponed = options.postpone and focus.parse(options.postpone).pattern
    path = options.inventory.resolve()
    lab_hosts = _running_hosts(path)
    build, cluster = _connect(path, cache)
    default_folder = cache.root / "conformance" / f"{path.name}-{hashlib.sha256(bytes(path)).hexdigest()[:8]}"
    folder = (options.results or default_folder).resolve() / build.version
    names = focus.select(suite.names(build), chosen)
    unsupported = {name: results.Result(results.SKIPPED, reason) for name, reason in focus.unsupported(names).items()}
    print_status(f"{len(names)} tests of Kubernetes {build.version}; results: {folder}")
    if options.list:
        saved = results.read(folder, names) | unsupported
        print_status(
            "\n".join([*(f"{result.state:8} {name}" for name, result in saved.items()), "", results.summary(saved)])
        )
        return
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.default_int_handler)
    with locked(cache.lab / "conformance.lock", purpose="running end-to-end tests"):
        remaining = results.remaining(results.read(folder, names), repeat=options.repeat)
        tests = [
            name for name in remaining if name not in unsupported and not (postponed and re.search(postponed, name))
        ]
        try:
            if tests:
                with _prepared(cluster, lab_hosts=lab_hosts, build=build, chosen=chosen):
                    _run_tests(tests, build=build, cluster=cluster, processes=options.processes, folder=folder)
        finally:
            saved = results.read(folder, names) | unsupported
            print_status(results.summary(saved))
    if not results.is_success(saved):
        raise LabError(
            "not all tests have passed. Another run resumes; with --repeat failed, it also repeats the failed tests"
        )


def _running_hosts(path: Path) -> list[Host]:
    """The running hosts of an inventory. They have to belong to the lab, because the tests evict pods and change the whole cluster."""
    wanted = inventory.read(path)
    running = {
        container.host for container in podman.existing() if container.running and container.inventory == str(path)
    }
    if running.isdisjoint(wanted):
        names = ", ".join(host.name for host in wanted)
        raise LabError(f"cannot run the tests: the lab does not run {names}; run 'make cluster INVENTORY={path}' first")
    return [host for host in wanted if host in running]


def _connect(path: Path, cache: Cache) -> tuple[Build, Cluster]:
    """The tests for the version of the cluster, and the cluster with a kubectl of this version."""
    kubeconfig = (path if path.is_dir() else path.parent) / "admin.kubeconfig"
    if not kubeconfig.exists():
        raise LabError(f"cannot run the tests: {kubeconfig} does not exist; run 'make cluster INVENTORY={path}' first")

    def cluster(version: str) -> Cluster:
        return Cluster(kubectl=images.artifact(Build(cache, version), "kubernetes") / "kubectl", kubeconfig=kubeconfig)

    version = cluster(DEFAULT["kubernetes"]).version()
    return Build(cache, version), cluster(version)


@contextlib.contextmanager
def _prepared(cluster: Cluster, *, lab_hosts: Sequence[Host], build: Build, chosen: focus.Focus) -> Iterator[None]:
    nodes, architecture = cluster.nodes(), platform.architecture()
    if foreign := [node.name for node in nodes if node.architecture != architecture]:
        raise LabError(
            f"cannot run the tests on {', '.join(foreign)}: the lab builds their images only for {architecture}"
        )
    if unknown := [
        node.name for node in nodes if not node.pod_networks or node.name not in {host.name for host in lab_hosts}
    ]:
        raise LabError(
            f"cannot run the tests on {', '.join(unknown)}: each node needs a pod CIDR, and a running host of its name in the inventory"
        )
    pod_networks = [network for node in nodes for network in node.pod_networks]
    built = images.ensure(build, [reference for reference in suite.images(build) if chosen.needs(reference)])
    with contextlib.ExitStack() as stack:
        port = stack.enter_context(registry.serving(registry.catalog(built, architecture=architecture)))
        for host in lab_hosts:
            if host.name in {node.name for node in nodes}:
                stack.enter_context(hosts.isolated(host, key=build.cache.key, pod_networks=pod_networks))
                stack.enter_context(hosts.tunnel(host, key=build.cache.key, port=port))
        cluster.delete_test_namespaces()
        cluster.pull(f"{hosts.REGISTRY}/{max(reference for reference in built if reference.startswith('agnhost:'))}")
        # No pod of a test may outlive the isolation.
        stack.callback(cluster.delete_test_namespaces)
        yield


def _run_tests(tests: Sequence[str], *, build: Build, cluster: Cluster, processes: int, folder: Path) -> None:
    """Run the tests, and print a line for each that ends."""
    folder.mkdir(parents=True, exist_ok=True)
    log = folder / "ginkgo.log"
    waiting = results.read(folder, tests)
    print_status(f"Running {len(tests)} tests, up to {processes} at once (log: {log})")
    with suite.running(build, cluster=cluster, tests=tests, processes=processes, log=log) as child:
        while child.returncode is None:
            time.sleep(POLL_SECONDS)
            child.poll()
            for name, result in results.read(folder, list(waiting)).items():
                if result != waiting[name]:
                    del waiting[name]
                    print_status(
                        f"[{len(tests) - len(waiting)}/{len(tests)}] {result.state} in {result.seconds:.0f} s: {name}"
                    )
    has_failures = any(result.state == results.FAILED for result in results.read(folder, tests).values())
    if waiting or (child.returncode != 0 and not has_failures):
        end = last_lines(log.read_text(encoding="utf-8", errors="replace"))
        raise LabError(
            f"Ginkgo ended with code {child.returncode}, and did not run {len(waiting)} tests:\n{end}\nThe whole log is {log}."
        )
