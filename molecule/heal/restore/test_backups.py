"""Snapshots on the members, and the backup of the CA keys."""

from __future__ import annotations

import shutil
import subprocess
import sys
import time
from collections.abc import Mapping
from pathlib import Path

from testinfra.host import Host

from tests.cluster.hosts import run_command, run_parallel
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.secrets import TEST_SECRET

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


def test_backup_contains_the_ca_keys(inventory: Path, tmp_path: Path) -> None:
    shutil.rmtree(inventory / "snapshots", ignore_errors=True)
    old = inventory / "snapshots" / time.strftime("%Y%m%dT%H%M%SZ.db", time.gmtime(time.time() - 5))
    old.parent.mkdir(mode=0o700, exist_ok=True)
    old.write_bytes(b"old")
    (former := old.with_name("20260101T000000Z.db")).write_bytes(b"of a former cluster")
    backup_variables = f"{{pki_archive_passphrase: {TEST_SECRET}, etcd_snapshot_destination_keep: 1}}\n"
    (tmp_path / "secret.yml").write_text(backup_variables, encoding="utf-8")
    assert_ok(run_playbook("backup", f"--extra-vars=@{tmp_path / 'secret.yml'}", inventory=inventory))
    assert (old.exists(), former.exists()) == (False, True)
    former.unlink()
    found = sorted((inventory / "snapshots").glob("[!.]*"), key=lambda path: path.suffix)
    assert [path.suffix for path in found] == [".db", ".vault"]
    assert {path.stat().st_mode & 0o777 for path in found} == {0o600}
    (tmp_path / "password").write_text(f"{TEST_SECRET}\n", encoding="utf-8")
    vault = str(Path(sys.executable).with_name("ansible-vault"))
    command = [vault, "decrypt", "--vault-password-file=password", "--output=pki.tar.gz", str(found[1])]
    subprocess.run(command, cwd=tmp_path, check=True, capture_output=True)
    subprocess.run(["tar", "-xzf", "pki.tar.gz"], cwd=tmp_path, check=True)
    for name in ("etcd/ca.key", "kubernetes/ca.key", "encryption/keys.json"):
        assert (tmp_path / "pki" / name).read_bytes() == (inventory / "pki" / name).read_bytes()
