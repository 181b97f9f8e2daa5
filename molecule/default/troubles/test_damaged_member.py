"""A member of etcd does not start: its data is damaged, or something else is wrong."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster import etcd
from tests.cluster.hosts import run_command, start_times
from tests.cluster.playbook import assert_ok, kill_playbook_at, run_playbook

pytestmark = pytest.mark.usefixtures("healthy_cluster")

MEMBER, OTHERS = "m3", ("m1", "m2")
DATA = "/var/lib/etcd/member"
COMMAND = f"etcd_corrupt_member={MEMBER}"


@pytest.fixture
def member(hosts: Mapping[str, Host], inventory: Path, etcdctl: Callable[..., str]) -> Iterator[Host]:
    """Afterwards it votes again, and the other members have not been restarted."""
    host, before = hosts[MEMBER], [start_times(hosts[name])["etcd"] for name in OTHERS]
    yield host
    is_healthy = host.run("systemctl is-active etcd").rc == 0
    roles = etcd.member_roles(etcdctl, OTHERS[0])
    if not is_healthy or roles != etcd.all_voters([*OTHERS, MEMBER]):
        run_command(host, f"systemctl stop etcd; rm -rf {DATA}")
        assert_ok(run_playbook("site", inventory=inventory))
    run_command(host, f"rm -rf {DATA}.backup-*")
    (inventory / ".quorate-watch.json").unlink(missing_ok=True)
    assert is_healthy
    assert roles == etcd.all_voters([*OTHERS, MEMBER])
    assert [start_times(hosts[name])["etcd"] for name in OTHERS] == before


def test_damaged_database_is_named_and_the_command_repairs_it(reader, member: Host, inventory: Path) -> None:
    etcd.break_member(member, f"dd if=/dev/zero of={DATA}/snap/db bs=4096 count=2 conv=notrunc")
    digest = run_command(member, f"sha256sum < {DATA}/snap/db")
    for name in ("status", "site"):
        run = run_playbook(name, inventory=inventory)
        assert run.code != 0, run.last_lines
        assert "failed to open database: invalid database" in run.flat_output, run.last_lines
        assert COMMAND in run.flat_output, run.last_lines
    reader.replacing({"m2": MEMBER}).follow("rebuild-member")
    assert run_command(member, f"cat {DATA}.backup-*/snap/db | sha256sum") == digest


def test_member_whose_data_is_set_aside_is_replaced(reader, member: Host, inventory: Path) -> None:
    reader.follow_on(member, "set-data-aside")
    assert_ok(run_playbook("site", inventory=inventory))
    assert member.file(f"{DATA}.backup-damaged/snap/db").exists


def test_damaged_log_is_healed_without_a_spare_also_after_a_kill(member: Host, inventory: Path) -> None:
    etcd.break_member(member, f"truncate --size=0 {DATA}/wal/*.wal")
    kill_playbook_at("heal", inventory=inventory, task="Add this host as a learner", line="changed")
    assert_ok(run_playbook("heal", inventory=inventory))
    assert run_command(member, f"ls -d {DATA}.backup-*").count("backup") == 1


def test_wrong_permissions_are_no_damage(member: Host, inventory: Path) -> None:
    etcd.break_member(member, f"chown root {DATA}/snap/db")
    try:
        failed = run_playbook("site", "-e", "etcd_ready_timeout=5", inventory=inventory)
    finally:
        run_command(member, f"chown etcd {DATA}/snap/db && systemctl reset-failed etcd && systemctl restart etcd")
    assert_ok(run_playbook("site", inventory=inventory))
    assert "snap/db: permission denied" in failed.flat_output, failed.last_lines
    assert "goroutine" not in failed.output
    assert COMMAND not in failed.flat_output
