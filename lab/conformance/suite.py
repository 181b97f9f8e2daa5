# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists and runs the tests, with Ginkgo."""

from __future__ import annotations

import contextlib
import json
import os
import re
import signal
import subprocess
import tempfile
from collections.abc import Iterator, Sequence
from pathlib import Path

from ..podman import give_priority_of_hosts
from ..process import print_status, run
from .build import Build
from .cluster import Cluster
from .hosts import REGISTRY

# Ginkgo matches a focus against this text, followed by the name of the test.
DESCRIPTION = "Kubernetes e2e suite"
CLEANUP_SECONDS = 120


def names(build: Build) -> list[str]:
    """The names of all tests."""
    return re.findall(
        r"^\s+\S+:\d+: (.+)$", run([str(build.suite()), "--list-tests"], timeout=300).stdout, re.MULTILINE
    )


def images(build: Build) -> list[str]:
    """The images that the tests pull from the registry of the lab, as NAME:TAG."""
    listed = run([str(build.suite()), "--list-images"], env=_environment(build), timeout=300).stdout.split()
    return sorted(name.removeprefix(f"{REGISTRY}/") for name in listed if name.startswith(f"{REGISTRY}/"))


def focus_flags(tests: Sequence[str]) -> list[str]:
    """Flags that select exactly these tests. Go matches few large patterns fastest, but Linux limits one argument to 128 KiB."""
    escaped = [re.escape(name) for name in sorted(tests)]
    return [
        f"--focus=^{DESCRIPTION} (?:{'|'.join(escaped[start : start + 200])})$" for start in range(0, len(escaped), 200)
    ]


def _environment(build: Build) -> dict[str, str]:
    text = json.dumps(dict.fromkeys(("promoterE2eRegistry", "gcRegistry", "gcEtcdRegistry"), REGISTRY))
    registries = build.cached(
        "registries.yml", inputs=text, make=lambda target: target.write_text(text, encoding="utf-8")
    )
    # A proxy of this machine cannot reach the hosts of the lab.
    return {**os.environ, "KUBE_TEST_REPO_LIST": str(registries), "NO_PROXY": "*", "no_proxy": "*"}


@contextlib.contextmanager
def running(
    build: Build, *, cluster: Cluster, tests: Sequence[str], processes: int, log: Path
) -> Iterator[subprocess.Popen[bytes]]:
    """Start the tests, which save their results next to the log. Ginkgo starts the slow ones first, and runs the serial ones last."""
    command = [
        str(build.program("github.com/onsi/ginkgo/v2/ginkgo")),
        f"--procs={min(processes, len(tests))}",
        "--timeout=24h",
    ]
    command += ["--no-color", "--silence-skips", *focus_flags(tests), str(build.suite()), "--"]
    command += [f"--kubeconfig={cluster.kubeconfig}", f"--kubectl-path={cluster.kubectl}", "--provider=skeleton"]
    # Without it, tests that need two nodes skip themselves.
    command += [f"--num-nodes={sum(not node.tainted for node in cluster.nodes())}"]
    # Tests miss their deadlines if the hosts take all processor time. Child processes inherit the priority.
    give_priority_of_hosts(os.getpid())
    with log.open("w", encoding="utf-8") as output, tempfile.TemporaryDirectory() as discovery_cache:
        environment = {**_environment(build), "QUORATE_RESULTS": str(log.parent), "KUBECACHEDIR": discovery_cache}
        # In its own session, Ginkgo gets only our signal after Ctrl-C. A second one would make it skip the cleanup.
        child = subprocess.Popen(
            command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, env=environment, start_new_session=True
        )
        try:
            yield child
        finally:
            if child.poll() is None:
                _stop(child)


def _stop(child: subprocess.Popen[bytes]) -> None:
    os.killpg(child.pid, signal.SIGINT)
    try:
        print_status(f"Stopping: the running tests have {CLEANUP_SECONDS} s to clean up")
        child.wait(timeout=CLEANUP_SECONDS)
    except (subprocess.TimeoutExpired, KeyboardInterrupt):
        os.killpg(child.pid, signal.SIGKILL)
        child.wait()
        print_status(
            "The tests were killed, and may have left webhooks or taints behind. Rebuild the cluster before you resume."
        )
