# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and prepares the cluster under test, with kubectl."""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path

from ..process import LabError, print_status, run

# The test suite puts this label on its namespaces.
TEST_LABEL = "e2e-framework"
PULL_NAMESPACE = "quorate-e2e-images"


@dataclass(frozen=True)
class Node:
    name: str
    architecture: str
    pod_networks: tuple[str, ...]
    tainted: bool


@dataclass(frozen=True)
class Cluster:
    kubectl: Path
    kubeconfig: Path

    def version(self) -> str:
        try:
            return str(
                json.loads(self._run("get", "--raw=/version", "--request-timeout=30s"))["gitVersion"]
            ).removeprefix("v")
        except LabError as error:
            raise LabError(f"the cluster does not answer; 'make cluster' builds it.\n{error}") from error

    def nodes(self) -> list[Node]:
        return [
            Node(
                name=item["metadata"]["name"],
                architecture=item["status"]["nodeInfo"]["architecture"],
                pod_networks=tuple(item["spec"].get("podCIDRs", ())),
                tainted=bool(item["spec"].get("taints")),
            )
            for item in json.loads(self._run("get", "nodes", "--output=json"))["items"]
        ]

    def delete_test_namespaces(self) -> None:
        self._run("delete", "namespaces", f"--selector={TEST_LABEL}", "--timeout=10m")

    def pull(self, image: str) -> None:
        """Start a pod on each node without taints. On an emulated host, the first pull takes longer than some tests wait."""
        names = [node.name for node in self.nodes() if not node.tainted]
        if not names:
            raise LabError("cannot run the tests: all nodes have taints; see 'kubectl describe nodes'")
        print_status(f"Pulling {image} on {' '.join(names)}")
        namespace = f"--namespace={PULL_NAMESPACE}"
        self._run("delete", "namespace", PULL_NAMESPACE, "--ignore-not-found")
        self._run("create", "namespace", PULL_NAMESPACE)
        self._run("wait", namespace, "--for=create", "serviceaccount/default", "--timeout=2m")
        for name in names:
            overrides = json.dumps({"spec": {"nodeName": name}})
            self._run(
                "run", namespace, name, f"--image={image}", "--image-pull-policy=Always", f"--overrides={overrides}"
            )
        try:
            self._run("wait", namespace, "--for=condition=Ready", "pods", "--all", "--timeout=10m")
        except LabError as error:
            raise LabError(f"pods with the image {image} do not start:\n{self._run('events', namespace)}") from error
        self._run("delete", "namespace", PULL_NAMESPACE, "--wait=false")

    def _run(self, *words: str) -> str:
        return run([str(self.kubectl), f"--kubeconfig={self.kubeconfig}", *words], timeout=1800).stdout
