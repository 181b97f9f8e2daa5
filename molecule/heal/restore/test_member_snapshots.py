"""Snapshots on the members."""

from __future__ import annotations

from collections.abc import Mapping

from testinfra.host import Host

from tests.cluster.hosts import run_command, run_parallel

SNAPSHOTS = "/var/lib/quorate/snapshots"


def test_snapshot_timer_saves_files_that_only_root_can_read(hosts: Mapping[str, Host]) -> None:
    def save_snapshots(name: str) -> list[str]:
        assert hosts[name].run("systemctl is-active etcd-snapshot.timer").stdout.strip() == "active"
        for _number in range(3):
            run_command(hosts[name], "systemctl start etcd-snapshot.service && sleep 1.1")
        return run_command(hosts[name], f"stat -c '%a %U %n' {SNAPSHOTS}/*").splitlines()

    for name, found in run_parallel(save_snapshots, ["e1", "e2", "e3"]).items():
        assert len(found) == 2, (name, found)
        assert [line.split()[:2] for line in found] == [["600", "root"]] * 2
    assert not hosts["e4"].file("/etc/systemd/system/etcd-snapshot.timer").exists
