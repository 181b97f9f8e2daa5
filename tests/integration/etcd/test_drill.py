"""Tests of the module etcd_drill with real etcd, beside a running member."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import os
import signal
import subprocess
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

from .harness import NEWER, OLDER, Cluster, binaries, wait_until

SECRET, VALUE = "/registry/secrets/shop/database", "the password of the shop"


@dataclasses.dataclass
class Drill:
    """A member, its snapshot, and the directory of a drill on its host."""

    cluster: Cluster
    snapshot: bytes
    directory: Path

    def module(self, state: str, **options: Any) -> dict[str, Any]:
        fixed = {
            "etcdutl": str(binaries(self.cluster.running[0].version) / "etcdutl"),
            "directory": str(self.directory),
        }
        given = {
            "size": len(self.snapshot),
            "sha256": hashlib.sha256(self.snapshot).hexdigest(),
            "names": [SECRET, "/registry/none"],
        }
        return self.cluster.module("etcd_drill", state=state, **{**fixed, **given, **options})

    def send(self, **options: Any) -> dict[str, Any]:
        prepared = self.module("prepared", **options)
        assert not prepared.get("failed"), prepared
        (self.directory / "snapshot.db").write_bytes(self.snapshot)
        return prepared

    def processes(self) -> dict[str, Path]:
        """The processes that work in the directory, by the name of their program."""
        found = {}
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if str((process / "cwd").readlink()).startswith(str(self.directory)):
                    found[(process / "exe").readlink().name] = process
        return found

    @contextlib.contextmanager
    def stalled(self) -> Iterator[tuple[Path, int, Future[dict[str, Any]]]]:
        """A drill whose client never gets an answer. Yields the process of its etcd, the ID of the module's, and the result."""
        etcdctl = self.directory.with_name("etcdctl")
        etcdctl.write_text("#!/bin/sh\necho 'Error: context deadline exceeded' >&2; exit 1\n")
        etcdctl.chmod(0o755)
        with ThreadPoolExecutor(1) as pool:
            result = pool.submit(self.module, "drilled", etcdctl=str(etcdctl), timeout=120)
            wait_until(
                lambda: (self.directory / "client:0").exists() or result.done(),
                "the throwaway etcd listens",
                timeout=120,
            )
            etcd = self.processes()["etcd"]
            yield etcd, int((etcd / "stat").read_text().split()[3]), result


def drill_of(cluster: Cluster, *, version: str = NEWER) -> Drill:
    cluster.bootstrap("m1", version=version)
    for name in (SECRET, "/registry/namespaces/shop", "/registry/pods/shop/deleted", "/coreos.com/network/config"):
        cluster.etcdctl("put", name, VALUE)
    cluster.etcdctl("del", "/registry/pods/shop/deleted")
    # As in a cluster whose nodes have certificates of etcd.
    cluster.etcdctl("user", "add", "root", "--no-password")
    cluster.etcdctl("auth", "enable")
    cluster.etcdctl("snapshot", "save", str(path := cluster.folder / "saved.db"))
    return Drill(cluster, path.read_bytes(), cluster.folder / "drill")


@pytest.mark.parametrize("version", [OLDER, NEWER])
def test_snapshot_is_served_and_nothing_stays(cluster: Cluster, version: str, monkeypatch: pytest.MonkeyPatch) -> None:
    drill = drill_of(cluster, version=version)
    cluster.etcdctl("put", SECRET, "changed later")
    before = cluster.etcdctl("get", "", "--prefix", "--write-out=json")
    assert drill.module("prepared", check=True) | {"invocation": 0} == {
        "changed": False,
        "diff": {"prepared": ""},
        "invocation": 0,
    }
    assert not drill.directory.exists()
    assert not drill.send()["changed"]
    assert [path.stat().st_mode & 0o077 for path in (drill.directory, drill.directory / "snapshot.db")] == [0, 0]
    # A login shell may have the settings of the member.
    monkeypatch.setenv("ETCD_WAL_DIR", str(cluster.running[0].data / "member/wal"))
    result = drill.module("drilled")
    assert (result.get("objects"), result.get("digests")) == (
        2,
        {SECRET: hashlib.sha256(VALUE.encode()).hexdigest()},
    ), result
    assert (drill.directory.exists(), drill.processes()) == (False, {})
    assert cluster.etcdctl("get", "", "--prefix", "--write-out=json") == before


def test_failures_leave_nothing(cluster: Cluster) -> None:
    drill = drill_of(cluster)
    assert "Make room" in drill.module("prepared", size=1 << 60)["msg"]
    assert "lacks the etcd binaries" in drill.module("prepared", etcdutl=str(cluster.folder / "etcdutl"))["msg"]
    assert not drill.directory.exists()
    damaged = dataclasses.replace(drill, snapshot=drill.snapshot[:-1] + bytes([drill.snapshot[-1] ^ 1]))
    flannel = {
        "certificate": str(cluster.authority.folder / "flannel.crt"),
        "key": str(cluster.authority.folder / "flannel.key"),
    }
    for one, options, words in (
        (drill, {"sha256": "0" * 64}, "damaged on its way"),
        (damaged, {}, "'etcdutl snapshot restore' failed"),
        (drill, {"etcdutl": str(binaries(OLDER) / "etcdutl")}, "cannot read it"),
        (drill, flannel, "permission denied"),
    ):
        one.send()
        assert words in one.module("drilled", **options)["msg"]
        assert (drill.directory.exists(), drill.processes()) == (False, {})


def test_etcd_stands_back_and_has_only_unix_sockets(cluster: Cluster) -> None:
    drill = drill_of(cluster)
    drill.send()
    with drill.stalled() as (etcd, module, result):
        targets = {os.path.realpath(descriptor).rpartition("/")[2] for descriptor in (etcd / "fd").iterdir()}
        tables = "".join(
            Path("/proc/net", name).read_text()
            for name in ("tcp", "udp", "tcp6", "udp6")
            if Path("/proc/net", name).exists()
        )
        of_network = {f"socket:[{line.split()[9]}]" for line in tables.splitlines()}
        priority, score = os.getpriority(os.PRIO_PROCESS, int(etcd.name)), (etcd / "oom_score_adj").read_text()
        io_class = subprocess.run(["ionice", "-p", etcd.name], capture_output=True, text=True, check=False).stdout
        second = drill.module("prepared", timeout=0)
        os.kill(module, signal.SIGHUP)
    assert any(target.startswith("socket:") for target in targets)
    assert (targets & of_network, priority >= 10, score, io_class) == (set(), True, "1000\n", "idle\n")
    assert "Another drill still works" in second["msg"]
    assert "interrupted by SIGHUP" in result.result()["msg"]
    assert (drill.directory.exists(), drill.processes()) == (False, {})


def test_killed_drill_ends_and_is_cleaned_up(cluster: Cluster) -> None:
    drill = drill_of(cluster)
    drill.send(abandoned_after=5)
    with drill.stalled() as (_etcd, module, _result):
        os.kill(module, signal.SIGKILL)
    wait_until(lambda: not drill.processes() and not drill.directory.exists(), "the host cleans up by itself")


def test_next_drill_removes_what_a_crash_has_left(cluster: Cluster) -> None:
    drill = drill_of(cluster)
    (drill.directory / "data/member").mkdir(parents=True)
    assert drill.module("prepared", check=True)["changed"]
    assert (drill.directory / "data").exists()
    assert drill.send()["changed"]
    assert os.listdir(drill.directory) == ["snapshot.db"]
    assert [drill.module("absent")["changed"] for _again in range(2)] == [True, False]
