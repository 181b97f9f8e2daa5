"""A backup is whole, or it fails. The passphrase is set as in the README, on simulated hosts."""

from __future__ import annotations

import re
import shutil
import subprocess

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _vault
from tests.bench.played.cluster import ROOT, Cluster
from tests.manual.reader import blocks

pytestmark = pytest.mark.long

RESTORE = "--extra-vars=restore_snapshot=latest restore_confirmed=kubernetes"


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    found = Cluster(tmp_path_factory.mktemp("played"), masters=1)
    del found.variables["etcd_snapshot_destination"]
    found.add_workers(1)
    found.playbook("site").ok()
    return found


@pytest.fixture
def cluster(built, tmp_path):
    return built.copy(tmp_path / "played")


def test_backup_without_a_passphrase_saves_the_snapshot_and_fails(cluster):
    run = cluster.playbook("backup")
    assert (run.code, "Set pki_archive_passphrase" in run.output) == (2, True), run.output
    assert [path.suffix for path in (cluster.inventory / "snapshots").glob("2*")] == [".db"]


def test_backup_whose_snapshot_stays_on_the_member_fails(cluster):
    cluster.allow_backups()
    cluster.variables["etcd_snapshot_destination"] = ""
    run = cluster.playbook("backup")
    assert (run.code, "Remove the empty etcd_snapshot_destination" in run.output) == (2, True), run.output


def test_restore_stops_for_a_newer_snapshot_of_a_member_and_takes_it_by_its_name(cluster):
    cluster.allow_backups()
    cluster.playbook("backup").ok()
    [backup] = (cluster.inventory / "snapshots").glob("*.db")
    newer = "20990101T000000Z.db"
    shutil.copyfile(backup, cluster.host("m1").path(f"/var/lib/quorate/snapshots/{newer}"))

    stopped = cluster.playbook("restore", RESTORE)
    assert (stopped.code, stopped.changed) == (2, [])
    offered = set(re.findall(r"quorate.kubernetes.restore -e restore_snapshot=(\S+db)", stopped.output))
    assert offered == {f"snapshots/{backup.name}", f"members/m1/{newer}"}
    cluster.playbook("restore", RESTORE.replace("latest", f"members/m1/{newer}")).ok()
    assert list(cluster.inventory.rglob(newer)) == []


def test_backup_of_the_readme_restores_on_a_fresh_machine_and_empty_hosts(cluster, tmp_path):
    example = (ROOT / "examples/cluster/inventory/group_vars/all.yml").read_text().replace("~", str(tmp_path))
    cluster.variables["pki_archive_passphrase"] = yaml.safe_load(example)["pki_archive_passphrase"]
    [installation] = blocks("readme-install")
    [create_passphrase] = [line for line in installation.text.splitlines() if "cluster.passphrase" in line]
    # The file does not exist yet.
    cluster.playbook("site").ok()
    subprocess.run(["sh", "-c", create_passphrase.replace("~", str(tmp_path))], check=True)
    passphrase = (tmp_path / "cluster.passphrase").read_text().strip()
    assert passphrase not in cluster.playbook("backup", "-vvv").ok().output

    records = {path.name: path.read_text() for path in cluster.inventory.glob("*.txt")}
    assert "cluster_versions.txt" in records
    saved = shutil.move(cluster.inventory / "snapshots", tmp_path)
    shutil.rmtree(cluster.inventory)
    [archive] = shutil.copytree(saved, cluster.inventory / "snapshots").glob("*.pki.vault")
    unpacked = _vault.decrypt(archive.read_bytes(), passphrase)
    subprocess.run(["tar", "-xz", "-C", cluster.inventory], input=unpacked, check=True)
    for name in ("m1", "w0001"):
        cluster.host(name).empty()
    assert "the run assumes" not in cluster.playbook("restore", RESTORE).ok().output
    assert {name: (cluster.inventory / name).read_text() for name in records} == records
