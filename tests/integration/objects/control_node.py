"""A control node that runs the role restore_objects. This machine is also the master."""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import json
import os
import re
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from tests.cluster.secrets import TEST_SECRET
from tests.integration.api import harness

PASSPHRASE = "passphrase of the archives"


@dataclasses.dataclass(frozen=True)
class Run:
    """The exit code of a run, and the result of its last task."""

    code: int
    result: dict[str, Any]

    @property
    def message(self) -> str:
        return str(self.result.get("msg", ""))

    @property
    def checksum(self) -> str:
        found = re.search(r"restore_objects_confirmed=(\w+)", self.message)
        assert found, self.result
        return found[1]

    @property
    def directory(self) -> Path:
        found = re.search(r"/\S+/\.objects/[\w-]+", self.message)
        assert found, self.result
        return Path(found[0])


@dataclasses.dataclass
class ControlNode:
    """Its cluster directory is the folder of the cluster. `topology` and `variables` replace the usual ones."""

    cluster: harness.Cluster
    topology: dict[str, Any] = dataclasses.field(default_factory=dict)
    variables: dict[str, Any] = dataclasses.field(default_factory=dict)

    def back_up(self) -> Path:
        directory = self.cluster.folder / "snapshots"
        path = directory / f"20260101T0000{len(list(directory.glob('*.db'))):02}Z.db"
        command = [str(harness.program("etcd", "etcdctl")), f"--endpoints={self.cluster.etcd}", "snapshot", "save"]
        subprocess.run([*command, path], capture_output=True, check=True)
        return path

    @contextlib.contextmanager
    def start(self, *options: str, **settings: Any) -> Iterator[subprocess.Popen[bytes]]:
        """Start a run with variables of the role, which lack their prefix. Kill it at the end of the block."""
        folder = self.cluster.folder
        topology = {
            "api": {"local": self.cluster.server},
            "binaries": {package: harness.program(package, "any").parent for package in ("etcd", "kubernetes")},
            "directory": folder,
            "etcd": [],
            "hosts": {"localhost": {"kinds": ["master", "etcd"]}},
            "remote": {},
            **self.topology,
        }
        variables = {
            "cluster_topology": topology,
            "pki_archive_passphrase": PASSPHRASE,
            "__restore_objects_master": "localhost",
            **self.variables,
            **{f"restore_objects_{name}": value for name, value in settings.items()},
        }
        task = {"import_role": {"name": "quorate.kubernetes.restore_objects", "tasks_from": "run"}}
        (folder / "play.json").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": [task]}]))
        (folder / "variables.json").write_text(json.dumps(variables, default=str))
        (folder / "results.json").write_text("")
        environment = {
            **os.environ,
            "ANSIBLE_CONFIG": str(harness.ROOT / "ansible.cfg"),
            "ANSIBLE_CALLBACK_PLUGINS": str(harness.ROOT / "tests/callbacks"),
            "RECORD_RESULTS": str(folder / "results.json"),
        }
        command = ["ansible-playbook", "--diff", "-vvv", "--extra-vars=@variables.json", *options, "play.json"]
        with (
            (folder / "run.log").open("wb") as log,
            subprocess.Popen(command, cwd=folder, env=environment, stdout=log, stderr=log) as process,
        ):
            try:
                yield process
            finally:
                if process.poll() is None:
                    for pid in [process.pid, *list_descendants(process.pid)]:
                        with contextlib.suppress(ProcessLookupError):
                            os.kill(pid, signal.SIGKILL)

    def run(self, *options: str, **settings: Any) -> Run:
        with self.start(*options, **settings) as process:
            code = process.wait(600)
        output = (self.cluster.folder / "run.log").read_text()
        secrets = (PASSPHRASE, TEST_SECRET, base64.b64encode(TEST_SECRET.encode()).decode(), "PRIVATE KEY")
        assert [secret for secret in secrets if secret in output] == []
        results = (self.cluster.folder / "results.json").read_text().splitlines()
        assert results, output
        return Run(code, json.loads(results[-1]))

    def restore(self, **settings: Any) -> Run:
        """Preview and confirm."""
        run = self.run(**settings, confirmed=self.run(**settings).checksum)
        assert run.code == 0, run.message
        return run


def list_descendants(pid: int) -> list[int]:
    children: list[int] = []
    with contextlib.suppress(OSError):
        for path in Path(f"/proc/{pid}/task").glob("*/children"):
            children += map(int, path.read_text().split())
    return children + [descendant for child in children for descendant in list_descendants(child)]
