"""A cluster before, in and after the trial of the next minor version."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import shutil
from collections.abc import Iterator, Mapping
from pathlib import Path

from testinfra.host import Host

from lab import versions

from .api import Api
from .availability import assert_available
from .etcd import Etcdctl, endpoint_status
from .hosts import run_command, run_parallel, start_times
from .notebook import Notebook
from .playbook import Run, run_playbook
from .probe import ProbeProcess

MASTERS = ["m1", "m2", "m3"]
CONTROL_PLANE = ("kube-apiserver", "kube-controller-manager", "kube-scheduler")
OLD = versions.PREVIOUS["kubernetes"]
NEW = versions.DEFAULT["kubernetes"]


@dataclasses.dataclass(frozen=True)
class Versions:
    """The versions that run on any host. `served` has the minor versions as which the API servers behave."""

    control_plane: set[str]
    served: set[str]
    kubelets: set[str]
    etcd: set[str]


BEFORE = Versions({OLD}, {versions.minor(OLD)}, {OLD}, {versions.ETCD[versions.minor(OLD)]})
IN_TRIAL = dataclasses.replace(BEFORE, control_plane={NEW})
UPGRADED = Versions({NEW}, {versions.minor(NEW)}, {NEW}, {versions.ETCD[versions.minor(NEW)]})


@dataclasses.dataclass(frozen=True)
class TrialCluster:
    """Runs playbooks, and asks the processes what they have done."""

    inventory: Path
    api: Api
    hosts: Mapping[str, Host]
    addresses: Mapping[str, str]
    etcdctl: Etcdctl
    notebook: Notebook

    def play(self, name: str, *arguments: str, **variables: object) -> Run:
        return run_playbook(name, f"--extra-vars={json.dumps(variables)}", *arguments, inventory=self.inventory)

    def copy_checkout(self, folder: Path) -> TrialCluster:
        """Return the same cluster, seen from a copy of the inventory as it is now."""
        ignored = shutil.ignore_patterns(".quorate-run*", "snapshots")
        return dataclasses.replace(self, inventory=shutil.copytree(self.inventory, folder / "copy", ignore=ignored))

    def ask_version(self, master: str) -> Mapping[str, str]:
        return dict(self.api.at_server(f"https://{self.addresses[master]}:6443").get("/version"))

    def read_nodes(self) -> dict[str, tuple[str, str]]:
        """Return the version of each node, and whether it is `cordoned` or `schedulable`."""
        nodes = {}
        for node in self.api.get("/api/v1/nodes")["items"]:
            version = node["status"]["nodeInfo"]["kubeletVersion"].removeprefix("v")
            state = "cordoned" if node["spec"].get("unschedulable") else "schedulable"
            nodes[node["metadata"]["name"]] = (version, state)
        return nodes

    def read_versions(self) -> Versions:
        command = "/proc/$(systemctl show --property=MainPID --value %s)/exe --version"
        outputs = [run_command(self.hosts[name], command, unit) for name in MASTERS for unit in CONTROL_PLANE]
        return Versions(
            control_plane={output.split()[-1].removeprefix("v") for output in outputs},
            served={f"1.{self.ask_version(name)['emulationMinor']}" for name in MASTERS},
            kubelets={version for version, _state in self.read_nodes().values()},
            etcd={endpoint_status(self.etcdctl, name)["version"] for name in MASTERS},
        )

    def assert_available(self) -> contextlib.AbstractContextManager[ProbeProcess]:
        return assert_available(self.api, self.addresses, through="w1", servers=MASTERS)

    @contextlib.contextmanager
    def assert_only_control_plane_restarts(self) -> Iterator[None]:
        """Assert that no request fails during the block, and that the application and all other units keep running."""
        before = self._identify_processes()
        with self.assert_available():
            yield
        assert self._identify_processes() == before

    def _identify_processes(self) -> dict[str, object]:
        processes: dict[str, object] = {"notebook": self.notebook.identify_container()}
        for name, units in run_parallel(lambda name: start_times(self.hosts[name]), self.hosts).items():
            processes[name] = {unit: time for unit, time in units.items() if unit not in CONTROL_PLANE}
        return processes
